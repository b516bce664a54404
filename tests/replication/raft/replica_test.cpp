#include "replication/raft/replica.hpp"

#include "ledger/log/memory_log.hpp"
#include "ledger/log/tree_rows.hpp"
#include "tests/replication/simulation/crashing_log.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/replica_node.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

namespace {

// A ledger of two events, whose only voter is this node.
void found(EventLog& log) {
    fill(log, TestClock(noon));
    const RaftWrite created = Replica::found_cluster(only_node, log.next_seq());
    REQUIRE(log.change(created.changes, created.durability).has_value());
}

// Entries that are in the log of a node that has stopped, of its term 2.
void store_entries(EventLog& log, const std::vector<std::string>& entries) {
    auto disk = *RaftDisk::open(log);
    RaftReady ready;
    ready.must_sync = true;
    ready.hard_state = HardState{.term = 2, .vote = only_node, .commit = disk.last_index()};
    std::uint64_t index = disk.last_index();
    for (const std::string& data : entries)
        ready.entries.push_back({.index = ++index, .term = 2, .data = data});
    const RaftWrite write = disk.store(ready);
    REQUIRE(log.change(write.changes, write.durability).has_value());
}

// The events that such commands make as the next ones of the log.
std::vector<StoredEvent> events_of(const EventLog& log, const std::vector<Command>& commands) {
    Tables tables;
    replay(log, tables, log.next_seq());
    SeededRandom random(5);
    BatchBuilder builder(log, tables, system_clock(), random);
    builder.clear();
    for (const Command& command : commands) REQUIRE(builder.add(asked(command)).has_value());
    return builder.batch().events;
}

std::string entry_with(const std::vector<StoredEvent>& events, std::uint64_t term,
                       std::uint64_t first_seq) {
    const Proposer other{.node = NodeId{9}, .boot = 1, .number = 1};
    return encode_entry({.term = term, .first_seq = first_seq, .proposer = other}, events);
}

std::string entry_of(const EventLog& log, const Command& command, std::uint64_t term,
                     std::uint64_t first_seq) {
    return entry_with(events_of(log, {command}), term, first_seq);
}

bool is_whole_tree(const EventLog& log) {
    TreeWriter tree;
    std::vector<Row> rows;
    const auto cursor = log.scan(0);
    while (const auto item = cursor->next()) tree.append(leaf_hash(item->leaf), rows);
    return range_beside(log)->root() == tree.head().root;
}

// The oldest entry that the replica can send to another node.
std::uint64_t oldest_entry(const Replica& replica) {
    std::uint64_t compacted = 0;
    while (!replica.next_seq_at(compacted)) ++compacted;
    return compacted + 1;
}

}  // namespace

TEST_CASE("an only voter leads at once, and commits what it decides") {
    MemoryLog log;
    found(log);
    ReplicaNode node(log);
    CHECK_FALSE(node.replica->may_decide());
    node.run();
    REQUIRE(node.replica->may_decide());
    CHECK(node.commit({new_key(2), new_key(3)}) == CommitOutcome::committed);
    CHECK(log.next_seq() == 4);
    CHECK(node.tables.next_seq() == 4);
    CHECK(node.tables.find_key(key_id(3)));
    CHECK(is_whole_tree(log));
    CHECK(node.replica->may_decide());
}

TEST_CASE("a batch without events is confirmed, and leaves no entry") {
    MemoryLog log;
    found(log);
    ReplicaNode node(log);
    node.run();
    const std::uint64_t applied = node.replica->applied();
    CHECK(node.commit({ResumeKey{key_id(1)}}) == CommitOutcome::committed);
    CHECK(node.replica->applied() == applied);
    CHECK(log.next_seq() == 2);
}

TEST_CASE("nothing may be decided while a batch is in flight") {
    MemoryLog log;
    found(log);
    ReplicaNode node(log);
    node.run();
    node.builder->clear();
    REQUIRE(node.builder->add(asked(new_key(2))).has_value());
    std::optional<CommitOutcome> outcome;
    node.replica->propose(node.builder->growing(), [&](CommitOutcome came) { outcome = came; });
    CHECK_FALSE(outcome);
    CHECK_FALSE(node.replica->may_decide());
    KeepingHost host;
    REQUIRE(node.replica->run(host).has_value());
    CHECK(log.next_seq() == 2);
    REQUIRE(host.jobs.at(0).write().has_value());
    REQUIRE(node.replica->run(host).has_value());
    CHECK_FALSE(outcome);
    CHECK_FALSE(node.tables.find_key(key_id(2)));
    node.replica->written();
    node.run();
    CHECK(outcome == CommitOutcome::committed);
    CHECK(node.tables.find_key(key_id(2)));
}

