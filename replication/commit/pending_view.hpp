#pragma once
// The tables plus what the batch in the making has decided: what the next command is decided
// against.

#include "ledger/base/keyed_hash.hpp"
#include "ledger/decide/decide.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/history/departures.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/carried_leases.hpp"
#include "replication/commit/pending_flushes.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

// Lives on the ledger thread. `log` and `tables` outlive it and don't change while anything is
// pending.
class PendingView final : public LedgerView {
public:
    PendingView(const EventLog& log, const Tables& tables) : log_(log), tables_(tables) { clear(); }

    // A new batch: nothing is pending.
    void clear();
    // One more event of the batch, as it will be stored.
    void apply(const Event& event, const Digest& leaf);
    // The same for the last of `events`, which stay as they are until `clear`, but may grow. A key
    // that it creates, or what a large flush says of one, is only built if a later command asks.
    void apply_last(const std::vector<SealedEvent>& events);
    // A use that the next event of the batch will tell of, as one that was committed before its
    // answer. It counts from now on.
    void count(const UseRow& row);

    // Where the next event of that stream goes on.
    StreamHead head(const Stream& stream) const;
    Timestamp ledger_time() const { return ledger_time_; }

    const WorkspaceState* workspace(std::string_view slug) const override;
    const KeyState* key(const KeyId& id) const override;
    std::optional<Envelope> envelope(std::uint64_t seq) const override;
    std::optional<PastChanges> changes_since(const KeyId& id, LedgerMoment since) const override;
    std::optional<std::vector<Event>> life_cycle(const KeyId& id) const override;
    const KeyState* key_of_digest(const Digest& digest) const override;
    std::string_view workspace_of_key(const KeyId& id) const override;
    KeyUse use(const KeyId& id) const override;
    void expect_uses(std::span<const UseRow> rows) const override;
    void expect_keys(std::span<const KeyId> ids) const override;
    const KeyState& peek_key(const KeyId& id, KeyState& room) const override;
    std::uint64_t seq_at(Timestamp time) const override;
    std::optional<QuotaLimit> quota_at(const KeyId& id, Timestamp time) const override;
    std::optional<KeyId> account_at(const KeyId& id, Timestamp time) const override;
    std::uint64_t next_seq() const override { return next_seq_; }
    void each_key(std::string_view workspace,
                  const std::function<void(const KeyState&)>& visit) const override;
    bool any_key_of_owner(std::string_view workspace, std::string_view owner,
                          const KeyPredicate& holds) const override;
    bool any_key_in(const KeyState& account, const KeyPredicate& holds) const override;
    const KeyState* customer(std::string_view workspace, std::string_view owner) const override;
    bool has_customers() const override {
        return tables_.has_customers() || !new_customers_.empty();
    }
    std::uint64_t last_flush(std::uint64_t node, std::uint64_t boot) const override;
    std::optional<Run> last_run(std::uint64_t node) const override;
    const MemberNodes& nodes() const override { return *nodes_; }
    const NodeFormats& formats() const override { return *formats_; }
    const std::string& log_key() const override { return log_key_; }
    const QuotaLeases& quota_leases(const KeyId& id) const override;
    const QuotaLease* carried_lease(const KeyId& id, const LeaseTag& run) const override {
        return carried_.find(id, run);
    }
    bool has_returned(const KeyId& id, const LeaseTag& run, std::uint64_t after) const override;
    const RetentionState& retention() const override { return *retention_; }
    BookMarks book_marks() const override;
    const Webhooks& webhooks() const override { return *webhooks_; }
    const OpenReviews& reviews() const override { return *reviews_; }
    const IdentityState& identity() const override { return *identity_; }
    PlanUsers plan_users(std::string_view workspace, std::string_view slug) const override;
    void each_person(const std::string& metadata,
                     const std::function<void(const KeyState&)>& visit) const override;
    const Edges& edges() const override { return *edges_; }
    EdgeProgress edge_progress(const EdgeRunId& run) const override;
    bool rate_open(const KeyId& id, const RateLimit& limit, Timestamp now) const override;
    std::uint32_t rate_taken(const KeyId& id, const RateLimit& limit, Timestamp now) const override;
    bool take_rate(const KeyId& id, const RateLimit& limit, Timestamp now) override;
    void return_rate(const KeyId& id, const RateLimit& limit, Timestamp now) override;
    std::uint64_t allowed_checks(const UnitsQuestion& question) const override;
    std::uint64_t unrefunded_units(const UnitsQuestion& question) const override;
    std::optional<Timestamp> former_quota(const KeyId& id, const QuotaLimit& quota, Timestamp start,
                                          std::uint64_t end) const override;
    UnitsSince units_since(const KeyState& key, Timestamp since) const override;
    std::optional<Timestamp> end_in_calendar(const QuotaLimit& quota, Timestamp now) const override;

