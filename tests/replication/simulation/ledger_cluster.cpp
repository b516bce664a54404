#include "tests/replication/simulation/ledger_cluster.hpp"

#include "ledger/log/tree_rows.hpp"
#include "projections/replay/replay.hpp"
#include "tests/replication/simulation/ledger_node.hpp"
#include "tests/support/given.hpp"
#include "tests/support/running_sequencer.hpp"

#include <spdlog/sinks/null_sink.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace keyledger {

namespace {

constexpr Millis tick_length{50}, tick_jitter{3}, election_timeout{500};
constexpr unsigned ticks_between_clocks = 5;
// How far apart right clocks may be, and what drifts while nobody compares them.
constexpr Millis time_ahead_max = clocks_apart_max + Millis(300);
// For the others to hear of a clock that was set, before another one is.
constexpr Millis clocks_set_every{5000};
// One in so many is far slower than the others.
constexpr int slow_jobs = 30;

std::string name_of(NodeId node) {
    return "node " + std::to_string(static_cast<std::uint64_t>(node));
}

SequencerSettings sequencer_settings(NodeId node) {
    SequencerSettings settings;
    settings.node = static_cast<std::uint64_t>(node);
    settings.flush_interval = std::chrono::hours(1000);  // the wall's: none in a simulation
    settings.snapshot_every_events = 60;
    return settings;
}

spdlog::logger& silent() {
    static spdlog::logger logger("test", std::make_shared<spdlog::sinks::null_sink_mt>());
    return logger;
}

}  // namespace

LedgerCluster::LedgerCluster(const LedgerClusterSettings& settings)
    : settings_(settings), time_(settings.seed) {
    seed_elections(settings.seed);
}

LedgerCluster::~LedgerCluster() = default;

LedgerCluster::Node& LedgerCluster::at(NodeId node) {
    return nodes_.at(node);
}

const LedgerCluster::Node& LedgerCluster::at(NodeId node) const {
    return nodes_.at(node);
}

void LedgerCluster::add_voters(std::uint64_t count) {
    voters_ = count;
    RaftSnapshot first{.index = 1, .term = 1, .members = {}};
    for (std::uint64_t id = 1; id <= count; ++id) first.members.voters.push_back(NodeId{id});
    for (const NodeId id : first.members.voters) {
        Node& node = nodes_[id];
        node.id = id;
        make_log(node);
        begin_events(*node.log, first.members.voters);
        identify(*node.log, id);
        const RaftWrite created = RaftDisk::create(first, node.log->next_seq());
        (void)node.log->change(created.changes, created.durability);
        start(id);
    }
}

void LedgerCluster::add_joining(NodeId id) {
    Node& node = nodes_[id];
    node.id = id;
    make_log(node);
    identify(*node.log, id);
    const RaftWrite created = RaftDisk::create({}, 0);
    (void)node.log->change(created.changes, created.durability);
    start(id);
}

void LedgerCluster::make_log(Node& node) const {
    node.log = std::make_unique<CrashingLog>();
    if (settings_.mutation == LedgerMutation::torn_batches) node.log->tear();
}

void LedgerCluster::start(NodeId id) {
    Node& node = at(id);
    node.skew = Millis(draw(time_.random(), -200, 200));
    auto running = std::make_unique<Running>(*this, node, wall(node), time_.random()());
    const RestoreResult restored = restore(*node.log, running->tables, Rebuild::if_needed);
    if (const auto problem = problem_of(restored))
        return history_.violated(name_of(id) + " can't start: " + *problem);
    ReplicaSettings settings;
    settings.raft.node = id;
    settings.raft.message_entries_bytes_max = 16'384;
    settings.entries_kept_max = settings_.entries_kept_max;
    auto opened = Replica::open(*node.log, running->tables, running->applier, running->random,
                                settings, node.checkpoint);
    if (!opened) return history_.violated(name_of(id) + " can't start: " + opened.error().what);
    running->replica = std::move(*opened);
    running->commits.emplace(*running->replica, settings_.mutation);
    // The machine goes on while the process is down.
    running->boot.advance(std::chrono::hours(static_cast<std::uint64_t>(id)) + time_.now());
    running->clocks.emplace(*running->replica, id, running->clock, running->boot, election_timeout);
    const bool trusts_clock = settings_.mutation == LedgerMutation::clocks_are_trusted;
    const Clock& clock = trusts_clock ? running->clock : running->clocks->ledger_clock();
    running->sequencer.emplace(
        running->context, *node.log, *running->commits, running->tables, running->uses, clock,
        running->random, silent(), [](const LogFault& fault) { throw EndOfProcess(fault.what); },
        sequencer_settings(id));
    running->sequencer->start([] {});
    node.checked = std::min(node.checked, node.log->next_seq());
    node.hello = hello_of(*node.log);
    node.ticked_at = time_.now();
    node.running = std::move(running);
    ++node.life;
    after(Millis(draw(time_.random(), 0, 50)), node, [this](Node& up) { tick(up); });
    work(node);
}

