#include "tests/replication/simulation/cluster.hpp"

#include "tests/support/randomness.hpp"

#include <algorithm>
#include <cassert>

namespace keyledger {

namespace {

constexpr Millis tick_length{50}, tick_jitter{3};

constexpr std::string_view state_key = "state";

Row applied_row(std::uint64_t index, const Digest& state) {
    std::string value;
    append_u64(value, index);
    value += view_of(state);
    return {Family::meta, std::string(state_key), value};
}

}  // namespace

Cluster::Cluster(const ClusterSettings& settings) : settings_(settings), time_(settings.seed) {
    seed_elections(settings.seed);
}

void Cluster::add(NodeId node, const RaftSnapshot& first) {
    const HardState promised{.term = first.term, .vote = no_node, .commit = first.index};
    add(node, first, {}, promised);
}

void Cluster::add(NodeId node, const RaftSnapshot& first, const std::vector<RaftEntry>& entries,
                  HardState hard_state) {
    Node& made = nodes_[node];
    made.id = node;
    const RaftWrite created = RaftDisk::create(first, 0);
    (void)made.disk->change(created.changes, created.durability);
    RaftReady ready;
    ready.must_sync = true;
    ready.hard_state = hard_state;
    ready.entries = entries;
    auto log = *RaftDisk::open(*made.disk);
    RaftWrite write = log.store(ready);
    write.changes.written.push_back(applied_row(first.index, Digest{}));
    (void)made.disk->change(write.changes, Durability::synced);
    if (first.index > 0) invariants_.begins(first.index);
    for (const RaftEntry& entry : entries) invariants_.stored(node, entry);
}

void Cluster::add_voters(std::uint64_t count) {
    RaftSnapshot first{.index = 1, .term = 1, .members = {}};
    for (std::uint64_t id = 1; id <= count; ++id) first.members.voters.push_back(NodeId{id});
    for (const NodeId node : first.members.voters) {
        add(node, first);
        start(node);
    }
}

void Cluster::add_joining(NodeId node) {
    add(node, {});
    start(node);
}

void Cluster::start(NodeId id) {
    Node& node = at(id);
    assert(!node.engine);
    auto opened = RaftDisk::open(*node.disk);
    if (!opened) return invariants_.violated(opened.error().what);
    node.log = std::move(*opened);
    const std::string applied = *node.disk->row(Family::meta, state_key);
    node.applied = load_u64(applied);
    node.state = *digest_from_bytes(std::string_view(applied).substr(8));
    auto loaded = node.log->load(node.applied);
    if (!loaded) return invariants_.violated(loaded.error().what);
    auto& stored = *loaded;
    if (settings_.mutation == Mutation::hard_state_not_kept)
        stored.hard_state = {
            .term = stored.entries.empty() ? stored.base_term : stored.entries.back().term,
            .vote = no_node,
            .commit = node.applied};
    RaftSettings settings;
    settings.node = id;
    settings.message_entries_bytes_max = settings_.message_entries_bytes_max;
    auto made = RaftEngine::create(settings, stored);
    if (!made) return invariants_.violated(made.error());
    node.engine = *std::move(made);
    node.members = stored.members;
    ++node.life;
    after(Millis(draw<int>(time_.random(), 0, 50)), node, [this](Node& up) { tick(up); });
    work(node);
}

void Cluster::crash(NodeId id) {
    Node& node = at(id);
    if (!node.engine) return;
    ++node.life;
    std::size_t kept = draw<std::size_t>(time_.random(), 0, node.disk->unsynced());
    // What was being written may have come through, and then all before it has.
    if (node.writing && draw(time_.random(), 0, 1) == 1) {
        (void)node.disk->change(node.writing->write.changes, Durability::synced);
        if (const auto& committed = node.writing->ready.committed)
            invariants_.applied(id, committed->entry, node.state);
        kept = 0;
    }
    node.disk->crash(kept);
    node.log.reset();
    node.engine.reset();
    node.writing.reset();
    node.must_sync = 0;
    node.is_syncing = false;
    node.incoming.clear();
    note(static_cast<std::uint64_t>(id));
}

void Cluster::isolate(NodeId node) {
    for (const NodeId other : nodes()) {
        cut(node, other);
        cut(other, node);
    }
}

void Cluster::mend() {
    cuts_.clear();
    lost_per_mille_ = 0;
}

void Cluster::run_for(Millis duration) {
    (void)run_until([] { return false; }, duration);
}

bool Cluster::run_until(const std::function<bool()>& condition, Millis limit) {
    const Millis end = time_.now() + limit;
    while (invariants_.violation().empty()) {
        if (condition()) return true;
        if (!time_.step(end)) return false;
    }
    return false;
}

void Cluster::after(Millis delay, const Node& node, std::function<void(Node&)> action) {
    time_.after(delay, [this, id = node.id, life = node.life, action = std::move(action)] {
        Node& found = at(id);
        if (found.engine && found.life == life) action(found);
    });
}

void Cluster::tick(Node& node) {
    check(node, node.engine->tick());
    const auto jitter = Millis(draw<int>(time_.random(), -static_cast<int>(tick_jitter.count()),
                                         static_cast<int>(tick_jitter.count())));
    after(tick_length + jitter, node, [this](Node& up) { tick(up); });
    work(node);
}

void Cluster::work(Node& node) {
    const RaftStatus status = node.engine->status();
    if (status.role == RaftRole::leader) invariants_.leads(node.id, status.term);
    const RaftOutput output = node.engine->take_output();
    for (const RaftMessage& message : output.messages) send(node, message);
    for (const ReadAnswer& read : output.reads) {
        ++read_answers_;
        invariants_.answered(read.context, read.index);
    }
    if (node.must_sync != 0 && !node.is_syncing) begin_sync(node);
    if (node.writing) return;
    if (auto ready = node.engine->take_ready()) begin_write(node, *std::move(ready));
}

void Cluster::begin_write(Node& node, RaftReady ready) {
    for (const RaftEntry& entry : ready.entries) invariants_.stored(node.id, entry);
    RaftWrite write = node.log->store(ready);
    write.durability = ready.commits_itself ? Durability::synced : Durability::deferred;
    Digest state = node.state;
    if (ready.snapshot) {
        // Its state is there with its log, or neither is.
        const std::uint64_t index = ready.snapshot->index;
        if (!node.incoming.contains(index)) return invariants_.violated("a snapshot without state");
        state = node.incoming.at(index);
        write.changes.written.push_back(applied_row(index, state));
    }
    if (ready.committed) {
        const auto& [entry, change] = *ready.committed;
        if (entry.index != node.applied + 1) invariants_.violated("an entry was left out");
        state = Invariants::state_after(entry, node.state);
        write.changes.written.push_back(applied_row(entry.index, state));
        if (change)
            write.changes.written.push_back(
                node.log->store_members(changed(node.members, *change), entry.index));
    }
    node.writing = Writing{.ready = std::move(ready), .write = std::move(write), .state = state};
    after(disk_delay(node), node, [this](Node& up) { finish(up); });
}

void Cluster::finish(Node& node) {
    const auto [ready, write, state] = *std::exchange(node.writing, std::nullopt);
    (void)node.disk->change(write.changes, write.durability);
    if (ready.snapshot) {
        node.applied = ready.snapshot->index;
        invariants_.took_over(node.id, node.applied, state);
        // A later one may have come meanwhile.
        node.incoming.erase(node.incoming.begin(), node.incoming.upper_bound(node.applied));
    }
    if (ready.committed) {
        const auto& [entry, change] = *ready.committed;
        count_copies(node, entry);
        invariants_.applied(node.id, entry, node.state);
        node.applied = entry.index;
        note(entry.index * 31 + static_cast<std::uint64_t>(node.id));
        members_change_ = members_change_ || change;
    }
    node.state = state;
    node.members = node.log->members();
    check(node, node.engine->advance());
    if (ready.commits_itself || settings_.mutation == Mutation::no_wait_for_the_disk)
        check(node, node.engine->synced(ready.number));
    if (ready.must_sync && !ready.commits_itself) node.must_sync = ready.number;
    work(node);
}

void Cluster::begin_sync(Node& node) {
    node.is_syncing = true;
    const auto ended = [this, ready = std::exchange(node.must_sync, 0),
                        writes = node.disk->writes()](Node& up) {
        up.disk->sync_first(writes);
        up.is_syncing = false;
        check(up, up.engine->synced(ready));
        work(up);
    };
    after(disk_delay(node), node, ended);
}

}  // namespace keyledger
