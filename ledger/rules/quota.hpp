#pragma once
// How a quota is counted.
//
//   remaining  = max(limit - spent, 0) + credits
//   taking     spends the window's units first, then credits; below zero these are a debt
//   refund     undoes that in reverse, and only within the window
//   new window spent = 0, and a debt is dropped
//
// A customer's overage is counted like a debt. Only admission and responses tell the two apart, by
// QuotaStanding (meter_quota.hpp). With a limit of 500 and an overage of 80, 530 units leave
// credits of -30 here, which responses show as `remaining: 0, overageUsed: 30`.
//
// A window is identified by a number that only grows until the quota is changed: 0 if the quota
// never resets, window_index() for a fixed length, and the end in milliseconds for a calendar
// window. Events state that end, so counting needs no time zones.

#include "ledger/rules/key_state.hpp"
#include "ledger/values/limits.hpp"

#include <cstdint>
#include <functional>
#include <optional>

namespace keyledger { inline namespace ledger {

// Also bounds debts, so that JSON numbers stay exact.
inline constexpr auto credits_max = static_cast<std::int64_t>(quota_limit_max);

bool is_window_over(const QuotaLimit& quota, std::int64_t window, Timestamp now);
// Whether both reset at the same times.
bool has_same_windows(const QuotaLimit& one, const QuotaLimit& other);
// The number of the window that `time` is in; `stated` is what the event says of a calendar window.
std::int64_t window_number(const QuotaLimit& quota, Timestamp time, std::int64_t stated);

// In the window that `use` was counted in, even if that is over.
QuotaBalance counted_balance(const QuotaLimit& quota, const KeyUse& use);
QuotaBalance next_window_balance(const QuotaLimit& quota, KeyUse use);
QuotaBalance quota_balance(const QuotaLimit& quota, const KeyUse& use, Timestamp now);
// In any window. One that `use` no longer remembers counts as unused.
std::uint64_t spent_in_window(const KeyUse& use, std::int64_t window);
QuotaBalance balance_in_window(const QuotaLimit& quota, KeyUse use, std::int64_t window);
std::int64_t quota_remaining(const QuotaLimit& quota, const KeyUse& use, Timestamp now);
// What nodes may lease: the window's units less any debt. Only the leader spends credits.
std::uint64_t quota_leasable(const QuotaLimit& quota, const KeyUse& use, Timestamp now);

// Drops what was spent and any debt; credits stay.
void reset_quota(KeyUse& use);
// Lets what was used under one quota count in the current window of another. `stated` is as in
// window_number().
void carry_counts(KeyUse& use, const std::optional<QuotaLimit>& from,
                  const std::optional<QuotaLimit>& to, Timestamp time, std::int64_t stated);
// Resets the counts if `window` is newer than the one they belong to.
void enter_window(KeyUse& use, std::int64_t window, bool keeps_ended = false);
void take_units(KeyUse& use, const QuotaLimit& quota, std::uint64_t cost);
// `beyond_limit` of the cost is paid from credits. Once a later window has begun, it leaves no
// debt.
void take_overdrawn_units(KeyUse& use, std::int64_t window, std::uint64_t cost,
                          std::uint64_t beyond_limit);
// `recredited` of the units go to the credits, and the rest to the window.
void refund_units(KeyUse& use, std::uint64_t units, std::uint64_t recredited);

inline std::uint64_t less_or_zero(std::uint64_t units, std::uint64_t taken) {
    return units > taken ? units - taken : 0;
}
inline std::uint64_t credits_of(const KeyUse& use) {
    return static_cast<std::uint64_t>(use.credits > 0 ? use.credits : 0);
}
inline std::uint64_t debt_of(const KeyUse& use) {
    return static_cast<std::uint64_t>(use.credits < 0 ? -use.credits : 0);
}
// In the window that `use` counts.
inline std::uint64_t credits_spent_of(const KeyUse& use) {
    return less_or_zero(use.beyond_limit, debt_of(use));
}
inline bool never_resets(const std::optional<QuotaLimit>& quota) {
    return quota && !quota->window && !quota->is_calendar();
}

// The end of the calendar window that is current at `now`. `last_window` is the last one that was
// opened, or 0; `end_after` looks up the quota's next end in the calendar.
using CalendarLookup = std::function<std::optional<Timestamp>(Timestamp)>;
std::optional<Timestamp> calendar_window_end(std::int64_t last_window, Timestamp now,
                                             const CalendarLookup& end_after);

// The number of the window of a past check, which may be older than the one that `use` counts.
std::int64_t window_of_check(const QuotaLimit& quota, const KeyUse& use, Timestamp time,
                             const CalendarLookup& end_after);

// When the window that contains `now` began; 1970 if the quota never resets.
Timestamp quota_window_start(const QuotaLimit& quota, Timestamp now,
                             const CalendarLookup& end_after);
// The same by this machine's calendar, so not for decisions. It is 1970 without a quota too.
Timestamp start_of_quota(const std::optional<QuotaLimit>& quota, Timestamp now);

// For display; it decides nothing. Nothing if the quota never resets, or if no window is open and
// this machine lacks the time zone.
std::optional<Timestamp> quota_resets_at(const QuotaLimit& quota, std::int64_t last_window,
                                         Timestamp now);

}}  // namespace keyledger::ledger
