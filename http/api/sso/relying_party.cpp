#include "http/api/sso/relying_party.hpp"

#include "http/api/identity/verified_sign_in.hpp"
#include "ledger/base/clock.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Each takes a socket, and anyone can start one.
constexpr std::size_t redemptions_max = 128;

ProviderProblem provider_problem(const std::string& detail) {
    return ProviderProblem{detail};
}

KnownIssuer issuer_with_keys(const std::string& key_set) {
    KnownIssuer known;
    known.keys = ProviderKeys(parse_strict_object(key_set).value_or(JsonValue()));
    if (!known.is_usable()) known.problem = no_signing_key_problem;
    return known;
}

// Some providers send their errors with status 200.
std::string error_code_in(const ProviderReply& reply) {
    return reply ? provider_error_code(*reply) : reply.error().code;
}

bool refuses_code(const ProviderReply& reply) {
    return error_code_in(reply) == "invalid_grant";
}

void add_issuer_findings(std::vector<ProviderFinding>& findings, const TrustedIssuer& issuer,
                         const KnownIssuer& known) {
    const auto add = [&](std::string_view check, bool is_ok, const std::string& success) {
        findings.push_back({issuer.issuer, check, is_ok, is_ok ? success : known.problem});
    };
    if (issuer.jwks.empty())
        add("discovery", !known.discovery_failed, "The discovery document names this issuer.");
    if (known.discovery_failed) return;
    add("keys", known.problem.empty(),
        "Usable signing keys: " + std::to_string(known.keys.size()) + ".");
}

}  // namespace

asio::awaitable<KnownIssuer> RelyingParty::sign_on_provider(Identity identity) {
    KnownIssuer known = co_await issuers_.get(identity->document.sso->issuer, nullptr);
    const bool has_flow = !known.endpoints.authorization.empty() && !known.endpoints.token.empty();
    if (known.is_usable() && !has_flow) {
        known.keys = {};
        known.problem =
            "The discovery document has no usable authorization_endpoint or "
            "token_endpoint. Both must be https URLs.";
    }
    co_return known;
}

asio::awaitable<VerifiedClaims> RelyingParty::verify_person(Identity identity, SignOnCode code) {
    const SsoSettings& sso = *identity->document.sso;
    auto finding = sign_on_provider(identity);
    const KnownIssuer provider = co_await std::move(finding);
    if (!provider.is_usable()) co_return provider_problem(provider.problem);
    const ProviderEndpoints& endpoints = provider.endpoints;
    if (code.issuer != sso.issuer && (endpoints.sends_issuer || !code.issuer.empty()))
        co_return TokenCheck::issuer;

    const ProviderReply tokens = co_await redeem(endpoints, identity->document, code);
    if (refuses_code(tokens)) co_return TokenCheck::code;
    if (!tokens) co_return tokens.error();
    const std::string id_token(string_claim(*tokens, "id_token"));
    if (id_token.empty()) co_return provider_problem("The token endpoint returned no id_token.");
    auto verifying =
        verify_token({sso.issuer, ""}, id_token, {sso.client_id, pkce_challenge(code.verifier)});
    VerifiedClaims verified = co_await std::move(verifying);
    JsonValue* const claims = std::get_if<JsonValue>(&verified);
    if (!claims || endpoints.userinfo.empty() || !lacks_claims(sso, *claims)) co_return verified;

    // Going on without these claims could take away the person's role, or pick a different one.
    HttpCall call;
    const std::string access_token(string_claim(*tokens, "access_token"));
    call.headers.push_back({"Authorization", "Bearer " + access_token});
    ProviderReply more =
        co_await call_provider(client_, endpoints.userinfo, call, provider_deadline());
    if (!more) co_return more.error();
    if (!add_userinfo(*claims, std::move(*more))) co_return TokenCheck::userinfo;
    co_return verified;
}

