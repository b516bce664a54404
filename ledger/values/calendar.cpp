#include "ledger/values/calendar.hpp"

#include <cctz/civil_time.h>
#include <cctz/time_zone.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstddef>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::size_t zone_name_bytes_max = 64;
constexpr std::ptrdiff_t zone_name_slashes_max = 2;

bool load_zone(const std::string& name, cctz::time_zone& zone) {
    return is_zone_name(name) && cctz::load_time_zone(name, &zone);
}

cctz::civil_day next_calendar_start(CalendarUnit unit, cctz::civil_day day) {
    if (unit == CalendarUnit::week) return cctz::next_weekday(day, cctz::weekday::monday);
    if (unit == CalendarUnit::month) return cctz::civil_day(cctz::civil_month(day) + 1);
    return day + 1;
}

// Some zones skip midnight when their clocks go forward.
Timestamp first_instant_of(cctz::civil_day day, const cctz::time_zone& zone) {
    const cctz::time_zone::civil_lookup found = zone.lookup(cctz::civil_second(day));
    const bool is_skipped = found.kind == cctz::time_zone::civil_lookup::SKIPPED;
    return Timestamp((is_skipped ? found.trans : found.pre).time_since_epoch());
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
    cctz::time_zone zone;
    return load_zone(name, zone);
}

std::optional<Timestamp> calendar_end(CalendarUnit unit, const std::string& zone, Timestamp now) {
    assert(unit != CalendarUnit::none);
    cctz::time_zone rules;
    if (!load_zone(zone, rules)) return {};
    const cctz::time_point<cctz::seconds> second(
        std::chrono::floor<cctz::seconds>(now.time_since_epoch()));
    cctz::civil_day day(cctz::convert(second, rules));
    // If clocks go back across midnight, the next day has already begun once.
    for (;;) {
        day = next_calendar_start(unit, day);
        const Timestamp end = first_instant_of(day, rules);
        if (end > now) return end;
    }
}

}}  // namespace keyledger::ledger
