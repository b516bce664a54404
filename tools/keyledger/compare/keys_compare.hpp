#pragma once
// `keyledger keys compare`: lists what only another copy of the ledger has, and repeats what
// restricted access there.

#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"
#include "tools/keyledger/compare/other_copy.hpp"
#include "tools/keyledger/compare/repairs.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

ExitCode compare_keys(Api& api);

// Its first two steps, for a restore. If they return an exit code, they have printed the reason.

// `read` may leave out the events before `shared_until`, which both copies are known to have.
using ReadOtherCopy = std::function<Result<void, Failure>(const TakeOtherEvent&)>;
Result<LostChanges, ExitCode> find_lost_events(Api& api, const ReadOtherCopy& read,
                                               std::uint64_t shared_until = 0);

struct LostRestrictions {
    std::vector<PlannedRepair> repairs;
    // A line for each of those, and for each record with restrictions that no repair can repeat.
    std::vector<std::string> repairable, manual;
};
Result<LostRestrictions, ExitCode> find_lost_restrictions(Api& api, LostChanges lost);

}}  // namespace keyledger::tools
