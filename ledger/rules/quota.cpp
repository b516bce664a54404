#include "ledger/rules/quota.hpp"

#include "ledger/values/calendar.hpp"

#include <algorithm>
#include <array>
#include <chrono>

namespace keyledger { inline namespace ledger {

namespace {

// No day is shorter. An end that comes sooner after the last one means that the zone's rules have
// changed since, and the hours in between must not get a limit of their own.
constexpr Duration calendar_window_min = std::chrono::hours(20);

std::uint64_t window_units_left(const QuotaLimit& quota, const KeyUse& use) {
    return std::min(quota.limit > use.quota_spent ? quota.limit - use.quota_spent : 0,
                    quota_limit_max);
}

void keep_ended_window(KeyUse& use) {
    if (use.quota_spent > 0) use.ended = {use.quota_window, use.quota_spent};
}

void take_from_credits(KeyUse& use, std::uint64_t units) {
    units = std::min(units, quota_limit_max);
    use.credits = std::max(use.credits - static_cast<std::int64_t>(units), -credits_max);
    use.beyond_limit = std::min(use.beyond_limit + units, quota_limit_max);
}

// Each customer's first check of a window asks, and the rules of a zone are slow to apply.
std::optional<Timestamp> remembered_end(const QuotaLimit& quota, Timestamp time) {
    struct Window {
        std::size_t calendar = 0;
        std::string zone;
        Timestamp inside{};
        std::optional<Timestamp> end;
    };
    thread_local std::array<Window, 61> windows;
    const std::size_t calendar = static_cast<std::size_t>(quota.unit) << 16U | quota.anchor;
    Window& known = windows[(calendar + quota.time_zone.size()) % windows.size()];
    if (known.end <= time || time < known.inside || known.calendar != calendar ||
        known.zone != quota.time_zone) {
        known = {calendar, quota.time_zone, time,
                 calendar_end(quota.unit, quota.time_zone, time, quota.anchor)};
    }
    return known.end;
}

}  // namespace

bool is_window_over(const QuotaLimit& quota, std::int64_t window, Timestamp now) {
    if (quota.is_calendar()) return window <= now.time_since_epoch().count();
    return quota.window && window < window_index(now, *quota.window);
}

bool has_same_windows(const QuotaLimit& one, const QuotaLimit& other) {
    return one.window == other.window && one.unit == other.unit && one.anchor == other.anchor &&
           one.time_zone == other.time_zone;
}

std::int64_t window_number(const QuotaLimit& quota, Timestamp time, std::int64_t stated) {
    if (quota.is_calendar()) return stated;
    return quota.window ? window_index(time, *quota.window) : 0;
}

QuotaBalance counted_balance(const QuotaLimit& quota, const KeyUse& use) {
    const auto left = static_cast<std::int64_t>(window_units_left(quota, use));
    return {.remaining = left + use.credits, .credits = use.credits};
}

QuotaBalance next_window_balance(const QuotaLimit& quota, KeyUse use) {
    reset_quota(use);
    return counted_balance(quota, use);
}

QuotaBalance quota_balance(const QuotaLimit& quota, const KeyUse& use, Timestamp now) {
    return is_window_over(quota, use.quota_window, now) ? next_window_balance(quota, use)
                                                        : counted_balance(quota, use);
}

std::uint64_t spent_in_window(const KeyUse& use, std::int64_t window) {
    if (window == use.quota_window) return use.quota_spent;
    return window == use.ended.number ? use.ended.spent : 0;
}

QuotaBalance balance_in_window(const QuotaLimit& quota, KeyUse use, std::int64_t window) {
    if (window == use.quota_window) return counted_balance(quota, use);
    reset_quota(use);
    use.quota_spent = spent_in_window(use, window);
    return counted_balance(quota, use);
}

std::int64_t quota_remaining(const QuotaLimit& quota, const KeyUse& use, Timestamp now) {
    return quota_balance(quota, use, now).remaining;
}

std::uint64_t quota_leasable(const QuotaLimit& quota, const KeyUse& use, Timestamp now) {
    const QuotaBalance balance = quota_balance(quota, use, now);
    const std::int64_t units = balance.remaining - std::max<std::int64_t>(balance.credits, 0);
    return static_cast<std::uint64_t>(std::max<std::int64_t>(units, 0));
}

void reset_quota(KeyUse& use) {
    use.quota_spent = use.beyond_limit = 0;
    use.credits = std::max<std::int64_t>(use.credits, 0);
}

void carry_counts(KeyUse& use, const std::optional<QuotaLimit>& from,
                  const std::optional<QuotaLimit>& to, Timestamp time, std::int64_t stated) {
    const bool is_over = !from || !to || is_window_over(*from, use.quota_window, time);
    if (!from || !to || !has_same_windows(*from, *to))
        use.ended = {};
    else if (is_over && from->is_reported_late())
        keep_ended_window(use);
    if (is_over) reset_quota(use);
    use.quota_window = to ? window_number(*to, time, stated) : 0;
}

void enter_window(KeyUse& use, std::int64_t window, bool keeps_ended) {
    if (window <= use.quota_window) return;
    if (keeps_ended) keep_ended_window(use);
    use.quota_window = window;
    reset_quota(use);
}

void take_units(KeyUse& use, const QuotaLimit& quota, std::uint64_t cost) {
    const std::uint64_t from_window = std::min(cost, window_units_left(quota, use));
    use.quota_spent += from_window;
    take_from_credits(use, cost - from_window);
}

void take_overdrawn_units(KeyUse& use, std::int64_t window, std::uint64_t cost,
                          std::uint64_t beyond_limit) {
    const std::uint64_t from_window = cost - beyond_limit;
    enter_window(use, window, true);
    if (window == use.quota_window) {
        use.quota_spent += from_window;
        return take_from_credits(use, beyond_limit);
    }
    if (window > use.ended.number && from_window > 0) use.ended = {.number = window};
    if (window == use.ended.number) use.ended.spent += from_window;
    const auto credits = static_cast<std::uint64_t>(std::max<std::int64_t>(use.credits, 0));
    use.credits -= static_cast<std::int64_t>(std::min(beyond_limit, credits));
}

void refund_units(KeyUse& use, std::uint64_t units, std::uint64_t recredited) {
    use.credits += static_cast<std::int64_t>(recredited);
    use.beyond_limit -= std::min(recredited, use.beyond_limit);
    use.quota_spent -= std::min(units - recredited, use.quota_spent);
}

// An open window keeps its end whatever the calendar says by now: a later one would refill it.
std::optional<Timestamp> calendar_window_end(std::int64_t last_window, Timestamp now,
                                             const CalendarLookup& end_after) {
    const Timestamp last_end{Duration(last_window)};
    if (last_end > now) return last_end;
    const std::optional<Timestamp> end = end_after(now);
    const bool is_too_soon = end && last_window != 0 && *end < last_end + calendar_window_min;
    return is_too_soon ? end_after(*end) : end;
}

std::int64_t window_of_check(const QuotaLimit& quota, const KeyUse& use, Timestamp time,
                             const CalendarLookup& end_after) {
    if (!quota.is_calendar()) return window_number(quota, time, 0);
    if (is_window_over(quota, use.quota_window, time))
        return calendar_window_end(use.quota_window, time, end_after)->time_since_epoch().count();
    // A window keeps the end that the ledger has stated, even if the zone's rules have changed.
    const Duration end = end_after(time)->time_since_epoch();
    if (end + calendar_window_min > Duration(use.quota_window)) return use.quota_window;
    const bool is_ended = std::chrono::abs(end - Duration(use.ended.number)) < calendar_window_min;
    return is_ended ? use.ended.number : end.count();
}

Timestamp quota_window_start(const QuotaLimit& quota, Timestamp now,
                             const CalendarLookup& end_after) {
    if (quota.window) return window_end(now, *quota.window) - *quota.window;
    if (!quota.is_calendar()) return {};
    constexpr std::array days_beyond_window{0, 2, 9, 33, 368};  // by CalendarUnit, even if joined
    Timestamp start =
        now - std::chrono::days(days_beyond_window.at(static_cast<std::size_t>(quota.unit)));
    for (auto end = end_after(start); end && *end <= now; end = end_after(start)) start = *end;
    return start;
}

Timestamp start_of_quota(const std::optional<QuotaLimit>& quota, Timestamp now) {
    if (!quota) return {};
    return quota_window_start(*quota, now, [&](Timestamp time) {
        return calendar_end(quota->unit, quota->time_zone, time, quota->anchor);
    });
}

std::optional<Timestamp> quota_resets_at(const QuotaLimit& quota, std::int64_t last_window,
                                         Timestamp now) {
    if (quota.window) return window_end(now, *quota.window);
    if (!quota.is_calendar()) return {};
    if (const Timestamp end{Duration(last_window)}; end > now) return end;
    return calendar_window_end(last_window, now,
                               [&](Timestamp time) { return remembered_end(quota, time); });
}

}}  // namespace keyledger::ledger
