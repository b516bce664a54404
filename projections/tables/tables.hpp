#pragma once
// All that is known, in memory, as the events have made it: what checks and lists are answered
// from.

#include "ledger/base/shared_value.hpp"
#include "ledger/log/feed_heads.hpp"
#include "ledger/rules/apply_event.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/quota.hpp"
#include "ledger/rules/quota_lease.hpp"
#include "ledger/rules/workspace.hpp"
#include "projections/indexes/event_index.hpp"
#include "projections/indexes/text_index.hpp"
#include "projections/indexes/use_tail.hpp"
#include "projections/tables/balance_watch.hpp"
#include "projections/tables/former_values.hpp"
#include "projections/tables/grants.hpp"
#include "projections/tables/growing_array.hpp"
#include "projections/tables/identity_index.hpp"
#include "projections/tables/key_record.hpp"
#include "projections/tables/number_index.hpp"
#include "projections/tables/old_hash_index.hpp"
#include "projections/tables/origin_index.hpp"
#include "projections/tables/packed_use.hpp"
#include "projections/tables/plan_counts.hpp"
#include "projections/tables/rate_cells.hpp"
#include "projections/tables/reclaimer.hpp"
#include "projections/tables/secret_uses.hpp"
#include "projections/tables/status_tree.hpp"
#include "projections/tables/term_index.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace keyledger { inline namespace projections {

class SessionSpill;
struct KeptRestrictions;
struct WorkspaceEntry;

// One key. Entries stay where they are as long as the tables; what they point to is replaced, never
// changed, so that a reader sees a whole record or another whole record.
class KeyEntry {
public:
    // Takes over the record.
    KeyEntry(const KeyId& key, WorkspaceEntry& of, const KeyRecord* record)
        : id(key), workspace(of), record_(record) {}
    ~KeyEntry();

    // Each by itself is whole; who needs several of one moment reads them once.
    const KeyRecord& record() const { return *record_.load(); }
    KeyState state() const;
    // The same, into the room that `key` has.
    void read(KeyState& key) const;
    KeyUse use() const;
    // `rate`, or the cell of another RateId::counter, which the first call makes.
    RateCell& rate_cell(std::uint64_t counter) const;
    [[gnu::always_inline]] void fetch_meters_ahead() const {
        if (const PackedUse* counts = use_.load()) counts->fetch_meters_ahead();
    }

    const KeyId id;
    WorkspaceEntry& workspace;
    mutable RateCell rate;  // counted by the threads that check

private:
    friend class SessionSpill;
    friend class Tables;
    void fetch_ahead() const;
    void fetch_use_ahead() const;

    std::atomic<const KeyRecord*> record_;
    std::atomic<const PackedUse*> use_{nullptr};  // null: it was never used
};

struct WorkspaceEntry {
    // Takes over what is made of it.
    WorkspaceEntry(const WorkspaceState* made, std::size_t place, const Grants& all_grants,
                   RateCells& all_rates)
        : slug(made->document.slug),
          number(place),
          grants(all_grants),
          rates(all_rates),
          state(made) {}
    ~WorkspaceEntry();

    const std::string slug;
    const std::size_t number;  // its place in Tables::workspaces()
    const Grants& grants;      // of the keys of all workspaces
    RateCells& rates;          // likewise
    std::atomic<const WorkspaceState*> state;
    GrowingArray<const KeyEntry*> keys;  // in the order of their creation
    // Including closed and erased ones. The order can differ between nodes.
    GrowingArray<const KeyEntry*> customers;
    mutable StatusTree statuses{*this};  // filled by the threads that read it
    PlanCounts plan_counts;
    mutable TextIndex texts;  // by place; empty unless a TextIndexer runs

    std::uint64_t loaded_seq = 0;
};

inline RateCell& KeyEntry::rate_cell(std::uint64_t counter) const {
    return counter == 0 ? rate : workspace.rates.cell(*this, counter);
}

// How many keys the workspace had after the event `seq`.
std::size_t keys_created_by(const WorkspaceEntry& workspace, std::uint64_t seq);
// Its position in WorkspaceEntry::keys.
std::size_t place_of_key(const KeyEntry& key);

// Where a stream ends: what its next event will name.
struct StreamHead {
    std::uint64_t revision = 0;
    Digest leaf{};
    friend bool operator==(const StreamHead&, const StreamHead&) = default;
};

// Whether the numbers of keys lack what removed events said, until summaries state them.
enum class MissingDetails : std::uint8_t { none, not_stated, being_stated };

// Who is counting here: uses of this node's present start were put into the rate windows when they
// were answered, and are not added again when their event is applied.
struct OwnRun {
    std::uint64_t node = 0;
    std::uint64_t boot = 0;
};

