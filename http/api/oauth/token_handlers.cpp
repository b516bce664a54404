#include "http/api/oauth/token_handlers.hpp"

#include "http/api/oauth/oauth_answers.hpp"
#include "http/api/oauth/token_form.hpp"
#include "http/door/admin_door.hpp"
#include "http/hashes/hash_search.hpp"
#include "http/verify/derived_lookup.hpp"
#include "http/verify/limit_headers.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/values/derived_token.hpp"
#include "ledger/values/web_origin.hpp"
#include "replication/cluster/cluster.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// It doesn't tell a revoked key from an unknown one, which a workspace may want to hide.
void answer_invalid_client(Exchange& exchange) {
    answer_oauth_error(exchange, "invalid_client",
                       "Send the ID and the token of an active key as client ID and secret.", 401);
}

// The key, bound to the resource that the token is for, whose limit of scopes then applies.
KeyState bound_as_requested(const Check& check, const TokenRequest& form) {
    KeyState key = *check.state;
    if (form.resource) key.settings.resource = form.resource;
    return key;
}

// For a key that is active.
Result<void, OAuthError> check_may_derive(const Check& check, const TokenRequest& form) {
    const auto unauthorized = [](const char* why) {
        return OAuthError{"unauthorized_client", why};
    };
    const KeyState key = bound_as_requested(check, form);
    if (key.workspace == system_slug) return unauthorized("Admin keys can't derive tokens.");
    if (!check.workspace->max_token_lifetime)
        return unauthorized("The key's workspace has not turned on derivedTokens.");
    if (!key.settings.allowed_origins.empty())
        return unauthorized("A key with allowedOrigins is public, so it can't derive tokens.");
    switch (check.outcome) {
        case Outcome::ip_not_allowed:
            return unauthorized("The key doesn't allow this address.");
        case Outcome::wrong_resource:
            return OAuthError{"invalid_target", "The key is bound to another resource."};
        case Outcome::valid:
        case Outcome::insufficient_scope: {
            const auto missing = missing_scopes(key, *check.workspace, check.question->scopes);
            if (check.outcome == Outcome::valid && missing.empty() &&
                !is_left_without_scopes(key, *check.workspace))
                return {};
            const std::string scope(missing.empty() ? "that was requested" : missing.front());
            return OAuthError{"invalid_scope", "The key lacks the scope " + scope + "."};
        }
        default:
            return unauthorized("The key was denied.");
    }
}

// The key's own bounds are copied, so that offline verifiers see them too.
DerivedClaims claims_for(const Check& check, const TokenRequest& form) {
    using std::chrono::seconds;
    const KeyState key = bound_as_requested(check, form);
    const Timestamp now = std::chrono::floor<seconds>(check.now);
    const Timestamp asked_end = now + form.expires_in;
    const Timestamp end =
        std::min({asked_end, now + check.workspace->max_token_lifetime.value_or(Duration{}),
                  key.settings.expires_at.value_or(asked_end),
                  check.secret->valid_until.value_or(asked_end)});
    const std::optional<Resource>& resource = key.settings.resource;
    return {.workspace = key.workspace,
            .key = key.id,
            .secret_version = check.secret->version,
            .issued_at = now,
            .expires_at = std::max<Timestamp>(std::chrono::floor<seconds>(end), now + seconds(1)),
            .scopes = form.scopes.empty() ? scopes_in_force(key, *check.workspace) : form.scopes,
            .resource = resource ? resource->kind + '/' + resource->id : "",
            .origin = form.origin};
}

// The steps of check_client() between its waits. A Check can't live across a wait.
class ClientCheck {
public:
    ClientCheck(const AdminDoor& door, Exchange& exchange, const TokenRequest& form)
        : checker_(door.checker()),
          exchange_(exchange),
          form_(form),
          scopes_(form.scopes.begin(), form.scopes.end()) {
        exchange.trail.holds = HoldUses::never;  // statements wait only for counted checks
        asked_.cost = 0;
        asked_.question.scopes = scopes_;
        asked_.question.address = door.authenticator().address_of(exchange.request);
        asked_.of_own_resource = !form.resource;
        if (form.resource) asked_.question.resource = {form.resource->kind, form.resource->id};
    }

