#include "replication/sequencer/sequencer.hpp"

#include "ledger/base/version.hpp"
#include "ledger/log/memory_log.hpp"
#include "projections/replay/replay.hpp"
#include "projections/replay/snapshot.hpp"
#include "tests/support/forwarding_log.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

#include <functional>
#include <numeric>
#include <utility>

namespace keyledger::sequencer_test {

namespace {

using namespace std::chrono_literals;

struct Fixture {
    MemoryLog log;
    TestClock clock{noon};

    Fixture() { fill(log, clock); }
};

bool is(const Answer& answer, Unavailable why) {
    return answer->has_value() && std::holds_alternative<Unavailable>(**answer) &&
           std::get<Unavailable>(**answer) == why;
}

// Does something the next time that the clock is read, which is when a command is decided.
class HookedClock final : public Clock {
public:
    Timestamp now() const override {
        if (hook) std::exchange(hook, {})();
        return noon;
    }
    mutable std::function<void()> hook;
};

std::size_t answered(const std::vector<Answer>& answers) {
    return static_cast<std::size_t>(
        std::ranges::count_if(answers, [](const Answer& answer) { return answer->has_value(); }));
}

}  // namespace

TEST_CASE("a start is in the log before it is said to have begun") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    running.commits.hold();
    running.run_ready();
    CHECK(running.commits.batch_sizes == std::vector<std::size_t>{1});
    CHECK_FALSE(running.started);
    running.commits.release();
    REQUIRE(running.run_until([&] { return running.started; }));
    const auto started = get<LedgerStarted>(events_of(given.log).back().body);
    CHECK(started ==
          LedgerStarted{7, 1, version_with_format(program_version(), ledger_format_newest)});
}

TEST_CASE("no command waits for two long imports") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    running.commits.hold();
    running.run_ready();
    std::vector<Answer> answers;
    for (const std::uint32_t first : {1000U, 2000U, 3000U}) {
        ImportKeys import{.workspace = "acme", .keys = {}};
        for (std::uint32_t i = 0; i < 300; ++i) import.keys.push_back(new_key(first + i));
        answers.push_back(running.submit(asked(import)));
    }
    answers.push_back(running.submit(asked(new_key(10))));
    running.run_ready();
    running.commits.release_one();
    REQUIRE(running.run_until([&] { return running.commits.batch_sizes.size() == 2; }));
    answers.push_back(running.submit(asked(new_key(11))));
    running.run_ready();
    running.commits.release();
    REQUIRE(running.run_until([&] { return answered(answers) == answers.size(); }));
    CHECK(running.commits.batch_sizes == std::vector<std::size_t>{1, 301, 1, 300, 300});
}

TEST_CASE("commands are answered in the order in which they came, which is that of their events") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    running.commits.hold();
    std::vector<std::uint32_t> order;
    std::vector<Answer> answers;
    for (std::uint32_t i = 10; i < 40; ++i) {
        answers.push_back(running.submit(asked(new_key(i)), [&order, i] { order.push_back(i); }));
        if (i % 7 == 0) running.run_ready();
    }
    running.commits.release();
    REQUIRE(running.run_until([&] { return order.size() == 30; }));
    std::vector<std::uint32_t> expected(30);
    std::iota(expected.begin(), expected.end(), 10U);
    CHECK(order == expected);
    std::uint64_t before = 0;
    for (const Answer& answer : answers) {
        const Receipt& receipt = std::get<Receipt>(**answer);
        CHECK(receipt.events == 1);
        CHECK(receipt.seq == receipt.first_seq);
        CHECK(receipt.seq > before);
        before = receipt.seq;
    }
}

TEST_CASE("nothing is seen or answered before the commit has returned") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    REQUIRE(running.run_until([&] { return running.started; }));
    const std::uint64_t before = given.log.next_seq();
    const std::string digest = running.tables.digest();
    running.commits.hold();
    const Answer created = running.submit(asked(new_key(2)));
    const Answer refused = running.submit(asked(SuspendKey{key_id(99)}));
    const Answer nothing = running.submit(asked(ResumeKey{key_id(2)}));
    running.run_ready();
    REQUIRE(running.commits.batch_sizes.size() == 2);
    CHECK(answered({created, refused, nothing}) == 0);
    CHECK_FALSE(running.tables.find_key(key_id(2)));
    CHECK_FALSE(running.tables.find_digest(digest_of(2)));
    CHECK(running.tables.applied() == before - 1);
    CHECK(running.tables.digest() == digest);
    CHECK(given.log.next_seq() == before);

    running.commits.release();
    REQUIRE(running.run_until([&] { return answered({created, refused, nothing}) == 3; }));
    CHECK(std::get<Receipt>(**created).seq == before);
    CHECK(std::get<Rejection>(**refused).refusal == Refusal::key_not_found);
    CHECK(std::get<Receipt>(**nothing).events == 0);
    CHECK(std::get<Receipt>(**nothing).seq == before);  // it was decided on what came before it
    CHECK(running.tables.find_key(key_id(2)));
    CHECK(running.tables.applied() == before);
}

