#pragma once
// A reference model of limits that shares no logic with the ledger. The ledger finds out lazily
// that a window is over; this resets its counts at every end that passes, by a calendar of its own.

#include "ledger/values/limits.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

namespace keyledger::eager {

inline constexpr std::array<const char*, 3> zones{"UTC", "Asia/Kolkata", "Europe/Madrid"};

// Madrid's clocks change early on the last Sundays of March and October, after midnight.
inline Timestamp midnight(std::chrono::sys_days day, std::string_view zone) {
    using namespace std::chrono;
    if (zone == "UTC") return day;
    if (zone == "Asia/Kolkata") return day - minutes(330);
    const year of = year_month_day(day).year();
    const bool is_summer =
        day > sys_days(of / March / Sunday[last]) && day <= sys_days(of / October / Sunday[last]);
    return day - hours(is_summer ? 2 : 1);
}

inline Timestamp fixed_end(Duration window, Timestamp now) {
    return now - now.time_since_epoch() % window + window;
}

inline std::optional<Timestamp> next_end(const QuotaLimit& quota, Timestamp now) {
    using namespace std::chrono;
    if (quota.window) return fixed_end(*quota.window, now);
    if (quota.unit == CalendarUnit::none) return {};
    for (sys_days date = floor<days>(now);; date += days(1)) {
        if (quota.unit == CalendarUnit::week && weekday(date) != Monday) continue;
        if (quota.unit == CalendarUnit::month && year_month_day(date).day() != day(1)) continue;
        if (const Timestamp end = midnight(date, quota.time_zone); end > now) return end;
    }
}

// The limits and counts of one key or account.
struct Meter {
    std::optional<RateLimit> rate;
    std::uint32_t checks = 0;
    Timestamp rate_end{};

    std::optional<QuotaLimit> quota;
    std::int64_t spent = 0, credits = 0;
    std::optional<Timestamp> end;
    std::map<std::uint64_t, std::int64_t> returnable;  // by each node that holds a lease

    void advance(Timestamp now) {
        if (rate && rate_end <= now) {
            checks = 0;
            rate_end = fixed_end(rate->window, now);
        }
        while (end && *end <= now) {
            reset();
            end = next_end(*quota, *end);
        }
    }

    void set(const std::optional<QuotaLimit>& next, Timestamp now) {
        if (!next) reset();
        // The debt of a quota that never resets rests under one that does. Its return is read from
        // the history, so tests/metering has the model of that.
        if (quota && !end && next && next_end(*next, now))
            credits = std::max<std::int64_t>(credits, 0);
        if (quota && next &&
            (quota->window != next->window || quota->unit != next->unit ||
             quota->time_zone != next->time_zone)) {
            end_leases();
        }
        quota = next;
        end = quota ? next_end(*quota, now) : std::nullopt;
    }

    std::int64_t in_window() const {
        return std::max<std::int64_t>(static_cast<std::int64_t>(quota->limit) - spent, 0);
    }
    std::int64_t remaining() const { return in_window() + credits; }
    bool is_rate_full() const { return rate && checks >= rate->limit; }
    bool lacks(std::int64_t cost) const { return quota && remaining() < cost; }

    void take(std::int64_t cost) {
        if (!quota) return;
        const std::int64_t part = std::min(cost, in_window());
        spent += part;
        credits -= cost - part;
    }

    // The window's holders share half of what it has left after debts. No share is below 10.
    std::int64_t lease(std::uint64_t node, std::int64_t wanted) {
        if (!quota || !quota->lease) return 0;
        std::int64_t holders = 1;
        for (const auto& held : returnable) holders += held.second > 0 ? 1 : 0;
        const std::int64_t share = (in_window() + std::min<std::int64_t>(credits, 0)) / 2 / holders;
        if (share < 10) return 0;
        const std::int64_t units = std::min(wanted, share);
        spent += units;
        return returnable[node] = units;
    }

    void give_back(std::uint64_t node, std::int64_t used) {
        spent -= std::max<std::int64_t>(returnable.at(node) - used, 0);
        returnable.erase(node);
    }

private:
    void reset() {
        spent = 0;
        credits = std::max<std::int64_t>(credits, 0);
        end_leases();
    }
    void end_leases() {
        for (auto& held : returnable) held.second = 0;
    }
};

}  // namespace keyledger::eager
