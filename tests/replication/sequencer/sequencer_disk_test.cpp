// What the sequencer still writes while a disk is nearly full.

#include "ledger/base/sha256.hpp"
#include "ledger/log/memory_log.hpp"
#include "tests/support/given.hpp"
#include "tests/support/random_history.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

namespace keyledger::sequencer_disk_test { namespace {

using namespace std::chrono_literals;

SequencerSettings settings_of(Duration flush_interval) {
    SequencerSettings settings;
    settings.flush_interval = flush_interval;
    return settings;
}

struct Fixture {
    MemoryLog log;
    TestClock clock{noon};
    DiskRoom disks;

    Fixture() { fill(log, clock); }
    void watch(RunningSequencer& running) {
        running.sequencer->set_disks([this] { return disks; });
        REQUIRE(running.run_until([&] { return running.started; }));
    }
    void set(DiskLevel level) {
        disks = {.own = level, .needed = {.level = level, .free_bytes = 12 << 20}};
    }
};

// A command from a client with some authority.
Submission by_client(Command command) {
    Submission submission = asked(std::move(command));
    submission.authority = Authority{.key = key_id(99), .scopes = {"*"}, .bound_workspace = {}};
    return submission;
}

Submission repeatable(Submission submission) {
    submission.idempotency = Idempotency{.slot = sha256("slot"), .request = sha256("body")};
    return submission;
}

TEST_CASE("on a disk that is nearly full nothing new is created, and keys can be changed") {
    Fixture given;
    RunningSequencer running(given.log, given.clock, settings_of(24h));
    given.watch(running);
    REQUIRE(running.receipt_of(repeatable(by_client(new_key(2)))).events == 1);
    given.set(DiskLevel::low);
    const Rejection refused = std::get<Rejection>(running.ask(by_client(new_key(3))));
    CHECK(refused == Rejection(Refusal::disk_low, {}, {"12 MiB"}));
    for (const Submission& grows :
         std::vector{asked(ImportKeys{.workspace = "acme", .keys = {new_key(4)}}),
                     by_client(CreateWorkspace{document("other")})})
        CHECK(std::get<Rejection>(running.ask(grows)).refusal == Refusal::disk_low);
    // A repeat gets its first response, and a session is needed to revoke keys.
    CHECK(running.receipt_of(repeatable(by_client(new_key(2)))).replayed);
    CHECK(running.receipt_of(asked(new_key(5))).events == 1);
    given.set(DiskLevel::exhausted);
    CHECK(running.receipt_of(by_client(SuspendKey{key_id(2)})).events == 1);
    CHECK(running.receipt_of(by_client(RevokeKey{key_id(2)})).events == 1);
    given.set(DiskLevel::ok);
    CHECK(running.receipt_of(by_client(new_key(3))).events == 1);
}

TEST_CASE("while only the reserve is left uses wait in memory, and a stop writes them") {
    Fixture given;
    given.set(DiskLevel::critical);
    RunningSequencer running(given.log, given.clock, settings_of(2ms));
    given.watch(running);
    const auto total = [&] { return running.tables.find_key(key_id(1))->use().total; };
    running.count(key_id(1), noon, 5);
    const auto later = std::chrono::steady_clock::now() + 50ms;
    REQUIRE(running.run_until([&] { return std::chrono::steady_clock::now() > later; }));
    CHECK(total() == 0);
    given.set(DiskLevel::low);
    REQUIRE(running.run_until([&] { return total() == 5; }));
    given.set(DiskLevel::critical);
    running.count(key_id(1), noon, 2);
    REQUIRE(running.stop());
    CHECK(total() == 7);
}

TEST_CASE("uses of other nodes, and checks that must be committed, are to be sent again") {
    Fixture given;
    RunningSequencer running(given.log, given.clock, settings_of(24h));
    given.watch(running);
    UseRow row;
    row.key = key_id(1);
    row.count = 1;
    row.first = row.last = noon;
    const Submission flush = asked(RecordUses{{.node = 8, .boot = 1, .number = 1}, {row}});
    UseKey spending;
    spending.digest = new_key(1).digest;
    const Submission use = asked(spending);
    given.set(DiskLevel::critical);
    CHECK(std::get<Unavailable>(running.ask(flush)) == Unavailable::queue_full);
    CHECK(running.receipt_of(use).use.outcome == Outcome::valid);
    given.set(DiskLevel::exhausted);
    CHECK(std::get<Unavailable>(running.ask(use)) == Unavailable::queue_full);
    given.set(DiskLevel::ok);
    CHECK(running.receipt_of(flush).events == 1);
}

}}  // namespace keyledger::sequencer_disk_test
