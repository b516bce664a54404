#include "http/verify/authenticate.hpp"

#include "http/forward/leader.hpp"
#include "http/verify/credential.hpp"
#include "http/verify/limit_headers.hpp"
#include "http/verify/session_cookie.hpp"
#include "http/verify/sign_in.hpp"
#include "ledger/rules/scope.hpp"
#include "ledger/rules/secret.hpp"
#include "replication/cluster/cluster.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <span>
#include <utility>
#include <variant>

namespace keyledger::inline http {
namespace {

namespace asio = boost::asio;

// What is asked of a caller's key. A bound one is judged as the workspace that it is bound to,
// which the handlers then hold it to.
Check check_of(std::string_view token, std::span<const std::string_view> scopes,
               const Exchange& exchange) {
    Check check;
    check.token = token;
    check.of_own_resource = true;
    check.question.scopes = scopes;
    check.question.address = exchange.request.peer.address;
    return check;
}

// What a key of `system` is bound to. One that is bound to anything but a workspace was made to act
// for nothing here.
void bind_caller(Caller& caller, const KeyState& key) {
    const auto& resource = key.settings.resource;
    if (!resource) return;
    caller.authority.bound_workspace = resource->id;
    if (resource->kind != "workspace") caller.is_admin = false;
}

Caller judged_caller(const Check& check, const Checker& checker) {
    Caller caller;
    caller.outcome = check.outcome;
    if (!check.state) return caller;
    const KeyState& key = *check.state;
    caller.is_admin = key.workspace == system_slug;
    caller.authority.key = key.id;
    caller.authority.scopes = key.scopes;
    const auto sign_in = sign_in_of(key);
    if (!sign_in) bind_caller(caller, key);
    if (sign_in) {
        const auto admin = signed_in_key(checker.tables(), *sign_in, checker.now());
        if (admin) bind_caller(caller, *admin);
        if (!admin && caller.outcome == Outcome::valid) caller.outcome = Outcome::revoked;
        caller.signed_in = sign_in->by;
        caller.is_link = sign_in->is_link;
        if (sign_in->is_link) caller.is_admin = false;
    }
    caller.retry_after = retry_after_seconds(check);
    return caller;
}

Caller caller_of(const Check& check, const Checker& checker) {
    Caller caller = judged_caller(check, checker);
    if (check.freshness != Freshness::stale) return caller;
    const bool is_good = caller.outcome == Outcome::valid && caller.is_admin;
    return {.authority = is_good ? std::move(caller.authority) : Authority{},
            .unavailable = ApiError::stale,
            .is_good_by_stale_word = is_good};
}

// A session's cookie counts where there is no other credential.
Credential admin_credential(const Request& request) {
    const Credential credential = credential_of(request);
    if (credential.kind != CredentialKind::none) return credential;
    const std::string_view token = session_token(request);
    return token.empty() ? credential : Credential{CredentialKind::one, token};
}

// False if that was answered.
bool has_credential(const Credential& credential, Exchange& exchange) {
    if (credential.kind == CredentialKind::one) return true;
    if (credential.kind == CredentialKind::differing) {
        FieldFault fault{"Authorization", FieldProblem::credentials_differ, {}, FaultPlace::header};
        answer_problem(exchange, std::span<const FieldFault>(&fault, 1));
    } else {
        answer_unauthenticated(exchange);
    }
    return false;
}

// Whether a key could act now: a session as long as it counts.
bool stands(const Checker& checker, const KeyState& key) {
    if (status_of(key, checker.now()) != KeyStatus::active) return false;
    const auto sign_in = sign_in_of(key);
    return !sign_in || signed_in_key(checker.tables(), *sign_in, checker.now());
}

}  // namespace

std::variant<Caller, UseKey> Authenticator::judge_now(std::string_view token,
                                                      std::string_view scope,
                                                      const Exchange& exchange,
                                                      StaleCaller stale) const {
    const ReadGuard reading = checker_.tables().read();
    Check check = check_of(token, {&scope, scope.empty() ? 0U : 1U}, exchange);
    check.accepts_stale = stale == StaleCaller::accepted;
    checker_.decide(check, exchange.thread, exchange.read_leases);
    if (check.needs_commit) return checker_.command_for(check);
    return caller_of(check, checker_);
}

asio::awaitable<Caller> Authenticator::caller(std::string_view token, std::string_view scope,
                                              const Exchange& exchange, StaleCaller stale) const {
    std::variant<Caller, UseKey> judged = judge_now(token, scope, exchange, stale);
    if (auto* known = std::get_if<Caller>(&judged)) co_return std::move(*known);
    auto& use = std::get<UseKey>(judged);
    const Digest digest = use.digest;
    const Submitted submitted = co_await submit_use(sequencer_, exchange, std::move(use));
    const auto* receipt = std::get_if<Receipt>(&submitted);
    // Whatever became of the use, nothing came of the request.
    if (!receipt) co_return Caller{.authority = {}, .unavailable = ApiError::unavailable};
    const ReadGuard reading = checker_.tables().read();
    Check check = check_of(token, {&scope, scope.empty() ? 0U : 1U}, exchange);
    check.digest = digest;
    checker_.decide_committed(check, receipt->use, exchange.thread);
    co_return caller_of(check, checker_);
}

bool Authenticator::is_known_admin(const Request& request) const {
    const Credential credential = admin_credential(request);
    return credential.kind == CredentialKind::one && is_known_admin(credential.token);
}

bool Authenticator::is_known_admin(std::string_view token) const {
    const ReadGuard reading = checker_.tables().read();
    const Digest digest = digest_of_token(token);
    const KeyEntry* entry = checker_.tables().find_digest(digest);
    if (!entry || entry->workspace.slug != system_slug) return false;
    const KeyState key = entry->state();
    const Secret* secret = find_secret(key, digest);
    const Timestamp now = checker_.now();
    const bool ended = !secret || (secret->valid_until && *secret->valid_until <= now);
    return !ended && stands(checker_, key);
}

bool Authenticator::still_holds(const KeyId& key, std::string_view scope) const {
    const ReadGuard reading = checker_.tables().read();
    const KeyEntry* entry = checker_.tables().find_key(key);
    if (!entry) return false;
    const KeyState state = entry->state();
    return stands(checker_, state) && covers(state.scopes, scope);
}

bool Authenticator::is_known_customer(const Request& request, std::string_view workspace) const {
    const Credential credential = credential_of(request);
    return credential.kind == CredentialKind::one &&
           portals_.find(credential.token, workspace, checker_.now());
}

// Cookies never count here: the page may stand in a frame of any company's site.
std::optional<Caller> Authenticator::customer(Exchange& exchange) const {
    const Credential credential = credential_of(exchange.request);
    if (!has_credential(credential, exchange)) return {};
    const Cluster* const cluster = exchange.read_leases;
    const ReadLease lease = cluster ? cluster->read_lease() : ReadLease{};
    auto session = portals_.find(credential.token, exchange.portal, checker_.now());
    // What this node knows of the company's key may be outdated.
    if (cluster && !cluster->is_current(lease)) {
        answer_unavailable(exchange, ApiError::stale);
        return {};
    }
    Caller caller;
    caller.outcome = session ? Outcome::valid : Outcome::unknown;
    if (session && !portals_.take_rate(credential.token, checker_.now()))
        caller.outcome = Outcome::rate_limited;
    if (caller.outcome != Outcome::valid) {
        answer_refused_caller(exchange, caller, {});
        return {};
    }
    caller.authority = {.key = session->by,
                        .scopes = {},
                        .bound_workspace = session->workspace,
                        .bound_owner = session->bounds};
    caller.portal = std::move(session);
    return caller;
}

asio::awaitable<std::optional<Caller>> Authenticator::require(std::string_view scope,
                                                              Exchange& exchange) const {
    if (!exchange.portal.empty()) co_return customer(exchange);
    const Credential credential = admin_credential(exchange.request);
    if (!has_credential(credential, exchange)) co_return std::nullopt;
    Caller who = co_await caller(credential.token, scope, exchange);
    if (who.outcome == Outcome::valid && who.is_admin) co_return std::move(who);
    answer_refused_caller(exchange, who, scope);
    co_return std::nullopt;
}

// The scope is chosen first, so that the caller's key is checked and counted once.
asio::awaitable<std::optional<Caller>> Authenticator::require_either(std::string_view scope,
                                                                     std::string_view other,
                                                                     Exchange& exchange) const {
    const ReadGuard reading = checker_.tables().read();
    const Digest digest = digest_of_token(admin_credential(exchange.request).token);
    if (const KeyEntry* entry = checker_.tables().find_digest(digest)) {
        const std::vector<std::string> held = entry->state().scopes;
        if (!covers(held, scope) && covers(held, other)) scope = other;
    }
    return require(scope, exchange);
}

asio::awaitable<std::optional<Caller>> Authenticator::require_sign_in(Exchange& exchange) const {
    const Credential credential = admin_credential(exchange.request);
    if (!has_credential(credential, exchange)) co_return std::nullopt;
    Caller who = co_await caller(credential.token, {}, exchange);
    if (who.outcome == Outcome::valid && (who.is_admin || who.is_link)) co_return std::move(who);
    answer_refused_caller(exchange, who, {});
    co_return std::nullopt;
}

void answer_refused_caller(Exchange& exchange, const Caller& caller, std::string_view scope) {
    if (caller.unavailable) {
        answer_unavailable(exchange, *caller.unavailable);
        return;
    }
    switch (status_of(caller.outcome)) {
        case 401:
            answer_unauthenticated(exchange, "invalid_token");
            return;
        case 429:
            answer_problem(exchange, ApiError::too_many_requests);
            if (caller.retry_after)
                append_header(exchange.response.headers, "Retry-After", *caller.retry_after);
            return;
        default:
            // No scope helps a key of another workspace.
            answer_lacking_scope(exchange,
                                 caller.outcome == Outcome::insufficient_scope ? scope : "");
            return;
    }
}

}  // namespace keyledger::inline http
