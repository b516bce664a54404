#pragma once
// The responses of OAuth's endpoints (RFC 6749, section 5).

#include "http/responses/exchange.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Replaces the characters that the RFC doesn't allow in a description.
void answer_oauth_error(Exchange& exchange, std::string_view error, std::string_view description,
                        int status = 400);

struct IssuedToken {
    std::string_view token;
    std::chrono::seconds expires_in;
    std::string_view issued_token_type{};  // only for a token exchange
    std::optional<std::string> scope{};
};
void answer_issued_token(Exchange& exchange, const IssuedToken& issued);

}}  // namespace keyledger::http
