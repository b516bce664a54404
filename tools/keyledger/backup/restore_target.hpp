#pragma once
// The directory that a ledger is restored to.

#include "ledger/base/result.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// The ledger has this name until it is complete.
std::string unfinished_restore_path(const std::string& data);
std::vector<std::string> files_beside_ledger(const std::string& data);

// Fails if `data` has a ledger, or files that may belong to one.
Result<void, Failure> check_restore_target(const std::string& data);

}}  // namespace keyledger::tools
