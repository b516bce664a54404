#pragma once
// The state that a decision may read, and the result that it returns.

#include "ledger/base/result.hpp"
#include "ledger/policy/decision_history.hpp"
#include "ledger/rules/adoption_result.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/judge.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/ledger_state.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/quota_lease.hpp"
#include "ledger/rules/rejection.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// Enough for a processor to have something to wait for, few enough to stay in its cache.
inline constexpr std::size_t uses_expected_at_once = 32;

// What decide may look at: the state that all earlier commands have made. Pointers last until the
// next event is applied to it.
class LedgerView : public KeyRecords {
public:
    virtual const LedgerState& ledger_state() const = 0;
    virtual const DecisionHistory& history() const = 0;
    const IdentityState& identity() const final { return *ledger_state().identity; }
    // Shorthands for the parts that many rules read.
    const MemberNodes& nodes() const { return *ledger_state().nodes; }
    const NodeFormats& formats() const { return *ledger_state().formats; }
    const RetentionState& retention() const { return *ledger_state().retention; }
    const Edges& edges() const { return *ledger_state().edges; }

    virtual const WorkspaceState* workspace(std::string_view slug) const = 0;
    // The key that has a secret of that digest, or had one and has forgotten it; null if none.
    virtual const KeyState* key_of_digest(const Digest& digest) const = 0;
    // Empty if there is no such key.
    virtual std::string_view workspace_of_key(const KeyId& id) const = 0;
    virtual KeyUse use(const KeyId& id) const = 0;
    // The uses of these keys are asked for next, in this order: whoever must wait for each may
    // begin with the first uses_expected_at_once.
    virtual void expect_uses(std::span<const UseRow>) const {}
    // The same for peek_key() and use(), with at most uses_expected_at_once keys.
    virtual void expect_keys(std::span<const KeyId>) const {}
    // Like key() for one that exists, but it may read into `room` instead of keeping a copy.
    virtual const KeyState& peek_key(const KeyId& id, KeyState& /*room*/) const { return *key(id); }
    // May leave out expired sessions and links.
    virtual void each_key(std::string_view workspace,
                          const std::function<void(const KeyState&)>& visit) const = 0;
    // The same for one owner's keys alone. `owner` is tidied(); empty for keys without an owner.
    void each_key_of_owner(std::string_view workspace, std::string_view owner,
                           const std::function<void(const KeyState&)>& visit) const;
    // Whether `holds` is true for one of the owner's keys or accounts. It stops at the first.
    using KeyPredicate = std::function<bool(const KeyState&)>;
    virtual bool any_key_of_owner(std::string_view workspace, std::string_view owner,
                                  const KeyPredicate& holds) const;
    // The same for the keys in an account, including revoked ones.
    virtual bool any_key_in(const KeyState& account, const KeyPredicate& holds) const;
    // The same for the keys and accounts on a plan.
    virtual bool any_key_on_plan(std::string_view workspace, std::string_view slug,
                                 const KeyPredicate& holds) const;
    // The owner's customer, even a closed one; null if there is none. `owner` is tidied().
    virtual const KeyState* customer(std::string_view workspace, std::string_view owner) const;
    // False only if no workspace has ever had one.
    virtual bool has_customers() const { return true; }
    // Closed ones count too.
    virtual bool has_customers_in(std::string_view workspace) const;
    // The people with this issuer and subject, as person_metadata() spells them.
    virtual void each_person(const std::string& metadata,
                             const std::function<void(const KeyState&)>& visit) const;
    virtual PlanUsers plan_users(std::string_view workspace, std::string_view slug) const;
    // The seq that the first of decide's events will have; the others follow it.
    virtual std::uint64_t next_seq() const = 0;
    // Sorts the IDs that a decision derives among the others of their millisecond; may be null.
    virtual Random* id_ranks() const { return nullptr; }
    virtual const QuotaLeases& quota_leases(const KeyId& id) const = 0;
    // The run's lease that a change of the quota's windows has ended, while its units count on in
    // the new window. Only the leader that made the change knows it.
    virtual const QuotaLease* carried_lease(const KeyId&, const LeaseTag&) const { return nullptr; }
    // How many places of the rate window are taken at `now`, up to the limit. The window is shared
    // with checks that need no event, so room that was seen may be gone when it is taken.
    virtual std::uint32_t rate_taken(const RateId& id, const RateLimit& limit,
                                     Timestamp now) const = 0;
    // Takes `weight` places if they fit.
    virtual bool take_rate(const RateId& id, const RateLimit& limit, Timestamp now,
                           std::uint32_t weight) = 0;
    // Undoes take_rate, if another limit then denies the check.
    virtual void return_rate(const RateId&, const RateLimit&, Timestamp, std::uint32_t) {}
    // See ledger/values/calendar.hpp. Nothing if the zone is unknown here; then UTC is used.
    virtual std::optional<Timestamp> end_in_calendar(const QuotaLimit&, Timestamp) const {
        return {};
    }
};

