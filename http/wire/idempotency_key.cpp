#include "http/wire/idempotency_key.hpp"

#include <algorithm>
#include <cstddef>

namespace keyledger { inline namespace http {
namespace {

// The content of a string in double quotes; nothing if the text is none.
std::optional<std::string> unquoted(std::string_view text) {
    if (text.size() < 2 || text.front() != '"' || text.back() != '"') return std::nullopt;
    text = text.substr(1, text.size() - 2);
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '"' || text[i] < 0x20 || text[i] > 0x7e) return std::nullopt;
        if (text[i] == '\\') {
            ++i;
            if (i == text.size() || (text[i] != '"' && text[i] != '\\')) return std::nullopt;
        }
        out.push_back(text[i]);
    }
    return out;
}

bool fits(std::string_view key) {
    return !key.empty() && key.size() <= idempotency_key_bytes_max;
}

}  // namespace

std::optional<std::string> parse_idempotency_key(std::string_view field) {
    if (std::optional<std::string> key = unquoted(field); key && fits(*key)) return key;
    const bool is_bare = std::ranges::all_of(field, [](char c) { return c > 0x20 && c < 0x7f; });
    return fits(field) && is_bare ? std::optional<std::string>(field) : std::nullopt;
}

}}  // namespace keyledger::http
