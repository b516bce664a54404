#pragma once
// One node's part in a cluster: engine, Raft log, events and tables as one machine, without thread,
// clock or network. Ticks, messages and decided batches go in, and `run` does what follows from
// them. It never waits: its host has the threads that do.
//
// Three things go on side by side:
//   - Talk: messages and read rounds. No disk holds them up, so a slow one costs no election and no
//     read lease.
//   - One write, which isn't synced: new entries, the hard state, members, compaction, and the
//     events of the next committed entry. The tables show those events when it has ended.
//   - One sync, which covers all writes before it. The engine holds votes and acknowledgements back
//     until then.
//
// So an entry that changes the ledger is stored twice, and synced once: in the Raft log, before it
// counts; and, when it is committed, as events, rows and the "applied" row. A crash leaves a prefix
// of the writes, and the entries after "applied" are applied again.
//
// An only voter has both in one write, which is synced: nothing but a fault of that can keep its
// entry from being committed. If it has no learners either, that write leaves the entry out: the
// events are all that a restart needs, and a node that joins later starts from them.
//
// A node that is too far behind for entries is handed the events themselves, piece by piece, from
// whoever has applied them. So its ledger may be ahead of its Raft log, and is known to hold what
// an entry says when that comes, or a snapshot of the Raft log does.

#include "ledger/base/random.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/proof/merkle_tree.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/applier.hpp"
#include "replication/commit/commit_log.hpp"
#include "replication/commit/growing_batch.hpp"
#include "replication/raft/disk_progress.hpp"
#include "replication/raft/entry_codec.hpp"
#include "replication/raft/raft_disk.hpp"
#include "replication/raft/raft_engine.hpp"
#include "replication/raft/read_rounds.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

inline constexpr std::chrono::milliseconds replica_tick{50};

struct ReplicaSettings {
    RaftSettings raft;
    // Of applied entries, on the disk and in memory, for nodes that are behind. At either the older
    // half goes: who needs that is sent the events instead.
    std::size_t entries_kept_max = 10'000;
    std::size_t bytes_kept_max = std::size_t{64} * 1024 * 1024;
    // Where there is no other node, entries are only in memory, and hardly ever needed.
    std::size_t bytes_kept_alone_max = std::size_t{4} * 1024 * 1024;
};

// What a replica wants of the disk.
struct DiskJob {
    enum class Sync : std::uint8_t {
        none,
        within,  // the write syncs by itself
        after,   // the host syncs the log after the write, which by then may have a successor
    };
    CommitLog::Work write;  // empty for a sync alone
    Sync sync = Sync::none;
};

// The threads and the network around a replica, or their simulation. `run` calls these.
class ReplicaHost {
public:
    ReplicaHost() = default;
    ReplicaHost(const ReplicaHost&) = delete;
    ReplicaHost& operator=(const ReplicaHost&) = delete;
    virtual ~ReplicaHost() = default;

    // The message may be lost.
    virtual void send(RaftMessage message) = 0;
    // The host reports the end of the job's write to Replica::written, and then the end of a sync
    // after it to Replica::synced. A write and another job's sync must not wait for each other.
    virtual void begin(DiskJob job) = 0;
    // What is applied, who leads, or what a majority has confirmed has changed. No message that
    // follows from that has been sent yet.
    virtual void stepped() = 0;
};

// Lives on the ledger thread, but for the writes of its jobs. A fault is final: the process ends,
// and the next start repairs. All outlive it.
class Replica {
public:
    // For a log with so many events that no cluster has written to: the only voter of a new one.
    static RaftWrite found_cluster(NodeId node, std::uint64_t next_seq);

    // The tables are those of all events in the log. `signed_before` is the newest checkpoint that
    // this node has signed or seen: where events and Raft log together do not extend it, that is
    // said, and nothing is begun.
    static Result<std::unique_ptr<Replica>, LogFault> open(
        EventLog& log, Tables& tables, Applier& applier, Random& random,
        const ReplicaSettings& settings, const std::optional<TreeHead>& signed_before);

