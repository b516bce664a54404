#pragma once
// The checks that a provider's token can fail, with their names and messages.

#include "ledger/rules/workspace.hpp"

#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace http {

enum class TokenCheck : std::uint8_t {
    code,
    size,
    format,
    algorithm,
    issuer,
    key,
    signature,
    audience,
    authorized_party,
    times,
    expired,
    not_yet_valid,
    nonce,
    subject,
    userinfo,
};

// The messages repeat nothing from the token or the configuration, because anyone can read them.
struct TokenCheckText {
    std::string_view name, english, spanish;

    std::string_view in(Locale locale) const { return locale == Locale::es ? spanish : english; }
};
TokenCheckText describe_check(TokenCheck check);

}}  // namespace keyledger::http
