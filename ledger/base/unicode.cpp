#include "ledger/base/unicode.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <memory>

namespace keyledger { inline namespace ledger {
namespace {

struct Free {
    void operator()(utf8proc_uint8_t* text) const { std::free(text); }
};

const utf8proc_uint8_t* bytes_of(std::string_view text) {
    return reinterpret_cast<const utf8proc_uint8_t*>(text.data());
}

bool is_ascii(std::string_view text) {
    return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c < 0x7f; });
}

std::string lower_ascii(std::string_view text) {
    std::string lower(text);
    for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c;
    return lower;
}

bool is_space(utf8proc_int32_t character) {
    switch (utf8proc_category(character)) {
        case UTF8PROC_CATEGORY_ZS:
        case UTF8PROC_CATEGORY_ZL:
        case UTF8PROC_CATEGORY_ZP:
            return true;
        default:
            return (character >= '\t' && character <= '\r') || character == 0x85;
    }
}

// Takes no room of its own, or is a space that is not the plain one.
bool is_unseen(utf8proc_int32_t character) {
    return character != ' ' && (is_space(character) || utf8proc_charwidth(character) <= 0 ||
                                utf8proc_get_property(character)->ignorable);
}

std::string mapped(std::string_view text, int options, utf8proc_custom_func each) {
    utf8proc_uint8_t* made = nullptr;
    const auto length =
        utf8proc_map_custom(bytes_of(text), static_cast<ssize_t>(text.size()), &made,
                            static_cast<utf8proc_option_t>(options), each, nullptr);
    const std::unique_ptr<utf8proc_uint8_t, Free> kept(made);
    if (length < 0) return std::string(text);
    return {reinterpret_cast<const char*>(made), static_cast<std::size_t>(length)};
}

std::string_view without_outer_spaces(std::string_view text) {
    const std::size_t begin = text.find_first_not_of(' ');
    if (begin == text.npos) return {};
    return text.substr(begin, text.find_last_not_of(' ') - begin + 1);
}

}  // namespace

std::string tidied(std::string_view text) {
    if (is_ascii(text)) return std::string(without_outer_spaces(text));
    const auto plain_space = [](utf8proc_int32_t character, void*) {
        return is_space(character) ? utf8proc_int32_t{' '} : character;
    };
    constexpr int options = UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_IGNORE;
    return std::string(without_outer_spaces(mapped(text, options, plain_space)));
}

std::string case_folded(std::string_view text) {
    if (is_ascii(text)) return lower_ascii(text);
    constexpr int options = UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_CASEFOLD;
    return mapped(text, options, nullptr);
}

std::string folded_without_marks(std::string_view text) {
    if (is_ascii(text)) return lower_ascii(text);  // nearly all, and a search asks for very many
    constexpr int options =
        UTF8PROC_STABLE | UTF8PROC_DECOMPOSE | UTF8PROC_CASEFOLD | UTF8PROC_STRIPMARK;
    return mapped(text, options, nullptr);
}

std::string with_visible_marks(std::string_view text) {
    std::string tidy = tidied(text);
    if (tidy == text) return tidy;
    std::string out;
    while (!text.empty()) {
        utf8proc_int32_t character = 0;
        const auto length =
            utf8proc_iterate(bytes_of(text), static_cast<ssize_t>(text.size()), &character);
        if (length <= 0) return out.append(text);
        const std::string_view bytes = text.substr(0, static_cast<std::size_t>(length));
        text.remove_prefix(bytes.size());
        const bool at_edge = out.empty() || text.empty();
        if (!is_unseen(character) && !(character == ' ' && at_edge)) {
            out += bytes;
            continue;
        }
        std::array<char, 16> written{};
        std::snprintf(written.data(), written.size(), "\\u{%04X}",
                      static_cast<unsigned>(character));
        out += written.data();
    }
    return out;
}

}}  // namespace keyledger::ledger
