#include "http/api/oauth/token_handlers.hpp"

#include "http/api/oauth/client_check.hpp"
#include "http/api/oauth/oauth_answers.hpp"
#include "http/verify/derived_lookup.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/values/web_origin.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <initializer_list>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// The label names the log, so that a copy under another origin has another key.
Digest token_seed(const SignerKey& log_key) {
    return log_key.derive("derived tokens\n" + ledger::to_text(log_key.verifier()));
}

std::string new_token_id(Random& random) {
    Digest bytes{};
    random.fill(bytes);
    return "tok_" + to_hex(ledger::view_of(bytes).substr(0, bytes.size() / 2));
}

}  // namespace

std::string TokenHandlers::issuer(const Request& request) const {
    std::string url = door_.tables().identity()->document.url;
    if (!url.empty()) return url;
    const bool is_https = has_tls_ || header(request, "X-Forwarded-Proto") == "https";
    const std::string scheme = is_https ? "https://" : "http://";
    url = page_origin(scheme + std::string(header(request, "Host").value_or("")));
    return url.empty() ? scheme + "localhost" : url;
}

Digest TokenHandlers::stated_key() const {
    const ReadGuard reading = door_.tables().read();
    return stated_token_key(door_.tables());
}

// Every node must know the public key before a token leaves. The tables alone don't tell that,
// because another request may have stated the key a moment ago.
boost::asio::awaitable<OrProblem<void>> TokenHandlers::announce(Exchange& exchange,
                                                                const SetTokenKey& key) {
    const auto announced = announced_.load();
    if (announced && *announced == key.public_key && stated_key() == key.public_key)
        co_return OrProblem<void>();
    auto submitting = door_.submit_for_stranger(exchange, key, AdminDoor::Awaited::every_node);
    const auto receipt = co_await std::move(submitting);
    if (!receipt) co_return receipt.error();
    // The log key was rotated on another node, and the new one has not arrived yet.
    if (stated_key() != key.public_key) co_return ApiError::unavailable;
    announced_.store(std::make_shared<const Digest>(key.public_key));
    co_return OrProblem<void>();
}

boost::asio::awaitable<void> TokenHandlers::grant(Exchange& exchange, const TokenRequest& form) {
    const auto keys = keys_.load();
    if (!keys->signing) co_return answer_unavailable(exchange, ApiError::unavailable);
    std::optional<DerivedClaims> claims = co_await check_client(door_, exchange, form);
    if (!claims) co_return;
    claims->issuer = issuer(exchange.request);
    claims->id = new_token_id(door_.random());
    const SignerKey& log_key = keys->signing->current;
    const TokenSigner signer(token_seed(log_key));
    const std::string token = signer.sign(*claims);
    if (token.size() > derived_token_bytes_max) {
        co_return answer_oauth_error(exchange, "invalid_scope",
                                     "The token would exceed 2048 bytes. Ask for fewer scopes.");
    }
    const SetTokenKey key{signer.public_key(), ledger::to_text(log_key.verifier())};
    const auto announced = co_await announce(exchange, key);
    if (!announced) co_return answer_request_problem(exchange, announced.error());
    const Duration lifetime = claims->expires_at - claims->issued_at;
    const IssuedToken issued{.token = token,
                             .expires_in = std::chrono::floor<std::chrono::seconds>(lifetime),
                             .scope = claims->scope()};
    answer_issued_token(exchange, issued);
}

// RFC 8414.
void TokenHandlers::show_metadata(Exchange& exchange) {
    const std::string url = issuer(exchange.request);
    std::string body;
    JsonWriter writer(body);
    const auto list = [&](std::string_view name, std::initializer_list<std::string_view> words) {
        writer.key(name).begin_array();
        for (const std::string_view word : words) writer.value(word);
        writer.end_array();
    };
    writer.begin_object()
        .field("issuer", url)
        .field("token_endpoint", url + "/v1/token")
        .field("jwks_uri", url + "/.well-known/jwks.json")
        .field("introspection_endpoint", url + "/v1/introspect");
    list("grant_types_supported", {client_credentials_grant, token_exchange_grant});
    // There is no authorization endpoint, but the RFC requires this list and forbids empty ones.
    list("response_types_supported", {"none"});
    list("token_endpoint_auth_methods_supported",
         {"client_secret_basic", "client_secret_post", "none"});
    writer.end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, 200, std::move(body));
}

void TokenHandlers::show_key_set(Exchange& exchange) {
    Digest key = stated_key();
    // Verifiers cache the set, so voters publish the key even before the first token.
    if (const auto keys = keys_.load(); key == Digest{} && keys->signing)
        key = TokenSigner(token_seed(keys->signing->current)).public_key();
    std::string body;
    JsonWriter writer(body);
    writer.begin_object().key("keys").begin_array();
    if (key != Digest{}) {
        writer.begin_object().field("kty", "OKP").field("crv", "Ed25519");
        writer.field("use", "sig").field("alg", "EdDSA").field("kid", token_key_id(key));
        writer.field("x", to_base64url(ledger::view_of(key))).end_object();
    }
    writer.end_array().end_object();
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
