// What happens to a check, from top to bottom, on the thread that took the request:
//
//   DataPlane::answer_now   who asks?
//   DataPlane::answer_check a ReadGuard around the other three:
//     read_check              what is asked? (read_check.cpp, verify_body.cpp)
//     Checker::decide         look up, judge, spend, count
//     write_answer            the answer (answers.cpp)
//
// Checks that must wait, for a commit or for the check of the caller's own key, come here by
// DataPlane::answer (data_plane.cpp).

#include "http/verify/check.hpp"

#include "http/verify/account_limits.hpp"
#include "http/verify/browser.hpp"
#include "http/verify/data_plane.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/limits.hpp"
#include "ledger/values/secret.hpp"
#include "replication/cluster/cluster.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view caller_header = "X-Keyledger-Caller";

// Headers by which some applications take a request for one of another method.
constexpr std::array<std::string_view, 3> method_overrides{"X-Http-Method-Override",
                                                           "X-Http-Method", "X-Method-Override"};

// A browser's question whether a page may send its request (Fetch, "CORS-preflight request"). The
// method must be the request's own: whatever else names one, a client can write.
bool is_preflight(const Request& request) {
    return request.method == Method::options &&
           !header(request, "Access-Control-Request-Method").value_or("").empty() &&
           std::ranges::none_of(method_overrides, [&](std::string_view name) {
               return header(request, name).has_value();
           });
}

// The scopes asked for, as one text for the count. Most checks ask for none or one.
std::string_view joined(std::span<const std::string_view> scopes, std::string& buffer) {
    if (scopes.empty()) return {};
    if (scopes.size() == 1) return scopes.front();
    buffer.clear();
    for (const std::string_view scope : scopes) {
        if (!buffer.empty()) buffer += ',';
        buffer += scope;
    }
    return buffer;
}

bool takes_units(const Check& check) {
    return check.state->settings.quota || (check.account && check.account->state.settings.quota);
}

// For a check that no quota applies to, or that takes nothing.
void count_rate(Check& check, bool spends) {
    if (check.account) [[unlikely]] {
        spends ? void(take_rates(check)) : read_rates(check);
    } else if (spends && check.rate) {
        const auto left = check.key->rate.take(*check.rate, check.now);
        if (!left) check.outcome = Outcome::rate_limited;
        check.rate_remaining = left.value_or(0);
    } else if (check.rate) {
        check.rate_remaining = check.key->rate.remaining(*check.rate, check.now);
    }
}

}  // namespace

// At once for trusted callers without a credential of their own, which gateways are; the others
// take the way that may wait, so that nobody's credential is counted twice.
bool DataPlane::answer_now(DataRoute route, std::string_view rest, Exchange& exchange,
                           std::optional<UseKey>& use) {
    if (route == DataRoute::errors) {
        answer_errors(rest, exchange);
        return true;
    }
    std::string decoded;
    if (caller_credential(route, exchange.request, decoded).kind == CredentialKind::one)
        return false;
    if (!is_trusted(route, exchange)) return false;
    use = answer_check(route, rest, {}, exchange);
    return !use;
}

// Verify and introspect name their caller in Authorization; authorize and ext-authz, where that is
// the client's, in a header of their own. `me` asks about itself.
Credential DataPlane::caller_credential(DataRoute route, const Request& request,
                                        std::string& decoded) const {
    if (route == DataRoute::me) return {};
    if (!is_gateway_route(route)) {
        const Credential credential = credential_of(request);
        if (route != DataRoute::introspect || credential.kind != CredentialKind::other_scheme)
            return credential;
        // OAuth clients authenticate by HTTP Basic (RFC 6749, 2.3.1).
        decoded = basic_key(request);
        return decoded.empty() ? credential : Credential{CredentialKind::one, decoded};
    }
    const std::string_view field = header(request, caller_header).value_or("");
    if (field.empty()) return {};
    const std::string_view bearer = bearer_token(field);
    return {CredentialKind::one, bearer.empty() ? field : bearer};
}

bool DataPlane::is_trusted(DataRoute route, const Exchange& exchange) const {
    if (route == DataRoute::me) return true;
    return is_gateway_route(route) ? trust_.is_trusted_gateway(exchange.request)
                                   : trust_.is_trusted(exchange.request);
}

