#include "replication/retention/retention_plan.hpp"

#include <catch2/catch.hpp>

namespace keyledger {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;

Timestamp at(const char* time) {
    return *parse_rfc3339(time);
}

// A rule of 30 days, set at noon of the 1st, with a summary that began at 01:00 of the 10th.
RetentionState thirty_days() {
    RetentionState state;
    state.rule.uses = days(30);
    state.revision = 1;
    state.set_seq = 100;
    state.set_at = at("2026-03-01T12:00:00Z");
    state.newest_summary = {.first_seq = 9000,
                            .last_seq = 9010,
                            .begun = at("2026-03-10T01:00:00Z"),
                            .ended = at("2026-03-10T01:02:00Z")};
    return state;
}

// An event a minute, the first one at the beginning of the year.
const Timestamp first_event = at("2026-01-01T00:00:00Z");
const EventTimes events{
    .newest = at("2027-03-10T00:00:00Z"),
    .first_from =
        [](Timestamp time) { return static_cast<std::uint64_t>((time - first_event) / 1min); },
    .time_of = [](std::uint64_t seq) { return first_event + seq * 1min; }};

}  // namespace

TEST_CASE("a summary is written at once for a new rule, and then each day at one o'clock") {
    RetentionState state = thirty_days();
    CHECK_FALSE(is_summary_due(state, at("2026-03-10T23:59:00Z")));
    CHECK_FALSE(is_summary_due(state, at("2026-03-11T00:59:59Z")));
    CHECK(is_summary_due(state, at("2026-03-11T01:00:00Z")));

    state.set_seq = 9005;  // since the summary began
    CHECK(is_summary_due(state, at("2026-03-10T02:00:00Z")));
    state = thirty_days();
    state.open_summary = state.newest_summary;
    CHECK(is_summary_due(state, at("2026-03-10T02:00:00Z")));
    state = thirty_days();
    state.rule = {};
    CHECK_FALSE(is_summary_due(state, at("2026-04-10T02:00:00Z")));
    CHECK_FALSE(is_summary_due({}, at("2026-04-10T02:00:00Z")));
}

TEST_CASE("uses are removed up to a midnight that is old enough and was summarized") {
    RetentionState state = thirty_days();
    auto removed = due_removal(state, Details::uses, at("2026-03-10T03:00:00Z"), events);
    REQUIRE(removed);
    CHECK(removed->before == at("2026-02-08T00:00:00Z"));
    CHECK(removed->until == 38 * 24 * 60 / 256 * 256);

    // Not again on the same day; on the next one what has become old enough since.
    state.removed[0] = {.until = removed->until, .before = removed->before, .seq = 9020};
    CHECK_FALSE(due_removal(state, Details::uses, at("2026-03-10T23:00:00Z"), events));
    removed = due_removal(state, Details::uses, at("2026-03-11T00:30:00Z"), events);
    REQUIRE(removed);
    CHECK(removed->before == at("2026-02-09T00:00:00Z"));

    // Late uses of a day are in the summary of the day after.
    state = thirty_days();
    state.rule.uses = days(1);
    removed = due_removal(state, Details::uses, at("2026-03-12T00:00:00Z"), events);
    REQUIRE(removed);
    CHECK(removed->before == at("2026-03-10T00:00:00Z"));
}

TEST_CASE("nothing is removed before there was time to notice a mistake") {
    const Timestamp now = at("2026-03-10T03:00:00Z");
    RetentionState state = thirty_days();
    state.newest_summary->ended = now - 59min;
    CHECK_FALSE(due_removal(state, Details::uses, now, events));

    state = thirty_days();
    state.set_at = now - 59min;
    CHECK_FALSE(due_removal(state, Details::uses, now, events));

    state = thirty_days();
    state.set_seq = 9001;  // the summary began under another rule
    CHECK_FALSE(due_removal(state, Details::uses, now, events));

    // A clock that jumped ahead may be wrong.
    state = thirty_days();
    state.jumped_at = now - days(7) + 1ms;
    CHECK_FALSE(due_removal(state, Details::uses, now, events));
    state.jumped_at = now - days(7);
    CHECK(due_removal(state, Details::uses, now, events));

    // The same before any event has the new time.
    EventTimes idle = events;
    idle.newest = now - days(2);
    CHECK_FALSE(due_removal(state, Details::uses, now, idle));
}

TEST_CASE("with an archive, only what it holds is removed") {
    const Timestamp now = at("2026-03-10T03:00:00Z");
    RetentionState state = thirty_days();
    state.rule.needs_archive = true;
    CHECK_FALSE(due_removal(state, Details::uses, now, events));
    state.archived_until = (10 * 24 + 15) * 60;  // in the afternoon: that day stays whole
    const auto removed = due_removal(state, Details::uses, now, events);
    REQUIRE(removed);
    CHECK(removed->until == 10 * 24 * 60 / 256 * 256);
    CHECK(removed->before == at("2026-01-11T00:00:00Z"));
}

TEST_CASE("what was read of the history needs no summary") {
    RetentionState state;
    state.rule.reads = days(400);
    state.revision = 1;
    const auto removed = due_removal(state, Details::reads, at("2027-03-10T03:00:00Z"), events);
    REQUIRE(removed);
    CHECK(removed->details == Details::reads);
    CHECK(removed->before == at("2026-02-03T00:00:00Z"));
    CHECK_FALSE(due_removal(state, Details::uses, at("2027-03-10T03:00:00Z"), events));
}

}  // namespace keyledger
