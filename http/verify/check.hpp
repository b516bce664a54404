#pragma once
// One check of a key, from the request to the verdict.

#include "ledger/base/bytes.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/judge.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/values/outcome.hpp"
#include "projections/tables/tables.hpp"
#include "replication/edges/rate_shares.hpp"

#include <cassert>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>

namespace keyledger { inline namespace http {

class HashSearch;
struct CheckedToken;
struct LimitWait;
struct Request;
struct RequestTrail;

// Whether the tables of this node showed all that the cluster had promised by then.
enum class Freshness : std::uint8_t {
    current,
    stale,     // a revocation may be missing: nothing was decided or counted
    declined,  // it would be tolerated, but the caller requires a current answer
    tolerated  // stale, in a workspace that prefers an old answer to none
};

// The account of a check's key.
struct CheckedAccount {
    const KeyEntry* entry = nullptr;
    KeyState state;
    KeyUse use;
};

// A limit of a check, right after the check was counted.
struct CheckedLimit : AppliedLimit {
    explicit CheckedLimit(const AppliedLimit& limit) : AppliedLimit(limit) {}

    RatePlace place;  // of a rate, with what is left in its window
    // Of a quota, if the leader, a lease or an overdraft knows better than the tables.
    std::optional<QuotaStanding> standing;  // of an unnamed one, only `balance` is sure to be set
    mutable Timestamp end{};                // ask Check::end_of()
};

// What an earlier, allowed check of the same request has paid.
struct EarlierPayment {
    KeyId key;
    std::uint64_t units = 0;
    std::span<const MeterAmount> meters{};  // sorted
};

// The input of a check, which CheckReader fills in. The views are into the Exchange, or into
// buffers of this thread that its next request uses again.
struct CheckRequest {
    std::string_view token;
    std::optional<Outcome> token_fault;  // missing or malformed: there is nothing to look up
    Question question;                   // workspace, environment, scopes, resource, address
    std::uint64_t cost = 1;              // for the key's usage, and its quota if it has one
    bool durable = false;                // committed before the answer, whatever the key
    bool spends = true;                  // takes from rate limit and quota, if it is valid
    bool of_own_resource = false;  // the resource asked about is the one that the key is bound to
    bool accepts_stale = false;    // judged by a stale node too, whatever the workspace says
    bool needs_current = false;    // never judged by a stale node, whatever the workspace says
    bool wants_answer = false;     // verify also returns the response for the client
    bool wants_receipt = false;    // with which the caller can take the check back
    bool counts_scopes = false;    // on their meters: signing in or deriving a token uses no scope
    std::span<const MeterAmount> meters;  // sorted
    std::optional<EarlierPayment> paid;
    // The client's own request, if that is what came. Few keys need its origin, so it is read late.
    const Request* client = nullptr;
};

// The output of a check, which Checker fills in. It stays on one thread, under one ReadGuard, and
// never lives across a co_await.
struct Check {
    explicit Check(const CheckRequest& request) : asked(request) {}
    explicit Check(CheckRequest&&) = delete;

    const CheckRequest& asked;
    // The question as it was judged: for some keys, Checker adds the origin or the resource.
    const Question* question = &asked.question;
    std::optional<Digest> digest;  // of the token
    // Null: keys with old hashes are unknown. If it ends with a doubt, nothing was decided.
    HashSearch* search = nullptr;
    // Null: the check can't wait for a light edge's leader, and makes do with what the edge has.
    LimitWait* wait = nullptr;
    // For a caller's own key. The trail learns whose it is, and may hold its use.
    RequestTrail* trail = nullptr;
    // With a trail: what a valid key is recorded as. If that isn't `valid`, the request must be
    // refused. It then counts for the rate limit but spends no quota, and `outcome` stays.
    const std::function<Outcome(const Check&)>* veto = nullptr;

    Outcome outcome = asked.token_fault.value_or(Outcome::unknown);
    std::uint64_t cost = asked.cost;  // less what its request has paid
    bool skips_rate = false;          // its request has taken the rate limits already
    bool needs_commit = false;        // not decided yet: the sequencer must (Checker::command_for)
    bool is_counted = false;          // by the overdraft that paid for it
    bool is_running_out = false;      // it needs a commit only because a quota is nearly used up
    Freshness freshness = Freshness::current;
    std::optional<Duration> age;  // where it isn't current: how old the tables may be, if known
    Timestamp now{};              // when it was judged

    // The key. Null if the token belongs to no key.
    const KeyEntry* key = nullptr;
    KeyState* state = nullptr;  // in a buffer of this thread, until its next check
    const Secret* secret = nullptr;
    const WorkspaceDocument* workspace = nullptr;
    KeyUse use;
    CheckedAccount* account = nullptr;  // in a buffer of this thread, like `state`
    // Set for a derived token. `state` is then narrowed by it, and `digest` is the key's.
    CheckedToken* derived = nullptr;

    KeyTerms terms;

    // These two are in buffers of this thread, like `state`.
    std::span<const MeterAmount> meters;  // with those of its scopes, less what was paid
    std::span<CheckedLimit> limits;       // as KeyTerms::each_limit() visits them
    std::string_view exceeded_name;       // if `exceeded` is Limit::named
    Limit exceeded = Limit::none;         // the one that denied it: ask exceeded_limit()
    bool has_quota = false, has_named_limit = false;
    bool has_bad_meters = false;  // unknown or too many, so nothing was decided
    bool doubts_meters = false;   // it needs a commit, but its node may have missed a change
    bool lacks_places = false;    // denied only because a light edge couldn't draw more
    bool lacks_balances = false;  // a light edge has not asked what is left of the quotas

    // Sets `meters` and `has_bad_meters`, once the key is known.
    void list_meters();
    // Sets `limits` from the terms and the meters.
    void list_limits();
    // For Demand::paid_meters.
    std::uint32_t fully_paid_meters() const;
    void deny(const AppliedLimit& limit);

    // Null if it has none. Of the key's two rate limits, answers show the one with less room. If
    // both are used up, the client must wait for the longer window, which is the first.
    const CheckedLimit* shown(Limit which) const {
        const CheckedLimit* found = nullptr;
        for (const CheckedLimit& limit : limits)
            if (limit.which == which && (!found || limit.place.left < found->place.left))
                found = &limit;
        return found;
    }
    const KeyEntry& entry_of(const AppliedLimit& limit) const {
        return limit.is_shared ? *account->entry : *key;
    }
    const KeyUse& use_of(const AppliedLimit& limit) const {
        assert(account || !limit.is_shared);
        return limit.is_shared ? account->use : use;
    }
    // When its window ends; Timestamp::max() if it never does.
    Timestamp end_of(const CheckedLimit& limit) const;
    std::span<const MeterAmount> paid_meters() const {
        return skips_rate ? asked.paid->meters : std::span<const MeterAmount>();
    }
};

// Sorts them, and returns false if a meter is there twice or has a name that no workspace can give.
bool sort_asked_meters(std::span<MeterAmount> meters);

// `Check::exceeded` is set only where there was a choice, and never by a leader of an older
// version.
inline Limit exceeded_limit(const Check& check) {
    if (check.exceeded != Limit::none) return check.exceeded;
    if (check.outcome == Outcome::rate_limited) return Limit::rate;
    return check.outcome == Outcome::quota_exceeded ? Limit::quota : Limit::none;
}

}}  // namespace keyledger::http
