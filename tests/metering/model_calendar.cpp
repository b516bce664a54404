#include "tests/metering/model_calendar.hpp"

#include <algorithm>
#include <stdexcept>

namespace keyledger::metering {
namespace {

using namespace std::chrono;

// Clocks change in the small hours of a Sunday, so that day begins with the old offset.
Time midnight_in(const std::string& zone, Date date) {
    const year now = year_month_day(date).year();
    const auto shift = [date](Date from, Date until) {
        return from < date && date <= until ? 1h : 0h;
    };
    if (zone == "UTC") return date;
    if (zone == "Asia/Kolkata") return date - 5h - 30min;
    if (zone == "Europe/Madrid")
        return date - 1h - shift(now / March / Sunday[last], now / October / Sunday[last]);
    if (zone == "America/Los_Angeles")
        return date + 8h - shift(now / March / Sunday[2], now / November / Sunday[1]);
    if (zone == "Pacific/Auckland")
        return date - 13h + shift(now / April / Sunday[1], now / September / Sunday[last]);
    throw std::invalid_argument("the model doesn't know the zone " + zone);
}

bool starts_on(const Calendar& calendar, Date date) {
    if (calendar.every == Every::day) return true;
    if (calendar.every == Every::week) return weekday(date).iso_encoding() == calendar.number;
    const year_month_day civil(date);
    if (calendar.every == Every::year && civil.month() != month(calendar.number / 100))
        return false;
    const day last_day = (civil.year() / civil.month() / last).day();
    return civil.day() == std::min(day(calendar.number % 100), last_day);
}

std::string padded(std::int64_t number, std::size_t width) {
    const std::string digits = std::to_string(number);
    return std::string(width - std::min(width, digits.size()), '0') + digits;
}

}  // namespace

void Calendar::start_on(Date date) {
    const year_month_day civil(date);
    if (every == Every::week) number = weekday(date).iso_encoding();
    if (every == Every::month) number = unsigned{civil.day()};
    if (every == Every::year) number = 100 * unsigned{civil.month()} + unsigned{civil.day()};
}

Interval Calendar::around(Time time) const {
    if (every == Every::never) return {Time{}, Time::max()};
    if (every == Every::hours) {
        const Time from = time - time.time_since_epoch() % hours(number);
        return {from, from + hours(number)};
    }
    Date first = floor<days>(time) + days(1);
    while (!starts_on(*this, first) || midnight_in(zone, first) > time) first -= days(1);
    Date next = first + days(1);
    while (!starts_on(*this, next)) next += days(1);
    return {midnight_in(zone, first), midnight_in(zone, next)};
}

std::string spelled(Time time) {
    const year_month_day civil(floor<days>(time));
    const milliseconds rest = time - floor<days>(time);
    return padded(int{civil.year()}, 4) + '-' + padded(unsigned{civil.month()}, 2) + '-' +
           padded(unsigned{civil.day()}, 2) + 'T' + padded(rest / 1h, 2) + ':' +
           padded(rest / 1min % 60, 2) + ':' + padded(rest / 1s % 60, 2) + '.' +
           padded(rest.count() % 1000, 3) + 'Z';
}

}  // namespace keyledger::metering