void LedgerCluster::crash(NodeId id) {
    Node& node = at(id);
    if (!node.running) return;
    ++node.life;
    node.shown_members = node.running->tables.nodes();
    // What was being written may have come through.
    if (node.running->writing && draw(time_.random(), 0, 1) == 1) (void)node.running->writing();
    const auto kept = draw<std::size_t>(time_.random(), 0, node.log->unsynced());
    const bool has_hole = settings_.mutation == LedgerMutation::logs_out_of_order && kept > 1;
    auto left = node.log->crashed(kept, has_hole ? 1 : 0);
    node.running.reset();  // before the log that it is on
    node.log = std::move(left);
}

void LedgerCluster::isolate(NodeId node) {
    for (const NodeId other : nodes()) {
        cut(node, other);
        cut(other, node);
    }
}

void LedgerCluster::mend() {
    cuts_.clear();
    lost_per_mille_ = 0;
    for (auto& [id, node] : nodes_)
        node.write_delay = node.sync_delay = node.link_delay = Millis(0);
}

void LedgerCluster::run_for(Millis duration) {
    (void)run_until([] { return false; }, duration);
}

bool LedgerCluster::run_until(const std::function<bool()>& condition, Millis limit) {
    const Millis end = time_.now() + limit;
    while (history_.violation().empty()) {
        if (condition()) return true;
        if (!time_.step(end)) break;
    }
    return false;
}

void LedgerCluster::after(Millis delay, const Node& node, std::function<void(Node&)> action) {
    time_.after(delay, [this, id = node.id, life = node.life, action = std::move(action)] {
        Node& same = at(id);
        if (same.running && same.life == life) action(same);
    });
}

Timestamp LedgerCluster::wall(const Node& node) const {
    return noon + time_.now() + node.skew + node.clock_off;
}

bool LedgerCluster::set_clock(NodeId id, Millis off) {
    if (time_.now() < clocks_set_ + clocks_set_every) return false;
    const auto wrong = std::ranges::count_if(nodes_, [id](const auto& node) {
        return node.first != id && node.second.clock_off != Millis(0);
    });
    Node& node = at(id);
    const Millis before = node.clock_off;
    node.clock_off = 2 * (static_cast<std::uint64_t>(wrong) + 1) < voters_ ? off : Millis(0);
    if (node.clock_off == before) return false;
    clocks_set_ = time_.now();
    if (node.running) node.running->clock.set(wall(node));
    return true;
}

void LedgerCluster::watch_clocks(Node& node) {
    if (settings_.mutation != LedgerMutation::clocks_are_trusted)
        node.running->commits->hold(!node.running->clocks->stepped());
}

void LedgerCluster::tick(Node& node) {
    check(node, node.running->replica->tick());
    node.running->clock.set(wall(node));
    node.running->boot.advance(time_.now() - node.ticked_at);
    node.ticked_at = time_.now();
    watch_clocks(node);
    follow_ledger(node);
    sign(node);
    if (++node.running->ticks % ticks_between_clocks == 0) tell_clocks(node);
    after(tick_length + Millis(draw(time_.random(), 0, 3)) - tick_jitter / 2, node,
          [this](Node& up) { tick(up); });
    work(node);
}

// The replica and the sequencer take turns, until all that is left waits for the disk or the
// network.
void LedgerCluster::work(Node& node) {
    Running& running = *node.running;
    try {
        std::size_t handlers = 0;
        for (bool is_told = false; !is_told || handlers > 0; is_told = true) {
            if (const auto ran = running.replica->run(running); !ran)
                return history_.violated(name_of(node.id) + ": " + ran.error().what);
            check_shown(node);
            if (!is_told) running.commits->tell();
            handlers = running.context.poll();
        }
    } catch (const EndOfProcess& fault) {
        history_.violated(name_of(node.id) + " ended: " + fault.what());
    }
}

