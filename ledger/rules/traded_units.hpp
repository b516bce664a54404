#pragma once
// A key's refund may have to take units of another environment, because only those are in the
// current window or period. As many older units of the key's environment then pass to the other.

#include "ledger/rules/units.hpp"

#include <cstdint>

namespace keyledger { inline namespace ledger {

// Such a row refunds the newest units of `refunded_to` up to its `used_at`, and bills them again
// under `environment`. Its split is that of these units.
inline bool is_trade(const BilledUse& bill) {
    return bill.units > 0 && !bill.refunded_to.empty();
}

// What the row's `environment` gains.
inline PaidUnits traded_units(const UseRow& row) {
    PaidUnits units = paid_units_of(row);
    units.is_opening = false;
    units.add({.from_plan = std::int64_t{row.billed->refunded_late}});
    return units;
}

// The note that counts a bucket's traded units, in `from_plan`.
inline constexpr const char* trades_note = "#traded";

// A QuotaChange with this `seq` changes no quota: it marks a restart of the billing period.
inline constexpr std::uint64_t new_period_mark = UINT64_MAX;

}}  // namespace keyledger::ledger
