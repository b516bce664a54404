#include "http/verify/authenticate.hpp"

#include "http/verify/credential.hpp"
#include "http/verify/limit_headers.hpp"
#include "http/verify/session_cookie.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/secret.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <span>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

// What is asked of a caller's key. A bound one is judged as the workspace that it is bound to,
// which the handlers then hold it to.
CheckRequest check_of(Presented presented, std::span<const std::string_view> scopes) {
    CheckRequest asked;
    asked.token = presented.token;
    asked.of_own_resource = true;
    asked.question.scopes = scopes;
    asked.question.address = presented.address;
    return asked;
}

Caller judged_caller(const Check& check, const Checker& checker) {
    Caller caller;
    caller.outcome = check.outcome;
    if (!check.state) return caller;
    caller.retry_after = retry_after_seconds(check);
    if (check.outcome != Outcome::valid) return caller;
    auto authority = authority_of(checker.stored_keys(), *check.state, *check.digest, check.now);
    if (authority) {
        caller.is_admin = !authority->is_link;
        caller.authority = *std::move(authority);
        caller.address = check.question->address;
    }
    return caller;
}

Caller caller_of(const Check& check, const Checker& checker) {
    if (check.freshness != Freshness::stale) return judged_caller(check, checker);
    Caller caller = judged_caller(check, checker);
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

const std::function<Outcome(const Check&)> only_admin_keys = [](const Check& check) {
    return check.state->workspace == system_slug ? Outcome::valid : Outcome::wrong_workspace;
};

// False if that was answered.
bool has_credential(const Credential& credential, Exchange& exchange) {
    if (credential.kind == CredentialKind::one) return true;
    if (credential.kind == CredentialKind::differing) {
        answer_bad_header(exchange, "Authorization", FieldProblem::credentials_differ);
    } else {
        answer_unauthenticated(exchange);
    }
    return false;
}

}  // namespace

Actor Caller::actor() const {
    Actor actor{.kind = ActorKind::admin_key, .id = authority.key, .address = {}};
    actor.identity = authority.identity;
    if (address) actor.address = to_text(*address);
    return actor;
}

std::variant<Caller, UseKey> Authenticator::judge_now(Presented presented, std::string_view scope,
                                                      Exchange& exchange, StaleCaller stale,
                                                      LimitWait& limits) const {
    const ReadGuard reading = checker_.tables().read();
    CheckRequest asked = check_of(presented, {&scope, scope.empty() ? 0U : 1U});
    asked.accepts_stale = stale == StaleCaller::accepted;
    Check check(asked);
    check.wait = &limits;
    check.trail = &exchange.trail;
    check.veto = &only_admin_keys;
    checker_.decide(check, exchange.thread, exchange.read_leases);
    if (check.needs_commit) return checker_.command_for(check);
    Caller found = caller_of(check, checker_);
    if (exchange.trail.held) exchange.trail.held->bound_workspace = found.authority.bound_workspace;
    return found;
}

asio::awaitable<Caller> Authenticator::caller(Presented presented, std::string_view scope,
                                              Exchange& exchange, StaleCaller stale) const {
    LimitWait limits;
    std::variant<Caller, UseKey> judged = judge_now(presented, scope, exchange, stale, limits);
    while (limits.must_wait()) {
        const bool may_retry = co_await checker_.wait(limits);
        if (!may_retry) co_return Caller{.authority = {}, .unavailable = ApiError::unavailable};
        judged = judge_now(presented, scope, exchange, stale, limits);
    }
    if (auto* known = std::get_if<Caller>(&judged)) co_return std::move(*known);
    Caller committed = co_await commit_use(presented, scope, exchange, get<UseKey>(judged));
    co_return committed;
}

asio::awaitable<Caller> Authenticator::commit_use(Presented presented, std::string_view scope,
                                                  const Exchange& exchange, UseKey& use) const {
    const Digest digest = use.digest;
    CommittedUse committed{Unavailable::queue_full};
    // The budget of checks must not refuse an administrator whose key has a quota.
    if (!is_in_refused_batch(exchange)) {
        auto committing = committer_.commit_one(std::move(use));
        committed = co_await std::move(committing);
    }
    committed.charge.keep();  // the request goes on, whether or not its caller waits
    const UseVerdict* verdict = committed.use();
    // Whatever became of the use, nothing came of the request.
    if (!verdict) co_return Caller{.authority = {}, .unavailable = ApiError::unavailable};
    const ReadGuard reading = checker_.tables().read();
    const CheckRequest asked = check_of(presented, {&scope, scope.empty() ? 0U : 1U});
    Check check(asked);
    checker_.decide_committed(check, digest, *verdict, exchange.thread);
    co_return caller_of(check, checker_);
}

void Authenticator::identify(Exchange& exchange) const {
    const Request& request = exchange.request;
    const bool in_portal = !exchange.portal.empty();
    const Credential credential = in_portal ? credential_of(request) : admin_credential(request);
    RequestTrail& trail = exchange.trail;
    trail.credential = credential.kind == CredentialKind::none ? "none" : "unknown";
    if (credential.kind != CredentialKind::one) return;
    if (const auto session = in_portal ? portals_.read(credential.token) : std::nullopt) {
        trail.credential = "portal";
        trail.caller = session->by;
    } else {
        checker_.identify(credential.token, trail);
    }
}

bool Authenticator::is_known_admin(const Request& request) const {
    const Credential credential = admin_credential(request);
    return credential.kind == CredentialKind::one && is_known_admin(credential.token);
}

