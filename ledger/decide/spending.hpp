#pragma once
// Which limits apply to a key, and the rows that take units from their quotas.

#include "ledger/decide/circumstances.hpp"

#include <cstdint>

namespace keyledger { inline namespace ledger {

// Null if the key has none.
const KeyState* account_of(const LedgerView& state, const KeyState& key);

// The number of the window that is current (ledger/rules/quota.hpp). `last_window` is the one that
// was last opened for this quota, or 0.
std::int64_t current_window(const Circumstances& given, const QuotaLimit& quota,
                            std::int64_t last_window);

// Takes a place in each rate window if every limit of the key and its account has room for a check
// of that cost. Otherwise takes nothing, and returns the first limit that has none.
Limit admit_check(const Circumstances& given, const KeyState& key,
                  const WorkspaceDocument& workspace, std::uint64_t cost);

// A row that takes `cost` from the quota of a key or account, and counts no check.
UseRow spending_row(const Circumstances& given, const KeyState& key, std::uint64_t cost);

}}  // namespace keyledger::ledger
