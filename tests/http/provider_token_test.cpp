// The cases that a provider on loopback can't show.

#include "http/api/sso/provider_token.hpp"

#include "http/api/sso/sign_on_limit.hpp"
#include "ledger/base/bytes.hpp"

#include <catch2/catch.hpp>

namespace keyledger::provider_token_test {

TEST_CASE("only Google's issuer may be written without its scheme") {
    const auto is_read = [](const std::string& claimed, std::string_view issuer) {
        const std::string token = to_base64url(R"({"alg":"RS256"})") + "." +
                                  to_base64url(R"({"iss":")" + claimed + "\"}") + ".AAAA";
        return std::holds_alternative<ProviderToken>(read_provider_token(token, issuer));
    };
    CHECK(is_read("accounts.google.com", "https://accounts.google.com"));
    CHECK_FALSE(is_read("accounts.google.com", "https://id.example"));
    CHECK_FALSE(is_read("id.example", "https://id.example"));
}

TEST_CASE("a provider's clock may be off by exactly a minute") {
    const auto claims = parse_strict_object(R"({"aud":"a","sub":"s","nbf":100,"exp":2e2})");
    const auto failed_at = [&](int milliseconds) {
        return failed_claim_check(*claims, {"a"}, Timestamp(Duration(milliseconds)));
    };
    CHECK(failed_at(39'999) == TokenCheck::not_yet_valid);
    CHECK_FALSE(failed_at(40'000));
    CHECK_FALSE(failed_at(259'999));
    CHECK(failed_at(260'000) == TokenCheck::expired);
}

TEST_CASE("the addresses of one IPv6 network share a limit for signing in") {
    const auto sender = [](const char* text) {
        return SignOnLimit::sender(parse_address(text), "");
    };
    CHECK(sender("2001:db8::1") == sender("2001:db8::ffff:2"));
    CHECK(sender("2001:db8::1") != sender("2001:db8:0:1::1"));
    CHECK(sender("192.0.2.1") != sender("192.0.2.2"));
}

}  // namespace keyledger::provider_token_test
