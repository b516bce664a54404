#pragma once
// Gives a key or account that a command creates a quota that is partly used, or has credits.

#include "ledger/policy/circumstances.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace keyledger { inline namespace ledger {

// Appends what gives an imported key or customer its balance. `events[created]` creates it, with
// these settings. If both `remaining` and `used` are given, the lower balance holds.
Result<void> open_imported_balance(const Circumstances& given, std::size_t created,
                                   const KeySettings& settings,
                                   std::optional<std::uint64_t> remaining,
                                   std::optional<std::uint64_t> used, std::vector<Draft>& events);

// Does so for each imported key. `events` begins with their creations.
Result<void> open_balances(const Circumstances& given, const ImportKeys& command,
                           std::vector<Draft>& events);

}}  // namespace keyledger::ledger
