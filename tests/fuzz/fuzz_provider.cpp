// No text from an identity provider or a stranger crashes its reader, or passes as a signed token.
// The lines of an input are a token's header, its claims and a key set.

#include "http/api/sso/oidc_messages.hpp"
#include "http/api/sso/provider_keys.hpp"
#include "http/client/reply_reader.hpp"
#include "ledger/base/bytes.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>

namespace keyledger { namespace {

constexpr std::string_view fuzzed_issuer = "https://id.example";

std::string_view take_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return line;
}

void check_token(std::string_view text, const JsonValue& key_set) {
    auto read = read_provider_token(text, fuzzed_issuer);
    ProviderToken* const token = std::get_if<ProviderToken>(&read);
    if (!token) return;
    if (!ProviderKeys(key_set).failed_check(*token)) std::abort();
    const bool passes = !failed_claim_check(token->claims, {"a", "n"}, Timestamp());
    add_userinfo(token->claims, key_set);
    if (passes && string_claim(token->claims, "nonce") != "n") std::abort();
    if (!parse_strict_object(to_json(token->claims))) std::abort();
}

void check_messages(std::string_view text) {
    if (const auto start = parse_sign_on_start(text))
        if ((start->state + start->challenge).find_first_of("&#") != text.npos) std::abort();
    if (const auto code = parse_sign_on_code(text))
        if (code->verifier.find('&') != text.npos) std::abort();
    if (const auto json = parse_strict_object(text)) {
        const auto endpoints = read_discovery(*json, fuzzed_issuer);
        const std::string problem = endpoints ? "" : endpoints.error().detail;
        // Both end up between quotes in the log.
        if ((problem + provider_error_code(*json)).find_first_of("\"\n") != text.npos) std::abort();
    }
    ReplyReader reader(128);
    reader.put(text);
    reader.put_end();
    if (reader.take_body().value_or("").size() > 128) std::abort();
}

void check_input(std::string_view text) {
    check_messages(text);
    check_token(text, JsonValue());
    std::string token = to_base64url(take_line(text)) + ".";
    token += to_base64url(take_line(text)) + "." + to_base64url(std::string(64, 's'));
    check_token(token, parse_strict_object(text).value_or(JsonValue()));
}

}}  // namespace keyledger

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    keyledger::check_input({reinterpret_cast<const char*>(data), size});
    return 0;
}
