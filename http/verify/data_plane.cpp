#include "http/verify/data_plane.hpp"

#include "http/hashes/hash_search.hpp"
#include "http/responses/check_counts.hpp"
#include "http/verify/check_headers.hpp"
#include "http/verify/credential.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/text.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/values/scope.hpp"
#include "replication/async/poll_until.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::string_view caller_header = "X-Keyledger-Caller";
// The libraries give up after 2 s, and would then report an outage instead of the denial.
constexpr Duration denial_record_patience{1500};

// Headers by which some applications take a request for one of another method.
constexpr std::array<std::string_view, 3> method_overrides{"X-Http-Method-Override",
                                                           "X-Http-Method", "X-Method-Override"};

// A browser's question whether a page may send its request (Fetch, "CORS-preflight request"). The
// method must be the request's own: whatever else names one, a client can write.
// Preflights pass without a key: browsers send none, and older gateway configurations rely on it.
bool is_preflight(const Request& request) {
    return request.method == Method::options &&
           !header(request, "Access-Control-Request-Method").value_or("").empty() &&
           std::ranges::none_of(method_overrides, [&](std::string_view name) {
               return header(request, name).has_value();
           });
}

// Each way that was open to a refused caller is named (RFC 6749, 5.2).
void offer_basic(DataRoute route, Response& response) {
    if (route == DataRoute::introspect && response.status == 401)
        append_header(response.headers, "WWW-Authenticate", "Basic realm=\"keyledger\"");
}

// Returns false if the caller may not ask, and was told so.
bool admit_judged(const Caller& caller, Exchange& exchange, Admitted& admitted) {
    if (caller.outcome != Outcome::valid || !caller.is_admin) {
        answer_refused_caller(exchange, caller, verify_scope, check_scope);
        return false;
    }
    admitted = {CallerKey::shown, caller.authority.bound_workspace, caller.authority.admin_key()};
    return true;
}

// There is no Retry-After, because the caller should go on at once.
void decline_check(DataRoute route, Exchange& exchange) {
    answer_problem(exchange, ApiError::not_current);
    append_header(exchange.response.headers, "X-Keyledger-Code", "not_current");
    // nginx closes its connection after a 503, and tells failed attempts apart only by status.
    if (is_gateway_route(route) && header(exchange.request, "X-Keyledger-Decline-With") == "404") {
        exchange.response.status = 404;
        exchange.response.body.clear();
        exchange.response.content_type = {};
    }
}

[[gnu::noinline]] void answer_bad_meters(const Check& check, Exchange& exchange) {
    // The workspace may have changed since.
    if (check.freshness != Freshness::current) return answer_unavailable(exchange, ApiError::stale);
    for (const auto& [meter, units] : check.asked.meters)
        if (!find_meter(*check.workspace, meter))
            return answer_problem(exchange,
                                  Rejection{Refusal::unknown_meter, "/meters/" + meter, {meter}});
    const FieldFault fault{
        "/meters", FieldProblem::too_many_items, {std::to_string(meters_of_check_max)}};
    answer_problem(exchange, std::span(&fault, 1));
}

void answer_unjudged(const CommittedUse& committed, Exchange& exchange) {
    if (!committed.verdict) return answer_unavailable(exchange, committed.verdict.error());
    if (committed.use()) return answer_unavailable(exchange, ApiError::stale);
    answer_problem(exchange, Rejection{Refusal::idempotency_mismatch});
}

bool has_spent_units(const Check& check) {
    const auto is_used = [](const MeterAmount& amount) { return amount.units > 0; };
    const auto has_paid = [](const AppliedLimit& limit) { return limit.quota && limit.units > 0; };
    return check.outcome == Outcome::valid && !check.terms.is_free &&
           (check.cost > 0 || std::ranges::any_of(check.meters, is_used) ||
            std::ranges::any_of(check.limits, has_paid));
}

// A token without a key leaves no record.
bool is_durable_denial(const Check& check) {
    return check.asked.durable && check.key && check.outcome != Outcome::valid;
}

bool caller_may_have_left(const Exchange& exchange) {
    CallerLine* const line = exchange.request.peer.line;
    return line && line->may_have_left();
}

asio::awaitable<bool> caller_has_left(const Exchange& exchange) {
    if (!caller_may_have_left(exchange)) co_return false;
    co_return co_await exchange.request.peer.line->has_left();
}

