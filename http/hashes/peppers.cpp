#include "http/hashes/peppers.hpp"

#include "ledger/base/characters.hpp"
#include "ledger/base/filled_lines.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/values/old_hash_text.hpp"
#include "ledger/values/token_text.hpp"

#include <algorithm>
#include <optional>

namespace keyledger { inline namespace http {

Result<std::vector<Pepper>, std::string> parse_peppers(std::string_view text) {
    constexpr std::string_view hex_label = "hex:";
    constexpr std::size_t peppers_max = 8;  // an unknown token is hashed with each
    std::vector<Pepper> peppers;
    for (const auto& [number, line] : numbered_lines(text)) {
        if (!is_utf8(line) || std::ranges::any_of(line, [](unsigned char c) { return c < ' '; }))
            return "it must be UTF-8 text without control characters; write other bytes as hex:...";
        // Only at the start, because a generated pepper may well have "$(" and ")" somewhere.
        if (has_placeholder(line) && !has_placeholder(line.substr(1)))
            return "it has a variable that was not expanded; if that is the pepper, use hex:...";
        const std::optional<std::string> bytes = line.starts_with(hex_label)
                                                     ? from_hex(line.substr(hex_label.size()))
                                                     : std::string(line);
        if (!bytes || bytes->empty()) return "hex: must be followed by pairs of hexadecimal digits";
        const Digest mark = hmac_sha256(*bytes, "keyledger pepper\n");
        peppers.push_back({*bytes, load_u32(ledger::view_of(mark)) >> 16});
    }
    if (peppers.empty() || peppers.size() > peppers_max)
        return "it must have from 1 to 8 peppers, one on each line";
    return peppers;
}

}}  // namespace keyledger::http