// Written by the ledger thread alone (apply, publish, the load_ functions). Read by any thread:
// hold a `read()` as long as anything that came from a look-up is in use.
class Tables final : private KeyStore {
public:
    Tables();
    // These tables move expired sessions out of memory.
    explicit Tables(std::unique_ptr<SessionSpill> spill);
    ~Tables() override;
    Tables(const Tables&) = delete;
    Tables& operator=(const Tables&) = delete;

    // --- any thread ---
    ReadGuard read() const { return ReadGuard(reclaimer_); }
    const KeyEntry* find_key(const KeyId& id) const;
    // Its position in keys().
    std::optional<std::size_t> find_key_number(const KeyId& id) const;
    // The key one of whose secrets, ended or not, has that digest or stand-in.
    const KeyEntry* find_digest(const Digest& digest) const;
    // Prefetches the entries, records and uses of these keys. With many keys, a look-up spends most
    // of its time on cache misses, and the processor waits for many of them as long as for one.
    void expect_keys(std::span<const KeyId> ids) const;
    // The same for the keys with these digests, and for their accounts.
    void expect_checks(std::span<const Digest> digests) const;
    const WorkspaceEntry* find_workspace(std::string_view slug) const;
    // Also a closed one, but not an erased one. `owner` is tidied().
    const KeyEntry* find_customer(const WorkspaceEntry& workspace, std::string_view owner) const;
    bool has_customers() const { return has_customers_.load(); }
    // For one that is known to exist. Needs no ReadGuard.
    const WorkspaceEntry& workspace(std::string_view slug) const;
    const GrowingArray<WorkspaceEntry>& workspaces() const { return workspaces_; }
    // Likewise, over all workspaces in the order of their creation.
    const GrowingArray<KeyEntry>& keys() const { return keys_; }
    // The newest event that a look-up after this call surely reflects; 0 if there is none yet.
    std::uint64_t applied() const { return applied_.load(); }
    // The newest event's time: decisions take max(wall clock, this), so that a clock set back
    // revives nothing.
    Timestamp ledger_time() const {
        return Timestamp(Duration(ledger_time_.load(std::memory_order_acquire)));
    }
    // The newest uses, which no row of the log tells of yet.
    const UseTail& use_tail() const { return use_tail_; }
    UseTail& use_tail() { return use_tail_; }
    // Neither the state nor any of its parts is null.
    std::shared_ptr<const LedgerState> state() const { return shown_state_.load(); }
    std::shared_ptr<const MemberNodes> nodes() const { return state()->nodes.shared(); }
    std::shared_ptr<const NodeFormats> formats() const { return state()->formats.shared(); }
    std::shared_ptr<const RetentionState> retention() const { return state()->retention.shared(); }
    std::shared_ptr<const Webhooks> webhooks() const { return state()->webhooks.shared(); }
    std::shared_ptr<const OpenReviews> reviews() const { return state()->reviews.shared(); }
    std::shared_ptr<const IdentityState> identity() const { return state()->identity.shared(); }
    std::shared_ptr<const Edges> edges() const { return state()->edges.shared(); }
    // The ledger's format, without a lock. A light edge learns it from its feed, from format 5 on.
    std::uint32_t known_format() const { return known_format_.load(); }
    void learn_format(std::uint32_t format) { known_format_.store(format); }
    const IdentityIndex& identities() const { return identities_; }
    // Zero unless the run is running or interrupted.
    EdgeProgress edge_progress(const EdgeRunId& run) const { return state()->edge_progress(run); }
    // The feed of each edge group, at least as new as an `applied()` that was read before.
    // Never null.
    std::shared_ptr<const GroupFeeds> feeds() const { return shown_feeds_.load(); }
    // Nothing if there is no such group.
    std::optional<GroupFeed> feed(const EdgeGroupId& group) const;
    // The value of `applied()` when `feeds()` last changed.
    std::uint64_t feeds_changed_at() const { return feeds_changed_at_.load(); }
    // Where summaries differ from what this node had counted itself, which must never be.
    std::uint64_t summary_mismatches() const { return summary_mismatches_.load(); }
    LeaseHolders lease_holders(const KeyId& id, OwnRun run, std::int64_t window) const;
    // Whether the ledger has seen no end of this run of a node or light edge.
    bool is_running(OwnRun run) const { return state()->is_running(run.node, run.boot); }
    std::uint64_t keys_count() const { return keys_.size(); }
    // Whether the key is an expired session or link whose record has moved to disk. It can be read
    // like any other, but a scan that has no use for such keys should skip them.
    bool is_spilled(const KeyEntry& entry) const;
    std::uint64_t spilled_count() const;
    // Those that the keys' records name by number.
    const Grants& grants() const { return grants_; }
    const SecretUses& secret_uses() const { return secret_uses_; }
    const BalanceWatch& balances() const { return balances_; }
    BalanceWatch& balances() { return balances_; }
    const OriginIndex& origins() const { return origins_; }
    const OldHashIndex& old_hashes() const { return old_hashes_; }
    // Filled on demand, by the thread that needs it.
    TermIndex& terms() const { return terms_; }
    FormerValues& former_values() const { return former_values_; }
    // Empty unless an IndexBuilder runs.
    EventIndex& event_index() const { return event_index_; }
    // By event; empty unless a TextIndexer runs. Whoever deletes values from the log must tell it.
    TextIndex& erasable_texts() const { return erasable_texts_; }

