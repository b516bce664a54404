#include "http/text/text_width.hpp"

#include <utf8proc.h>

namespace keyledger { inline namespace http {

namespace {

struct Character {
    std::size_t bytes, columns;
};

// The first of a text that is not empty. A byte that begins no character stands for itself.
Character first_of(std::string_view text) {
    utf8proc_int32_t code = 0;
    const utf8proc_ssize_t bytes =
        utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                         static_cast<utf8proc_ssize_t>(text.size()), &code);
    if (bytes <= 0) return {1, 1};
    return {static_cast<std::size_t>(bytes), static_cast<std::size_t>(utf8proc_charwidth(code))};
}

}  // namespace

std::size_t text_width(std::string_view text) {
    std::size_t columns = 0;
    while (!text.empty()) {
        const Character character = first_of(text);
        columns += character.columns;
        text.remove_prefix(character.bytes);
    }
    return columns;
}

std::string cut_to_width(std::string_view text, std::size_t columns) {
    if (text_width(text) <= columns) return std::string(text);
    if (columns == 0) return {};
    std::size_t bytes = 0;
    std::size_t taken = 1;  // the sign that something was cut
    while (true) {
        const Character character = first_of(text.substr(bytes));
        taken += character.columns;
        if (taken > columns) break;
        bytes += character.bytes;
    }
    return std::string(text.substr(0, bytes)) + "…";
}

}}  // namespace keyledger::http