    // Does all that can be done without waiting. Call it after anything was put in.
    Result<void, LogFault> run(ReplicaHost& host);
    // For the host: the write, or the sync, has ended without a fault.
    void written() { write_->has_ended = true; }
    void synced() { has_sync_ended_ = true; }
    // Begins no further write, and tells those who wait for one. `run` still finishes the write
    // under way, and the syncs that are due.
    void stop();

    // `run`, with this thread as the disk's and nothing sent. At a start: what was committed is
    // applied, and a voter that is the only one leads.
    Result<void, LogFault> run_alone();
    // While no job is under way: the events that are applied are on the disk too when it returns,
    // so that who reads them without the Raft log misses none.
    Result<void, LogFault> sync_applied();
    const DiskProgress& disk_progress() const { return progress_; }

    // Time goes on by `replica_tick`.
    RaftAnswer tick();
    // `confirmed` is called, in `run` or `tick`, when this node shows all that anybody had been
    // told before the call, as a majority confirms; or after so many ticks.
    void confirm(std::uint32_t ticks, ReadConfirmed confirmed);
    // The same for a leader that grants leases, whose write must not hold the others up. Once it
    // has applied an entry of its own term, it needn't have applied the index.
    void confirm_lead(std::uint32_t ticks, ReadConfirmed confirmed);

    // The batch in flight waits, and no write or sync has ended for ten seconds.
    bool is_stalled() const;
    // Whether a change that restricts access has waited too long; see CommitLog.
    void set_overdue(bool is_overdue) { is_overdue_ = is_overdue; }
    // A silent node sends nothing and confirms nothing, so that its leases end and others lead. A
    // node with peers falls silent when a write or a sync is fifteen seconds old. Nobody could
    // replace an only voter, so that goes on until a change is overdue.
    bool is_silent() const;

    // For messages, changes of members, transfers and reports.
    RaftEngine& engine() { return engine_; }
    const RaftEngine& engine() const { return engine_; }

    // Who takes over where nobody is named: of the other voters one that is heard of, and has most
    // of the log; no_node if there is none.
    NodeId heir() const;
    // Whether this node leaves elections to others, unless they elect nobody for a while.
    void stand_back(bool stands_back);
    // The node is stopping, and stands back for good.
    void retire();
    // None of these is the heir, from now on.
    void pass_over(std::vector<NodeId> nodes) { passed_over_ = std::move(nodes); }

    // It leads, the tables show all that was ever committed, and no batch is in flight.
    bool may_decide() const;
    // A batch that was decided while may_decide() held, with nothing put in or run since. It
    // lasts until `ended` was called, in `run`. One without events is committed when
    // a majority has confirmed that nobody else leads.
    void propose(GrowingBatch& batch, std::function<void(CommitOutcome)> ended);

    // The tree of all events that were applied, if it is at hand. Lasts until others are.
    const TreeWriter* tree() const { return received_.tree_of_log(); }

    // Has `work` run as a write of its own, and then calls `written`.
    void write_aside(CommitLog::Work work, std::function<void()> written);
    // Takes the entries away that may hold events before `seq`, whoever lacks them: he is sent the
    // events instead. `told` hears false as long as such entries may still come, or if the node
    // stops. For one caller at a time.
    void forget_events(std::uint64_t seq, std::function<void(bool)> told);

    // Where a node may go on from that has all events up to next_seq(): what is applied here.
    RaftSnapshot place() const;
    // The seq after the state as of an index that this node sends a snapshot of.
    std::optional<std::uint64_t> next_seq_at(std::uint64_t index) const;
    // Events from `first_seq` on, which this log has come to, that another node has applied.
    // `taken` hears true when they are in this ledger too, and false if other ones wait for that or
    // the node stops. All of next_seq_at(index) are in before a snapshot's message is put in.
    void take_events(std::uint64_t first_seq, std::vector<StoredEvent> events,
                     std::function<void(bool)> taken);

