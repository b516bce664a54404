#include "ledger/values/calendar.hpp"

#include <absl/time/civil_time.h>
#include <absl/time/time.h>

#include <algorithm>
#include <cassert>
#include <cstddef>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::size_t zone_name_bytes_max = 64;
constexpr std::ptrdiff_t zone_name_slashes_max = 2;

// Abseil has a newer cctz than Debian 12's own package, which misreads slim zone files.
bool load_zone(const std::string& name, absl::TimeZone& zone) {
    return is_zone_name(name) && absl::LoadTimeZone(name, &zone);
}

absl::CivilDay next_calendar_start(CalendarUnit unit, absl::CivilDay day) {
    if (unit == CalendarUnit::week) return absl::NextWeekday(day, absl::Weekday::monday);
    if (unit == CalendarUnit::month) return absl::CivilDay(absl::CivilMonth(day) + 1);
    return day + 1;
}

// Some zones skip midnight when their clocks go forward.
Timestamp first_instant_of(absl::CivilDay day, const absl::TimeZone& zone) {
    const absl::TimeZone::TimeInfo found = zone.At(absl::CivilSecond(day));
    const bool is_skipped = found.kind == absl::TimeZone::TimeInfo::SKIPPED;
    return Timestamp(Duration(absl::ToUnixMillis(is_skipped ? found.trans : found.pre)));
}

}  // namespace

// The capital keeps out "localtime", "posix/..." and "right/...", which are files but no zones.
bool is_zone_name(std::string_view name) {
    const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
    const auto is_allowed = [&](char c) {
        return is_capital(c) || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ||
               std::string_view("_+-/").find(c) != std::string_view::npos;
    };
    return !name.empty() && name.size() <= zone_name_bytes_max && is_capital(name.front()) &&
           std::ranges::all_of(name, is_allowed) && !name.ends_with('/') &&
           name.find("//") == std::string_view::npos &&
           std::ranges::count(name, '/') <= zone_name_slashes_max;
}

bool is_known_zone(const std::string& name) {
    absl::TimeZone zone;
    return load_zone(name, zone);
}

std::optional<Timestamp> calendar_end(CalendarUnit unit, const std::string& zone, Timestamp now) {
    assert(unit != CalendarUnit::none);
    absl::TimeZone rules;
    if (!load_zone(zone, rules)) return {};
    absl::CivilDay day =
        absl::ToCivilDay(absl::FromUnixMillis(now.time_since_epoch().count()), rules);
    // If clocks go back across midnight, the next day has already begun once.
    for (;;) {
        day = next_calendar_start(unit, day);
        const Timestamp end = first_instant_of(day, rules);
        if (end > now) return end;
    }
}

}}  // namespace keyledger::ledger
