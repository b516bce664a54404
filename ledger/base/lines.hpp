#pragma once
// Reading a text line by line, from its front.

#include <cstddef>
#include <optional>
#include <string_view>

namespace keyledger { inline namespace ledger {

// Takes the next line off `text`, without its line feed; nothing if there is no complete one.
inline std::optional<std::string_view> take_line(std::string_view& text) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return std::nullopt;
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end + 1);
    return line;
}

}}  // namespace keyledger::ledger
