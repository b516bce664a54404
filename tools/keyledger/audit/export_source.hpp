#pragma once
// An export that a command reads, from a directory or from a bucket.

#include "ledger/base/result.hpp"
#include "ledger/log/export_directory.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <memory>

namespace keyledger { inline namespace tools {

struct ExportSource {
    ExportFiles files;
    // Set if the store did not answer the last read, which says nothing against the export.
    std::shared_ptr<std::optional<Failure>> outage = std::make_shared<std::optional<Failure>>();
};

Result<ExportSource, Failure> open_export_source(const std::string& place, const CommandLine& line);

// Changes `files` so that they yield only events that the export's checkpoint covers, and returns
// how many there are. It trusts the export's own key, so it doesn't show who made the export.
Result<std::uint64_t, Failure> hold_to_checkpoint(ExportFiles& files);

}}  // namespace keyledger::tools