TEST_CASE("a commit that fails is told, and nobody is answered after it") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    REQUIRE(running.run_until([&] { return running.started; }));
    const std::uint64_t before = given.log.next_seq();
    running.commits.hold();
    running.commits.status = LogFault{"the disk is full"};
    std::vector<Answer> answers{running.submit(asked(new_key(2)))};
    running.run_ready();
    answers.push_back(running.submit(asked(new_key(3))));
    answers.push_back(running.submit(asked(SuspendKey{key_id(99)})));
    running.commits.release();
    CHECK_THROWS_WITH(running.run_until([] { return false; }), "the disk is full");
    // The exception stands for the end of the process, and drops the reply of the failed commit.
    CHECK_THROWS_AS(running.run_ready(), boost::system::system_error);
    running.run_ready();
    CHECK(answered(answers) == 0);
    CHECK(running.tables.applied() == before - 1);
    CHECK_FALSE(running.tables.find_key(key_id(2)));
    CHECK(given.log.next_seq() == before);
}

TEST_CASE("a background write that fails is reported with its cause") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    REQUIRE(running.run_until([&] { return running.started; }));
    bool is_written = false;
    running.sequencer->write_beside([] { return LogFault{"the disk is full"}; },
                                    [&] { is_written = true; });
    CHECK_THROWS_WITH(running.run_until([&] { return is_written; }), "the disk is full");
    CHECK_FALSE(is_written);
}

TEST_CASE("a batch ends with the command that reaches its most events or bytes") {
    Fixture given;
    const auto [settings, sizes] = GENERATE(
        std::pair(SequencerSettings{.batch_events_max = 3}, std::vector<std::size_t>{3, 3, 3, 1}),
        std::pair(SequencerSettings{.batch_bytes_max = 1}, std::vector<std::size_t>(10, 1)),
        std::pair(SequencerSettings{}, std::vector<std::size_t>{10}));
    RunningSequencer running(given.log, given.clock, settings);
    running.commits.hold();
    running.run_ready();
    std::vector<Answer> answers;
    for (std::uint32_t i = 10; i < 20; ++i) answers.push_back(running.submit(asked(new_key(i))));
    running.run_ready();
    running.commits.release();
    REQUIRE(running.run_until([&] { return answered(answers) == answers.size(); }));
    auto batches = running.commits.batch_sizes;
    batches.erase(batches.begin());  // the start
    CHECK(batches == sizes);
    for (std::size_t i = 0; i + 1 < answers.size(); ++i) {
        CHECK(std::get<Receipt>(**answers[i]).seq + 1 == std::get<Receipt>(**answers[i + 1]).seq);
    }
}

TEST_CASE("commands beyond the queue's most are refused at once, whatever a batch leaves over") {
    Fixture given;
    SequencerSettings settings;
    settings.queue_max = 5;
    settings.batch_events_max = 1;
    RunningSequencer running(given.log, given.clock, settings);
    REQUIRE(running.run_until([&] { return running.started; }));
    running.commits.hold();
    std::vector<Answer> answers{running.submit(asked(new_key(10)))};
    running.run_ready();  // in the commit: it waits no more
    for (std::uint32_t i = 11; i < 16; ++i) answers.push_back(running.submit(asked(new_key(i))));
    running.run_ready();
    CHECK(answered(answers) == 0);
    // Each batch takes one of five, so that there is room for one more each time.
    for (std::uint32_t i = 20; i < 26; ++i) {
        const Answer refused = running.submit(asked(new_key(100 + i)));
        running.run_ready();
        CHECK(is(refused, Unavailable::queue_full));
        const std::size_t batches = running.commits.batch_sizes.size();
        running.commits.release_one();
        REQUIRE(running.run_until([&] { return running.commits.batch_sizes.size() > batches; }));
        answers.push_back(running.submit(asked(new_key(i))));
        running.run_ready();
    }
    running.commits.release();
    REQUIRE(running.run_until([&] { return answered(answers) == answers.size(); }));
    for (const Answer& answer : answers) CHECK(std::holds_alternative<Receipt>(**answer));
}

