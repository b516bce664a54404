#include "http/verify/checker.hpp"

#include "http/hashes/hash_search.hpp"
#include "http/responses/request_trail.hpp"
#include "http/verify/account_limits.hpp"
#include "http/verify/browser.hpp"
#include "http/verify/derived_lookup.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/policy/token_bounds.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/values/limits.hpp"
#include "ledger/values/secret.hpp"

#include <algorithm>
#include <memory>
#include <span>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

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

// Null if the row needs none. `cost` is the row's.
[[gnu::noinline]] const RowMeters* meters_for_row(const Check& check, bool spent,
                                                  std::uint64_t cost) {
    thread_local RowMeters buffer;
    RowMeters& row = buffer;
    row.exceeded.clear();
    if (spent) {
        check.terms.record({check.cost, check.meters}, cost, row);
    } else {
        row.uses.clear();
        row.exceeded = check.exceeded_name;
    }
    return row.uses.empty() && row.exceeded.empty() ? nullptr : &row;
}

// For the ledger's events, which are written later. Its views last until this thread's next call.
[[gnu::always_inline]] inline CountedUse counted_use(const Check& check, bool spent) {
    thread_local std::string scopes;
    thread_local std::string resource;
    resource.clear();
    if (const auto& asked = check.question->resource)
        resource.append(asked->kind).append("/").append(asked->id);
    const auto& address = check.question->address;
    std::uint64_t terms = check.state->seq;
    if (const CheckedAccount* account = check.account)
        terms = std::max({terms, account->state.seq, account->state.plan.seq});
    if (check.derived) [[unlikely]]
        terms |= derived_terms;
    const std::uint64_t cost = spent ? check.terms.cost_of(check.cost) : 0;
    const bool has_meters = check.has_named_limit || !check.meters.empty();
    return {.key = check.key,
            .secret_version = check.secret->version,
            .outcome = check.outcome,
            .scope = joined(check.question->scopes, scopes),
            .resource = resource,
            .address = address ? &*address : nullptr,
            .spends = spent && !check.skips_rate,
            .cost = cost,
            .time = check.now,
            .terms = terms,
            .meters = has_meters ? meters_for_row(check, spent, cost) : nullptr};
}

// The rates have been read. A named limit that the leader didn't know is left to the tables.
void adopt_verdict(Check& check, const UseVerdict& verdict) {
    check.outcome = verdict.outcome;
    check.exceeded = verdict.exceeded;
    check.exceeded_name = verdict.exceeded_name;
    for (CheckedLimit& limit : check.limits) {
        if (!limit.named) {
            if (limit.quota)
                limit.standing = QuotaStanding{.balance = verdict.remaining(limit.which)};
            continue;
        }
        const auto said = std::ranges::find_if(verdict.limits, [&](const LimitLeft& left) {
            return left.counter == limit.named->counter && left.name == limit.named->name;
        });
        if (said == verdict.limits.end()) continue;
        if (limit.quota)
            limit.standing = said->standing;
        else  // either node may have counted places that the other hasn't heard of
            limit.place.left = static_cast<std::uint32_t>(
                std::clamp<std::int64_t>(said->standing.balance, 0, limit.place.left));
    }
}

// The caller of a check is judged and counted by `keys:verify`, unless its key names `keys:check`.
// In other workspaces these names mean nothing special.
bool needs_verify_scope(const Check& check) {
    const auto& asked = check.asked.question.scopes;
    return asked.size() == 1 && asked[0] == check_scope && check.state->workspace == system_slug &&
           std::ranges::count(check.state->scopes, check_scope) == 0;
}

// Adds what only some keys are asked. Other checks don't pay for the copy.
[[gnu::always_inline]] inline void complete_question(Check& check) {
    const KeySettings& settings = check.state->settings;
    const bool adds_origin = !settings.allowed_origins.empty() && check.asked.client;
    const bool adds_resource = check.asked.of_own_resource && settings.resource;
    const bool asks_wider = check.asked.of_own_resource && needs_verify_scope(check);
    if (!adds_origin && !adds_resource && !asks_wider) return;
    thread_local Question completed;
    completed = check.asked.question;
    if (asks_wider) completed.scopes = {&verify_scope, 1};
    if (adds_origin) completed.origin = origin_of_request(*check.asked.client);
    if (adds_resource)
        completed.resource = ResourceView{settings.resource->kind, settings.resource->id};
    check.question = &completed;
}