    // The time zones that were needed since the last call, and that this machine lacks.
    std::set<std::string> take_unknown_zones() { return std::exchange(unknown_zones_, {}); }

private:
    KeyUse& counting(const KeyId& id);
    // As the batch has left it; else read into `room`.
    const KeyState& latest(const KeyEntry& committed, KeyState& room) const;
    // Asks about every key that has the term's one value, and a few others.
    bool any_candidate(std::string_view workspace, const Term& term,
                       const KeyPredicate& holds) const;
    // Gives the key the limits that its plan has in this batch.
    KeyState& with_plan(KeyState& key) const;
    void on_plan(const Envelope& envelope, const PlanSet& set);
    void on_uses(const KeysUsed& used, std::uint64_t seq);
    void on_lease(const KeyId& id, const auto&... fact);
    void end_leases(const Event& event, const KeyChanged& changed);
    void on_return(const QuotaReturned& returned);
    void on_member(const auto& fact);
    void on_formats(const auto& fact);
    void raise_format(const Event& event);
    void on_created(const Envelope& envelope, const KeyCreated& created);
    void advance(const Event& event, const Digest& leaf);
    void on_erasure(const ValuesErased& erased);
    void on_identity(std::uint64_t seq, const IdentitySet& set);
    void on_webhook(const Envelope& envelope, const WebhookSet& set);
    void on_edges(const Envelope& envelope, const auto& fact);
    void on_reports(const Envelope& envelope, const UsageReported& reported);
    void on_retention(const Envelope& envelope, const auto& fact);
    void on_run(const Event& event);
    const RateCell* rate_cell(const KeyId& id) const;
    bool bills_earlier_use(const KeyChanged& move) const;
    // The key's own checks and charges in this batch.
    BilledUse pending_use(const UnitsQuestion& question) const;
    // A plain account's own charges, and what each key has used while it was in the account.
    std::uint64_t units_of_members(const KeyState& account, Timestamp since) const;

    const EventLog& log_;
    const Tables& tables_;
    // Those that have changed, and those that were asked for: the tables hold them packed.
    mutable std::unordered_map<KeyId, KeyState, KeyIdHash> keys_;
    // Those that have changed, but for what `unapplied_` says of them.
    boost::unordered_flat_map<KeyId, KeyUse, KeyIdHash> uses_;
    PendingFlushes unapplied_;
    std::map<KeyId, std::uint64_t> refunded_;  // in this batch, so the log doesn't show it yet
    mutable std::map<KeyId, QuotaLeases> leases_;
    std::vector<QuotaReturned> returned_;
    mutable std::map<std::string, Departures, std::less<>> departures_;  // by workspace
    CarriedLeases carried_;  // outlasts the batch
    std::set<std::uint64_t> stopped_edges_;  // the tables still have their quota leases
    boost::unordered_flat_map<Digest, KeyId, KeyedDigestHash> digests_;
    std::vector<KeyId> created_;
    // Created keys that may not be in `keys_` yet, with the places of their events in `sealed_`.
    boost::unordered_flat_map<KeyId, std::size_t, KeyIdHash> unbuilt_;
    const std::vector<SealedEvent>* sealed_ = nullptr;
    // Keys that got an owner or account here. The first search moves them to `by_term_`.
    mutable std::vector<KeyId> unindexed_;
    mutable std::map<std::pair<TermField, std::string>, std::set<KeyId>> by_term_;
    std::multimap<std::string, KeyId, std::less<>> new_customers_;  // by owner
    std::map<std::string, WorkspaceState, std::less<>> workspaces_;
    std::array<StreamHead, 4> heads_{};
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::uint64_t> flushes_;
    std::map<std::uint64_t, Run> runs_;  // that have begun or ended here
    std::shared_ptr<const MemberNodes> nodes_;
    std::shared_ptr<const NodeFormats> formats_;
    std::shared_ptr<const RetentionState> retention_;
    std::shared_ptr<const IdentityState> identity_;
    std::shared_ptr<const Webhooks> webhooks_;
    std::shared_ptr<const OpenReviews> reviews_;
    // Without the erasures that this batch makes due: no edge can have confirmed those yet.
    std::shared_ptr<const Edges> edges_;
    std::map<EdgeRunId, EdgeProgress> edge_progress_;  // of the runs that have reported here
    std::string log_key_;
    std::uint64_t posted_seq_ = 0;  // of a StatementsPosted in this batch
    mutable std::set<std::string> unknown_zones_;
    std::uint64_t next_seq_ = 0;
    Timestamp ledger_time_{};
    bool counted_ = false;  // what the next event tells of
};

}}  // namespace keyledger::replication
