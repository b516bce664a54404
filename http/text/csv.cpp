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

// A spreadsheet that expects another separator than the file's doesn't see the quotes around a
// cell, and starts a new cell after any of these. In a file with tabs, the comma is one of them.
constexpr std::string_view cell_breaks = ";|\t\r\n";

bool is_cell_break(char character) {
    return std::ranges::count(cell_breaks, character) > 0;
}

// The length of the blank or invisible character that begins the text, or 0.
std::size_t invisible_bytes(std::string_view text) {
    if (static_cast<unsigned char>(text.front()) <= ' ') return is_cell_break(text.front()) ? 0 : 1;
    if (text.starts_with("\u00a0")) return 2;
    const std::string_view wide = text.substr(0, 3);
    const bool is_invisible = (wide >= "\u2000" && wide <= "\xe2\x80\x8f") || wide == "\u202f" ||
                              wide == "\u2060" || wide == "\u3000" || wide == "\ufeff";
    return is_invisible ? wide.size() : 0;
}

// Some spreadsheets trim a cell first. One that has cut a cell apart also drops its quotes.
bool begins_formula(std::string_view text, bool follows_break) {
    static constexpr CharacterSet alphanumeric = letters_digits_and("");
    while (!text.empty() && !is_in(alphanumeric, text.front())) {
        const std::size_t skipped = follows_break && text[0] == '"' ? 1 : invisible_bytes(text);
        if (skipped == 0) {
            return std::ranges::any_of(formula_begins,
                                       [&](auto sign) { return text.starts_with(sign); });
        }
        text.remove_prefix(skipped);
    }
    return false;
}

// Identity providers make IDs such as `sms|+34600111222`. Programs join on them, and so plain an
// ending can't call anything.
bool is_end_of_user_id(std::string_view text) {
    static constexpr CharacterSet plain = letters_digits_and("_-");
    return (text.starts_with("|+") || text.starts_with("|-")) && are_all_in(plain, text.substr(2));
}

void append_guarded(std::string& out, std::string_view text, const auto& is_break) {
    std::size_t copied = 0;
    for (std::size_t at = 1; at < text.size(); ++at) {
        if (!is_break(text[at - 1]) || !begins_formula(text.substr(at), true)) continue;
        if (is_end_of_user_id(text.substr(at - 1))) continue;
        out.append(text.substr(copied, at - copied)) += '\'';
        copied = at;
    }
    out += text.substr(copied);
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
    // A cell that begins with a tab or a new line is a formula to some, whatever follows.
    const bool begins_white = text.substr(0, 1).find_first_of("\t\r\n") != text.npos;
    std::string cell = begins_white || begins_formula(text, false) ? "'" : "";
    append_guarded(cell, text, [](char character) { return is_cell_break(character); });
    return cell;
}

std::string without_inner_guards(std::string_view cell) {
    std::string text;
    std::size_t copied = 0;
    for (std::size_t at = 0; (at = cell.find('\'', at + 1)) != cell.npos;) {
        const bool follows_break = cell[at - 1] == ',' || is_cell_break(cell[at - 1]);
        if (!follows_break || !begins_formula(cell.substr(at + 1), true)) continue;
        text += cell.substr(copied, at - copied);
        copied = at + 1;
    }
    text += cell.substr(copied);
    return text;
}

std::string csv_cell(const JsonValue* value) {
    if (!value || value->kind == JsonKind::null) return {};
    if (value->kind == JsonKind::string) return harmless_cell(value->text);
    const bool is_plain = value->kind == JsonKind::number || value->kind == JsonKind::boolean;
    return is_plain ? text_of(*value) : harmless_cell(text_of(*value));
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
        std::string guarded;
        append_guarded(guarded, cell, [&](char c) { return c == ',' && separator != ','; });
        record += '"';
        for (const char character : guarded) {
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