asio::awaitable<ProviderReply> RelyingParty::redeem(const ProviderEndpoints& endpoints,
                                                    const IdentityDocument& identity,
                                                    const SignOnCode& code) {
    if (redemptions_ >= redemptions_max)
        co_return provider_problem("Too many sign-ins are waiting for it.");
    const auto secret = read_secret_(identity.sso->issuer);
    if (!secret) co_return secret.error();
    const HttpCall call = code_redemption(endpoints, identity, code, *secret);
    ++redemptions_;
    ProviderReply reply =
        co_await call_provider(client_, endpoints.token, call, provider_deadline());
    --redemptions_;
    const std::string error = error_code_in(reply);
    if (error == "invalid_client" || error == "unauthorized_client" || error == "invalid_request") {
        ProviderProblem problem = reply.error();
        problem.detail += " Check sso.clientId and identity.client_secret_file";
        problem.detail += secret->empty() ? ", which is not set on the leader." : ".";
        co_return problem;
    }
    co_return reply;
}

asio::awaitable<VerifiedClaims> RelyingParty::verify_token(TrustedIssuer issuer, std::string text,
                                                           ExpectedClaims expected) {
    auto read = read_provider_token(text, issuer.issuer);
    ProviderToken* const token = std::get_if<ProviderToken>(&read);
    if (!token) co_return std::get<TokenCheck>(read);
    KnownIssuer known;
    if (issuer.jwks.empty())
        known = co_await issuers_.get(issuer.issuer, token);
    else
        known = issuer_with_keys(issuer.jwks);
    std::optional<TokenCheck> failed = known.keys.failed_check(*token);
    // The key may be a new one that could not be fetched.
    if (failed == TokenCheck::key && !known.problem.empty())
        co_return provider_problem(known.problem);
    // The ledger's clock may be ahead of the real time, so it can't judge a provider's token.
    if (!failed) failed = failed_claim_check(token->claims, expected, system_clock().now());
    if (failed) co_return *failed;
    co_return std::move(token->claims);
}

asio::awaitable<std::vector<ProviderFinding>> RelyingParty::test(Identity identity) {
    const std::optional<SsoSettings>& sso = identity->document.sso;
    std::vector<TrustedIssuer> all = identity->document.issuers;
    if (sso) {
        const TrustedIssuer provider{sso->issuer, ""};
        std::erase(all, provider);
        all.insert(all.begin(), provider);
    }
    for (const TrustedIssuer& issuer : all)
        if (issuer.jwks.empty()) issuers_.refresh(issuer.issuer);
    std::vector<ProviderFinding> findings;
    for (const TrustedIssuer& issuer : all) {
        KnownIssuer known;
        if (issuer.jwks.empty())
            known = co_await issuers_.newest(issuer.issuer);
        else
            known = issuer_with_keys(issuer.jwks);
        add_issuer_findings(findings, issuer, known);
        if (!sso || &issuer != &all.front() || !known.problem.empty()) continue;
        ProviderFinding client = co_await test_client(identity);
        findings.push_back(std::move(client));
    }
    co_return findings;
}

// Most providers authenticate the client before they look at the code.
asio::awaitable<ProviderFinding> RelyingParty::test_client(const Identity& identity) {
    auto finding = sign_on_provider(identity);
    const KnownIssuer provider = co_await std::move(finding);
    ProviderFinding result{identity->document.sso->issuer, "client", false, provider.problem};
    if (!provider.is_usable()) co_return result;
    const SignOnCode made_up{"keyledger-test", pkce_challenge("keyledger-test")};
    const ProviderReply reply = co_await redeem(provider.endpoints, identity->document, made_up);
    result.is_ok = refuses_code(reply);
    result.detail = "The token endpoint accepted a made-up code.";
    if (!reply) result.detail = reply.error().detail;
    if (result.is_ok) result.detail = "The token endpoint did not refuse the client.";
    co_return result;
}

}}  // namespace keyledger::http
