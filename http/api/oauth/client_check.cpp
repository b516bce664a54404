#include "http/api/oauth/client_check.hpp"

#include "http/api/oauth/oauth_answers.hpp"
#include "http/hashes/hash_search.hpp"
#include "http/verify/limit_headers.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/policy/token_bounds.hpp"
#include "replication/cluster/cluster.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// It doesn't tell a revoked key from an unknown one, which a workspace may want to hide.
void answer_invalid_client(Exchange& exchange) {
    answer_oauth_error(exchange, "invalid_client",
                       "Send the ID and the token of an active key as client ID and secret.", 401);
}

// For a key that is active.
std::optional<OAuthError> refusal_of_client(const Check& check) {
    const auto unauthorized = [](const char* why) {
        return OAuthError{"unauthorized_client", why};
    };
    const KeyState& key = *check.state;
    if (key.workspace == system_slug) return unauthorized("Admin keys can't derive tokens.");
    if (!check.workspace->max_token_lifetime)
        return unauthorized("The key's workspace has not turned on derivedTokens.");
    if (!key.settings.allowed_origins.empty())
        return unauthorized("A key with allowedOrigins is public, so it can't derive tokens.");
    switch (check.outcome) {
        case Outcome::valid:
            return {};
        case Outcome::ip_not_allowed:
            return unauthorized("The key doesn't allow this address.");
        case Outcome::wrong_resource:
            return OAuthError{"invalid_target", "The key is bound to another resource."};
        case Outcome::insufficient_scope: {
            const auto missing = missing_scopes(key, *check.workspace, check.question->scopes);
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
    const KeyState& key = *check.state;
    const Timestamp now = std::chrono::floor<seconds>(check.now);
    const Timestamp asked_end = now + form.expires_in;
    const Timestamp end =
        std::min({asked_end, now + check.workspace->max_token_lifetime.value_or(Duration{}),
                  key.settings.expires_at.value_or(asked_end),
                  check.secret->valid_until.value_or(asked_end)});
    const std::optional<Resource>& resource = form.resource ? form.resource : key.settings.resource;
    return {.workspace = key.workspace,
            .key = key.id,
            .secret_version = check.secret->version,
            .issued_at = now,
            .expires_at = std::max<Timestamp>(std::chrono::floor<seconds>(end), now + seconds(1)),
            .scopes = form.scopes.empty() ? granted_scopes(key, *check.workspace) : form.scopes,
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
        asked_.cost = 0;
        asked_.question.scopes = scopes_;
        asked_.question.address = door.authenticator().address_of(exchange.request);
        asked_.of_own_resource = !form.resource;
        if (form.resource) asked_.question.resource = {form.resource->kind, form.resource->id};
    }

    // Returns a use if that must be committed. With a doubt in `search`, nothing was decided.
    std::optional<UseKey> decide(HashSearch& search) {
        const ReadGuard reading = checker_.tables().read();
        for (const std::string& secret : form_.client_secrets) {
            if (looks_derived(without_blanks(secret))) continue;
            asked_.token = secret;
            Check check(asked_);
            check.search = &search;
            checker_.decide(check, exchange_.thread, exchange_.cluster);
            if (!check.key && search.doubt()) return {};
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
        } else if (status == 429) {
            answer_oauth_error(exchange_, "temporarily_unavailable",
                               "The key has reached its rate limit or quota.", status);
            if (const auto seconds = retry_after_seconds(check))
                append_header(exchange_.response.headers, "Retry-After", *seconds);
        } else if (const auto refusal = refusal_of_client(check)) {
            answer_oauth_error(exchange_, refusal->error, refusal->description);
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

}  // namespace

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
    if (const std::optional<ApiError> doubt = search.doubt()) {
        answer_unavailable(exchange, *doubt);
        co_return std::nullopt;
    }
    if (!use) co_return client.claims();
    auto committing = submit_use(door.sequencer(), exchange, *use);
    const Submitted submitted = co_await std::move(committing);
    if (const auto* receipt = std::get_if<Receipt>(&submitted)) {
        exchange.seq = std::max(exchange.seq, receipt->seq);
        client.decide_committed(use->digest, receipt->use);
    } else {
        answer_unavailable(exchange, ApiError::unavailable);
    }
    co_return client.claims();
}

}}  // namespace keyledger::http
