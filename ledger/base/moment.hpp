#pragma once
// Moments as people name them in bodies, queries and flags: "2026-12-22T10:00:00Z", "2026-12-22",
// "-2h", "30d", or the seq of an event.

#include "ledger/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

namespace keyledger { inline namespace ledger {

// What a member, parameter or flag makes of a date without a time, and of a distance without a
// sign. A date is a day in UTC. "+7d" is after now and "-2h" before it in all of them.
enum class TimeRole : std::uint8_t {
    past,        // a date is its first moment; "2h" is two hours ago
    range_end,   // the moment after the range: a date is included as a whole; "2h" as above
    range_last,  // the last moment of the range, likewise
    future,      // a date is its first moment; "2h" is in two hours
};

// RFC 3339, a date, or a distance from `now` (parse_duration). Nothing for any other text.
std::optional<Timestamp> parse_time(std::string_view text, Timestamp now, TimeRole role);

// A seq, or a time.
using Moment = std::variant<std::uint64_t, Timestamp>;

// Digits are a seq; else as parse_time.
std::optional<Moment> parse_moment(std::string_view text, Timestamp now, TimeRole role);

// What a number beyond the newest event means: a Unix time in seconds, or milli-, micro- or
// nanoseconds. Nothing unless that lies between 2001, when seconds got ten digits, and `now`.
std::optional<Timestamp> past_unix_time(std::uint64_t number, Timestamp now);

// Whether a duration or distance such as "-6m", which is minutes, could be meant as months.
bool may_mean_months(std::string_view text);

}}  // namespace keyledger::ledger