// Unique without a system call for each check. It needn't be unpredictable.
std::array<std::uint8_t, 16> next_receipt_nonce() {
    thread_local std::array<std::uint8_t, 16> nonce = [] {
        std::array<std::uint8_t, 16> first{};
        system_random().fill(first);
        return first;
    }();
    for (std::uint8_t& byte : nonce)
        if (++byte != 0) break;
    return nonce;
}

}  // namespace

bool DataPlane::answer_now(DataRoute route, std::string_view rest, Exchange& exchange,
                           CheckProgress& progress) {
    if (route == DataRoute::errors) {
        writer_.answer_errors(rest, exchange);
        return true;
    }
    if (caller_may_have_left(exchange) || awaits_receipt_key(route, exchange)) [[unlikely]]
        return false;
    if (progress.caller.key != CallerKey::shown) {
        std::string decoded;
        const Credential credential = caller_credential(route, exchange.request, decoded);
        if (credential.kind == CredentialKind::one) {
            const auto may_ask = admit_key_now(route, credential.token, exchange, progress);
            if (!may_ask) return false;
            if (!*may_ask) {
                offer_basic(route, exchange.response);
                return true;
            }
        } else if (!is_trusted(route, exchange)) {
            return false;
        }
    }
    HashSearch search(old_hashes_, HashSearch::Purpose::check);
    LimitWait limits;
    answer_check(route, rest, progress, search, limits, exchange);
    return !progress.due && !progress.awaits_record && !search.must_wait() && !limits.must_wait();
}

// A gateway forwards the address of its client, not its own.
Presented DataPlane::presented_by(DataRoute route, std::string_view token,
                                  const Request& request) const {
    return {token, is_gateway_route(route) ? request.peer.address
                                           : trust_.client_address(request, CallerKey::none)};
}

