// A replica whose cluster has one or two more voters, which are engines without a disk.

#include "ledger/log/memory_log.hpp"
#include "tests/support/engines.hpp"
#include "tests/support/replica_node.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

namespace {

constexpr NodeId other{9}, third{10}, learner{11};

// A ledger of two events, which all nodes have.
void found_with(EventLog& log, const std::vector<NodeId>& voters) {
    fill(log, TestClock(noon));
    const RaftSnapshot first{.index = 1, .term = 1, .members = {.voters = voters, .learners = {}}};
    const RaftWrite created = RaftDisk::create(first, log.next_seq());
    REQUIRE(log.change(created.changes, created.durability).has_value());
}

std::vector<RaftMessage> step(Replica& replica) {
    KeepingHost host;
    for (bool has_jobs = true; has_jobs;) {
        REQUIRE(replica.run(host).has_value());
        has_jobs = !host.jobs.empty();
        for (const DiskJob& job : std::exchange(host.jobs, {})) {
            if (job.write) REQUIRE(job.write().has_value());
            if (job.write) replica.written();
            if (job.sync == DiskJob::Sync::after) replica.synced();
        }
    }
    return std::move(host.sent);
}

std::vector<RaftMessage> step(RaftEngine& engine) {
    store_all(engine);
    return engine.take_output().messages;
}

// They talk until neither has anything more to say.
void talk(Replica& replica, RaftEngine& engine) {
    for (bool talking = true; talking;) {
        const std::vector<RaftMessage> calls = step(replica);
        for (const RaftMessage& message : calls)
            REQUIRE(engine.step(message.bytes) == RaftAnswer::done);
        const std::vector<RaftMessage> answers = step(engine);
        for (const RaftMessage& message : answers)
            REQUIRE(replica.engine().step(message.bytes) == RaftAnswer::done);
        talking = !calls.empty() || !answers.empty();
    }
}

// What `node` responds to those of the messages that are for it.
std::vector<RaftMessage> responses_of(Engines& engines, NodeId node,
                                      const std::vector<RaftMessage>& messages) {
    for (const RaftMessage& message : messages)
        if (message.to == node) REQUIRE(engines.at(node).step(message.bytes) == RaftAnswer::done);
    engines.settle();
    return engines.take_undelivered();
}

void receive(Replica& replica, const std::vector<RaftMessage>& messages) {
    for (const RaftMessage& message : messages)
        REQUIRE(replica.engine().step(message.bytes) == RaftAnswer::done);
}

}  // namespace

TEST_CASE("nobody waits for the word of a voter that has left") {
    MemoryLog log;
    found_with(log, {only_node, other});
    ReplicaNode node(log);
    RaftEngine engine = make_engine(other, first_state({only_node, other}));
    REQUIRE(node.replica->engine().campaign() == RaftAnswer::done);
    talk(*node.replica, engine);
    REQUIRE(node.replica->may_decide());

    node.builder->clear();
    REQUIRE(node.builder->add(asked(ResumeKey{key_id(1)})).has_value());
    REQUIRE(node.builder->growing().events().empty());
    std::optional<CommitOutcome> outcome;
    node.replica->propose(node.builder->growing(), [&](CommitOutcome came) { outcome = came; });
    REQUIRE_FALSE(step(*node.replica).empty());  // what asks for the word is lost
    REQUIRE_FALSE(outcome);

    REQUIRE(node.replica->engine().propose_change({ChangeKind::remove, other}) == RaftAnswer::done);
    talk(*node.replica, engine);
    REQUIRE(node.replica->members().voters == std::vector{only_node});
    CHECK(outcome == CommitOutcome::committed);
    CHECK(node.replica->may_decide());
}

TEST_CASE("a replaced leader that repeats a read confirms no later one by a delayed response") {
    const std::vector voters{only_node, other, third};
    MemoryLog log;
    found_with(log, voters);
    ReplicaNode node(log);
    Replica& replica = *node.replica;
    Engines engines;
    for (const NodeId voter : {other, third}) engines.add(voter, first_state(voters));
    REQUIRE(replica.engine().campaign() == RaftAnswer::done);
    for (auto sent = step(replica); !sent.empty(); sent = step(replica))
        for (const NodeId to : {other, third}) receive(replica, responses_of(engines, to, sent));
    REQUIRE(replica.may_decide());

    // A batch without events is a read, which is repeated when an entry is committed meanwhile.
    REQUIRE(replica.engine().propose_change({ChangeKind::add_learner, learner}) ==
            RaftAnswer::done);
    node.builder->clear();
    std::optional<CommitOutcome> outcome;
    replica.propose(node.builder->growing(), [&](CommitOutcome came) { outcome = came; });
    const std::vector<RaftMessage> sent = step(replica);
    receive(replica, responses_of(engines, other, sent));
    const std::vector<RaftMessage> delayed = responses_of(engines, third, sent);

    // The leader is paused, and another one commits.
    engines.elect_after_timeout(other, third);
    REQUIRE(engines.at(other).status().commit > replica.engine().status().commit);

    // Read leases are granted on this confirmation too.
    std::optional<std::uint64_t> confirmed_at;
    replica.confirm(10, [&](std::optional<std::uint64_t> index) { confirmed_at = index; });
    step(replica);
    REQUIRE(outcome == CommitOutcome::committed);
    receive(replica, delayed);
    step(replica);
    REQUIRE(replica.engine().status().role == RaftRole::leader);
    CHECK_FALSE(confirmed_at);
}

}  // namespace keyledger
