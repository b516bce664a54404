#pragma once
// What another system says of a key that was imported from it. Nothing here can be checked, so it
// informs people, and never decides a check, an expiry or a suspension.

#include "ledger/base/time.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

struct KeyPast {
    std::optional<Timestamp> created_at{}, last_used_at{};
    bool was_never_used = false;  // without this or `last_used_at`, its use is unknown
    std::string hint{};           // as old_hint() returns it

    // Since when that system had seen no use of the key, if it has said so.
    std::optional<Timestamp> unused_since() const {
        return was_never_used ? created_at : last_used_at;
    }
    friend bool operator==(const KeyPast&, const KeyPast&) = default;
};

// Stands for what a hint leaves out between the start and the end of its token.
inline constexpr std::string_view old_hint_gap = "...";

// What is kept of the text by which another system showed a token, such as "sk_live_3ZsK" or
// "sk-****wxyz": its label, and no more other characters than a minted token's hint has. The log
// can't erase a hint and holds the digest beside it, so a longer one would help to guess the token.
// Empty if the text is no part of a token, such as a sentence or an e-mail address.
std::string old_hint(std::string_view shown);

// The length of the words in lower case that begin many tokens alike, such as "sk_live_".
std::size_t token_label_bytes(std::string_view token);

}}  // namespace keyledger::ledger
