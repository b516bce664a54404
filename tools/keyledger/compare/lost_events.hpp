#pragma once
// Finds the events of another copy that the server's ledger lacks.

#include "ledger/base/result.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// `from` is as for read_other_copy. If it returns an exit code, it has printed the reason.
Result<LostChanges, ExitCode> find_lost_changes(Api& api, const std::string& from);

}}  // namespace keyledger::tools
