#pragma once
// Rate limits, quotas and the windows both are counted in.

#include "ledger/base/time.hpp"
#include "ledger/values/identifiers.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline constexpr Duration window_min = std::chrono::seconds(1);
inline constexpr Duration window_max = std::chrono::days(366);
inline constexpr std::uint32_t rate_limit_max = 1'000'000'000;
inline constexpr std::uint64_t quota_limit_max = 1'000'000'000'000'000;
inline constexpr std::uint64_t unlimited_overage = quota_limit_max + 1;
inline constexpr std::uint64_t quota_lease_limit_min = 1'000;
// Not bounded by the limit, since that of a prepaid quota is 0.
inline constexpr std::uint64_t overdraft_max = 1'000'000'000;
inline constexpr std::uint64_t cost_max = 1'000'000'000;  // of one check or charge

// At most `limit` checks in each window. Windows are fixed and aligned to the epoch.
struct RateLimit {
    std::uint32_t limit = 0;
    Duration window{};
    friend bool operator==(const RateLimit&, const RateLimit&) = default;
};

// Names a rate window's count.
struct RateId {
    KeyId key{};
    std::uint64_t counter = 0;  // 0 for its rate limit, `burst_counter`, or a NamedLimit::counter
    friend auto operator<=>(const RateId&, const RateId&) = default;
};
inline constexpr std::uint64_t burst_counter = 1;  // see AppliedLimit::is_burst

// Stored by number: append only.
enum class CalendarUnit : std::uint8_t { none, day, week, month, year };

// The day on which a calendar window starts: the ISO weekday, the day of the month, or 100 times
// the month plus the day. Monday, the first of the month and January 1 are always 0.
using Anchor = std::uint16_t;
constexpr Anchor anchor_on(CalendarUnit unit, std::chrono::year_month_day date) {
    const unsigned month{date.month()}, day{date.day()};
    unsigned anchor = 0;
    if (unit == CalendarUnit::week) anchor = std::chrono::weekday(date).iso_encoding();
    if (unit == CalendarUnit::month) anchor = day;
    if (unit == CalendarUnit::year) anchor = 100 * month + day;
    return static_cast<Anchor>(anchor == 1 || anchor == 101 ? 0 : anchor);
}

// Reads "2026-03-17", or the date of an RFC 3339 time as it is written.
std::optional<std::chrono::year_month_day> parse_anchor_date(std::string_view text);

// At most `limit` units in each window; without a window, at most `limit` ever.
struct QuotaLimit {
    std::uint64_t limit = 0;
    std::optional<Duration> window;  // of a fixed length; never together with `unit`
    bool lease = false;  // nodes may spend from leases; for limits from quota_lease_limit_min on
    CalendarUnit unit = CalendarUnit::none;
    std::string time_zone{};  // an IANA name if there is a unit, else empty
    Anchor anchor = 0;
    // Each node may allow this many units that the ledger doesn't know of yet.
    std::uint64_t overdraft = 0;
    // What a customer may use beyond the limit and their credits, as the seller has set it. Checks
    // go by KeyState::overage_in_force(). It is 0 in a NamedLimit, which has its own member.
    std::uint64_t overage = 0;
    bool is_calendar() const { return unit != CalendarUnit::none; }
    // Whether nodes may allow checks from it first, and report their units afterward.
    bool is_reported_late() const { return overdraft > 0 || overage == unlimited_overage; }
    friend bool operator==(const QuotaLimit&, const QuotaLimit&) = default;
};

// The ledger format that its window, overdraft and overage need.
std::uint32_t format_of_quota(const QuotaLimit& quota);

// What is left of a quota. `remaining` includes the credits; negative credits are a debt.
struct QuotaBalance {
    std::int64_t remaining = 0, credits = 0;
    friend bool operator==(const QuotaBalance&, const QuotaBalance&) = default;
};

// The limits that can apply to one check. Sent between nodes by number: append only.
enum class Limit : std::uint8_t { none, rate, quota, account_rate, account_quota, named };
// Its name in the RateLimit headers, unless it has one of its own.
std::string_view to_text(Limit limit);

// A quota that never resets counts as one with a window longer than any other.
inline constexpr Duration endless_window = std::chrono::days(1'000'000);
// For comparing windows. A month counts as 30 days, and a year as 365.
Duration window_length(const QuotaLimit& quota);

// "month" or "30d"; nothing if the quota never resets.
std::optional<std::string> window_text(const QuotaLimit& quota);
std::optional<CalendarUnit> parse_calendar_unit(std::string_view text);

// Which window a moment is in, counted from the epoch; and the moment that window ends.
std::int64_t window_index(Timestamp time, Duration window);
Timestamp window_end(Timestamp time, Duration window);

}}  // namespace keyledger::ledger
