#include "replication/cluster/stale_reason.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

// A follower of three, in a cluster that does well.
constexpr Standing well{
    .voters = 3, .voters_reached = 3, .knows_leader = true, .reaches_leader = true};

StaleReason reason_with(void (*change)(Standing&)) {
    Standing standing = well;
    change(standing);
    return stale_reason(standing);
}

TEST_CASE("a node that refuses checks says what has to be dealt with first") {
    CHECK(stale_reason(well) == StaleReason::catching_up);
    CHECK(reason_with([](Standing& s) { s.is_member = false; }) == StaleReason::not_a_member);
    CHECK(reason_with([](Standing& s) { s.is_silent = true; }) == StaleReason::disk_stalled);
    CHECK(reason_with([](Standing& s) { s.is_clock_off = true; }) == StaleReason::clock_off);
    CHECK(reason_with([](Standing& s) { s.knows_leader = false; }) == StaleReason::no_leader);
    CHECK(reason_with([](Standing& s) { s.reaches_leader = false; }) ==
          StaleReason::leader_unreachable);
    CHECK(reason_with([](Standing& s) { s.has_old_format = true; }) == StaleReason::old_format);
    // What a leader said of the clock is old by then.
    CHECK(reason_with([](Standing& s) {
              s.is_clock_off = true;
              s.voters_reached = 1;
          }) == StaleReason::no_majority);
    CHECK(reason_with([](Standing& s) {
              s.voters = 2;
              s.voters_reached = 1;
          }) == StaleReason::no_majority);
}

TEST_CASE("a node that does not vote is cut off where it reaches none that does") {
    CHECK(reason_with([](Standing& s) {
              s.votes = false;
              s.voters_reached = 0;
          }) == StaleReason::cut_off);
    CHECK(reason_with([](Standing& s) {
              s.votes = false;
              s.voters_reached = 1;
          }) == StaleReason::no_majority);
}

}}  // namespace keyledger
