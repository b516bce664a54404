#include "http/text/csv.hpp"

#include "ledger/base/characters.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

namespace keyledger { inline namespace http {

namespace {

// The last four are the same in full width, which some spreadsheets read alike.
constexpr std::array<std::string_view, 8> formula_begins{
    "=", "+", "-", "@", "\xef\xbc\x9d", "\xef\xbc\x8b", "\xef\xbc\x8d", "\xef\xbc\xa0"};

std::string text_of(const JsonValue& value) {
    switch (value.kind) {
        case JsonKind::null: return {};
        case JsonKind::boolean: return value.truth ? "true" : "false";
        case JsonKind::number:
        case JsonKind::string: return value.text;
        case JsonKind::object: return to_json(value);
        case JsonKind::array: break;
    }
    std::string text;
    for (const JsonValue& item : value.items) {
        if (!text.empty()) text += ", ";
        text += text_of(item);
    }
    return text;
}

// Most cells begin with a letter or a digit, which no formula does.
bool begins_harmless(std::string_view text) {
    static constexpr CharacterSet alphanumeric = letters_digits_and("");
    return text.empty() || is_in(alphanumeric, text.front());
}

bool needs_csv_quotes(std::string_view cell) {
    static constexpr CharacterSet unquoted = [] {
        CharacterSet set{};
        set.fill(true);
        for (const char c : std::string_view("\",;\t\r\n"))
            set[static_cast<unsigned char>(c)] = false;
        return set;
    }();
    return cell.starts_with(' ') || !are_all_in(unquoted, cell);
}

constexpr std::array<std::string_view, 12> months{"january",   "february", "march",    "april",
                                                  "may",       "june",     "july",     "august",
                                                  "september", "october",  "november", "december"};

bool is_month(std::string_view word) {
    std::string lower(word);
    for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c;
    const auto begins = [&](std::string_view month) { return month.starts_with(lower); };
    return lower.size() >= 3 && std::ranges::any_of(months, begins);
}

// Excel has 15 digits of a number, and drops zeros at both ends.
bool is_kept_whole(std::string_view digits) {
    return digits.size() <= 15 && (digits.size() == 1 || digits.front() != '0');
}

}  // namespace

std::string excel_cell(std::string_view text) {
    constexpr std::string_view digits = "0123456789", around = "0123456789 .,:/-+";
    const std::size_t begin = text.find_first_not_of(around);
    const std::size_t end = text.find_last_not_of(around) + 1;
    const bool has_digit = text.find_first_of(digits) != text.npos;
    const bool is_digits = has_digit && text.find_first_not_of(digits) == text.npos;
    const std::string_view word = begin == text.npos ? "" : text.substr(begin, end - begin);
    const bool is_exponent = (word == "e" || word == "E") && begin > 0;
    const bool is_value = has_digit && (word.empty() || is_exponent || is_month(word));
    return (is_value && !(is_digits && is_kept_whole(text)) ? "'" : "") + std::string(text);
}

std::string harmless_cell(std::string_view text) {
    if (begins_harmless(text)) return std::string(text);
    const std::size_t begin = std::min(text.find_first_not_of(" \t\r\n"), text.size());
    const std::string_view rest = text.substr(begin);
    const bool is_formula =
        std::ranges::any_of(formula_begins, [&](auto sign) { return rest.starts_with(sign); });
    // A cell that begins with a tab or a new line is one to some, whatever follows.
    const bool begins_white = !text.empty() && text.front() != ' ' && begin > 0;
    return (is_formula || begins_white ? "'" : "") + std::string(text);
}

std::string csv_cell(const JsonValue* value) {
    if (!value || value->kind == JsonKind::null) return {};
    const bool is_plain = value->kind == JsonKind::number || value->kind == JsonKind::boolean;
    std::string text = text_of(*value);
    if (!is_plain && !begins_harmless(text)) text = harmless_cell(text);
    return text;
}

std::string csv_record(const std::vector<std::string>& cells, char separator) {
    std::size_t bytes = 2;
    for (const std::string& cell : cells) bytes += cell.size() + 3;  // quotes and a separator
    std::string record;
    record.reserve(bytes);
    for (const std::string& cell : cells) {
        if (&cell != &cells.front()) record += separator;
        if (!needs_csv_quotes(cell)) {
            record += cell;
            continue;
        }
        record += '"';
        for (const char character : cell) {
            if (character == '"') record += '"';
            record += character;
        }
        record += '"';
    }
    record += "\r\n";
    return record;
}

std::string utf16_of(std::string_view utf8) {
    std::string out;
    const auto put = [&](std::uint32_t unit) {
        out += static_cast<char>(unit & 0xffU);
        out += static_cast<char>(unit >> 8U);
    };
    for (std::size_t i = 0; i < utf8.size();) {
        const auto byte = [&](std::size_t at) -> std::uint32_t {
            return at < utf8.size() ? static_cast<unsigned char>(utf8[at]) : 0U;
        };
        const std::uint32_t first = byte(i);
        const std::size_t more = first < 0xc0 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
        std::uint32_t character = more == 0 ? first : first & (0x3fU >> more);
        for (std::size_t k = 1; k <= more; ++k) character = character << 6U | (byte(i + k) & 0x3fU);
        i += more + 1;
        if (character < 0x10000) {
            put(character);
        } else {
            put(0xd800 + ((character - 0x10000) >> 10U));
            put(0xdc00 + ((character - 0x10000) & 0x3ffU));
        }
    }
    return out;
}

}}  // namespace keyledger::http
