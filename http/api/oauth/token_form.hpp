#pragma once
// Reads the request of POST /v1/token.

#include "http/wire/message.hpp"
#include "ledger/rules/key_fields.hpp"

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

// A provider's token can have 64 KiB.
inline constexpr std::size_t grant_form_bytes_max = std::size_t{80} * 1024;
inline constexpr std::string_view client_credentials_grant = "client_credentials";
inline constexpr std::string_view token_exchange_grant =
    "urn:ietf:params:oauth:grant-type:token-exchange";

struct OAuthError {
    std::string_view error;
    std::string description;
};

// A parameter that wasn't sent is empty.
struct TokenRequest {
    std::string grant_type{}, client_id{}, scope{};
    // RFC 6749 form-encodes the password of HTTP Basic, but many clients don't. If that makes a
    // difference, both readings are here.
    std::vector<std::string> client_secrets{};

    // Only for client_credentials.
    std::vector<std::string> scopes{};
    std::chrono::seconds expires_in = std::chrono::minutes(15);
    std::optional<Resource> resource{};
    std::string origin{};

    // Only for a token exchange.
    std::string subject_token{}, subject_token_type{}, requested_token_type{}, actor_token{};
};

// `authorization` is the value of that header, or empty.
std::variant<TokenRequest, OAuthError> parse_token_form(std::string_view body,
                                                        std::string_view authorization);
std::variant<TokenRequest, OAuthError> read_token_request(const Request& request);

}}  // namespace keyledger::http