TEST_CASE("events that a crash took away are made again from the Raft log, with all their rows") {
    auto log = std::make_unique<CrashingLog>();
    found(*log);
    // The first entry is applied in the synced write of the election, and so is an empty one.
    const auto events = events_of(*log, {new_key(2), new_key(3), SuspendKey{key_id(2)}});
    store_entries(*log, {"", entry_with(events, 2, 2)});
    std::string digest;
    std::vector<std::pair<std::string, std::string>> rows;
    {
        ReplicaNode node(*log);
        node.run();
        REQUIRE(log->next_seq() == 5);
        digest = node.tables.digest();
        rows = rows_of(*log, Family::access);
    }
    REQUIRE(log->unsynced() > 0);
    log = log->crashed(0);
    REQUIRE(log->next_seq() < 5);
    ReplicaNode node(*log);
    node.run();
    CHECK(log->next_seq() == 5);
    CHECK(node.tables.digest() == digest);
    CHECK(rows_of(*log, Family::access) == rows);
    CHECK(is_whole_tree(*log));
}

TEST_CASE("an only voter writes an entry with its events, and shows them when they are synced") {
    CrashingLog log;
    found(log);
    ReplicaNode node(log);
    node.run();
    const std::string before = node.tables.digest();
    node.builder->clear();
    REQUIRE(node.builder->add(asked(new_key(2))).has_value());
    std::optional<CommitOutcome> outcome;
    node.replica->propose(node.builder->growing(), [&](CommitOutcome came) { outcome = came; });
    KeepingHost host;
    REQUIRE(node.replica->run(host).has_value());
    REQUIRE(host.jobs.size() == 1);
    REQUIRE(host.jobs[0].sync == DiskJob::Sync::within);
    const auto lost = log.crashed(0);
    REQUIRE(host.jobs[0].write().has_value());
    CHECK(log.unsynced() == 0);
    const auto written = log.crashed(0);
    CHECK(written->next_seq() == 3);
    CHECK(node.tables.digest() == before);
    CHECK_FALSE(outcome);
    node.replica->written();
    node.run();
    CHECK(outcome == CommitOutcome::committed);
    REQUIRE(node.tables.find_key(key_id(2)));
    CHECK(is_whole_tree(log));

    const auto digest_after = [](const std::unique_ptr<CrashingLog>& crash) {
        ReplicaNode next(*crash);
        next.run();
        return next.tables.digest();
    };
    CHECK(digest_after(lost) == before);
    CHECK(digest_after(written) == node.tables.digest());
    REQUIRE(node.commit({new_key(3)}) == CommitOutcome::committed);
}

TEST_CASE("an entry that was decided in another term is passed over") {
    MemoryLog log;
    found(log);
    store_entries(log, {entry_of(log, new_key(2), 1, 2), entry_of(log, new_key(3), 2, 2)});
    ReplicaNode node(log);
    node.run();
    CHECK_FALSE(node.tables.find_key(key_id(2)));
    CHECK(node.tables.find_key(key_id(3)));
    CHECK(log.next_seq() == 3);
}

TEST_CASE("who takes over has the tree at hand that others grew, and who is followed has its own") {
    MemoryLog log;
    found(log);
    store_entries(log, {entry_of(log, new_key(2), 2, 2)});
    ReplicaNode node(log);
    node.run();
    REQUIRE(node.replica->tree());
    CHECK(node.replica->tree()->head().root == range_beside(log)->root());
    CHECK(node.commit({new_key(3)}) == CommitOutcome::committed);
    REQUIRE(node.replica->tree());
    CHECK(node.replica->tree()->size() == 4);
    CHECK(node.replica->tree()->head().root == range_beside(log)->root());
    CHECK(is_whole_tree(log));
}

TEST_CASE("an entry whose seq is taken is passed over") {
    MemoryLog log;
    found(log);
    store_entries(log, {entry_of(log, new_key(2), 2, 2), entry_of(log, new_key(3), 2, 2)});
    ReplicaNode node(log);
    node.run();
    CHECK(node.tables.find_key(key_id(2)));
    CHECK_FALSE(node.tables.find_key(key_id(3)));
    CHECK(node.commit({new_key(3)}) == CommitOutcome::committed);
    CHECK(is_whole_tree(log));
}

