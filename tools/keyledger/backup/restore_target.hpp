#pragma once
// The directory that a ledger is restored to.

#include "tools/keyledger/terminal/failure.hpp"

#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// That `data` has a ledger, or one of `files`, which stand beside one; nothing if it may be filled.
// `unfinished` is what an earlier try that was cut short has left.
std::optional<Failure> why_not_restored_to(const std::string& data, const std::string& unfinished,
                                           const std::vector<std::string>& files);

}}  // namespace keyledger::tools