std::optional<UseKey> DataPlane::answer_check(DataRoute route, std::string_view rest,
                                              const Admitted& caller, Exchange& exchange) {
    const ReadGuard reading = checker_.tables().read();
    Check check;
    if (!read_check(route, rest, caller, exchange, check)) return {};
    if (check.outcome == Outcome::missing && is_gateway_route(route) &&
        is_preflight(exchange.request)) {
        answer_preflight(exchange);
        return {};
    }
    const bool has_token = check.outcome == Outcome::unknown;
    if (has_token) checker_.decide(check, exchange.thread, exchange.read_leases);
    if (check.needs_commit) {
        UseKey use = checker_.command_for(check);
        if (route == DataRoute::verify && !read_idempotency(exchange, use)) return {};
        return use;
    }
    if (check.freshness == Freshness::stale) {
        answer_unavailable(exchange, ApiError::stale);
        return {};
    }
    if (check.freshness == Freshness::tolerated) mark_stale(exchange, check.age);
    write_answer(route, exchange, check);
    return {};
}

// The read lease first, then the tables, and the clocks after them: a thread that was suspended in
// between sees a later time, never an older record, and learns that what it saw was stale.
void Checker::decide(Check& check, std::size_t thread, const Cluster* cluster) const {
    const ReadLease lease = cluster ? cluster->read_lease() : ReadLease{};
    look_up(check);
    check.now = now();
    if (check.key) {
        check.outcome =
            judge(*check.state, *check.secret, *check.workspace, check.question, check.now);
        // A session ends with what opened it. No other check reads the disk.
        if (is_sign_in(*check.state) && status_of(check.outcome) != 401 &&
            !authority_of(stored_keys(), *check.state, *check.digest, check.now)) [[unlikely]]
            check.outcome = Outcome::revoked;
    }
    const bool is_current = !cluster || cluster->is_current(lease);

    const bool spends = check.spends && check.outcome == Outcome::valid;
    if (spends && (takes_units(check) || check.durable)) {
        // A commit needs no read lease; units that were leased to this node do.
        check.needs_commit = !is_current || !pay_from_lease(check);
        if (check.needs_commit) return;
    } else {
        if (!is_current) {
            check.freshness = tolerates_stale(check) ? Freshness::tolerated : Freshness::stale;
            check.age = cluster->age(lease);
            if (check.freshness == Freshness::stale) return;
        }
        count_rate(check, spends);
    }
    if (check.key) count(check, spends && check.outcome == Outcome::valid, thread);
    count_outcome(check.outcome, thread);
}

// A token that is found needs no look at its shape and checksum: nearly all are.
void Checker::look_up(Check& check) const {
    // Files and headers bring blanks along.
    const std::string_view token = without_blanks(check.token);
    if (token.empty() || token.size() > token_bytes_max) {
        check.outcome = Outcome::malformed;
        return;
    }
    if (!check.digest) check.digest = digest_of_token(token);
    const KeyEntry* key = tables_.find_digest(*check.digest);
    if (!key) {
        const std::string_view secret = sanctum_secret(token);
        if (!secret.empty()) {
            check.digest = digest_of_token(secret);
            key = tables_.find_digest(*check.digest);
        }
    }
    if (!key) {
        check.outcome = inspect_token(token) ? Outcome::unknown : Outcome::malformed;
        return;
    }
    thread_local KeyState state;  // whose room each check uses again
    key->read(state);
    check.secret = find_secret(state, *check.digest);
    // Forgotten between the two look-ups, as the oldest of very many.
    if (!check.secret) return;
    check.key = key;
    check.state = &state;
    check.use = key->use();
    check.workspace = &key->workspace.state.load()->document;
    check.rate = effective_rate_limit(state, *check.workspace);
    if (state.settings.account) [[unlikely]]
        look_up_account(tables_, check);
    if (!state.settings.allowed_origins.empty() && check.client) [[unlikely]]
        check.question.origin = origin_of_request(*check.client);
    if (check.of_own_resource && state.settings.resource) {
        check.question.resource =
            ResourceView{state.settings.resource->kind, state.settings.resource->id};
    }
}

// The workspace of the key has a say; of one that is not known here, the one that is asked about.
bool Checker::tolerates_stale(const Check& check) const {
    if (check.accepts_stale) return true;
    if (check.workspace) return check.workspace->on_stale == OnStale::serve;
    if (!check.question.workspace) return false;
    const WorkspaceEntry* named = tables_.find_workspace(*check.question.workspace);
    return named && named->state.load()->document.on_stale == OnStale::serve;
}

