#pragma once
// Decides how many units a refund gives back to a key and to its account.

#include "ledger/policy/circumstances.hpp"

#include <span>

namespace keyledger { inline namespace ledger {

// A refund of nothing is recorded too. Otherwise its repeat could give back later uses.
Result<Decision> decision_on(const Circumstances& given, const RefundKey& command);

// The command that takes back a recorded check, from its row and its account's.
RefundKey refund_of_rows(std::span<const UseRow> charged);

// Refunds one check, from its row and its account's. There is no event if a quota has begun another
// window since, because that window would then allow more than its limit.
Result<Decision> refund_check(const Circumstances& given, std::span<const UseRow> charged);

}}  // namespace keyledger::ledger
