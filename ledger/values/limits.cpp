#include "ledger/values/limits.hpp"

#include "ledger/values/ledger_format.hpp"

#include <array>
#include <cassert>

namespace keyledger { inline namespace ledger {

namespace {

// In the order of CalendarUnit.
constexpr std::array<std::string_view, 5> calendar_unit_names{"", "day", "week", "month", "year"};

}  // namespace

std::optional<std::chrono::year_month_day> parse_anchor_date(std::string_view text) {
    const std::string date(text.substr(0, std::string_view("2026-03-17").size()));
    const std::optional<Timestamp> midnight = parse_rfc3339(date + "T00:00:00Z");
    if (!midnight || (text != date && !parse_rfc3339(text))) return {};
    return std::chrono::year_month_day(std::chrono::floor<std::chrono::days>(*midnight));
}

std::uint32_t format_of_quota(const QuotaLimit& quota) {
    if (quota.overage != 0) return quota_overage_format;
    if (quota.overdraft != 0) return overdrafts_format;
    if (quota.anchor != 0 || quota.unit == CalendarUnit::year) return billing_periods_format;
    return quota.is_calendar() ? limits_format : ledger_format_oldest;
}

std::string_view to_text(Limit limit) {
    constexpr std::array<std::string_view, 6> names{"",        "default",       "quota",
                                                    "account", "account-quota", ""};
    return names.at(static_cast<std::size_t>(limit));
}

std::optional<std::string> window_text(const QuotaLimit& quota) {
    if (quota.is_calendar())
        return std::string(calendar_unit_names.at(static_cast<std::size_t>(quota.unit)));
    return quota.window ? std::optional(to_text(*quota.window)) : std::nullopt;
}

std::optional<CalendarUnit> parse_calendar_unit(std::string_view text) {
    for (std::size_t i = 1; i < calendar_unit_names.size(); ++i)
        if (calendar_unit_names[i] == text) return static_cast<CalendarUnit>(i);
    return {};
}

std::int64_t window_index(Timestamp time, Duration window) {
    assert(window > Duration{});
    const Duration since_epoch = time.time_since_epoch();
    const std::int64_t index = since_epoch / window;
    // Division cuts towards zero; windows before the epoch have negative numbers.
    const bool before_epoch_inside = since_epoch % window < Duration{};
    return before_epoch_inside ? index - 1 : index;
}

Timestamp window_end(Timestamp time, Duration window) {
    return Timestamp((window_index(time, window) + 1) * window);
}

Duration window_length(const QuotaLimit& quota) {
    switch (quota.unit) {
        case CalendarUnit::day:
            return std::chrono::days(1);
        case CalendarUnit::week:
            return std::chrono::days(7);
        case CalendarUnit::month:
            return std::chrono::days(30);
        case CalendarUnit::year:
            return std::chrono::days(365);
        case CalendarUnit::none:
            break;
    }
    return quota.window.value_or(endless_window);
}

}}  // namespace keyledger::ledger