// From what this node holds of the key's quota. False if it must be decided and committed.
bool Checker::pay_from_lease(Check& check) const {
    if (check.durable) return false;
    if (check.account) return pay_with_account(purses_, check);
    const auto& quota = check.state->settings.quota;
    if (!quota || !quota->lease) return false;
    using Kind = QuotaPayment::Kind;
    const QuotaPayment payment =
        purses_.pay(*check.key, *check.state, check.rate, check.cost, check.now);
    if (payment.kind == Kind::none) return false;
    if (payment.kind == Kind::rate_limited) check.outcome = Outcome::rate_limited;
    if (payment.kind == Kind::paid) check.paid = check.cost;
    check.rate_remaining = payment.rate_left;
    check.quota_remaining =
        quota_remaining(*quota, check.use, check.now) + static_cast<std::int64_t>(payment.left);
    return true;
}

// For the ledger's events, which are written later; and for the metrics.
void Checker::count(const Check& check, bool spent, std::size_t thread) const {
    thread_local std::string scopes;
    thread_local std::string resource;
    resource.clear();
    if (const auto& asked = check.question.resource)
        resource.append(asked->kind).append("/").append(asked->id);
    const auto& address = check.question.address;
    uses_.count(thread, {.key = check.key,
                         .secret_version = check.secret->version,
                         .outcome = check.outcome,
                         .scope = joined(check.question.scopes, scopes),
                         .resource = resource,
                         .address = address ? &*address : nullptr,
                         .spends = spent,
                         .cost = check.paid,
                         .time = check.now});
}

void Checker::count_outcome(Outcome outcome, std::size_t thread) const {
    auto& count = outcomes_[thread].counts[static_cast<std::size_t>(outcome)];
    count.store(count.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
}

void DataPlane::write_answer(DataRoute route, Exchange& exchange, const Check& check) {
    switch (route) {
        case DataRoute::verify:
            if (check.wants_answer) [[unlikely]]
                write_client_answer(exchange, check);
            else
                answer_verify(exchange, check);
            return;
        case DataRoute::introspect:
            answer_introspect(exchange, check);
            return;
        case DataRoute::me:
            answer_me(exchange, check, checker_.tables());
            return;
        default:
            break;
    }
    if (check.outcome == Outcome::valid) {
        answer_allowed(exchange, check);
    } else {
        write_denied(exchange, *checker_.tables().find_workspace(*check.question.workspace), check);
    }
}

// What follows is for checks that take other ways: those that are committed first, and those of
// callers' own keys.

UseKey Checker::command_for(const Check& check) const {
    const Question& question = check.question;
    UseKey command;
    command.digest = *check.digest;
    if (question.workspace) command.workspace = std::string(*question.workspace);
    if (question.environment) command.environment = std::string(*question.environment);
    command.scopes.assign(question.scopes.begin(), question.scopes.end());
    if (const auto& resource = question.resource)
        command.resource = Resource{std::string(resource->kind), std::string(resource->id)};
    command.address = question.address;
    command.origin = question.origin;
    command.record_address = uses_.detail() == UsageDetail::each;
    command.cost = check.cost;
    return command;
}

void Checker::decide_committed(Check& check, const UseVerdict& verdict, std::size_t thread) const {
    look_up(check);
    check.now = now();
    if (check.key) {
        check.outcome = verdict.outcome;
        if (check.rate) check.rate_remaining = check.key->rate.remaining(*check.rate, check.now);
        if (check.state->settings.quota) check.quota_remaining = verdict.quota_remaining;
        check.exceeded = verdict.exceeded;
        if (check.account) {
            read_rates(check);
            check.account->quota_remaining = verdict.account_remaining;
        }
        if (verdict.outcome != Outcome::valid) count(check, false, thread);
    }
    count_outcome(check.outcome, thread);
}

bool Checker::is_answered_stale(Check& check) const {
    look_up(check);
    return tolerates_stale(check);
}

std::uint64_t Checker::outcome_count(Outcome outcome) const {
    std::uint64_t sum = 0;
    for (const Outcomes& thread : outcomes_) {
        sum += thread.counts[static_cast<std::size_t>(outcome)].load(std::memory_order_relaxed);
    }
    return sum;
}

Timestamp Checker::now() const {
    return std::max(clock_.now(), tables_.ledger_time());
}

}}  // namespace keyledger::http