std::optional<Authority> Authenticator::known_authority(std::string_view token) const {
    const ReadGuard reading = checker_.tables().read();
    const Digest digest = digest_of_token(token);
    const KeyEntry* entry = checker_.tables().find_digest(digest);
    if (!entry || entry->workspace.slug != system_slug) return {};
    return authority_of(checker_.stored_keys(), entry->state(), digest, checker_.now());
}

bool Authenticator::still_holds(const Authority& authority, std::string_view scope) const {
    const auto now = current_authority(checker_.stored_keys(), authority, checker_.now());
    return now && covers(now->scopes, scope) &&
           (!now->bound_workspace || now->bound_workspace == authority.bound_workspace) &&
           is_within(authority.restrictions.allowed_ranges, now->restrictions.allowed_ranges);
}

bool Authenticator::is_known_customer(const Request& request, std::string_view workspace) const {
    const Credential credential = credential_of(request);
    return credential.kind == CredentialKind::one && portals_.find(credential.token, workspace);
}

// Cookies never count here: the page may stand in a frame of any company's site. The customer's
// address stays out of the history, where no erasure would reach it.
std::optional<Caller> Authenticator::customer(Exchange& exchange) const {
    const Credential credential = credential_of(exchange.request);
    if (!has_credential(credential, exchange)) return {};
    const ReadLeaseHolder* const holder = exchange.read_leases;
    const ReadLease lease = holder ? holder->read_lease() : ReadLease{};
    auto found = portals_.find(credential.token, exchange.portal);
    if (found) {
        exchange.trail.credential = "portal";
        exchange.trail.caller = found->session->by;
    }
    // What this node knows of the company's key may be outdated.
    if (holder && !holder->is_current(lease)) {
        answer_unavailable(exchange, ApiError::stale);
        return {};
    }
    Caller caller;
    caller.outcome = found ? Outcome::valid : Outcome::unknown;
    if (found && !portals_.take_rate(credential.token, checker_.now()))
        caller.outcome = Outcome::rate_limited;
    if (caller.outcome != Outcome::valid) {
        answer_refused_caller(exchange, caller, {});
        if (!found) exchange.trail.cause = to_text(ApiError::unauthenticated);  // it may have ended
        return {};
    }
    const Method method = exchange.request.method;
    if (found->session->bounds.is_owner_erased && method != Method::get && method != Method::head) {
        answer_problem(exchange, Rejection{Refusal::credential_ended});
        return {};
    }
    caller.authority = std::move(found->authority);
    caller.portal = std::move(found->session);
    return caller;
}

// The scope is chosen first, so that the caller's key is checked and counted once.
std::string_view Authenticator::scope_to_check(const AccessRule& rule,
                                               std::string_view token) const {
    if (rule.alternative_scope.empty()) return rule.scope;
    const ReadGuard reading = checker_.tables().read();
    const KeyEntry* entry = checker_.tables().find_digest(digest_of_token(token));
    if (!entry) return rule.scope;
    const std::vector<std::string> held = entry->state().scopes;
    return !covers(held, rule.scope) && covers(held, rule.alternative_scope)
               ? rule.alternative_scope
               : rule.scope;
}

asio::awaitable<std::optional<Caller>> Authenticator::require(const AccessRule& rule,
                                                              Exchange& exchange) const {
    using Who = AccessRule::Who;
    if (!exchange.portal.empty()) co_return customer(exchange);
    const Credential credential = admin_credential(exchange.request);
    if (!has_credential(credential, exchange)) co_return std::nullopt;
    const Presented presented{credential.token,
                              trust_.client_address(exchange.request, CallerKey::none)};
    const std::string_view scope = scope_to_check(rule, credential.token);
    Caller found = co_await caller(presented, scope, exchange);
    const Authority& authority = found.authority;
    const bool knows_links = rule.who == Who::admin_or_link || rule.who == Who::session;
    const bool is_known = found.is_admin || (knows_links && authority.is_link);
    if (found.outcome != Outcome::valid || !is_known) {
        answer_refused_caller(exchange, found, scope, rule.alternative_scope);
    } else if (rule.who == Who::session && !(found.is_admin && authority.signed_in)) {
        // The credential is good, but it has no session to show or end.
        answer_problem(exchange, ApiError::not_found);
    } else if (!rule.second_scope.empty() && !covers(authority.scopes, rule.second_scope)) {
        answer_lacking_scope(exchange, rule.second_scope);
    } else if (rule.needs_unbound && authority.bound_workspace) {
        answer_problem(exchange, Rejection{Refusal::beyond_authority});
    } else {
        co_return std::move(found);
    }
    co_return std::nullopt;
}

void answer_refused_caller(Exchange& exchange, const Caller& caller, std::string_view scope,
                           std::string_view alternative_scope) {
    if (caller.unavailable) {
        answer_unavailable(exchange, *caller.unavailable);
        return;
    }
    switch (status_of(caller.outcome)) {
        case 401:
            answer_unauthenticated(exchange, "invalid_token");
            break;
        case 429:
            answer_problem(exchange, ApiError::too_many_requests);
            if (caller.retry_after)
                append_header(exchange.response.headers, "Retry-After", *caller.retry_after);
            break;
        default:
            // No scope helps a key of another workspace.
            answer_lacking_scope(exchange,
                                 caller.outcome == Outcome::insufficient_scope ? scope : "",
                                 alternative_scope);
            break;
    }
    // The record tells a revoked token from an unknown one, though the response doesn't.
    if (caller.outcome != Outcome::valid) exchange.trail.cause = to_text(caller.outcome);
}

}}  // namespace keyledger::http
