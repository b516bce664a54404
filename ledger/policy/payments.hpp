#pragma once
// The arithmetic that all quotas share: what pays for units, and how that changes later.
// Settlement (for `quota`) and CustomerMeters (for named quotas) only choose the units.
//
// A *lot* is a number of units with the same time, environment and payment. Its payment is the
// limit, credits or, if neither has paid, overage. *Room* is what a limit can still pay for. The
// overage that can still be paid is *owed*.
//
// The invariant is that nothing is owed while there is room or a credit. So whatever makes room or
// adds credits pays the owed units at once, the oldest first.
//
// With a limit of 100 and 20 credits, a charge of 130 makes three lots: 100 from the limit, 20 from
// credits, and 10 of overage. Now 25 of the first lot are refunded. That makes room for 25, which
// pays the 10 that are owed. The other 15 take the place of credits, and these return.
//
// No stored row is ever rewritten. A new row states a *change* instead, such as "overage -10,
// limit +10, at 12:00". It concerns the newest such units up to that time, which is how every
// later reading finds the same units again.

#include "ledger/rules/units.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace keyledger { inline namespace ledger {

// How many of some units are paid. The rest is overage.
struct Cover {
    std::uint64_t by_limit = 0, by_credits = 0;
    std::uint64_t total() const { return by_limit + by_credits; }
};
// The room pays first, and then the credits.
Cover cover_of(std::uint64_t units, std::uint64_t room, std::uint64_t credits);

// A refund, which takes units away, or a payment, which moves them to another kind of payment.
struct UnitChange {
    PaidUnits units;
    Timestamp first{};      // of its lot; `units.used_at` is the last
    bool is_part = false;   // a payment that leaves newer units of its lot unpaid
    bool has_split = true;  // false for units from before format 6
};
// Refunds the lot, unless it `becomes` paid in another way.
UnitChange change_of(const Lot& lot, std::optional<Paid> becomes = {});
// The same for the newest lots that match, up to that many units. The newest comes first.
std::vector<UnitChange> change_newest(const LotList& lots, const LotFilter& filter,
                                      std::uint64_t units, std::optional<Paid> becomes = {});
// The newest lots that match, up to that many units.
LotList newest_lots(const LotList& lots, const LotFilter& filter, std::uint64_t units);

// Pays the oldest units of a debt, as far as `cover` goes. `owed` may lack the very oldest, which
// are then from before format 6, and are paid without a change.
std::vector<UnitChange> pay_oldest(const LotList& owed, std::uint64_t debt, Cover cover);

// Old usage is read in sums of a minute, an hour or a day, and such a lot doesn't say when each of
// its units was used. A payment that ends inside it would be dated at the lot's end, and so concern
// its newest units instead of the oldest. This adds a cut that makes the next reading take the lot
// apart, and returns whether the payments must be worked out again.
bool cut_partly_paid_sums(std::span<const UnitChange> payments, std::vector<Timestamp>& cuts);

// Returns few enough changes for a refund of a million checks, in the order in which rows must
// state them. It merges those of one day, but never across a cut, a change of terms, or the start
// of the present hour or minute, since statements and sums tell the two sides apart.
std::vector<UnitChange> merge_changes(std::span<const UnitChange> changes,
                                      std::span<const Timestamp> cuts,
                                      std::span<const QuotaChange> terms, Timestamp now);

}}  // namespace keyledger::ledger