    // As of what is applied.
    const Members& members() const { return members_; }
    std::uint64_t applied() const { return kept_.back().index; }

private:
    struct InFlight {
        GrowingBatch* batch;
        std::function<void(CommitOutcome)> ended;
        Proposer proposer;
        std::uint64_t term;
        std::optional<std::uint64_t> confirmed_at;  // index, of a batch without events
        std::optional<CommitOutcome> outcome;       // once its entry was applied or refused
    };
    struct Kept {
        std::uint64_t index, term;
        std::size_t bytes;
        std::optional<std::uint64_t> next_seq;  // after it, if this start knows
    };
    // The write under way. Its job borrows `changes` or `batch`.
    struct Write {
        std::optional<RaftReady> ready{};
        RowChanges changes{};
        GrowingBatch* batch = nullptr;  // with events for the tables; it has taken `changes` in
        std::function<void()> done{};
        bool has_ended = false;
    };
    struct Aside {
        CommitLog::Work work;
        std::function<void()> written;
    };
    struct Handed {
        std::uint64_t first_seq;
        std::vector<StoredEvent> events;
        std::function<void(bool)> taken;
    };
    struct Forgetting {
        std::uint64_t seq;
        std::function<void(bool)> told;
    };

    Replica(EventLog& log, const Tables& tables, Applier& applier, Random& random, RaftDisk disk,
            RaftEngine engine, const ReplicaSettings& settings, const RaftStored& stored);

    bool is_voter() const;
    bool is_only_voter() const;
    bool is_alone() const;
    bool leads_with_own_entry() const;
    void hand_over_if_removed();
    std::string context_of(const Proposer& proposer) const;
    void complete_commit();
    std::optional<CommitOutcome> outcome_of(const InFlight& proposed) const;
    bool talk(ReplicaHost& host);
    void begin_round(ReadRounds& rounds);
    void hear(const ReadAnswer& read);
    Result<void, LogFault> checked(RaftAnswer answer) const;

    Result<std::optional<DiskJob>, LogFault> next_write();
    Result<DiskJob, LogFault> write_ready(std::optional<RaftReady> ready);
    Result<DiskJob, LogFault> write_handed();
    Result<GrowingBatch*, LogFault> batch_of(const RaftEntry& entry);
    Result<void, LogFault> finish_write();
    void apply(const RaftEntry& entry, const GrowingBatch* batch);

    void keep(const RaftEntry& entry);
    std::size_t bytes_kept_max() const;
    Result<void, LogFault> compact_if_long();
    void drop_oldest();
    Result<bool, LogFault> drop_entries_before(std::uint64_t seq);
    void find_end_of_repeats();

    EventLog& log_;
    Applier& applier_;
    RaftDisk disk_;
    RaftEngine engine_;
    const ReplicaSettings settings_;
    std::uint64_t boot_ = 0, proposals_ = 0;
    GrowingBatch received_;
    std::optional<InFlight> in_flight_;
    ReadRounds reads_, lead_reads_;
    Members members_;
    std::vector<NodeId> passed_over_;
    bool is_retired_ = false, is_stopped_ = false, is_overdue_ = false;
    // As the host last heard of them.
    std::tuple<RaftRole, std::uint64_t, NodeId, std::uint64_t> stepped_at_;

    std::optional<Write> write_;
    bool has_sync_ended_ = false;
    DiskProgress progress_;
    std::uint64_t written_index_;     // the last entry of the writes that have ended
    std::uint32_t ticks_waited_ = 0;  // since a proposal, or the end of a write or a sync
    std::deque<Aside> asides_;
    std::optional<Forgetting> forgetting_;
    std::optional<Handed> handed_;  // until their write begins
    // Entries up to this index may repeat events that this node was handed. Nothing: it doesn't
    // know yet where those end.
    std::optional<std::uint64_t> repeats_until_;
    std::deque<Kept> kept_;  // from the base of the log to what is applied
    std::size_t kept_bytes_ = 0;
};

}}  // namespace keyledger::replication