// A write reaches the log a moment before the replica hears of it, as on another thread.
void LedgerCluster::begin(Node& node, DiskJob job) {
    if (!job.write) return begin_sync(node);
    node.running->writing = std::move(job.write);
    const Millis delay = disk_delay(node) + node.write_delay +
                         (job.sync == DiskJob::Sync::within ? node.sync_delay : Millis(0));
    after(delay, node, [this, sync = job.sync](Node& up) {
        if (const auto written = std::exchange(up.running->writing, nullptr)(); !written)
            return history_.violated(name_of(up.id) + ": " + written.error().what);
        up.running->is_log_ahead = true;
        after(Millis(draw(time_.random(), 0, 1)), up, [this, sync](Node& same) {
            same.running->is_log_ahead = false;
            same.running->replica->written();
            if (sync == DiskJob::Sync::after) begin_sync(same);
            work(same);
        });
    });
}

void LedgerCluster::begin_sync(Node& node) {
    const bool is_early = reports_sync_early(node);
    if (is_early) node.running->replica->synced();
    const auto ended = [this, is_early, writes = node.log->writes()](Node& up) {
        up.log->sync_first(writes);
        if (!is_early) up.running->replica->synced();
        work(up);
    };
    after(disk_delay(node) + node.sync_delay, node, ended);
}

bool LedgerCluster::reports_sync_early(const Node& node) const {
    const RaftStatus status = node.running->replica->engine().status();
    if (status.role == RaftRole::candidate)
        return settings_.mutation == LedgerMutation::early_vote_request;
    if (status.role == RaftRole::leader)
        return settings_.mutation == LedgerMutation::leader_counts_early;
    return status.leader != no_node && settings_.mutation == LedgerMutation::early_acknowledgement;
}

// Who leads twice in a term can give two entries the same index and term. An only voter may win a
// term again that nobody has heard of.
void LedgerCluster::stepped(Node& node) {
    watch_clocks(node);
    const Replica& replica = *node.running->replica;
    const RaftStatus status = replica.engine().status();
    if (status.role != RaftRole::leader || replica.members().voters.size() == 1) return;
    const std::pair leader(node.id, node.life);
    if (!node.own_history && leaders_.emplace(status.term, leader).first->second != leader)
        history_.violated("term " + std::to_string(status.term) + " was won twice");
}

void LedgerCluster::check_shown(Node& node) {
    if (node.running->is_log_ahead || node.checked == node.log->next_seq()) return;
    LedgerHistory& history = node.own_history ? *node.own_history : history_;
    history.shown(name_of(node.id), *node.log, node.checked, node.running->tables,
                  noon + time_.now() + time_ahead_max);
    if (!history.violation().empty()) history_.violated(history.violation());
    node.checked = node.log->next_seq();
    trace_ = (trace_ ^ node.checked ^ static_cast<std::uint64_t>(time_.now().count())) *
             1099511628211u;
}

// As the signer does. A start refuses a ledger that doesn't extend its checkpoint.
void LedgerCluster::sign(Node& node) {
    auto& signing = node.running->signing;
    const DiskProgress& progress = node.running->replica->disk_progress();
    const std::optional<CompactRange> tree = range_beside(*node.log);
    if (!signing && tree && tree->size() == node.running->tables.next_seq())
        signing = {tree->head(), progress.must_sync()};
    const bool is_early = settings_.mutation == LedgerMutation::early_checkpoint;
    if (signing && (is_early || progress.durable() >= signing->second))
        node.checkpoint = std::exchange(signing, std::nullopt)->first;
}

void LedgerCluster::check(const Node& node, RaftAnswer answer) {
    if (answer == RaftAnswer::broken)
        history_.violated(name_of(node.id) + ": " + node.running->replica->engine().failure());
    if (answer == RaftAnswer::refused) history_.violated("an engine refused what it was sent");
}

Millis LedgerCluster::disk_delay(const Node& node) {
    if (settings_.is_calm) return Millis(1);
    const Millis delay(draw(time_.random(), 1, draw(time_.random(), 1, slow_jobs) == 1 ? 600 : 3));
    return std::max(delay, node.stalled_until - time_.now());
}

}  // namespace keyledger