// Inlined, so that its second caller costs ordinary checks nothing.
[[gnu::always_inline]] inline void complete_check(const Tables& tables, Check& check) {
    check.use = check.key->use();
    if (check.state->settings.account) [[unlikely]]
        look_up_account(tables, check);
    complete_question(check);
}

[[gnu::noinline]] void limit_checked_scopes(Check& check) {
    CheckedToken* derived = check.derived;
    if (!derived) return apply_scope_limit(*check.state, *check.workspace);
    // The token was narrowed before its key's account was known.
    if (check.state->plan.account_scopes && derived->conflict == Outcome::valid)
        derived->conflict = narrow_key(*check.state, *check.workspace, *derived->claims);
}

// The time of the check is known by now.
[[gnu::always_inline]] inline void resolve_terms(const Tables& tables, Check& check) {
    const KeyState* account = nullptr;
    if (check.account) [[unlikely]] {
        follow_next_plan(tables, check);
        account = &check.account->state;
    }
    if (may_have_scope_limit(*check.state)) [[unlikely]]
        limit_checked_scopes(check);
    std::construct_at(&check.terms, *check.state, *check.workspace, account);  // saves a copy
    check.list_limits();
}

[[gnu::noinline]] void find_derived(const Tables& tables, std::string_view token, Check& check) {
    if (look_up_derived(tables, token, check)) complete_check(tables, check);
}

// A jump that is held back may be real, so the token must also be valid by the wall clock. Sessions
// and derived tokens that were issued since are exempt: their ends count from the ledger's time.
[[gnu::noinline]] Outcome judge_after_jump(const Check& check, const ClockJumps& jumps) {
    const Timestamp since = std::chrono::floor<std::chrono::seconds>(jumps.held_since.load());
    const bool is_exempt = check.derived
                               ? check.derived->claims->issued_at >= since
                               : is_sign_in(*check.state) && check.state->created_at >= since;
    if (is_exempt) return Outcome::valid;
    return judge(*check.state, *check.secret, *check.workspace, *check.question,
                 check.now + jumps.held.load());
}

void name_in_trail(const Check& check, RequestTrail& trail) {
    trail.credential = "unknown";
    if (!check.key) return;
    trail.credential = check.derived ? "derived" : "key";
    trail.caller = check.key->id;
    trail.secret_version = check.secret->version;
}

// Returns false if the use must be counted now.
bool hold_in_trail(const Check& check, RequestTrail& trail) {
    if (check.outcome != Outcome::valid || check.is_counted || trail.holds == HoldUses::never)
        return false;
    if (trail.holds == HoldUses::of_bound_keys && !check.state->settings.resource) return false;
    CountedUse use = counted_use(check, true);
    use.meters = nullptr;  // they wouldn't last, and an administrator's key counts on none
    trail.held = std::make_shared<HeldUse>(HeldUse{use, check.key->id, std::string(use.scope),
                                                   std::string(use.resource),
                                                   check.question->address, !check.limits.empty()});
    return true;
}

}  // namespace