TEST_CASE("commands that are being decided still count as waiting") {
    MemoryLog log;
    HookedClock clock;
    fill(log, clock);
    SequencerSettings settings;
    settings.queue_max = 5;
    settings.batch_events_max = 1;
    RunningSequencer running(log, clock, settings);
    REQUIRE(running.run_until([&] { return running.started; }));
    std::vector<Answer> answers;
    for (std::uint32_t i = 10; i < 15; ++i) answers.push_back(running.submit(asked(new_key(i))));
    boost::asio::io_context elsewhere(1);
    Answer refused;
    clock.hook = [&] {
        refused = running.submit(asked(new_key(100)), {}, elsewhere);
        elsewhere.poll();
    };
    REQUIRE(running.run_until([&] { return answered(answers) == answers.size(); }));
    REQUIRE(refused);
    CHECK(is(refused, Unavailable::queue_full));
}

TEST_CASE("the time of events never goes back, and a clock set back revives nothing") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    CreateKey expiring = new_key(2);
    expiring.settings.expires_at = noon + 1h;
    running.receipt_of(asked(expiring));
    CHECK(running.receipt_of(asked(use_of(digest_of(2)))).use.outcome == Outcome::valid);
    given.clock.set(noon + 2h);
    running.receipt_of(asked(new_key(3)));
    given.clock.set(noon - 24h);
    CHECK(running.receipt_of(asked(use_of(digest_of(2)))).use.outcome == Outcome::expired);
    CHECK(running.receipt_of(asked(new_key(4))).time == noon + 2h);
    given.clock.set(noon + 3h);
    CHECK(running.receipt_of(asked(new_key(5))).time == noon + 3h);
    Timestamp before{};
    for (const Event& event : events_of(given.log)) {
        CHECK(event.envelope.time >= before);
        before = event.envelope.time;
    }
}

TEST_CASE("the log is told how far time has come, so that old rows can go") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    Submission submission = asked(new_key(2));
    submission.idempotency = Idempotency{digest_of(50), digest_of(51)};
    running.receipt_of(submission);
    given.clock.advance(25h);
    running.receipt_of(asked(new_key(3)));
    REQUIRE(given.log.compact(Family::idempotency).has_value());
    CHECK(rows_of(given.log, Family::idempotency).empty());
}

TEST_CASE("snapshots are written while events go on, and the old ones dropped") {
    Fixture given;
    SequencerSettings settings;
    settings.snapshot_every_events = 5;
    settings.snapshots_kept = 2;
    {
        RunningSequencer running(given.log, given.clock, settings);
        for (std::uint32_t i = 10; i < 60; ++i) running.receipt_of(asked(new_key(i)));
        CHECK(running.sequencer->counts().snapshots >= 5);
        REQUIRE(running.stop());
    }
    CHECK(newest_snapshot(given.log) + 2 * settings.snapshot_every_events >= given.log.next_seq());
    Tables restored, replayed;
    const RestoreResult result = restore(given.log, restored, Rebuild::if_needed);
    CHECK(result.restored.snapshot == newest_snapshot(given.log));
    MemoryLog bare;
    copy_events(given.log, bare, given.log.next_seq());
    restore(bare, replayed, Rebuild::if_needed);
    CHECK(difference(replayed, restored) == "");
}

TEST_CASE("commands go on while a snapshot waits for its disk, and a stop leaves none of it") {
    Fixture given;
    SequencerSettings settings;
    settings.snapshot_every_events = 5;
    RunningSequencer running(given.log, given.clock, settings);
    running.commits.hold_writes_after(2);
    for (std::uint32_t i = 10; i < 60; ++i) running.receipt_of(asked(new_key(i)));
    const bool stops = GENERATE(false, true);
    if (stops) running.sequencer->stop();
    running.run_ready();
    CHECK(running.sequencer->counts().snapshots == 0);
    running.commits.release();
    if (!stops) CHECK(running.run_until([&] { return running.sequencer->counts().snapshots > 0; }));
    REQUIRE(running.stop());
    CHECK(rows_of(given.log, Family::snapshots).empty() == stops);
}

