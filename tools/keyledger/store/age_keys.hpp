#pragma once
// The X25519 keys of age, and the text in which people keep them.

#include "ledger/base/result.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <array>
#include <compare>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

using X25519Key = std::array<unsigned char, 32>;

struct AgeRecipient {
    X25519Key key{};
    std::string text() const;  // "age1..."
    friend auto operator<=>(const AgeRecipient&, const AgeRecipient&) = default;
};

struct AgeIdentity {
    X25519Key secret{};
    AgeRecipient recipient() const;
};

// No failure repeats the text, which may be a secret.
Result<AgeRecipient, Failure> parse_age_recipient(std::string_view text);

// Reads what age-keygen writes: one or more keys, with comments and empty lines.
Result<std::vector<AgeIdentity>, Failure> parse_age_identities(std::string_view text);

// The path "-" is standard input.
Result<std::vector<AgeIdentity>, Failure> read_age_identities(const std::string& path);

}}  // namespace keyledger::tools
