#include "replication/commit/old_format.hpp"

#include "ledger/log/format_row.hpp"
#include "ledger/log/memory_log.hpp"
#include "projections/replay/replay.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/raft/node_identity.hpp"
#include "tests/support/old_events.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <functional>
#include <vector>

namespace keyledger::old_format_test {
namespace {

// Two workspaces in format 1.
struct OldLedger {
    OldLedger() {
        const Tables tables;
        GrowingBatch batch(log, tables);
        batch.clear();
        WorkspaceDocument admins = document(std::string(system_slug));
        admins.environments.front().name = admin_environment;
        append_drafts(batch, {made(admins), made(document("acme"))}, noon);
        REQUIRE(log.append(batch.batch()).has_value());
        REQUIRE(log.put({row_of_node_id(7)}).has_value());
        old_events = log.next_seq();
    }

    void check_that_it_moved_first_and_once() const {
        const std::vector<Event> added = events_of(log, old_events);
        const auto is_move = [](const Event& event) {
            return holds_alternative<FormatRaised>(event.body);
        };
        REQUIRE(std::ranges::count_if(added, is_move) == 1);
        CHECK(is_move(added.front()));
        CHECK(format_stated_in(log) == ledger_format_oldest_written);
    }

    MemoryLog log;
    TestClock clock{noon};
    std::uint64_t old_events = 0;
};

}  // namespace

TEST_CASE_METHOD(OldLedger, "a leader moves an old ledger in a batch of its own, before all else") {
    RunningSequencer running(log, clock);
    CHECK(running.receipt_of(asked(new_key(1))).events == 1);
    CHECK(running.commits.batch_sizes.front() == 1);
    check_that_it_moved_first_and_once();
}

TEST_CASE_METHOD(OldLedger, "a follower leaves the format alone, and moves it once it leads") {
    std::vector<Command> told;
    RunningSequencer running(log, clock, {}, UsageDetail::folded,
                             [&](const Submission& said, const std::function<void(bool)>& answer) {
                                 told.push_back(said.command);
                                 answer(true);
                             });
    running.commits.lead(false);
    REQUIRE(running.run_until([&] { return running.started; }));
    running.run_ready();
    CHECK(log.next_seq() == old_events);

    // Nothing waits in its queue now.
    running.commits.lead(true);
    REQUIRE(running.run_until([&] { return !has_old_format(running.tables); }));
    check_that_it_moved_first_and_once();
    REQUIRE(told.size() == 1);
    CHECK(holds_alternative<RecordStart>(told.front()));
}

TEST_CASE_METHOD(OldLedger, "a stopped node moves an old ledger before it changes it") {
    Tables tables;
    REQUIRE_FALSE(problem_of(restore(log, tables, Rebuild::if_needed)));
    SeededRandom random(1);
    REQUIRE(add_root_key(log, tables, clock, random).has_value());
    REQUIRE(add_root_key(log, tables, clock, random).has_value());
    check_that_it_moved_first_and_once();
}

TEST_CASE_METHOD(OldLedger, "the period that a restore has lost begins before its move") {
    Tables tables;
    REQUIRE_FALSE(problem_of(restore(log, tables, Rebuild::if_needed)));
    SeededRandom random(1);
    clock.advance(std::chrono::hours(1));
    const LogKeyRotated rotated{.before = "old+1+a", .after = "new+2+b"};
    REQUIRE(state_other_key(log, tables, clock, random, rotated, "restored").has_value());
    check_that_it_moved_first_and_once();
    LossFinder finder;
    for (const Event& event : events_of(log)) finder.add(event);
    REQUIRE(finder.found().size() == 1);
    CHECK(finder.found().front().from == noon);
}

}  // namespace keyledger::old_format_test
