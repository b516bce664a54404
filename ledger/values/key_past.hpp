#pragma once
// What another system says of a key that was imported from it. Nothing here can be checked, so it
// informs people, and never decides a check, an expiry or a suspension.

#include "ledger/base/time.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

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

// Whether `text` begins or ends like the token of that hint, in at least four characters besides
// the label. Both are in lower case.
bool fits_old_hint(std::string_view text, std::string_view hint);

// For an index of substrings: the hint with marks at its ends, and texts of which that contains one
// if `text` fits the hint. Without the marks, they would be found in most names and IDs.
std::string marked_old_hint(std::string_view hint);
std::vector<std::string> old_hint_probes(std::string_view text);

}}  // namespace keyledger::ledger
