// What the sequencer does while another node leads, and with a batch that came to nothing.

#include "ledger/log/memory_log.hpp"
#include "ledger/log/tree_rows.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "tests/support/given.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

#include <functional>
#include <string>
#include <vector>

namespace keyledger {

namespace {

struct Started {
    MemoryLog log;
    TestClock clock{noon};
    std::optional<RunningSequencer> running;

    Started() {
        fill(log, clock);
        running.emplace(log, clock);
        REQUIRE(running->run_until([this] { return running->started; }));
    }

    Submitted ask(Command command) { return running->ask(asked(std::move(command))); }

    // As another leader's events come in.
    void apply_from_elsewhere(Command command) {
        SeededRandom random(9);
        BatchBuilder elsewhere(log, running->tables, clock, random);
        elsewhere.clear();
        REQUIRE(elsewhere.add(asked(std::move(command))).has_value());
        REQUIRE(log.append(elsewhere.batch()).has_value());
        running->applier.show(elsewhere.events());
    }
};

bool is(const Submitted& submitted, Unavailable why) {
    const auto* unavailable = std::get_if<Unavailable>(&submitted);
    return unavailable && *unavailable == why;
}

Digest root_of_events(const EventLog& log) {
    TreeWriter tree;
    std::vector<Row> rows;
    const auto cursor = log.scan(0);
    while (const auto item = cursor->next()) tree.append(leaf_hash(item->leaf), rows);
    return tree.head().root;
}

}  // namespace

TEST_CASE("a command whose batch may have happened is answered so, and shows nowhere") {
    Started given;
    const std::string before = given.running->tables.digest();
    given.running->commits.outcome = CommitOutcome::unknown;
    CHECK(is(given.ask(new_key(2)), Unavailable::outcome_unknown));
    CHECK_FALSE(given.running->tables.find_key(key_id(2)));
    CHECK(given.running->tables.digest() == before);
}

TEST_CASE("what would have happened to nothing is not said to be of unknown outcome") {
    Started given;
    given.running->commits.outcome = CommitOutcome::unknown;
    CHECK(is(given.ask(SuspendKey{key_id(99)}), Unavailable::not_leading));
    CHECK(is(given.ask(ResumeKey{key_id(1)}), Unavailable::not_leading));
}

TEST_CASE("a refusal for what a dropped batch holds is not given") {
    Started given;
    given.running->commits.hold();
    const Answer created = given.running->submit(asked(new_key(2)));
    const Answer again = given.running->submit(asked(new_key(2)));
    given.running->run_ready();
    given.running->commits.outcome = CommitOutcome::dropped;
    given.running->commits.release();
    REQUIRE(given.running->run_until([&] { return again->has_value(); }));
    CHECK(is(**created, Unavailable::not_leading));
    CHECK(is(**again, Unavailable::not_leading));
}

TEST_CASE("after a dropped batch the next goes on from what came instead, with its tree") {
    Started given;
    given.running->commits.hold();
    const Answer dropped = given.running->submit(asked(new_key(2)));
    given.running->run_ready();
    given.running->commits.outcome = CommitOutcome::dropped;
    given.apply_from_elsewhere(new_key(3));  // as many events as the batch had
    given.running->commits.release();
    REQUIRE(given.running->run_until([&] { return dropped->has_value(); }));
    CHECK(is(**dropped, Unavailable::not_leading));
    given.running->commits.outcome = CommitOutcome::committed;
    const std::uint64_t next = given.log.next_seq();
    CHECK(std::get<Receipt>(given.ask(new_key(2))).seq == next);
    CHECK(range_beside(given.log)->root() == root_of_events(given.log));
}

TEST_CASE("who does not lead refuses clients, and says its own once it leads") {
    MemoryLog log;
    TestClock clock{noon};
    fill(log, clock);
    RunningSequencer running(log, clock);
    running.commits.lead(false);
    const std::uint64_t before = log.next_seq();
    CHECK(is(running.ask(asked(new_key(2))), Unavailable::not_leading));
    CHECK(is(running.ask(asked(new_key(3))), Unavailable::not_leading));
    CHECK_FALSE(running.started);
    CHECK(log.next_seq() == before);
    running.commits.lead(true);
    REQUIRE(running.run_until([&] { return running.started; }));
    CHECK(holds_alternative<LedgerStarted>(events_of(log).back().body));
}

TEST_CASE("a seal that waited for leadership is dropped if another leader has sealed more") {
    Started given;
    const auto seal_of_all = [&] {
        return SealStreamHeads{
            {.root = leaf_hash("heads"), .keys = 1, .at_seq = given.log.next_seq() - 1}};
    };
    given.running->commits.lead(false);
    std::optional<Submitted> answer;
    given.running->sequencer->submit_own(seal_of_all(), [&](const Submitted& it) { answer = it; });
    given.running->run_ready();
    given.apply_from_elsewhere(new_key(2));
    const bool overtaken = GENERATE(true, false);
    if (overtaken) given.apply_from_elsewhere(seal_of_all());
    const std::uint64_t before = given.log.next_seq();
    given.running->commits.lead(true);
    REQUIRE(given.running->run_until([&] { return answer.has_value(); }));
    CHECK(is(*answer, Unavailable::not_leading) == overtaken);
    CHECK(given.log.next_seq() == (overtaken ? before : before + 1));
}

TEST_CASE("what the node itself says is said again where nobody knows what came of it") {
    Started given;
    given.running->commits.outcome = CommitOutcome::unknown;
    given.running->commits.hold();
    given.running->count(key_id(1), noon, 3);
    const auto& batches = given.running->commits.batch_sizes;
    REQUIRE(given.running->run_until([&] { return batches.size() == 2; }));
    given.running->commits.lead(false);
    given.running->commits.release();
    given.running->run_ready();
    given.running->commits.outcome = CommitOutcome::committed;
    given.running->commits.lead(true);
    const auto is_told = [&] {
        return holds_alternative<KeysUsed>(events_of(given.log).back().body);
    };
    REQUIRE(given.running->run_until(is_told));
    const auto used = get<KeysUsed>(events_of(given.log).back().body);
    REQUIRE(used.rows.size() == 1);
    CHECK(used.rows.front().count == 3);
}

TEST_CASE(
    "who does not lead tells who does, one thing after the other, until it is in the ledger") {
    MemoryLog log;
    TestClock clock{noon};
    fill(log, clock);
    std::vector<Command> told;
    std::vector<std::function<void(bool)>> answers;
    RunningSequencer running(log, clock, {}, UsageDetail::folded,
                             [&](const Submission& said, std::function<void(bool)> answer) {
                                 told.push_back(said.command);
                                 answers.push_back(std::move(answer));
                             });
    running.commits.lead(false);
    REQUIRE(running.run_until([&] { return told.size() == 1; }));
    CHECK(holds_alternative<RecordStart>(told[0]));
    running.count(key_id(1), noon, 2);
    answers[0](false);  // nobody took it
    REQUIRE(running.run_until([&] { return told.size() == 2; }));
    CHECK(holds_alternative<RecordStart>(told[1]));
    CHECK_FALSE(running.started);
    answers[1](true);
    CHECK(running.started);
    REQUIRE(running.run_until([&] { return told.size() == 3; }));
    REQUIRE(holds_alternative<RecordUses>(told[2]));
    CHECK(get<RecordUses>(told[2]).rows.front().count == 2);
    // It was told, but nobody knows: it is said here, since this node leads by now.
    running.commits.lead(true);
    answers[2](false);
    const auto is_told = [&] { return holds_alternative<KeysUsed>(events_of(log).back().body); };
    CHECK(running.run_until(is_told));
}

TEST_CASE("a stop keeps overdrawn checks that the leader has confirmed but the tables lack") {
    MemoryLog log;
    TestClock clock{noon};
    fill(log, clock);
    std::vector<std::function<void(bool)>> answers;
    RunningSequencer running(log, clock, {}, UsageDetail::folded,
                             [&](const Submission&, std::function<void(bool)> answer) {
                                 answers.push_back(std::move(answer));
                             });
    running.commits.lead(false);
    CountedUse use;
    use.key = running.tables.find_key(key_id(1));
    use.time = noon;
    use.terms = overdrawn_terms;
    running.uses.count(0, use);
    running.sequencer->stop();
    for (std::size_t told = 0; told < 3; ++told) {  // the start, the flush and the stop
        REQUIRE(running.run_until([&] { return answers.size() > told; }));
        const auto answer = std::move(answers[told]);
        answer(true);
    }
    const std::vector<Submission> unsaid = running.sequencer->take_unsaid();
    REQUIRE(unsaid.size() == 1);
    CHECK(get<RecordUses>(unsaid.front().command).rows.front().overdrawn);
}

TEST_CASE("what another node says is refused with its batch, and never said later") {
    Started given;
    const LedgerStarted other{.node = 9, .boot = 1, .version = "1"};
    const auto outcome = GENERATE(CommitOutcome::dropped, CommitOutcome::unknown);
    given.running->commits.outcome = outcome;
    std::optional<Submitted> answer;
    given.running->sequencer->submit_for_other(
        asked(RecordStart{other}), [&](Submitted submitted) { answer = std::move(submitted); });
    REQUIRE(given.running->run_until([&] { return answer.has_value(); }));
    CHECK(std::holds_alternative<Unavailable>(*answer));
    given.running->commits.outcome = CommitOutcome::committed;
    CHECK(std::holds_alternative<Receipt>(given.ask(new_key(2))));
    for (const Event& event : events_of(given.log)) CHECK_FALSE(event.body == EventBody(other));
    CHECK(given.running->sequencer->take_unsaid().empty());
}

TEST_CASE("quick changes of a customer keep their order, and don't outrun the clock") {
    MemoryLog log;
    fill(log, system_clock());
    RunningSequencer running(log, system_clock());
    REQUIRE(running.run_until([&] { return running.started; }));
    for (int i = 0; i < 200; ++i) {
        SetCustomer command{"acme", "ann", bit_of(Setting::name)};
        command.settings.name = std::to_string(i);
        const Timestamp before = running.tables.ledger_time();
        const Timestamp time = running.receipt_of(asked(command)).time;
        REQUIRE(time > before);
        REQUIRE(time <= system_clock().now() + Duration(1));
    }
}

}  // namespace keyledger
