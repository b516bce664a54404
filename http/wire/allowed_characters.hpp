#pragma once
// Which characters HTTP allows where (RFC 9110, section 5.6; RFC 3986, section 3.2.2).

#include "ledger/base/characters.hpp"

#include <string_view>

namespace keyledger { inline namespace http {

namespace detail {

inline constexpr CharacterSet token_characters = letters_digits_and("!#$%&'*+-.^_`|~");
inline constexpr CharacterSet authority_characters = letters_digits_and("-._~!$&'()*+,;=%:[]");

}  // namespace detail

// Methods and names of header fields are made of these.
constexpr bool is_token_character(char c) {
    return is_in(detail::token_characters, c);
}

// A host with its port; no user before an '@'.
constexpr bool is_authority_character(char c) {
    return is_in(detail::authority_characters, c);
}

// Values of header fields: blanks, tabs, visible characters and bytes over 0x7f.
constexpr bool is_value_character(char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte == '\t' || (byte >= 0x20 && byte != 0x7f);
}

// Targets of requests: visible ASCII.
constexpr bool is_target_character(char c) {
    return c > 0x20 && c < 0x7f;
}

// Without the blanks and tabs around it.
constexpr std::string_view trimmed(std::string_view text) {
    while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
    while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
    return text;
}

template <bool (*is_allowed)(char)>
constexpr bool consists_of(std::string_view text) {
    for (const char c : text) {
        if (!is_allowed(c)) return false;
    }
    return true;
}

}}  // namespace keyledger::http
