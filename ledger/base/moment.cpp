#include "ledger/base/moment.hpp"

#include <charconv>
#include <string>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t date_length = std::string_view("2026-12-22").size();

std::optional<Timestamp> parse_date(std::string_view text, TimeRole role) {
    if (text.size() != date_length) return std::nullopt;
    const std::string day(text);
    const bool is_last = role == TimeRole::range_end || role == TimeRole::range_last;
    const auto moment = parse_rfc3339(day + (is_last ? "T23:59:59.999Z" : "T00:00:00Z"));
    if (!moment || role != TimeRole::range_end) return moment;
    // Year 10000 can't be written: there the range ends a millisecond early.
    constexpr Timestamp year_10000 = std::chrono::sys_days(std::chrono::year(10'000) / 1 / 1);
    const Timestamp next_day = *moment + Duration(1);
    return next_day < year_10000 ? next_day : *moment;
}

}  // namespace

std::optional<Timestamp> parse_time(std::string_view text, Timestamp now, TimeRole role) {
    if (const auto time = parse_rfc3339(text)) return time;
    if (const auto date = parse_date(text, role)) return date;
    bool is_ahead = role == TimeRole::future;
    if (text.starts_with('+') || text.starts_with('-')) {
        is_ahead = text.front() == '+';
        text.remove_prefix(1);
    }
    const std::optional<Duration> distance = parse_duration(text);
    if (!distance) return std::nullopt;
    return is_ahead ? now + *distance : now - *distance;
}

std::optional<Moment> parse_moment(std::string_view text, Timestamp now, TimeRole role) {
    std::uint64_t seq = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, seq);
    if (!text.empty() && error == std::errc() && stop == end) return Moment(seq);
    if (const std::optional<Timestamp> time = parse_time(text, now, role)) return Moment(*time);
    return std::nullopt;
}

std::optional<Timestamp> past_unix_time(std::uint64_t number, Timestamp now) {
    constexpr std::uint64_t least = 1'000'000'000'000, per_unit = 1000;
    std::uint64_t milliseconds = number < least / 100 ? number * per_unit : number;
    while (milliseconds >= least * per_unit) milliseconds /= per_unit;
    const Timestamp time(Duration(static_cast<std::int64_t>(milliseconds)));
    return milliseconds >= least && time <= now ? std::optional(time) : std::nullopt;
}

bool may_mean_months(std::string_view text) {
    constexpr std::chrono::minutes greatest(24);
    if (text.starts_with('+') || text.starts_with('-')) text.remove_prefix(1);
    const std::optional<Duration> length = parse_duration(text);
    return text.ends_with('m') && length && *length > Duration{} && *length <= greatest;
}

}}  // namespace keyledger::ledger
