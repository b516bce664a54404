#pragma once
// The tables plus what the batch in the making has decided: what the next command is decided
// against.

#include "ledger/base/keyed_hash.hpp"
#include "ledger/decide/decide.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/carried_leases.hpp"
#include "replication/commit/pending_flushes.hpp"
#include "replication/commit/pending_history.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

// Lives on the ledger thread. `log` and `tables` outlive it and don't change while anything is
// pending.
class PendingView final : public LedgerView, private KeyStore {
public:
    PendingView(const EventLog& log, const Tables& tables)
        : tables_(tables), history_(log, tables, *this) {
        clear();
    }
    PendingView(const PendingView&) = delete;
    PendingView& operator=(const PendingView&) = delete;
    ~PendingView() override = default;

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

    // As in PendingHistory.
    void answer_from(Readings* readings) { history_.answer_from(readings); }

    // `ranks` outlives the view.
    void rank_ids_by(Random& ranks) { id_ranks_ = &ranks; }
    Random* id_ranks() const override { return id_ranks_; }

    // Where the next event of that stream goes on.
    StreamHead head(const Stream& stream) const;
    Timestamp ledger_time() const { return ledger_time_; }

    const LedgerState& ledger_state() const override { return state_; }
    const DecisionHistory& history() const override { return history_; }
    const WorkspaceState* workspace(std::string_view slug) const override;
    const KeyState* key(const KeyId& id) const override;
    std::optional<Envelope> envelope(std::uint64_t seq) const override {
        return history_.envelope(seq);
    }
    std::optional<PastChanges> changes_since(const KeyId& id, LedgerMoment since) const override {
        return history_.changes_since(id, since);
    }
    const KeyState* key_of_digest(const Digest& digest) const override;
    std::string_view workspace_of_key(const KeyId& id) const override;
    KeyUse use(const KeyId& id) const override;
    void expect_uses(std::span<const UseRow> rows) const override;
    void expect_keys(std::span<const KeyId> ids) const override;
    const KeyState& peek_key(const KeyId& id, KeyState& room) const override;
    std::uint64_t next_seq() const override { return next_seq_; }
    void each_key(std::string_view workspace,
                  const std::function<void(const KeyState&)>& visit) const override;
    bool any_key_of_owner(std::string_view workspace, std::string_view owner,
                          const KeyPredicate& holds) const override;
    bool any_key_in(const KeyState& account, const KeyPredicate& holds) const override;
    bool any_key_on_plan(std::string_view workspace, std::string_view slug,
                         const KeyPredicate& holds) const override;
    const KeyState* customer(std::string_view workspace, std::string_view owner) const override;
    bool has_customers() const override {
        return tables_.has_customers() || !new_customers_.empty();
    }
    bool has_customers_in(std::string_view workspace) const override;
    const QuotaLeases& quota_leases(const KeyId& id) const override;
    const QuotaLease* carried_lease(const KeyId& id, const LeaseTag& run) const override {
        return carried_.find(id, run);
    }
    PlanUsers plan_users(std::string_view workspace, std::string_view slug) const override;
    void each_person(const std::string& metadata,
                     const std::function<void(const KeyState&)>& visit) const override;
    std::uint32_t rate_taken(const RateId& id, const RateLimit& limit,
                             Timestamp now) const override;
    bool take_rate(const RateId& id, const RateLimit& limit, Timestamp now,
                   std::uint32_t weight) override;
    void return_rate(const RateId& id, const RateLimit& limit, Timestamp now,
                     std::uint32_t weight) override;
    std::optional<Timestamp> end_in_calendar(const QuotaLimit& quota, Timestamp now) const override;

    // The time zones that were needed since the last call, and that this machine lacks.
    std::set<std::string> take_unknown_zones() { return std::exchange(unknown_zones_, {}); }

private:
    bool serves_while_stale() const override;
    void apply_workspace(const Event& event, const std::string& slug) override;
    void apply_plan_event(const Event& event, const PlanSet& set) override;
    void apply_created(const Event& event, const KeyCreated& created, const Digest& leaf) override;
    void apply_life_cycle(const Event& event, const KeyId& id, const Digest& leaf) override;
    void apply_uses(const Event& event, const KeysUsed& used) override;
    void apply_erasure(std::uint64_t seq, const ErasedKey& erased) override;
    void change_use(std::uint64_t seq, const KeyId& id, const UseChange& change) override;
    void set_quota_leases(const KeyId& id, QuotaLeases leases) override;
    void end_quota_leases(const EdgeStopped& stopped) override;

    // Adds the key to `keys_`. The caller must overwrite the state that it returns.
    KeyState& add_state(const KeyId& id) const;
    KeyUse& counting(const KeyId& id);
    // As the batch has left it; else read into `room`.
    const KeyState& latest(const KeyEntry& committed, KeyState& room) const;
    // Asks about every key that has the term's one value, and a few others.
    bool any_candidate(std::string_view workspace, const Term& term,
                       const KeyPredicate& holds) const;
    // Gives the key the limits that its plan has in this batch.
    KeyState& with_plan(KeyState& key) const;
    void carry_leases(const Event& event);
    // Whether it has come through apply_last().
    bool is_sealed(const Event& event) const { return sealed_ && &sealed_->back().event == &event; }
    RateCell* rate_cell(const RateId& id) const;

    const Tables& tables_;
    Random* id_ranks_ = nullptr;
    PendingHistory history_;
    LedgerState state_;
    // Those that have changed, and those that were asked for: the tables hold them packed.
    mutable boost::unordered_flat_map<KeyId, KeyState*, KeyIdHash> keys_;
    // `keys_` points to the first of these. The others are left from earlier batches: reading a key
    // into one of them allocates nothing.
    mutable std::deque<KeyState> states_;
    // Those that have changed, but for what `unapplied_` says of them.
    boost::unordered_flat_map<KeyId, KeyUse, KeyIdHash> uses_;
    PendingFlushes unapplied_;
    mutable std::map<KeyId, QuotaLeases> leases_;
    CarriedLeases carried_;  // outlasts the batch
    std::set<std::uint64_t> stopped_edges_;  // the tables still have their quota leases
    boost::unordered_flat_map<Digest, KeyId, KeyedDigestHash> digests_;
    std::vector<KeyId> created_;
    // Created keys that may not be in `keys_` yet, with the places of their events in `sealed_`.
    boost::unordered_flat_map<KeyId, std::size_t, KeyIdHash> unbuilt_;
    const std::vector<SealedEvent>* sealed_ = nullptr;
    // Keys that got an owner, account or plan here. The first search moves them to `by_term_`.
    mutable std::vector<KeyId> unindexed_;
    mutable std::map<std::pair<TermField, std::string>, std::set<KeyId>> by_term_;
    std::multimap<std::string, KeyId, std::less<>> new_customers_;  // by owner
    std::map<std::string, WorkspaceState, std::less<>> workspaces_;
    std::array<StreamHead, 4> heads_{};
    mutable std::set<std::string> unknown_zones_;
    std::uint64_t next_seq_ = 0;
    Timestamp ledger_time_{};
    bool counted_ = false;  // what the next event tells of
};

}}  // namespace keyledger::replication