    // --- the ledger thread ---
    // `event` is the one at next_seq(); anything else is a bug. Shows what a command does to a key
    // at once, with the last of its events; it counts as applied from `publish` on, after the whole
    // batch.
    void apply(const Event& event, const Digest& leaf);
    // For a light edge, which gets only some events: `event` is at next_seq() or later. Changes to
    // one key that follow each other show together, by the next `publish`.
    void apply_from_feed(Event& event, const Digest& leaf);
    void publish();
    // For a light edge: from now on, these keys and workspaces allow no more than `kept` does.
    void restrict_to(std::shared_ptr<const KeptRestrictions> kept);
    bool is_restricted() const { return kept_ != nullptr; }
    // Whether the event of AcceptHistory has come since.
    bool is_history_accepted() const { return is_history_accepted_; }
    // A light edge receives no uses, and takes a key's counts from the leader.
    void restate_use(const KeyId& id, KeyUse use);
    // Shows what a command has done to a key by now, though more of its events are to come: who
    // replays the log looks at each event's key before the next.
    void show_changed();
    std::uint64_t next_seq() const { return next_seq_; }
    void set_own_run(OwnRun own) { own_ = own; }
    OwnRun own_run() const { return own_; }
    const StreamHead& head(StreamKind kind) const { return heads_[static_cast<std::size_t>(kind)]; }
    // The next event may invalidate the references that these three return.
    const NodeRuns& runs() const { return *state_.runs; }
    const QuotaLeases& quota_leases(const KeyId& id) const override;
    // The verifier key that the ledger names last; empty: none.
    const std::string& log_key() const { return *state_.log_key; }
    // The `at_seq` of the last seal that this process has applied, or 0. Snapshots don't keep it.
    std::uint64_t sealed_at() const { return sealed_at_; }
    // Whether a plan has recounted, at `seq` or later, in a workspace that had leases.
    bool has_recounted_leases(std::uint64_t seq) const { return leases_recounted_end_ > seq; }
    // Whether what the tables show of the key holds that event already: it came from a snapshot.
    bool holds(const KeyEntry& entry, std::uint64_t seq) const {
        return !loaded_seqs_.empty() && seq <= loaded_seq(entry);
    }
    // Like expect_keys, for what applying these rows reads.
    void expect_uses(std::span<const UseRow> rows) const;
    // Prefetches the index slots for an event that will be applied a few events from now.
    void expect(const Event& event) const;

    // Of the committed state of all keys and workspaces, without erasable values, uses not yet
    // committed or rate windows: equal on every node, and after every replay. As 32 hexadecimal
    // digits. Takes a hash a key.
    std::string digest() const;

    // --- from a snapshot, before any apply, and before other threads look ---
    // Empty again, as after a snapshot of which a part was missing.
    void begin_anew();
    struct Base {
        std::uint64_t next_seq = 0;
        Timestamp ledger_time{};
        std::array<StreamHead, 4> heads;
        LedgerState state{};  // without the log key
        std::map<KeyId, QuotaLeases> quota_leases;
        FeedHeads feeds{};
        MissingDetails missing = MissingDetails::none;
        std::uint64_t summary_mismatches = 0;
        std::uint64_t keys = 0;  // how many will be loaded at least
        friend bool operator==(const Base&, const Base&) = default;
    };
    Base base() const;
    void load_base(const Base& base);
    // It stands in a row of the log, and may be newer than the snapshot.
    void load_log_key(std::string key);
    // Workspaces in the order of their creation, then keys likewise.
    void load_workspace(WorkspaceState state);
    struct LoadedKey {
        // Takes the record of `id` over from KeyRecord::bytes; false if these are none. Any thread.
        [[nodiscard]] bool take(std::string_view bytes);

        KeyId id;
        std::uint64_t workspace = 0;  // its place in workspaces()
        std::unique_ptr<const KeyRecord> record;
        std::uint64_t grant = 0;             // which the record names; 0: none
        std::uint64_t secret = 0;            // hash of its current one's digest
        std::vector<std::uint64_t> older{};  // likewise
        KeyUse use;
        SecretUses::OfKey secret_uses{};
        std::uint64_t rate_bits = 0;
        RateCounts further_rates{};
        std::uint64_t seq = 0;  // of the newest event that it holds, whatever that was about
    };
    // The next one, before any key that names it. False if it is none, or was there.
    [[nodiscard]] bool load_grant(std::string_view grant);
    // False if there is no such workspace or grant.
    [[nodiscard]] bool load_keys(std::vector<LoadedKey>& keys);

private:
    std::string_view workspace_of_key(const KeyId& id) const override;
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
    void apply_summary(const Event& event, const UsageSummarized& summarized) override;
    void state_changed() override;