TEST_CASE("events that were handed over before their entries are in the ledger once") {
    MemoryLog log;
    found(log);
    const auto events = events_of(log, {new_key(2), new_key(3), new_key(4)});
    const std::string passed_over = entry_of(log, new_key(9), 2, 2);
    bool taken = false;
    {
        ReplicaNode node(log);
        const std::uint64_t applied = node.replica->applied();
        node.replica->take_events(1, {*log.read(1), events[0], events[1]},
                                  [&](bool is_in) { taken = is_in; });
        node.run();
        CHECK(taken);
        CHECK(node.replica->applied() >= applied);
        CHECK(node.tables.find_key(key_id(3)));
        CHECK(log.next_seq() == 4);
    }
    SECTION("the rest of an entry whose first events they were comes with it") {
        store_entries(log, {passed_over, entry_with(events, 2, 2)});
        ReplicaNode node(log);
        node.run();
        CHECK(log.next_seq() == 5);
        CHECK(node.tables.find_key(key_id(4)));
        CHECK(node.commit({new_key(5)}) == CommitOutcome::committed);
    }
    SECTION("an entry of them alone brings nothing") {
        store_entries(log, {entry_with({events[0], events[1]}, 2, 2), passed_over});
        ReplicaNode node(log);
        node.run();
        CHECK(log.next_seq() == 4);
        CHECK(node.commit({new_key(5)}) == CommitOutcome::committed);
    }
    CHECK_FALSE(log.read(log.next_seq()));
    CHECK(is_whole_tree(log));
}

TEST_CASE("an entry that is damaged, or holds no events, ends the node and says which it is") {
    MemoryLog known;
    found(known);
    const EntryHeader header{.term = 2, .first_seq = 2, .proposer = {}};
    const std::string no_event = encode_entry(header, std::vector{StoredEvent{"no event", ""}});
    const std::string old_event = encode_entry(header, std::vector{*known.read(1)});
    const std::vector<std::pair<std::string, std::string>> cases{
        {"no entry", "it contains no batch"},
        {no_event, "event seq=2 is damaged"},
        {old_event, "event seq=2 contains the wrong seq"}};
    for (const auto& [entry, what] : cases) {
        MemoryLog log;
        found(log);
        store_entries(log, std::vector<std::string>{entry});
        ReplicaNode node(log);
        REQUIRE_THROWS_WITH(node.run(), "apply entry 2 of the Raft log: " + what);
        CHECK(log.next_seq() == 2);
    }
}

TEST_CASE("entries go when there are too many, and a start goes on from those that stay") {
    MemoryLog log;
    found(log);
    ReplicaSettings settings;
    settings.entries_kept_max = 10;
    {
        ReplicaNode node(log, settings);
        node.run();
        for (std::uint32_t i = 2; i < 40; ++i)
            REQUIRE(node.commit({new_key(i)}) == CommitOutcome::committed);
        CHECK(oldest_entry(*node.replica) > 25);
        CHECK(node.replica->applied() - oldest_entry(*node.replica) >= 4);
        CHECK(node.replica->next_seq_at(node.replica->applied()) == log.next_seq());
        CHECK_FALSE(node.replica->next_seq_at(1));
    }
    ReplicaNode node(log, settings);
    node.run();
    CHECK(node.commit({new_key(50)}) == CommitOutcome::committed);
    CHECK(log.next_seq() == 41);
}

TEST_CASE("entries go when they are too large, sooner where there is no other node") {
    MemoryLog log;
    found(log);
    ReplicaSettings settings;
    const auto limit =
        GENERATE(&ReplicaSettings::bytes_kept_max, &ReplicaSettings::bytes_kept_alone_max);
    settings.*limit = 20'000;
    ReplicaNode node(log, settings);
    node.run();
    for (std::uint32_t i = 2; i < 100; ++i)
        REQUIRE(node.commit({new_key(i)}) == CommitOutcome::committed);
    CHECK(oldest_entry(*node.replica) > 50);
}

TEST_CASE("a node whose last entry is too large to stay starts from what was made of it") {
    MemoryLog log;
    found(log);
    ReplicaSettings settings;
    settings.bytes_kept_alone_max = 1;
    for (std::uint32_t start = 0; start < 3; ++start) {
        ReplicaNode node(log, settings);
        node.run();
        for (std::uint32_t i = 2; i < 5; ++i)
            REQUIRE(node.commit({new_key(10 * start + i)}) == CommitOutcome::committed);
        CHECK(oldest_entry(*node.replica) == node.replica->applied() + 1);  // none is left
    }
    CHECK(log.next_seq() == 2 + 9);
    CHECK(is_whole_tree(log));
}

TEST_CASE("events that were written past the Raft log are said") {
    MemoryLog log;
    found(log);
    SeededRandom random(5);
    Tables tables;
    replay(log, tables, log.next_seq());
    BatchBuilder builder(log, tables, system_clock(), random);
    builder.clear();
    REQUIRE(builder.add(asked(new_key(2))).has_value());
    REQUIRE(log.append(builder.batch()).has_value());
    REQUIRE_THROWS_WITH(ReplicaNode(log),
                        "the Raft log was applied up to 2 events, but the ledger has 3");
}

}  // namespace keyledger