// The read lease first, then the tables, and the clocks after them: a thread that was suspended in
// between sees a later time, never an older record, and learns that what it saw was stale.
void Checker::decide(Check& check, std::size_t thread, const ReadLeaseHolder* holder) const {
    const ReadLease lease = holder ? holder->read_lease() : ReadLease{};
    look_up(check);
    if (!check.key && check.search && !check.search->status()) return;
    check.now = now();
    if (check.asked.paid) [[unlikely]]
        deduct_paid_units(check);
    if (check.key) {
        if (!check.workspace->meters.empty() || !check.asked.meters.empty()) check.list_meters();
        resolve_terms(tables_, check);
    }
    if (check.derived) [[unlikely]] {
        check.outcome = judge_narrowed(
            {*check.state, *check.secret, *check.workspace, *check.question, check.now},
            check.derived->conflict);
    } else if (check.key) {
        check.outcome =
            judge(*check.state, *check.secret, *check.workspace, *check.question, check.now);
        // A session ends with what opened it. No other check reads the disk.
        if (is_sign_in(*check.state) && status_of(check.outcome) != 401 &&
            !authority_of(stored_keys(), *check.state, *check.digest, check.now)) [[unlikely]]
            check.outcome = Outcome::revoked;
    }
    if (jumps_ && jumps_->held.load() > Duration::zero() && check.outcome == Outcome::valid)
        check.outcome = judge_after_jump(check, *jumps_);
    if (holder && !holder->is_current(lease)) {
        check.age = holder->age(lease);
        check.freshness = tolerates_stale(check) ? Freshness::tolerated : Freshness::stale;
        if (check.freshness == Freshness::tolerated && check.asked.needs_current) {
            check.freshness = Freshness::declined;
            return;
        }
    } else if (!check.key && check.asked.needs_current && holder && holder->is_overdue(lease)) {
        // The key may be new, and known to the other nodes.
        check.freshness = Freshness::declined;
        return;
    }
    if (check.has_bad_meters) return;
    const bool is_stale = check.freshness == Freshness::stale;
    if (check.trail) {
        name_in_trail(check, *check.trail);
        if (!is_stale && is_vetoed(check, thread)) return;
    }

    const bool spends = check.asked.spends && check.outcome == Outcome::valid;
    if (spends && (check.has_quota || check.asked.durable)) {
        // The leader judges only the key, so this node must vouch for a derived token.
        if (is_stale && check.derived) return;
        // A commit needs no read lease.
        check.needs_commit = is_stale || !pay_here(check, thread);
        if (check.needs_commit) {
            check.doubts_meters =
                check.freshness != Freshness::current && check.asked.counts_scopes;
            check.freshness = Freshness::current;
            return;
        }
    } else if (is_stale) {
        return;
    } else if (spends) {
        CheckRates(check, shares_).take();
    } else if (check.key) {
        read_limits(check);
    }
    if (check.wait && check.wait->must_wait()) [[unlikely]]
        return;
    if (check.trail && hold_in_trail(check, *check.trail)) return;
    if (check.key && !check.is_counted)
        uses_.count(thread, counted_use(check, spends && check.outcome == Outcome::valid));
    count_outcome(check.outcome, thread);
}