// An event before the sequencer gives it its place.
struct Draft {
    std::string workspace;
    Stream stream;
    EventBody body;
    std::string reason{};               // empty: that of the submission
    std::string_view request_prefix{};  // a constant, put before the submission's request ID
};

// What RevokeDigests found for each digest, in order. Of several digests of one key the first has
// its result, and the others are `already_revoked`.
struct DigestResult {
    enum class Kind : std::uint8_t { revoked, already_revoked, unknown, refused } kind;
    std::optional<KeyId> key;
    friend bool operator==(const DigestResult&, const DigestResult&) = default;
};

// What a check has left of a limit.
struct LimitLeft {
    Limit which = Limit::named;
    QuotaStanding standing{};  // all but named quotas have only a `balance`
    // Of a named limit. Both must match, since the node that asked may know another plan.
    std::string name{};
    std::uint64_t counter = 0;
    friend bool operator==(const LimitLeft&, const LimitLeft&) = default;
};

// What UseKey came to. A use that is not valid causes no event: its caller counts it.
struct UseVerdict {
    Outcome outcome = Outcome::unknown;
    std::optional<KeyId> key;
    std::uint32_t secret_version = 0;
    std::vector<LimitLeft> limits{};  // its quotas and named rates, as in KeyTerms::each_limit()
    Limit exceeded = Limit::none;     // which one denied it
    std::string exceeded_name{};      // if that is Limit::named

    // A denial without a limit: UseKey::assumed_meters was wrong, so nothing could be decided.
    bool is_outdated() const { return exceeded == Limit::named && exceeded_name.empty(); }
    void deny_as_outdated() {
        outcome = Outcome::quota_exceeded;
        exceeded = Limit::named;
    }
    // Of the key's or the account's `quota`. Nodes send 0 for none, so 0 isn't listed.
    std::int64_t remaining(Limit which) const {
        for (const LimitLeft& left : limits)
            if (left.which == which) return left.standing.balance;
        return 0;
    }
    void add_remaining(Limit which, std::int64_t units) {
        if (units != 0) limits.push_back({which, {.balance = units}});
    }
    friend bool operator==(const UseVerdict&, const UseVerdict&) = default;
};

struct Decision {
    std::vector<Draft> events;
    std::vector<DigestResult> digests;  // of RevokeDigests
    UseVerdict use;                     // of UseKey
    // The actor of a sign-in's events, who isn't known before the command is decided.
    std::optional<ActingIdentity> signed_in{};
    // Follows the events in the same batch, but as a command of the server.
    std::optional<NoticeRaised> notice{};
    std::vector<AdoptionResult> adoptions{};  // of AdoptCustomers
    // The command has too many keys for one batch, and must be submitted again.
    bool is_partial = false;
    ImportPreview preview{};  // of a dry run of ImportKeys
    // Of RefundKey: the refunded units from before the current quota window or billing period.
    std::uint64_t refunded_earlier = 0;
    ChangeWarnings warnings{};
};

// The most text that one KeysUsed holds; a flush that is longer becomes several.
inline constexpr std::size_t use_rows_bytes_max = 60 * 1024;

}}  // namespace keyledger::ledger
