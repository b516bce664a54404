#pragma once
// The export of --export, verified with the keys of --key.

#include "projections/integrity/verify_export.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/failure.hpp"
#include "tools/keyledger/terminal/progress.hpp"

namespace keyledger { inline namespace tools {

inline constexpr std::string_view export_lacks_personal =
    "an export has no personal values: names, owners, metadata, reasons and addresses are empty";

struct VerifiedExport {
    std::string directory;          // the folder that has its tiles
    std::string note;               // its checkpoint
    std::vector<VerifierKey> keys;  // as given
    Verification found;
};

// The export must extend each of `kept`.
Result<VerifiedExport, Failure> open_verified_export(const CommandLine& line,
                                                     std::vector<KeptCheckpoint> kept = {});

// Shows how many events are done. The arguments outlive the result.
Progress progress_on(ProgressLine& progress, std::string_view doing = "verified");

}}  // namespace keyledger::tools
