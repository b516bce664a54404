#include "replication/raft/replica.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/log/sync_log.hpp"
#include "replication/disk/disk_level.hpp"
#include "replication/raft/raft_tail.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::chrono::seconds silent_after{15};

// In what etcd's library says when it ends because who leads counts on entries that are not there.
constexpr std::string_view lost_entries = "is out of range [lastIndex(";

std::uint64_t draw_boot(Random& random) {
    std::array<std::uint8_t, 8> bytes{};
    random.fill(bytes);
    return load_u64({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

LogFault fault_of(std::uint64_t index, const std::string& what) {
    return {"apply entry " + std::to_string(index) + " of the Raft log: " + what};
}

// The next events, which another node has decided.
Result<void, LogFault> receive(GrowingBatch& batch, std::vector<StoredEvent> events,
                               std::uint64_t index) {
    const auto wrong = batch.append_received(std::move(events));
    if (!wrong) return {};
    return fault_of(index, *wrong);
}

void add_changes(RowChanges& to, RowChanges more) {
    std::ranges::move(more.erased, std::back_inserter(to.erased));
    std::ranges::move(more.written, std::back_inserter(to.written));
}

// Does each job at once, and sends nothing.
class LoneHost final : public ReplicaHost {
public:
    LoneHost(Replica& replica, EventLog& log) : replica_(replica), log_(log) {}

    void send(RaftMessage /*message*/) override {}
    void stepped() override {}
    void begin(DiskJob job) override {
        if (status && job.write) status = job.write();
        if (status && job.write) replica_.written();
        if (status && job.sync == DiskJob::Sync::after) status = sync_log(log_);
        if (status && job.sync == DiskJob::Sync::after) replica_.synced();
    }

    Result<void, LogFault> status;

private:
    Replica& replica_;
    EventLog& log_;
};

}  // namespace

RaftWrite Replica::found_cluster(NodeId node, std::uint64_t next_seq) {
    return RaftDisk::create({.index = 1, .term = 1, .members = {.voters = {node}, .learners = {}}},
                            next_seq);
}

Result<std::unique_ptr<Replica>, LogFault> Replica::open(
    EventLog& log, Tables& tables, Applier& applier, Random& random,
    const ReplicaSettings& settings, const std::optional<TreeHead>& signed_before) {
    assert(tables.next_seq() == log.next_seq());
    auto disk = TRY(RaftDisk::open(log));
    if (disk.applied_next_seq() != log.next_seq())
        return LogFault{"the Raft log was applied up to " +
                        std::to_string(disk.applied_next_seq()) + " events, but the ledger has " +
                        std::to_string(log.next_seq())};
    auto stored = TRY(disk.load(disk.applied_index()));
    if (signed_before) {
        auto committed = committed_by(*signed_before, log, stored);
        if (!committed) return LogFault{committed.error()};
        std::uint64_t& commit = stored.hard_state.commit;
        commit = std::max(commit, *committed);
    }
    auto made = RaftEngine::create(settings.raft, stored);
    if (!made) return LogFault{"the Raft log: " + made.error()};
    return std::unique_ptr<Replica>(new Replica(log, tables, applier, random, std::move(disk),
                                                *std::move(made), settings, stored));
}

Replica::Replica(EventLog& log, const Tables& tables, Applier& applier, Random& random,
                 RaftDisk disk, RaftEngine engine, const ReplicaSettings& settings,
                 const RaftStored& stored)
    : log_(log),
      applier_(applier),
      disk_(std::move(disk)),
      engine_(std::move(engine)),
      settings_(settings),
      boot_(draw_boot(random)),
      received_(log, tables),
      reads_(settings.raft.election_ticks / 2),
      lead_reads_(settings.raft.election_ticks / 2),
      members_(stored.members),
      written_index_(disk_.last_index()) {
    kept_.push_back({stored.base_index, stored.base_term, 0, std::nullopt});
    for (const RaftEntry& entry : stored.entries)
        if (entry.index <= stored.applied) keep(entry);
    kept_.back().next_seq = log.next_seq();
    // Nobody else could lead: no need to wait for that.
    if (stored.members.voters == std::vector{settings.raft.node}) (void)engine_.campaign();
}

bool Replica::is_voter() const {
    return std::ranges::binary_search(members_.voters, settings_.raft.node);
}

bool Replica::is_only_voter() const {
    return members_.voters.size() == 1 && is_voter();
}

bool Replica::is_alone() const {
    return members_.voters.size() + members_.learners.size() <= 1;
}

bool Replica::leads_with_own_entry() const {
    const RaftStatus status = engine_.status();
    return status.role == RaftRole::leader && status.applied_own_term;
}

bool Replica::may_decide() const {
    return !in_flight_ && is_voter() && leads_with_own_entry() &&
           engine_.status().transferring_to == no_node;
}

void Replica::propose(GrowingBatch& batch, std::function<void(CommitOutcome)> ended) {
    assert(may_decide());
    ticks_waited_ = 0;
    in_flight_ =
        InFlight{.batch = &batch,
                 .ended = std::move(ended),
                 .proposer = {.node = settings_.raft.node, .boot = boot_, .number = ++proposals_},
                 .term = engine_.status().term,
                 .confirmed_at = std::nullopt,
                 .outcome = std::nullopt};
    RaftAnswer answer = RaftAnswer::done;
    if (batch.events().empty()) {
        answer = engine_.read_index(context_of(in_flight_->proposer));
    } else {
        const EntryHeader header{.term = in_flight_->term,
                                 .first_seq = batch.batch().first_seq,
                                 .proposer = in_flight_->proposer};
        // Packing only pays for an entry that is stored or sent.
        const EntryLeaves leaves = is_alone() ? EntryLeaves::plain : EntryLeaves::packed;
        answer = engine_.propose(encode_entry(header, batch.batch().events, leaves));
    }
    if (answer != RaftAnswer::done) in_flight_->outcome = CommitOutcome::dropped;
}

// No other read has it, on any node or after a restart.
std::string Replica::context_of(const Proposer& proposer) const {
    std::string context;
    append_u64(context, static_cast<std::uint64_t>(proposer.node));
    append_u64(context, proposer.boot);
    append_u64(context, proposer.number);
    return context;
}

RaftAnswer Replica::tick() {
    ++ticks_waited_;
    progress_.tick();
    reads_.tick();
    lead_reads_.tick();
    return engine_.tick();
}

bool Replica::is_stalled() const {
    return in_flight_ && ticks_waited_ * replica_tick >= disk_stalled_after;
}

bool Replica::is_silent() const {
    return is_only_voter() ? is_overdue_ : progress_.oldest_age() * replica_tick >= silent_after;
}

void Replica::stand_back(bool stands_back) {
    constexpr std::uint32_t timeouts_for_others = 4;
    const std::uint32_t ticks = timeouts_for_others * settings_.raft.election_ticks;
    (void)engine_.stand_back(stands_back || is_retired_ ? ticks : 0);
}

void Replica::retire() {
    is_retired_ = true;
    stand_back(true);
}

void Replica::confirm(std::uint32_t ticks, ReadConfirmed confirmed) {
    reads_.ask(ticks, std::move(confirmed));
}

void Replica::confirm_lead(std::uint32_t ticks, ReadConfirmed confirmed) {
    lead_reads_.ask(ticks, std::move(confirmed));
}

// Completes the commit of the batch in flight, once its outcome is known. Nothing else does.
void Replica::complete_commit() {
    // A batch that is being written is committed, whoever leads by now.
    if (!in_flight_ || (write_ && write_->batch == in_flight_->batch)) return;
    const std::optional<CommitOutcome> outcome = outcome_of(*in_flight_);
    if (!outcome) return;
    const InFlight completed = *std::exchange(in_flight_, std::nullopt);
    completed.ended(*outcome);
}

std::optional<CommitOutcome> Replica::outcome_of(const InFlight& proposed) const {
    if (proposed.outcome) return proposed.outcome;
    const RaftStatus status = engine_.status();
    if (proposed.confirmed_at && *proposed.confirmed_at <= status.applied)
        return CommitOutcome::committed;
    if (status.role == RaftRole::leader && status.term == proposed.term) return std::nullopt;
    // Leadership was lost meanwhile.
    return proposed.batch->events().empty() ? CommitOutcome::dropped : CommitOutcome::unknown;
}

// A leader that was removed goes on leading, and can propose nothing. What asks the next one to
// take over may be lost.
void Replica::hand_over_if_removed() {
    if (is_voter()) return;
    const RaftStatus status = engine_.status();
    if (status.role != RaftRole::leader || status.transferring_to != no_node) return;
    if (const NodeId next = heir(); next != no_node) (void)engine_.transfer(next);
}

NodeId Replica::heir() const {
    const std::vector<RaftMember> members = engine_.members();
    const RaftMember* next = nullptr;
    const auto rank = [](const RaftMember& member) {
        return std::pair(member.recently_active, member.match);
    };
    for (const RaftMember& member : members) {
        if (member.is_learner || member.node == settings_.raft.node) continue;
        if (std::ranges::find(passed_over_, member.node) != passed_over_.end()) continue;
        if (!next || rank(member) > rank(*next)) next = &member;
    }
    return next ? next->node : no_node;
}

// The loop.

Result<void, LogFault> Replica::run(ReplicaHost& host) {
    for (bool has_acted = true; has_acted;) {
        if (write_ && write_->has_ended) TRY(finish_write());
        if (std::exchange(has_sync_ended_, false)) {
            progress_.end_sync();
            ticks_waited_ = 0;
            TRY(checked(engine_.synced(progress_.durable())));
        }
        has_acted = talk(host);
        if (!progress_.is_syncing() && progress_.durable() < progress_.must_sync()) {
            progress_.begin_sync(progress_.must_sync());
            host.begin({.write = {}, .sync = DiskJob::Sync::after});
            has_acted = true;
        }
        if (write_ || is_stopped_) continue;
        std::optional<DiskJob> job = TRY(next_write());
        if (!job) continue;
        progress_.begin_write();
        host.begin(*std::move(job));
        has_acted = true;
    }
    // A broken engine has no term, and neither has a new node, whose failure is empty.
    const bool is_broken = engine_.status().term == 0 && !engine_.failure().empty();
    return checked(is_broken ? RaftAnswer::broken : RaftAnswer::done);
}

Result<void, LogFault> Replica::checked(RaftAnswer answer) const {
    if (answer == RaftAnswer::done) return {};
    std::string what = "the Raft engine: " + engine_.failure();
    if (what.find(lost_entries) != std::string::npos)
        what +=
            " This node has lost entries that it had confirmed, which happens if its data "
            "directory is replaced by an older copy. Remove the node from the cluster, and add "
            "it again with an empty directory.";
    return LogFault{std::move(what)};
}

void Replica::stop() {
    is_stopped_ = true;
    if (handed_) std::exchange(handed_, std::nullopt)->taken(false);
    if (forgetting_) std::exchange(forgetting_, std::nullopt)->told(false);
}

Result<void, LogFault> Replica::run_alone() {
    LoneHost host(*this, log_);
    TRY(run(host));
    return host.status;
}

Result<void, LogFault> Replica::sync_applied() {
    TRY(sync_log(log_));
    progress_.set_durable(progress_.must_sync());
    return {};
}

// Returns whether anybody was told anything, and so may have put something in.
bool Replica::talk(ReplicaHost& host) {
    begin_round(reads_);
    begin_round(lead_reads_);
    hand_over_if_removed();
    RaftOutput output = engine_.take_output();
    const bool must_drop = is_silent();
    for (const ReadAnswer& read : output.reads) hear(read);
    reads_.applied(applied());
    lead_reads_.applied(leads_with_own_entry() ? engine_.status().commit : applied());
    complete_commit();

    const RaftStatus status = engine_.status();
    const std::tuple now(status.role, status.term, status.leader, applied());
    const bool has_stepped = std::exchange(stepped_at_, now) != now || !output.reads.empty();
    if (has_stepped) host.stepped();
    for (RaftMessage& message : output.messages) {
        if (!must_drop)
            host.send(std::move(message));
        else if (message.snapshot_index != 0)
            (void)engine_.report_snapshot(message.to, RaftEngine::SnapshotOutcome::failed);
    }
    return has_stepped || !output.messages.empty();
}

// Where nobody leads it is tried again with the next run.
void Replica::begin_round(ReadRounds& rounds) {
    if (!rounds.wants_round()) return;
    std::string context =
        context_of({.node = settings_.raft.node, .boot = boot_, .number = ++proposals_});
    if (engine_.read_index(context) == RaftAnswer::done) rounds.begin(std::move(context));
}

// The engine answers with the commit index. An only voter's includes the write under way, which
// nobody has seen, and which may take long.
void Replica::hear(const ReadAnswer& read) {
    if (in_flight_ && read.context == context_of(in_flight_->proposer))
        in_flight_->confirmed_at = read.index;
    // Its own batch must still end, or the change that makes it silent would wait for ever.
    if (is_silent()) return;
    const bool is_capped = is_only_voter() && leads_with_own_entry();
    const std::uint64_t index = is_capped ? std::min(read.index, written_index_) : read.index;
    reads_.answered(read.context, index);
    lead_reads_.answered(read.context, index);
}

RaftSnapshot Replica::place() const {
    return {.index = kept_.back().index, .term = kept_.back().term, .members = members_};
}

std::optional<std::uint64_t> Replica::next_seq_at(std::uint64_t index) const {
    const std::uint64_t first = kept_.front().index;
    if (index < first || index - first >= kept_.size()) return std::nullopt;
    return kept_[index - first].next_seq;
}

// The writes. Each is made while the log and the tables agree, and the tables follow at its end.

void Replica::write_aside(CommitLog::Work work, std::function<void()> written) {
    asides_.push_back({std::move(work), std::move(written)});
}

void Replica::take_events(std::uint64_t first_seq, std::vector<StoredEvent> events,
                          std::function<void(bool)> taken) {
    assert(first_seq <= log_.next_seq());
    if (is_stopped_ || handed_) return taken(false);
    handed_ = Handed{first_seq, std::move(events), std::move(taken)};
}

void Replica::forget_events(std::uint64_t seq, std::function<void(bool)> told) {
    if (is_stopped_) return told(false);
    forgetting_ = Forgetting{seq, std::move(told)};
}

Result<std::optional<DiskJob>, LogFault> Replica::next_write() {
    if (!asides_.empty()) {
        Aside aside = std::move(asides_.front());
        asides_.pop_front();
        write_ = Write{.done = std::move(aside.written)};
        return std::optional(DiskJob{.write = std::move(aside.work)});
    }
    if (forgetting_) {
        Forgetting asked = *std::exchange(forgetting_, std::nullopt);
        const bool is_forgotten = TRY(drop_entries_before(asked.seq));
        DiskJob job = TRY(write_ready(std::nullopt));
        write_->done = [told = std::move(asked.told), is_forgotten] { told(is_forgotten); };
        return std::optional(std::move(job));
    }
    std::optional<RaftReady> ready = engine_.take_ready();
    if (!ready && !handed_ && kept_.front().index <= disk_.base_index())
        return std::optional<DiskJob>();
    DiskJob job = TRY(ready || !handed_ ? write_ready(std::move(ready)) : write_handed());
    return std::optional(std::move(job));
}

// Without a ready, the write only removes the entries that have left `kept_`.
Result<DiskJob, LogFault> Replica::write_ready(std::optional<RaftReady> taken) {
    Write& write = write_.emplace(Write{.ready = std::move(taken)});
    RowChanges& changes = write.changes;
    if (const Kept& base = kept_.front(); base.index > disk_.base_index())
        changes = disk_.compact(base.index, base.term).changes;
    DiskJob job{.write = [this, &changes] { return log_.change(changes, Durability::deferred); }};
    if (!write.ready) return job;

    const RaftReady& ready = *write.ready;
    if (ready.committed) write.batch = TRY(batch_of(ready.committed->entry));
    const bool needs_no_entry = is_alone() && write.batch != nullptr && write.batch != &received_ &&
                                ready.entries.size() == 1 &&
                                ready.entries.front().index == applied() + 1;
    add_changes(changes,
                (needs_no_entry ? disk_.store_compacted(ready) : disk_.store(ready)).changes);
    const std::uint64_t next_seq = write.batch ? write.batch->view().next_seq() : log_.next_seq();
    // The Raft log begins anew, after events that are there by now.
    if (ready.snapshot)
        changes.written.push_back(disk_.store_applied(ready.snapshot->index, next_seq));
    if (ready.committed) {
        const auto& [entry, change] = *ready.committed;
        if (change)
            changes.written.push_back(disk_.store_members(changed(members_, *change), entry.index));
        changes.written.push_back(disk_.store_applied(entry.index, next_seq));
    }

    const Durability durability = ready.commits_itself ? Durability::synced : Durability::deferred;
    if (write.batch) {
        LogBatch& batch = write.batch->batch();
        batch.erased = std::move(changes.erased);
        std::ranges::move(changes.written, std::back_inserter(batch.rows));
        batch.durability = durability;
        job.write = [this, &batch] { return log_.append(batch); };
    } else {
        job.write = [this, &changes, durability] { return log_.change(changes, durability); };
    }
    if (ready.commits_itself) {
        job.sync = DiskJob::Sync::within;
    } else if (ready.must_sync && !progress_.is_syncing()) {
        // The thread that writes goes on to sync, which spares a commit two changes of thread.
        job.sync = DiskJob::Sync::after;
        progress_.begin_sync(ready.number);
    }
    return job;
}

// The batch with a committed entry's new events, or null if it has none.
Result<GrowingBatch*, LogFault> Replica::batch_of(const RaftEntry& entry) {
    GrowingBatch* const none = nullptr;
    if (entry.kind != EntryKind::normal || entry.data.empty()) return none;
    const auto header = decode_entry_header(entry.data);
    if (!header) return fault_of(entry.index, "it contains no batch");
    const bool is_own = in_flight_ && in_flight_->proposer == header->proposer;
    const bool is_next = header->first_seq == log_.next_seq();
    // All nodes pass over it alike.
    if (header->term != entry.term || header->first_seq > log_.next_seq() || (is_own && !is_next)) {
        if (is_own) in_flight_->outcome = CommitOutcome::dropped;
        return none;
    }
    if (is_own) return in_flight_->batch;
    auto events = decode_entry_events(entry.data);
    if (!events) return fault_of(entry.index, "it contains no events");
    auto next = events_from(log_.next_seq(), header->first_seq, std::move(*events), log_);
    if (next.empty()) return none;
    received_.clear();
    TRY(receive(received_, std::move(next), entry.index));
    return &received_;
}

// These events have no entries here that a restart could apply again, so their write is synced.
Result<DiskJob, LogFault> Replica::write_handed() {
    auto [first_seq, events, taken] = *std::exchange(handed_, std::nullopt);
    // Some may have come as entries meanwhile.
    const std::size_t known = std::min(log_.next_seq() - first_seq, events.size());
    events.erase(events.begin(), events.begin() + static_cast<std::ptrdiff_t>(known));
    received_.clear();
    TRY(receive(received_, std::move(events), applied()));
    received_.batch().rows.push_back(disk_.store_applied(applied(), received_.view().next_seq()));
    write_ = Write{.done = [this, told = std::move(taken)] {
        repeats_until_.reset();
        applier_.show(received_.events());
        kept_.back().next_seq = log_.next_seq();
        told(true);
    }};
    return DiskJob{.write = [this] { return log_.append(received_.batch()); },
                   .sync = DiskJob::Sync::within};
}

Result<void, LogFault> Replica::finish_write() {
    const Write write = *std::exchange(write_, std::nullopt);
    ticks_waited_ = 0;
    // This comes before the tables change: a checkpoint over them waits for that sync.
    progress_.end_write(write.ready && write.ready->must_sync ? write.ready->number : 0);
    if (write.done) write.done();
    if (!write.ready) return {};

    const RaftReady& ready = *write.ready;
    written_index_ = disk_.last_index();
    members_ = disk_.members();
    if (ready.snapshot) {
        repeats_until_.reset();
        kept_.assign(1, {ready.snapshot->index, ready.snapshot->term, 0, log_.next_seq()});
        kept_bytes_ = 0;
    }
    if (ready.committed) apply(ready.committed->entry, write.batch);
    TRY(checked(engine_.advance()));
    if (ready.commits_itself) {
        progress_.set_durable(ready.number);
        TRY(checked(engine_.synced(ready.number)));
    }
    // A batch without events waits for a majority's word, and who was to give it may have left.
    if (ready.committed && in_flight_ && in_flight_->batch->events().empty())
        (void)engine_.read_index(context_of(in_flight_->proposer));
    return compact_if_long();
}

void Replica::apply(const RaftEntry& entry, const GrowingBatch* batch) {
    if (batch) {
        if (!repeats_until_) repeats_until_ = entry.index;
        if (batch != &received_) {
            in_flight_->outcome = CommitOutcome::committed;
            received_.follow(*batch);
        }
        applier_.show(batch->events());
    }
    keep(entry);
    kept_.back().next_seq = log_.next_seq();
}

// Which applied entries a replica keeps, and when it compacts its Raft log.

void Replica::keep(const RaftEntry& entry) {
    kept_.push_back({entry.index, entry.term, entry.data.size(), std::nullopt});
    kept_bytes_ += entry.data.size();
}

std::size_t Replica::bytes_kept_max() const {
    if (!is_alone()) return settings_.bytes_kept_max;
    return std::min(settings_.bytes_kept_max, settings_.bytes_kept_alone_max);
}

// The disk follows with the next write.
Result<void, LogFault> Replica::compact_if_long() {
    const std::size_t bytes_max = bytes_kept_max();
    if (kept_.size() <= settings_.entries_kept_max && kept_bytes_ <= bytes_max) return {};
    while (kept_.size() > 1 &&
           (kept_.size() > settings_.entries_kept_max / 2 || kept_bytes_ > bytes_max / 2)) {
        drop_oldest();
    }
    return checked(engine_.compact(kept_.front().index));
}

void Replica::drop_oldest() {
    kept_.pop_front();
    kept_bytes_ -= kept_.front().bytes;
    kept_.front().bytes = 0;  // the base: its entry goes
}

Result<bool, LogFault> Replica::drop_entries_before(std::uint64_t seq) {
    const auto last = std::ranges::find_if(
        kept_, [seq](const Kept& kept) { return kept.next_seq.value_or(0) >= seq; });
    if (!repeats_until_) find_end_of_repeats();
    if (!repeats_until_ || last == kept_.end()) return false;
    const std::uint64_t through = std::max(last->index, *repeats_until_);
    while (kept_.front().index < through) drop_oldest();
    TRY(checked(engine_.compact(kept_.front().index)));
    return true;
}

// The next new event would show it, but in an idle cluster none may come. The events that this node
// has now were committed, so their entries are applied once a majority has confirmed a read.
void Replica::find_end_of_repeats() {
    const auto confirmed = [this, events = log_.next_seq()](std::optional<std::uint64_t> index) {
        if (index && !repeats_until_ && log_.next_seq() == events) repeats_until_ = applied();
    };
    confirm(settings_.raft.election_ticks, confirmed);
}

}}  // namespace keyledger::replication
