#pragma once
// One check of a key, from the request to the verdict.

#include "ledger/base/bytes.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/judge.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/values/outcome.hpp"
#include "projections/tables/tables.hpp"

#include <cstdint>
#include <functional>
#include <optional>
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

// The account of a check's key, and its limits right after the check was counted.
struct CheckedAccount {
    const KeyEntry* entry = nullptr;
    KeyState state;
    KeyUse use;
    std::uint32_t rate_remaining = 0;
    std::optional<std::int64_t> quota_remaining;
};

// What an earlier, allowed check of the same request has paid.
struct EarlierPayment {
    KeyId key;
    std::uint64_t units = 0;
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
    const CheckedToken* derived = nullptr;

    KeyTerms terms;

    // Its limits, right after this check was counted.
    const RateLimit* rate = nullptr;  // `terms.rate`, or `terms.burst` if that has less room
    std::uint32_t rate_remaining = 0;
    Limit exceeded = Limit::none;  // the one that denied it: ask exceeded_limit()
    bool draws_bursts = false;     // a light edge's leader hands out places for `terms.burst`
    bool lacks_places = false;     // denied only because a light edge couldn't draw more
    std::optional<std::int64_t> quota_remaining;
    bool lacks_balances = false;  // a light edge has not asked what is left of the quotas
};

// `Check::exceeded` is set only where there was a choice, and never by a leader of an older
// version.
inline Limit exceeded_limit(const Check& check) {
    if (check.exceeded != Limit::none) return check.exceeded;
    if (check.outcome == Outcome::rate_limited) return Limit::rate;
    return check.outcome == Outcome::quota_exceeded ? Limit::quota : Limit::none;
}

}}  // namespace keyledger::http
