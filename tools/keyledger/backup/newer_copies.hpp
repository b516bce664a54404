#pragma once
// Losing events must give nobody more access. So before a restored or recovered ledger can be
// served, it repeats the restrictions and erasures of every newer copy that is at hand.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/proof/signed_note.hpp"
#include "tools/keyledger/backup/missing_erasures.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// It may also turn out to be older, or of another ledger.
struct NewerCopy {
    std::string path;  // of anything that `keys compare --with` takes
    std::string name = path;
    // The operator has asked for it, so it must be of this ledger, and readable. A copy that was
    // only found gives what it can, because its damage may be the reason for the restore.
    bool is_required = false;
};

// Those of --with, and the ledger beside --log-key.
std::vector<NewerCopy> copies_named_by(const CommandLine& line);

struct ShortenedLedger {
    EventLog& log;                  // nobody else has it open
    std::uint64_t kept = 0;         // how many events come from the earlier history
    std::vector<VerifierKey> keys;  // that sign it from now on, the newest first
};

struct Repetition {
    std::string told;  // for the user, in lines
    bool has_compared = false;
    bool is_complete = true;  // false: the ledger has refused a restriction, which was printed
    // It is a conflict if `told` leaves a restriction to the operator.
    ExitCode exit_code = ExitCode::success;
};

// With --undo-restrictions, it only lists the restrictions.
Result<Repetition, Failure> repeat_newer_copies(const CommandLine& line,
                                                const ShortenedLedger& ledger,
                                                const std::vector<NewerCopy>& copies,
                                                KnownErasures erasures);

}}  // namespace keyledger::tools