    // Returns a use if that must be committed. With a doubt in `search`, nothing was decided.
    std::optional<UseKey> decide(HashSearch& search) {
        const ReadGuard reading = checker_.tables().read();
        const std::function<Outcome(const Check&)> veto = [this](const Check& check) {
            if (parse_key_id(form_.client_id) != check.key->id) return Outcome::wrong_resource;
            return check_may_derive(check, form_) ? Outcome::valid : Outcome::insufficient_scope;
        };
        for (const std::string& secret : form_.client_secrets) {
            if (looks_derived(without_blanks(secret))) continue;
            asked_.token = secret;
            Check check(asked_);
            check.search = &search;
            check.trail = &exchange_.trail;
            check.veto = &veto;
            checker_.decide(check, exchange_.thread, exchange_.cluster);
            if (!check.key && !search.status()) return {};
            if (check.needs_commit) return checker_.command_for(check);
            if (!check.key && check.freshness == Freshness::current) continue;
            conclude(check);
            return {};
        }
        answer_invalid_client(exchange_);
        return {};
    }

    void decide_committed(const Digest& digest, const UseVerdict& verdict) {
        const ReadGuard reading = checker_.tables().read();
        Check check(asked_);
        checker_.decide_committed(check, digest, verdict, exchange_.thread);
        conclude(check);
    }

    const std::optional<DerivedClaims>& claims() const { return claims_; }

private:
    void conclude(const Check& check) {
        const int status = status_of(check.outcome);
        if (check.freshness != Freshness::current) {
            answer_unavailable(exchange_, ApiError::stale);
        } else if (!check.key || status == 401 || parse_key_id(form_.client_id) != check.key->id) {
            answer_invalid_client(exchange_);
            if (status == 401) exchange_.trail.cause = to_text(check.outcome);
        } else if (status == 429) {
            answer_oauth_error(exchange_, "temporarily_unavailable",
                               "The key has reached its rate limit or quota.", status);
            if (const auto seconds = retry_after_seconds(check))
                append_header(exchange_.response.headers, "Retry-After", *seconds);
        } else if (const auto allowed = check_may_derive(check, form_); !allowed) {
            const OAuthError refusal = allowed.error();
            answer_oauth_error(exchange_, refusal.error, refusal.description);
        } else {
            claims_ = claims_for(check, form_);
        }
    }

    const Checker& checker_;
    Exchange& exchange_;
    const TokenRequest& form_;
    std::vector<std::string_view> scopes_;
    CheckRequest asked_;
    std::optional<DerivedClaims> claims_;
};

// Counts as a check with cost 0. Returns the claims without issuer and ID, or answers the refusal.
boost::asio::awaitable<std::optional<DerivedClaims>> check_client(const AdminDoor& door,
                                                                  Exchange& exchange,
                                                                  const TokenRequest& form) {
    ClientCheck client(door, exchange, form);
    HashSearch search(door.old_hashes(), HashSearch::Purpose::check);
    std::optional<UseKey> use = client.decide(search);
    while (search.must_wait()) {
        co_await search.wait();
        use = client.decide(search);
    }
    if (const auto searched = search.status(); !searched) {
        answer_unavailable(exchange, searched.error());
        co_return std::nullopt;
    }
    if (!use) co_return client.claims();
    auto committing = door.authenticator().committer().commit_one(*use);
    CommittedUse committed = co_await std::move(committing);
    committed.charge.keep();
    if (const UseVerdict* verdict = committed.use()) {
        exchange.seq = std::max(exchange.seq, committed.seq);
        client.decide_committed(use->digest, *verdict);
    } else {
        answer_unavailable(exchange, ApiError::unavailable);
    }
    co_return client.claims();
}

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
    exchange.trail.is_recorded_elsewhere = true;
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
