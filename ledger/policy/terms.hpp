#pragma once
// Completes what a request says about plan, quota and billing day.

#include "ledger/policy/circumstances.hpp"

#include <string_view>

namespace keyledger { inline namespace ledger {

// Brings `after` into the form that is stored. `before` is empty for a new key or account.
//  - A billing anchor that is a time becomes its day in the quota's time zone.
//  - A customer has only a `quota_override`, and their next plan gets its time. Their named
//    limits and caps are checked.
//  - Others have only a whole `quota`, with the plan's window and the billing day copied into it.
Result<void> settle_terms(const Circumstances& given, std::string_view workspace,
                          const KeySettings& before, KeySettings& after);

// When the billing period that is under way in this calendar ends. A customer's may have joined
// the next one.
Timestamp current_period_end(const Circumstances& given, const QuotaLimit& calendar,
                             const KeyState* customer = nullptr);

}}  // namespace keyledger::ledger
