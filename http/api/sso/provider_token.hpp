#pragma once
// Reads a provider's JWT and checks its claims. provider_keys.hpp checks the signature.

#include "http/json/json_document.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/workspace.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

namespace keyledger { inline namespace http {

// The checks that a provider's token can fail, with their names and messages.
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

// Nothing unless the text is a JSON object. Duplicate members are refused, because two parsers
// might each pick a different one.
std::optional<JsonValue> parse_strict_object(std::string_view text);
// Empty if the member is missing or is not a string.
std::string_view string_claim(const JsonValue& object, std::string_view name);
// Whether the member is this string, or a list that contains it.
bool claim_lists(const JsonValue& object, std::string_view name, std::string_view wanted);

// Well-formed, but not verified.
struct ProviderToken {
    std::string text;
    std::string algorithm;  // RS256, PS256 or ES256
    std::string key_id;     // may be empty
    JsonValue claims;
};

// Also checks the issuer, so that another issuer's token never causes a fetch of keys.
std::variant<ProviderToken, TokenCheck> read_provider_token(std::string_view text,
                                                            std::string_view issuer);

struct ExpectedClaims {
    std::string audience;
    std::optional<std::string> nonce{};  // set for an ID token, and absent for a workload's
};
std::optional<TokenCheck> failed_claim_check(const JsonValue& claims,
                                             const ExpectedClaims& expected, Timestamp now);

// Adds the claims that the token lacks. Returns false if `userinfo` is about another subject.
bool add_userinfo(JsonValue& claims, JsonValue userinfo);

}}  // namespace keyledger::http