// Like admit(), or nothing if admit() must decide. The key has then not been counted.
std::optional<bool> DataPlane::admit_key_now(DataRoute route, std::string_view token,
                                             Exchange& exchange, CheckProgress& progress) const {
    // The key may have arrived since the body was thrown away, which the application looks into.
    if (exchange.request.body_discarded) return {};
    LimitWait limits;
    auto judged = authenticator_.judge_now(presented_by(route, token, exchange.request),
                                           check_scope, exchange, StaleCaller::refused, limits);
    if (limits.must_wait()) return {};
    if (auto* use = get_if<UseKey>(&judged)) {
        progress.caller_use = std::make_unique<UseKey>(std::move(*use));
        return {};
    }
    const Caller& caller = std::get<Caller>(judged);
    if (caller.is_good_by_stale_word) return {};
    return admit_judged(caller, exchange, progress.caller);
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
        // OAuth clients authenticate by HTTP Basic (RFC 6749, 2.3.1). No other route accepts it,
        // because a browser would send it again by itself.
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

void DataPlane::answer_check(DataRoute route, std::string_view rest, CheckProgress& progress,
                             HashSearch& search, LimitWait& limits, Exchange& exchange) {
    const ReadGuard reading = checker_.tables().read();
    CheckRequest asked;
    if (!reader_.read(route, rest, progress.caller, exchange, asked)) return;
    Check check(asked);
    if (check.outcome == Outcome::missing && is_gateway_route(route) &&
        is_preflight(exchange.request)) {
        answer_preflight(exchange);
        return;
    }
    check.search = &search;
    check.wait = &limits;
    if (!asked.token_fault) checker_.decide(check, exchange.thread, exchange.read_leases);
    if (const auto searched = search.status(); !searched) [[unlikely]] {
        if (!search.must_wait()) answer_unavailable(exchange, searched.error());
        return;
    }
    if (limits.must_wait()) return;
    if (check.needs_commit) {
        UseKey use = checker_.command_for(check);
        // A retry must be recognized whether or not the stand-in was replaced in between.
        // Tokens that are derived from one key don't share their Idempotency-Keys.
        const auto& imported = check.state->imported_hash;
        if (check.derived || (imported && imported->stand_in == use.digest))
            use.digest = digest_of_token(without_blanks(asked.token));
        if (route == DataRoute::verify && !reader_.read_idempotency(exchange, use)) return;
        use.digest = *check.digest;
        use.has_fallback = check.is_running_out;
        progress.due = std::make_unique<DueCommit>(DueCommit{std::move(use)});
        return;
    }
    if (check.freshness == Freshness::declined) return decline_check(route, exchange);
    if (check.has_bad_meters) return answer_bad_meters(check, exchange);
    if (check.freshness == Freshness::stale) {
        answer_unavailable(exchange, ApiError::stale);
        return;
    }
    if (check.freshness == Freshness::tolerated) {
        mark_stale(exchange, check.age);
        ++check_counts.stale;
    }
    writer_.write_answer(route, exchange, check);
    if (asked.wants_receipt) add_receipt(check, {}, progress, exchange);
    // A stale node has no leader to wait for.
    progress.awaits_record = is_durable_denial(check) && check.freshness == Freshness::current;
}

std::string DataPlane::receipt_key_text() {
    const ReceiptKey* key = receipt_keys_.current(checker_.now());
    return key ? key->text() : std::string();
}

bool DataPlane::awaits_receipt_key(DataRoute route, const Exchange& exchange) {
    return route == DataRoute::verify && exchange.cluster &&
           header(exchange.request, receipt_header) && receipt_keys_.must_fetch();
}

// A caller without a key gets none, because whoever saw that receipt could use it.
void DataPlane::add_receipt(const Check& check, const std::optional<KeyedCheck>& keyed,
                            CheckProgress& progress, Exchange& exchange) {
    if (!has_spent_units(check) || progress.caller.key != CallerKey::shown ||
        check.state->workspace == system_slug)
        return;
    const ReceiptKey* key = receipt_keys_.current(check.now);
    if (!key) return;
    CheckReceipt receipt{check.now, check.key->id, check.cost, keyed};
    if (!keyed) receipt.nonce = next_receipt_nonce();
    for (const MeterAmount& amount : check.meters)
        if (amount.units > 0) receipt.meters.push_back(amount);
    receipt.is_further = check.skips_rate;
    std::string& body = exchange.response.body;
    body.pop_back();
    append_all(body, R"(,"receipt":")", key->seal(std::move(receipt), progress.caller.id), R"("})");
    progress.has_receipt = true;
}

bool DataPlane::may_send_body(const Request& request) const {
    if (trust_.is_trusted(request)) return true;
    std::string decoded;
    const Credential credential = caller_credential(DataRoute::introspect, request, decoded);
    return credential.kind == CredentialKind::one &&
           authenticator_.is_known_admin(credential.token);
}

bool DataPlane::may_check(const Request& request) const {
    const Credential credential = credential_of(request);
    if (credential.kind != CredentialKind::one) return trust_.is_trusted(request);
    const std::optional<Authority> authority = authenticator_.known_authority(credential.token);
    if (!authority || authority->is_link) return false;
    const std::vector<AddressRange>& ranges = authority->restrictions.allowed_ranges;
    const std::optional<Address> address = authenticator_.address_of(request);
    if (!ranges.empty() && !(address && contains(ranges, *address))) return false;
    return covers(authority->scopes, check_scope) || covers(authority->scopes, verify_scope);
}

asio::awaitable<void> DataPlane::answer(DataRoute route, std::string_view rest, Exchange& exchange,
                                        CheckProgress& progress) {
    if (progress.awaits_record) co_return co_await record_denial();
    if (!progress.due) {
        // A caller that has given up may be asking another node by now.
        bool has_left = co_await caller_has_left(exchange);
        if (has_left) co_return answer_unavailable(exchange, ApiError::unavailable);
        const bool may_ask = co_await admit(route, rest, exchange, progress);
        if (!may_ask) co_return offer_basic(route, exchange.response);
        if (awaits_receipt_key(route, exchange)) co_await receipt_keys_.fetch(*exchange.cluster);
        HashSearch search(old_hashes_, HashSearch::Purpose::check);
        LimitWait limits{.leader_has_failed = progress.leader_has_failed};
        answer_check(route, rest, progress, search, limits, exchange);
        while (search.must_wait() || limits.must_wait()) {
            if (search.must_wait()) {
                co_await search.wait();
            } else {
                const bool may_retry = co_await checker_.wait(limits);
                if (!may_retry) co_return answer_unavailable(exchange, ApiError::unavailable);
            }
            has_left = co_await caller_has_left(exchange);
            if (has_left) co_return answer_unavailable(exchange, ApiError::unavailable);
            answer_check(route, rest, progress, search, limits, exchange);
        }
        if (progress.awaits_record) co_await record_denial();
        if (!progress.due) co_return;
    }
    CommittedUse committed{Unavailable::queue_full};
    if (const CheckBudget::Admission admission = committer_.admit(exchange)) {
        auto committing = committer_.commit_one(std::move(progress.due->use));
        committed = co_await std::move(committing);
    }
    if (!answer_committed(route, rest, exchange, progress, std::move(committed)))
        co_await answer(route, rest, exchange, progress);
}

// The denial stands whatever becomes of its record, which is then written like any other check's.
asio::awaitable<void> DataPlane::record_denial() {
    const std::function<bool()> is_over = committer_.hurry_uses();
    co_await poll_until(is_over, denial_record_patience);
}

asio::awaitable<void> DataPlane::deliver(Exchange& exchange, CheckProgress& progress) {
    if (dynamic_cast<DelayedDelivery*>(exchange.request.peer.line) != nullptr) co_return;
    const bool has_left = co_await caller_has_left(exchange);
    if (!has_left) {
        progress.charge.keep();
    } else if (progress.has_receipt) {
        // The check is withdrawn, so its receipt would refund it a second time.
        exchange.response.clear();
        answer_unavailable(exchange, ApiError::unavailable);
    }
}

// The request is read again: what a Check looks at was lost while the commit was awaited.
bool DataPlane::answer_committed(DataRoute route, std::string_view rest, Exchange& exchange,
                                 CheckProgress& progress, CommittedUse committed) {
    const std::unique_ptr<DueCommit> due = std::move(progress.due);
    const UseVerdict* verdict = committed.use();
    if (!committed.verdict && due->has_fallback) {
        progress.leader_has_failed = true;
        return false;
    }
    if (!verdict || verdict->is_outdated()) {
        answer_unjudged(committed, exchange);
        return true;
    }
    exchange.seq = std::max(exchange.seq, committed.seq);
    const ReadGuard reading = checker_.tables().read();
    if (CheckRequest asked; reader_.read(route, rest, progress.caller, exchange, asked)) {
        Check check(asked);
        check.meters = due->meters;
        checker_.decide_committed(check, due->digest, *verdict, exchange.thread);
        writer_.write_answer(route, exchange, check);
        std::optional<KeyedCheck> keyed;
        if (due->slot) keyed = KeyedCheck{*due->slot, committed.seq};
        if (asked.wants_receipt) add_receipt(check, keyed, progress, exchange);
        progress.awaits_record = is_durable_denial(check);
        if (check.outcome == Outcome::valid) progress.charge = std::move(committed.charge);
    }
    if (committed.verdict->kind == VerdictKind::replayed)
        append_header(exchange.response.headers, "Idempotent-Replayed", "true");
    return !progress.awaits_record;
}

// Whether the workspace that is asked about wants an old answer rather than none. Nothing: the
// question can't be read or requires a current node, and that is answered.
std::optional<bool> DataPlane::answers_stale(DataRoute route, std::string_view rest,
                                             const Admitted& caller, Exchange& exchange) const {
    const ReadGuard reading = checker_.tables().read();
    CheckRequest asked;
    if (!reader_.read(route, rest, caller, exchange, asked)) return {};
    Check check(asked);
    if (const ReadLeaseHolder* holder = exchange.read_leases)
        check.age = holder->age(holder->read_lease());
    if (!checker_.is_answered_stale(check)) return false;
    if (!asked.needs_current) return true;
    // The caller's own key has not been counted either.
    decline_check(route, exchange);
    return {};
}

// False if the caller may not ask, and was told so.
asio::awaitable<bool> DataPlane::admit(DataRoute route, std::string_view rest, Exchange& exchange,
                                       CheckProgress& progress) {
    if (progress.caller.key == CallerKey::shown) co_return true;
    std::string decoded;
    const Credential credential = caller_credential(route, exchange.request, decoded);
    if (credential.kind == CredentialKind::differing) {
        answer_bad_header(exchange, "Authorization", FieldProblem::credentials_differ);
        co_return false;
    }
    if (credential.kind == CredentialKind::one) {
        // Who names a key is held to it, wherever it comes from.
        const Presented presented = presented_by(route, credential.token, exchange.request);
        auto judging =
            progress.caller_use
                ? authenticator_.commit_use(presented, check_scope, exchange, *progress.caller_use)
                : authenticator_.caller(presented, check_scope, exchange);
        Caller caller = co_await std::move(judging);
        if (caller.is_good_by_stale_word) {
            const Admitted asking{CallerKey::shown, caller.authority.bound_workspace};
            const std::optional<bool> is_answered = answers_stale(route, rest, asking, exchange);
            if (!is_answered) co_return false;
            if (*is_answered)
                caller = co_await authenticator_.caller(presented, check_scope, exchange,
                                                        StaleCaller::accepted);
        }
        co_return admit_judged(caller, exchange, progress.caller);
    }
    if (!is_trusted(route, exchange)) {
        answer_unauthenticated(exchange);
        co_return false;
    }
    co_return true;
}

}}  // namespace keyledger::http
