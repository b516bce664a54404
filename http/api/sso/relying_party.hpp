#pragma once
// keyledger's side of OpenID Connect: turns a code or a workload's token into verified claims.

#include "http/api/sso/issuer_cache.hpp"
#include "http/api/sso/provider_calls.hpp"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

// The problem comes first, so that a default value is never taken for verified claims.
using VerifiedClaims = std::variant<ProviderProblem, TokenCheck, JsonValue>;

struct ProviderFinding {
    std::string issuer;
    std::string_view check;
    bool is_ok = false;
    std::string detail;
};

// Its coroutines run on the ProviderThread. They own their arguments, which come from other
// threads.
class RelyingParty {
public:
    using Identity = std::shared_ptr<const IdentityState>;

    RelyingParty(GuardedClient& client, IssuerCache& issuers, ReadClientSecret read_secret)
        : client_(client), issuers_(issuers), read_secret_(std::move(read_secret)) {}

    // These two need a document with `sso`. The first result is unusable without a code flow.
    boost::asio::awaitable<KnownIssuer> sign_on_provider(Identity identity);
    boost::asio::awaitable<VerifiedClaims> verify_person(Identity identity, SignOnCode code);

    boost::asio::awaitable<VerifiedClaims> verify_token(TrustedIssuer issuer, std::string text,
                                                        ExpectedClaims expected);
    boost::asio::awaitable<std::vector<ProviderFinding>> test(Identity identity);

private:
    boost::asio::awaitable<ProviderReply> redeem(const ProviderEndpoints& endpoints,
                                                 const IdentityDocument& identity,
                                                 const SignOnCode& code);
    boost::asio::awaitable<ProviderFinding> test_client(const Identity& identity);

    GuardedClient& client_;
    IssuerCache& issuers_;
    ReadClientSecret read_secret_;
    std::size_t redemptions_ = 0;  // that wait for the provider
};

}}  // namespace keyledger::http
