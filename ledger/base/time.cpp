#include "ledger/base/time.hpp"

#include "ledger/base/characters.hpp"

#include <absl/time/time.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <charconv>
#include <cstdint>
#include <limits>

namespace keyledger { inline namespace ledger {

namespace {

using namespace std::chrono_literals;
using std::chrono::days;
using std::chrono::sys_days;

constexpr Timestamp written_first = sys_days(std::chrono::year(1) / 1 / 1);
constexpr Timestamp written_end = sys_days(std::chrono::year(10'000) / 1 / 1);

bool can_be_written(Timestamp time) {
    return time >= written_first && time < written_end;
}

struct Unit {
    std::string_view name;
    Duration length;
};

// Largest first.
constexpr std::array<Unit, 5> units{{{"d", 24h}, {"h", 1h}, {"m", 1min}, {"s", 1s}, {"ms", 1ms}}};

void put_two(char* out, unsigned value) {
    out[0] = static_cast<char>('0' + value / 10);
    out[1] = static_cast<char>('0' + value % 10);
}

// In `shape`, a 0 stands for any digit, and a capital letter also for the small one.
bool has_shape(std::string_view text, std::string_view shape) {
    return std::ranges::equal(text, shape, [](char given, char wanted) {
        if (wanted == '0') return is_digit(given);
        return given == wanted || (wanted >= 'A' && given == wanted - 'A' + 'a');
    });
}

// Abseil also takes blanks, short numbers, offsets without a colon, and "infinite-future".
bool has_rfc3339_shape(std::string_view text) {
    constexpr std::string_view start = "0000-00-00T00:00:00";
    if (!has_shape(text.substr(0, start.size()), start)) return false;
    text.remove_prefix(start.size());
    if (has_shape(text.substr(0, 2), ".0"))
        text.remove_prefix(std::min(text.find_first_not_of("0123456789", 1), text.size()));
    return has_shape(text, "Z") || has_shape(text, "+00:00") || has_shape(text, "-00:00");
}

bool begins_a_month(std::chrono::sys_seconds time) {
    const auto day = std::chrono::floor<days>(time);
    return time == day && std::chrono::year_month_day(day).day() == std::chrono::day(1);
}

}  // namespace

std::string to_rfc3339(Timestamp time) {
    std::string text;
    append_rfc3339(text, time);
    return text;
}

void append_rfc3339(std::string& out, Timestamp time) {
    // A forged or damaged event can state any time. It is shown as it is, and no parser takes it.
    if (!can_be_written(time)) [[unlikely]] {
        const absl::Time wild = absl::FromUnixMillis(time.time_since_epoch().count());
        out += absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", wild, absl::UTCTimeZone());
        return;
    }
    const auto day = std::chrono::floor<days>(time);
    const std::chrono::year_month_day date(day);
    const auto year = static_cast<unsigned>(static_cast<int>(date.year()));
    const auto milliseconds = static_cast<unsigned>((time - day).count());
    const unsigned seconds = milliseconds / 1000;

    char text[] = "0000-00-00T00:00:00.000Z";
    put_two(text, year / 100);
    put_two(text + 2, year % 100);
    put_two(text + 5, static_cast<unsigned>(date.month()));
    put_two(text + 8, static_cast<unsigned>(date.day()));
    put_two(text + 11, seconds / 3600);
    put_two(text + 14, seconds / 60 % 60);
    put_two(text + 17, seconds % 60);
    text[20] = static_cast<char>('0' + milliseconds % 1000 / 100);
    put_two(text + 21, milliseconds % 100);
    out.append(text, sizeof text - 1);
}

std::optional<Timestamp> parse_rfc3339(std::string_view text) {
    if (!has_rfc3339_shape(text)) return std::nullopt;
    // Abseil would take a leap second in any minute, and drop its fraction.
    constexpr std::size_t second_at = 17;
    std::string plain(text);
    const bool is_leap = text.substr(second_at, 2) == "60";
    if (is_leap) plain.replace(second_at, 2, "59");
    absl::Time parsed;
    if (!absl::ParseTime(absl::RFC3339_full, plain, &parsed, nullptr)) return std::nullopt;
    const Timestamp time = Timestamp(Duration(absl::ToUnixMillis(parsed))) + (is_leap ? 1s : 0s);
    if (is_leap && !begins_a_month(std::chrono::floor<std::chrono::seconds>(time)))
        return std::nullopt;
    if (!can_be_written(time)) return std::nullopt;
    return time;
}

std::optional<Duration> parse_duration(std::string_view text) {
    std::int64_t count = 0;
    if (text.empty() || !is_digit(text[0])) return std::nullopt;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), count);
    if (read.ec != std::errc{}) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
    for (const Unit& unit : units) {
        if (text != unit.name) continue;
        if (count > duration_max / unit.length) return std::nullopt;
        return count * unit.length;
    }
    return std::nullopt;
}

std::string to_text(Duration duration) {
    if (duration == Duration{}) return "0s";
    // Milliseconds divide every length.
    const auto unit = std::find_if(units.begin(), units.end(), [&](const Unit& candidate) {
        return duration % candidate.length == Duration{};
    });
    assert(unit != units.end());
    std::array<char, std::numeric_limits<std::int64_t>::digits10 + 2> digits;
    const auto end = std::to_chars(digits.data(), digits.data() + digits.size(),
                                   std::int64_t{duration / unit->length});
    return std::string(digits.data(), end.ptr).append(unit->name);
}

}}  // namespace keyledger::ledger
