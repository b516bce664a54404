// Reads of the history, stated by the sequencer in the name of who read.

#include "ledger/log/memory_log.hpp"
#include "tests/support/given.hpp"
#include "tests/support/running_sequencer.hpp"

#include <catch2/catch.hpp>

namespace keyledger::sequencer_reads_test {

namespace {

using namespace std::chrono_literals;

HistoryRead read_of(std::string route) {
    HistoryRead read;
    read.route = std::move(route);
    return read;
}

std::vector<Event> reads_in(const EventLog& log) {
    std::vector<Event> reads = events_of(log);
    std::erase_if(reads,
                  [](const Event& event) { return !holds_alternative<HistoryRead>(event.body); });
    return reads;
}

}  // namespace

TEST_CASE("a read is an event soon after it, and an idle ledger grows no further") {
    MemoryLog log;
    TestClock clock(noon);
    fill(log, clock);
    RunningSequencer running(log, clock, {.flush_interval = 10ms});
    REQUIRE(running.run_until([&] { return running.started; }));
    const Actor reader{.kind = ActorKind::admin_key, .id = key_id(1), .address = "192.0.2.7"};
    running.sequencer->reads().note(reader, read_of("/v1/events"), noon);
    REQUIRE(running.run_until([&] { return reads_in(log).size() == 1; }));
    const Event stated = reads_in(log).front();
    CHECK(stated.envelope.actor == reader);
    CHECK(stated.envelope.stream == Stream{.kind = StreamKind::audit, .key = {}});
    CHECK(get<HistoryRead>(stated.body).count == 1);

    // Who sees that event reads again: it is counted, and stated when the hour is over.
    for (std::uint64_t i = 1; i <= 5; ++i) {
        running.sequencer->reads().note(reader, read_of("/v1/events"), noon);
        running.count(key_id(1), noon);  // so that it shows when a flush is over
        REQUIRE(running.run_until(
            [&] { return running.tables.find_key(key_id(1))->use().total == i; }));
    }
    CHECK(reads_in(log).size() == 1);
    clock.advance(1h);
    REQUIRE(running.run_until([&] { return reads_in(log).size() == 2; }));
    CHECK(get<HistoryRead>(reads_in(log).back().body).count == 5);
    CHECK(running.stop());
}

TEST_CASE("a stop states what was read, before it says that it stopped") {
    MemoryLog log;
    TestClock clock(noon);
    fill(log, clock);
    RunningSequencer running(log, clock, {.flush_interval = 1h});
    REQUIRE(running.run_until([&] { return running.started; }));
    const Actor reader{.kind = ActorKind::admin_key, .id = key_id(1), .address = {}};
    running.sequencer->reads().note(reader, read_of("/v1/access"), noon);
    CHECK(running.stop());
    const std::vector<Event> events = events_of(log);
    REQUIRE(events.size() >= 2);
    CHECK(holds_alternative<HistoryRead>(events[events.size() - 2].body));
    CHECK(holds_alternative<LedgerStopped>(events.back().body));
}

TEST_CASE("reads that are said again are known again, and others are not taken for them") {
    MemoryLog log;
    TestClock clock(noon);
    fill(log, clock);
    std::vector<Submission> told;
    RunningSequencer running(log, clock, {.flush_interval = 10ms}, UsageDetail::folded,
                             [&](const Submission& said, const std::function<void(bool)>& answer) {
                                 told.push_back(said);
                                 answer(told.size() != 2);  // the first reads, which were written
                             });
    running.commits.lead(false);
    const Actor reader{.kind = ActorKind::admin_key, .id = key_id(1), .address = {}};
    running.sequencer->reads().note(reader, read_of("/v1/events"), noon);
    REQUIRE(running.run_until([&] { return told.size() == 3; }));
    running.sequencer->reads().note(reader, read_of("/v1/access"), noon);
    REQUIRE(running.run_until([&] { return told.size() == 4; }));
    REQUIRE(told[1].idempotency);
    CHECK(told[1].idempotency == told[2].idempotency);
    CHECK(told[3].idempotency != told[2].idempotency);

    SeededRandom random(2);
    BatchBuilder leader(log, running.tables, clock, random);
    leader.clear();
    for (std::size_t i = 1; i < 4; ++i) REQUIRE(leader.add(told[i]).has_value());
    CHECK(leader.events().size() == 2);
}

}  // namespace keyledger::sequencer_reads_test