// A token that is found needs no look at its shape and checksum: nearly all are.
void Checker::look_up(Check& check) const {
    // Files and headers bring blanks along.
    const std::string_view token = without_blanks(check.asked.token);
    // An import of its digest must not free a derived token from its key, its bounds and its end.
    if (looks_derived(token)) return find_derived(tables_, token, check);
    if (token.empty() || token.size() > token_bytes_max) {
        check.outcome = Outcome::malformed;
        return;
    }
    if (!check.digest) check.digest = digest_of_token(token);
    const KeyEntry* key = tables_.find_digest(*check.digest);
    if (!key) {
        // Laravel Sanctum keeps only the digest of the secret in `id|secret`.
        const std::string_view secret = sanctum_secret(token);
        if (looks_derived(secret)) {
            check.outcome = Outcome::malformed;
            return;
        }
        if (!secret.empty()) {
            check.digest = digest_of_token(secret);
            key = tables_.find_digest(*check.digest);
        }
    }
    if (!key && check.search && tables_.old_hashes().was_ever_filled()) {
        if (const auto found = check.search->find(token, check.question->workspace, now())) {
            check.digest = found;
            key = tables_.find_digest(*found);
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
    check.workspace = &key->workspace.state.load()->document;
    complete_check(tables_, check);
}

// The workspace of the key has a say; of one that is not known here, the one that is asked about.
bool Checker::tolerates_stale(const Check& check) const {
    if (check.asked.accepts_stale) return true;
    if (check.workspace) return serves_stale(*check.workspace, check.age);
    if (!check.question->workspace) return false;
    const WorkspaceEntry* named = tables_.find_workspace(*check.question->workspace);
    return named && serves_stale(named->state.load()->document, check.age);
}

// For a check that takes nothing. A light edge sees no uses, so it asks what is left of a quota.
void Checker::read_limits(Check& check) const {
    CheckRates(check, shares_).read();
    if (!check.has_quota) return;
    add_held_units(purses_, check);
    subtract_overdrawn_units(uses_.overdrafts(), check);
    check.lacks_balances = upstream_ && !(check.wait && check.wait->has_balances);
    if (check.lacks_balances && check.outcome == Outcome::valid) wait_for_balances(check);
}

// Key IDs differ between ledgers, so a payment in another ledger counts for nothing.
void Checker::deduct_paid_units(Check& check) const {
    const EarlierPayment& paid = *check.asked.paid;
    if (!check.key || check.key->id != paid.key) return;
    check.cost -= std::min(check.cost, paid.units);
    check.skips_rate = true;
}

// False if the leader must decide.
bool Checker::pay_here(Check& check, std::size_t thread) const {
    if (check.asked.durable) return false;
    LocalPayment payment{uses_, purses_, shares_, thread};
    std::size_t due = 0;
    for (CheckedLimit& limit : check.limits) {
        if (!limit.quota || (limit.named && limit.is_unlimited())) continue;
        // Only an overdrawn row charges a `quota`, so no lease can pay beside an unlimited one.
        const bool is_overdrawn = limit.quota->overdraft > 0 || limit.is_unlimited();
        // Even if the request has paid, only the leader knows what is left of an exact quota.
        if (!limit.quota->lease && !is_overdrawn) return false;
        if (limit.is_paid) continue;
        due += 1;
        if (!is_overdrawn) payment.leased = &limit;
    }
    if (payment.leased && due > 1) return false;
    if (check.freshness == Freshness::current && !(check.wait && check.wait->leader_has_failed))
        payment.watch = &tables_.balances();
    return payment.pay(check, counted_use(check, true));
}

void Checker::count_outcome(Outcome outcome, std::size_t thread) const {
    auto& count = outcomes_[thread].counts[static_cast<std::size_t>(outcome)];
    count.store(count.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
}

// What follows is for checks that take other ways: those that are committed first, and those of
// callers' own keys.

bool Checker::is_vetoed(Check& check, std::size_t thread) const {
    if (check.outcome != Outcome::valid || !check.veto) return false;
    const Outcome refusal = (*check.veto)(check);
    if (refusal == Outcome::valid) return false;
    CheckRates(check, shares_).take();
    if (check.wait && check.wait->must_wait()) return true;
    if (check.has_named_limit) subtract_overdrawn_units(uses_.overdrafts(), check);
    CountedUse use = counted_use(check, check.outcome == Outcome::valid);
    if (use.spends) use.outcome = refusal;
    use.cost = 0;
    use.meters = meters_for_row(check, use.spends, 0);
    uses_.count(thread, use);
    count_outcome(use.outcome, thread);
    return true;
}

void Checker::count(const HeldUse& held, Outcome outcome, std::size_t thread) const {
    CountedUse use = held.use;
    use.key = tables_.find_key(held.key);
    use.scope = held.scope;
    use.resource = held.resource;
    use.address = held.address ? &*held.address : nullptr;
    use.outcome = outcome;
    if (outcome != Outcome::valid) use.cost = 0;
    if (use.key) uses_.count(thread, use);
    count_outcome(outcome, thread);
}

void Checker::identify(std::string_view token, RequestTrail& trail) const {
    const ReadGuard reading = tables_.read();
    CheckRequest asked;
    asked.token = token;
    Check check(asked);
    look_up(check);
    name_in_trail(check, trail);
}

UseKey Checker::command_for(const Check& check) const {
    const Question& question = *check.question;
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
    command.derived = check.derived != nullptr;
    command.cost = check.cost;
    command.meters.assign(check.meters.begin(), check.meters.end());
    command.paid_meters = check.fully_paid_meters();
    command.is_further = check.skips_rate;
    if (check.doubts_meters && !command.scopes.empty())
        command.assumed_meters = meters_of_scopes(check.workspace->meters, command.scopes);
    return command;
}

void Checker::decide_committed(Check& check, const Digest& digest, const UseVerdict& verdict,
                               std::size_t thread) const {
    // The digest would find a derived token's key without the token's bounds.
    if (!looks_derived(without_blanks(check.asked.token))) check.digest = digest;
    look_up(check);
    check.now = now();
    if (check.asked.paid) [[unlikely]]
        deduct_paid_units(check);
    if (check.key) resolve_terms(tables_, check);
    if (check.key) {
        CheckRates(check, shares_).read();
        adopt_verdict(check, verdict);
        add_held_units(purses_, check);
        subtract_overdrawn_units(uses_.overdrafts(), check);
        if (verdict.outcome != Outcome::valid) uses_.count(thread, counted_use(check, false));
        // The key may have changed since the commit.
        if (check.derived && check.outcome == Outcome::valid)
            check.outcome = check.derived->conflict;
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