    WorkspaceEntry& workspace_entry(std::string_view slug);
    WorkspaceEntry& add_workspace(WorkspaceState state);
    KeyEntry& add_key(const KeyId& id, WorkspaceEntry& workspace, const KeyRecord* record);
    KeyEntry& key_entry(const KeyId& id);
    std::size_t number_of(const KeyEntry& entry) const;
    std::uint64_t loaded_seq(const KeyEntry& entry) const;
    void set_state(KeyEntry& entry, const KeyState& state);
    void add_customer(const KeyEntry& entry);
    void set_use(KeyEntry& entry, const KeyUse& use);
    void watch_balance(const KeyEntry& entry, std::uint64_t seq);
    void watch_plan(const WorkspaceEntry& workspace, const PlanSet& set, std::uint64_t seq);
    void narrow_kept_keys();
    std::span<const KeyEntry* const> expect_entries(const NumberIndex& index, auto items,
                                                    auto name_of, bool with_records) const;
    void end_event(const Envelope& envelope, const Digest& leaf);

    std::unique_ptr<SessionSpill> spill_;  // may be null; must outlive the reclaimer
    mutable Reclaimer reclaimer_;
    Grants grants_{reclaimer_};
    RateCells rates_;
    GrowingArray<WorkspaceEntry> workspaces_;
    GrowingArray<KeyEntry> keys_;
    NumberIndex by_id_{reclaimer_};      // in keys_
    NumberIndex by_digest_{reclaimer_};  // likewise
    NumberIndex by_owner_{reclaimer_};   // likewise, of customers
    NumberIndex by_slug_{reclaimer_, 64};
    UseTail use_tail_;
    SecretUses secret_uses_;
    mutable TermIndex terms_;
    mutable EventIndex event_index_;
    mutable FormerValues former_values_;
    mutable TextIndex erasable_texts_;
    BalanceWatch balances_;
    OriginIndex origins_;
    OldHashIndex old_hashes_;
    std::atomic<bool> has_customers_{false};
    std::atomic<std::uint32_t> known_format_{0};
    std::atomic<std::uint64_t> applied_{0};
    std::atomic<std::int64_t> ledger_time_{0};
    LedgerState state_;  // the ledger thread's copy
    SharedValue<LedgerState> shown_state_{std::make_shared<const LedgerState>(state_)};
    IdentityIndex identities_;
    SharedValue<GroupFeeds> shown_feeds_{std::make_shared<const GroupFeeds>()};
    std::atomic<std::uint64_t> feeds_changed_at_{0};
    std::atomic<std::uint64_t> summary_mismatches_{0};

    std::uint64_t next_seq_ = 0;
    std::uint32_t command_left_ = 0;  // events of the command at hand that are still to come
    // The key that it changes, as no reader sees it yet: the events that end one of several older
    // secrets would refuse the others for a moment.
    struct Changing {
        KeyEntry* entry;
        KeyState state;
        KeyUse use;
        std::vector<std::uint64_t> secrets;  // hashes of the new ones' digests
        bool only_revokes = true;
    };
    std::optional<Changing> changing_;
    std::shared_ptr<const KeptRestrictions> kept_;
    bool is_history_accepted_ = false;
    OwnRun own_;
    std::array<StreamHead, 4> heads_{};
    std::map<KeyId, QuotaLeases> quota_leases_;  // of keys that any node holds units of
    FeedHeads feeds_;
    bool have_feeds_changed_ = false;        // since the last `publish`
    mutable std::mutex quota_leases_mutex_;  // held to change them, and by other threads
    std::uint64_t leases_recounted_end_ = 0;
    std::uint64_t sealed_at_ = 0;
    MissingDetails missing_ = MissingDetails::none;
    // Up to which event the snapshot's record of each key held all, until the newest of them was
    // applied.
    std::vector<std::uint64_t> loaded_seqs_;
    std::uint64_t newest_loaded_ = 0;
};

// Looks up the key's account. The result lasts until this thread's next call. Needs a ReadGuard.
KeyTerms terms_in(const Tables& tables, const KeyEntry& entry, const KeyState& key);
// For snapshots and light edges: the further cells whose limits still apply.
RateCounts further_rates_of(const Tables& tables, const KeyEntry& entry);
// The limit that counts in that cell of `terms.key`; null if none does.
const RateLimit* rate_with_counter(const KeyTerms& terms, std::uint64_t counter);

}}  // namespace keyledger::projections
