#pragma once
// The model's calendars. They try one day after another, and know their zones' rules by heart.

#include <chrono>
#include <cstdint>
#include <string>

namespace keyledger::metering {

using Time = std::chrono::sys_time<std::chrono::milliseconds>;
using Date = std::chrono::sys_days;

struct Interval {
    Time from{}, until{};
    bool contains(Time time) const { return from <= time && time < until; }
};

enum class Every : std::uint8_t { never, hours, day, week, month, year };

struct Calendar {
    Every every = Every::month;
    std::string zone = "UTC";
    // The hours of a window, or its first day: the ISO weekday, the day, or 100 * month + day.
    unsigned number = 1;

    void start_on(Date date);
    Interval around(Time time) const;
    friend bool operator==(const Calendar&, const Calendar&) = default;
};

// RFC 3339, in UTC and with milliseconds.
std::string spelled(Time time);

}  // namespace keyledger::metering
