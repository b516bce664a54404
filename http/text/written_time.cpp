#include "http/text/written_time.hpp"

#include "http/text/json_build.hpp"
#include "http/text/plain_words.hpp"
#include "http/text/written_values.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/moment.hpp"
#include "ledger/base/time.hpp"
#include "ledger/base/unicode.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <optional>

namespace keyledger { inline namespace http {

namespace {

constexpr unsigned months_in_year = 12, days_in_month = 31, year_digits = 4;

// A number at the beginning of `text`, which is taken from it.
struct WrittenNumber {
    unsigned value = 0;
    std::size_t digits = 0;
};

WrittenNumber take_number(std::string_view& text) {
    WrittenNumber number;
    while (number.digits < text.size() && is_digit(text[number.digits])) ++number.digits;
    std::from_chars(text.data(), text.data() + number.digits, number.value);
    text.remove_prefix(number.digits);
    return number;
}

struct WrittenDate {
    std::array<WrittenNumber, 3> numbers;
    char separator = '-';
    std::string_view rest;  // behind it
};

std::optional<WrittenDate> read_numbers(std::string_view text) {
    WrittenDate date;
    for (std::size_t i = 0; i < date.numbers.size(); ++i) {
        date.numbers[i] = take_number(text);
        if (date.numbers[i].digits == 0 || date.numbers[i].digits > year_digits) return {};
        if (i == date.numbers.size() - 1) break;
        const bool is_separator =
            text.starts_with('.') || text.starts_with('/') || text.starts_with('-');
        if (!is_separator || (i > 0 && text.front() != date.separator)) return {};
        date.separator = text.front();
        text.remove_prefix(1);
        if (date.separator == '.' && text.starts_with(' ')) text.remove_prefix(1);
    }
    date.rest = text;
    return date;
}

std::string with_two_digits(std::size_t number) {
    return (number < 10 ? "0" : "") + std::to_string(number);
}

// " 1:30 PM" -> " 13:30"; nothing if it is no time of a day.
std::optional<std::string> in_24_hours(std::string_view text) {
    text = without_blanks(text.starts_with('T') || text.starts_with(',') ? text.substr(1) : text);
    if (text.empty()) return std::string();
    const WrittenNumber hours = take_number(text);
    if (hours.digits == 0 || hours.digits > 2 || !text.starts_with(':')) return std::nullopt;
    std::string rest(text);
    std::erase_if(rest, [](char c) { return c == ' '; });
    unsigned hour = hours.value;
    const std::size_t zone = std::min(rest.find_first_of("+-"), rest.size());
    const std::string folded = case_folded(rest.substr(0, zone));
    for (const std::string_view mark : {"am", "a.m.", "pm", "p.m."}) {
        if (!folded.ends_with(mark)) continue;
        if (hour == 0 || hour > 12) return std::nullopt;
        hour = hour % 12 + (mark.starts_with('p') ? 12 : 0);
        rest.erase(zone - mark.size(), mark.size());
        break;
    }
    return " " + with_two_digits(hour) + rest;
}

// "2026-12-22 11:00:00.5+00" as RFC 3339 has it.
std::string rfc3339_of(std::string time) {
    constexpr std::size_t date = 10, minutes = 16;
    if (time.size() < minutes || time[4] != '-' || (time[date] != ' ' && time[date] != 'T'))
        return time;
    time[date] = 'T';
    if (time[minutes] != ':') time.insert(minutes, ":00");
    const std::size_t zone = time.find_first_of("Zz+-", minutes);
    if (zone == time.npos) return time + "Z";
    while (zone > 0 && time[zone - 1] == ' ') return rfc3339_of(time.erase(zone - 1, 1));
    constexpr std::size_t hours_alone = 3, without_colon = 5;
    if (time.size() - zone == hours_alone) return time + ":00";
    if (time.size() - zone == without_colon) time.insert(zone + hours_alone, ":");
    return time;
}

// Ten digits are seconds, and each three more are a finer unit.
std::string since_1970(std::string_view text) {
    constexpr std::size_t seconds = 10, milliseconds = 13;
    const bool has_fraction = text.find('.') == seconds && decimal_number(text.substr(seconds + 1));
    const auto count = written_number(has_fraction ? text.substr(0, seconds) : text);
    std::string digits = count ? std::to_string(*count) : "";
    // Even 1.8E+09 is likely to be rounded, so an exponent must come with all digits.
    if (digits.size() < seconds || digits.size() % 3 != 1 ||
        std::ranges::count_if(text.substr(0, text.find_first_of("eE")), is_digit) <
            std::ssize(digits))
        return std::string(text);
    if (has_fraction) digits += text.substr(seconds + 1);
    digits.resize(milliseconds, '0');
    return to_rfc3339(Timestamp(Duration(*decimal_number(digits))));
}

// "17 Mar 2027 10:00" becomes "2027-3-17 10:00". The year needs all of its digits.
std::string with_month_as_number(std::string text) {
    if (read_numbers(text)) return text;
    for (const char* form : {"%d %b %Y", "%d-%b-%Y", "%b %d, %Y", "%a, %d %b %Y"}) {
        std::tm date{};
        const char* const rest = ::strptime(text.c_str(), form, &date);
        if (!rest || date.tm_year < 0 || is_digit(*rest)) continue;
        return std::to_string(date.tm_year + 1900) + "-" + std::to_string(date.tm_mon + 1) + "-" +
               std::to_string(date.tm_mday) + rest;
    }
    return text;
}

// Drops UTC, and the name that Go writes after an offset: "+0100 CET".
std::string_view without_zone_name(std::string_view text) {
    constexpr std::size_t offset = std::string_view("+0100").size();
    if (text.ends_with(" UTC") || text.ends_with(" GMT")) return text.substr(0, text.size() - 4);
    if (!text.ends_with('T')) return text;
    const std::string_view time = text.substr(0, text.rfind(' '));
    const bool has_offset = time.size() > offset && time[time.size() - offset - 1] == ' ' &&
                            time.find_last_of("+-") == time.size() - offset;
    return has_offset ? time : text;
}

}  // namespace

ForeignTime read_foreign_time(std::string_view text, DayOrder order) {
    // Browsers put a narrow space before PM.
    const std::string tidy = with_month_as_number(tidied(without_blanks(text)));
    text = without_zone_name(tidy);
    const std::optional<WrittenDate> date = read_numbers(text);
    const std::optional<std::string> time = date ? in_24_hours(date->rest) : std::nullopt;
    if (!time) return {.text = date ? rfc3339_of(std::string(text)) : since_1970(text)};
    const auto written = [&](unsigned year, unsigned month, unsigned day) {
        return rfc3339_of(with_two_digits(year / 100) + with_two_digits(year % 100) + "-" +
                          with_two_digits(month) + "-" + with_two_digits(day) + *time);
    };
    const auto& [first, second, third] = date->numbers;
    if (first.digits == year_digits)
        return {.text = written(first.value, second.value, third.value)};
    // Of "27-12-31" nobody knows where its year is.
    const bool has_year =
        third.digits == year_digits || (third.digits == 2 && date->separator != '-');
    const bool may_begin_with_day = first.value <= days_in_month && second.value <= months_in_year;
    const bool may_begin_with_month =
        date->separator != '.' && first.value <= months_in_year && second.value <= days_in_month;
    if (!has_year || first.digits > 2 || second.digits > 2 ||
        (!may_begin_with_day && !may_begin_with_month))
        return {.text = std::string(text)};
    const unsigned year = third.value + (third.digits == 2 ? 2000 : 0);
    const std::string by_day = written(year, second.value, first.value);
    const std::string by_month = written(year, first.value, second.value);
    if (date->separator == '.' || by_day == by_month) return {.text = by_day};
    if (!may_begin_with_month) return {.text = by_day, .shows = DayOrder::day_first};
    if (!may_begin_with_day) return {.text = by_month, .shows = DayOrder::month_first};
    if (order == DayOrder::unknown) return {.text = by_day, .or_else = by_month};
    return {.text = order == DayOrder::day_first ? by_day : by_month};
}

Result<JsonValue, std::string> written_time(std::string_view text) {
    if (is_rounded_number(text)) return written_number(text).error();
    const ForeignTime time = read_foreign_time(text, DayOrder::unknown);
    if (!time.or_else.empty())
        return "could mean " + time.text + " or " + time.or_else + ": write one of these";
    if (parse_time(time.text, {}, TimeRole::past)) return json_text(time.text);
    // A data frame writes the day of an anchor as 17.0.
    if (text.size() > 2 && text.ends_with(".0")) text.remove_suffix(2);
    return json_text(std::string(text));
}

// Other marks say something: Excel writes ##### for a date that doesn't fit its column.
bool says_no_time(std::string_view text) {
    constexpr WordList words = " null nil none na never nie niemals nunca jamais mai nooit ";
    constexpr WordList year_1_since_1970 = " -62135596800 -62135596800000 ";
    text = without_blanks(text);
    if (text.find_first_not_of("- ") == text.npos) return true;
    if (text.starts_with('#')) return false;  // a spreadsheet's #N/A is a failed look-up
    if (!is_digit(text.front()))
        return is_one_of(words, plain_word(text)) || is_one_of(year_1_since_1970, text);
    if (text.find_first_of("123456789") == text.npos)
        return text.starts_with("0000") || text.starts_with("00:00:00") || read_numbers(text);
    // West of Greenwich, year 1 begins on the day before, which PostgreSQL dates 1 BC.
    return text.starts_with("0000-12-31") ||
           (text.starts_with("0001-12-31") && text.ends_with(" BC")) ||
           (text.find("0001") != text.npos &&
            read_foreign_time(text, DayOrder::unknown).text.starts_with("0001-01-01"));
}

bool says_year_one(std::string_view text) {
    return text.find_first_of("123456789") != text.npos && says_no_time(text);
}

bool says_no_start(std::string_view text) {
    const bool is_zero = text.starts_with('0') && text.find_first_not_of("0.") == text.npos;
    return is_zero || text == "-1" || text == "-1.0" || says_no_time(text);
}

bool says_never(std::string_view text) {
    return text == "infinity" || text == "Infinity" || says_no_start(text);
}

void DayOrders::add(const ForeignTime& time, std::string_view text, std::uint64_t line) {
    if (time.shows == DayOrder::day_first) has_day_first_ = true;
    if (time.shows == DayOrder::month_first) has_month_first_ = true;
    if (!time.or_else.empty() && first_.line == 0) first_ = {line, std::string(text), time};
}

DayOrder DayOrders::order() const {
    if (has_day_first_ == has_month_first_) return DayOrder::unknown;
    return has_day_first_ ? DayOrder::day_first : DayOrder::month_first;
}

}}  // namespace keyledger::http