TEST_CASE("on a stalled disk, changes get outcome_unknown, and only restrictions stay queued") {
    Fixture given;
    RunningSequencer running(given.log, given.clock);
    REQUIRE(running.run_until([&] { return running.started; }));
    running.commits.hold();
    const std::size_t batches = running.commits.batch_sizes.size();
    std::vector<Answer> answers{running.submit(asked(new_key(2)))};
    REQUIRE(running.run_until([&] { return running.commits.batch_sizes.size() > batches; }));
    answers.push_back(running.submit(asked(new_key(3))));
    answers.push_back(running.submit(asked(SuspendKey{key_id(1)})));
    running.commits.stalled = true;
    for (const Answer& answer : answers) {
        REQUIRE(running.run_until([&] { return answer->has_value(); }));
        const auto* why = std::get_if<Unavailable>(&**answer);
        CHECK((why && *why == Unavailable::outcome_unknown));
    }
    running.commits.stalled = false;
    running.commits.release();
    running.receipt_of(asked(new_key(4)));
    CHECK(running.tables.find_key(key_id(2)));  // its batch was in flight
    CHECK_FALSE(running.tables.find_key(key_id(3)));
    CHECK(running.receipt_of(asked(use_of(digest_of(1)))).use.outcome == Outcome::suspended);
}

TEST_CASE("checks are admitted while there is room, a batch as a whole") {
    const CheckBudget budget(3);
    {
        const CheckBudget::Admission two = budget.admit(2);
        CheckBudget::Admission many = budget.admit(256);
        CHECK((two && many));
        CHECK(budget.waiting() == 258);
        CHECK_FALSE(budget.admit(1));
        CHECK(budget.admit(0));  // withdrawals always pass
        many.release(256);
        CHECK(budget.admit(1));
    }
    CHECK(budget.waiting() == 0);
}

TEST_CASE("a snapshot is replaced only if a plan ends leases before its keys are written") {
    const bool is_leased = GENERATE(false, true);
    const std::uint32_t chunks = GENERATE(1U, 2U, 3U);  // the third has the keys
    CAPTURE(is_leased, chunks);
    constexpr std::uint64_t due = 30;
    Fixture given;
    SequencerSettings settings;
    settings.snapshot_every_events = due;
    RunningSequencer running(given.log, given.clock, settings);
    const PlanTerms terms{.quota = QuotaLimit{.limit = 1000, .window = {}, .lease = true}};
    running.receipt_of(asked(CreatePlan{"acme", "pro", terms}));
    CreateKey planned = new_key(2);
    planned.settings.plan = "pro";
    running.receipt_of(asked(planned));
    const LeaseTag holder{RunningSequencer::node, running.tables.own_run().boot, 1};
    if (is_leased) running.receipt_of(asked(LeaseQuota{planned.key, holder, 100}));
    REQUIRE(running.tables.quota_leases(planned.key).empty() == !is_leased);
    std::uint32_t key = 10;
    running.commits.hold_writes_after(chunks - 1);  // the next one is made, and waits
    while (given.log.next_seq() < due) running.receipt_of(asked(new_key(key++)));
    running.run_ready();

    running.submit(asked(ChangePlan{"acme", "pro", {}, 1}));
    // A record from after this no longer shows that the key was on the plan.
    running.submit(
        asked(ChangeKey{.key = planned.key, .changed = bit_of(Setting::plan), .settings = {}}));
    running.run_ready();
    running.commits.release();
    REQUIRE(running.run_until([&] { return running.sequencer->counts().snapshots == 1; }));
    REQUIRE(given.log.next_seq() == due + 2);

    Tables restored;
    CHECK(restore(given.log, restored, Rebuild::if_needed).restored.snapshot ==
          (is_leased && chunks < 3 ? due + 2 : due));
    CHECK(restored.quota_leases(planned.key).empty());
    CHECK(difference(running.tables, restored) == "");
    REQUIRE(running.stop());
}

TEST_CASE("a ledger that is often started still has its snapshots") {
    Fixture given;
    SequencerSettings settings;
    settings.snapshot_every_events = 20;
    for (std::uint32_t start = 0; start < 8; ++start) {
        RunningSequencer running(given.log, given.clock, settings);
        for (std::uint32_t i = 0; i < 3; ++i) {
            running.receipt_of(asked(new_key(100 + 10 * start + i)));
        }
        REQUIRE(running.stop());
    }
    CHECK(newest_snapshot(given.log) >= 20);
}

}  // namespace keyledger::sequencer_test
