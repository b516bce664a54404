#include "ledger/base/shell_word.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

std::string shell_quoted(std::string_view text) {
    constexpr std::string_view plain =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._/:@%+,=";
    const bool is_plain = std::all_of(text.begin(), text.end(), [plain](char character) {
        return plain.find(character) != plain.npos;
    });
    if (is_plain && !text.empty()) return std::string(text);
    std::string out = "'";
    for (const char character : text) {
        if (character == '\'') {
            out += "'\\''";
        } else {
            out += character;
        }
    }
    return out + "'";
}

}}  // namespace keyledger::ledger
