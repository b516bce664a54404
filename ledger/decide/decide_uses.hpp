#pragma once
// The rules of uses, behind decide.

#include "ledger/policy/circumstances.hpp"

#include <cstddef>

namespace keyledger { inline namespace ledger {

// About how much a row takes in its event; use_rows_bytes_max is the most that all of them may.
std::size_t stored_bytes(const UseRow& row);
// What a SharedCheck adds to its event.
inline constexpr std::size_t shared_check_bytes = 96;
// One overdrawn, billed or derived row can widen every row of its event by this much.
inline constexpr std::size_t row_widening_bytes = 104;
// The most that one meter adds to the two rows of a check, with its balance. A third is usual.
inline constexpr std::size_t meter_stored_bytes = 768;

// For a row from another node, which may be faulty, or may not know of a removal yet.
void drop_unknown_meters(const WorkspaceDocument& workspace, UseRow& row);

Result<Decision> decision_on(const Circumstances& given, const UseKey& command);
// What a use comes to that was paid for already, and is asked again: the key is judged as it is
// now, and nothing is taken from its limits.
UseVerdict judge_again(const Circumstances& given, const UseKey& command);
Result<Decision> decision_on(const Circumstances& given, const ChargeKey& command);
Result<Decision> decision_on(const Circumstances& given, const RecordUses& command);

// The most that the rows of this check and of its account add to an event. Only the leader
// knows the balances of meters, so their part is an estimate.
std::size_t stored_bytes_max(const UseKey& use);

}}  // namespace keyledger::ledger
