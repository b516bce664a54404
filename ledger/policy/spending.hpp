#pragma once
// Which limits apply to a key, and the rows that take units from their quotas.

#include "ledger/policy/circumstances.hpp"
#include "ledger/rules/key_terms.hpp"

#include <cstdint>
#include <vector>

namespace keyledger { inline namespace ledger {

// Null if the key has none.
const KeyState* account_of(const KeyRecords& state, const KeyState& key);
KeyTerms terms_of(const LedgerView& state, const KeyState& key);

// Falls back to UTC if the zone is unknown here. Both arguments must outlive the result.
CalendarLookup calendar_of(const Circumstances& given, const QuotaLimit& quota);

// The number of the window that is current (ledger/rules/quota.hpp). `last_window` is the one that
// was last opened for this quota, or 0.
std::int64_t current_window(const Circumstances& given, const QuotaLimit& quota,
                            std::int64_t last_window);

// For a verdict that is valid so far: takes the check's places in all rate windows if every limit
// has room, and otherwise takes nothing and denies it. It lists what is left after the check.
void admit_check(const Circumstances& given, const KeyTerms& terms, const UseKey& check,
                 UseVerdict& verdict);
// Only lists what is left.
void list_limits(const Circumstances& given, const KeyTerms& terms, const UseKey& check,
                 UseVerdict& verdict);

// A row that takes `cost` from the quota of a key or account, and counts no check.
UseRow spending_row(const Circumstances& given, const KeyState& key, std::uint64_t cost);
// The first row of a key or account that this decision creates. `previous` is the position of its
// last event among those of the decision.
UseRow opening_row(const Circumstances& given, const KeyId& id, std::size_t previous);
// Sets UseRow::credits_spent from the payer's credits or debt before and after the row.
void state_spent_credits(const KeyState& payer, std::int64_t before, std::int64_t after,
                         UseRow& row);

// The key of a charge or refund. Its status doesn't matter, since the work is over.
Result<const KeyState*> key_to_bill(const Circumstances& given, const KeyId& id);
// The event of a charge or refund, in which each row states the balance that it leaves.
Decision billed(const Circumstances& given, std::vector<UseRow> rows);

}}  // namespace keyledger::ledger
