#pragma once
// Kinds of characters, and sets of them as tables.

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

namespace keyledger { inline namespace ledger {

constexpr bool is_digit(char character) {
    return character >= '0' && character <= '9';
}

using CharacterSet = std::array<bool, 256>;

// The letters and digits of ASCII, and what is in `extra`.
constexpr CharacterSet letters_digits_and(std::string_view extra) {
    CharacterSet set{};
    for (int c = '0'; c <= '9'; ++c) set[static_cast<unsigned char>(c)] = true;
    for (int c = 'A'; c <= 'Z'; ++c) set[static_cast<unsigned char>(c)] = true;
    for (int c = 'a'; c <= 'z'; ++c) set[static_cast<unsigned char>(c)] = true;
    for (const char c : extra) set[static_cast<unsigned char>(c)] = true;
    return set;
}

constexpr bool is_in(const CharacterSet& set, char c) {
    return set[static_cast<unsigned char>(c)];
}

// How many characters (code points) a text of UTF-8 has: all but the first byte of each are
// 10xxxxxx.
constexpr std::size_t characters_in(std::string_view utf8) {
    return static_cast<std::size_t>(std::ranges::count_if(
        utf8, [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; }));
}

constexpr bool are_all_in(const CharacterSet& set, std::string_view text) {
    for (const char c : text) {
        if (!is_in(set, c)) return false;
    }
    return true;
}

// Without spaces, tabs and line ends at both ends.
constexpr std::string_view without_blanks(std::string_view text) {
    const auto is_blank = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
    while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
    while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
    return text;
}

}}  // namespace keyledger::ledger
