#include "tests/support/engines.hpp"

namespace keyledger::raft_standing_back_test { namespace {

constexpr NodeId one{1}, two{2}, three{3};

TEST_CASE("a node that stands back leaves elections to others, for a while") {
    Engines engines;
    for (const NodeId node : {one, two, three}) engines.add(node, first_state({one, two, three}));
    engines.elect(one);
    REQUIRE(engines.at(two).stand_back(60) == RaftAnswer::done);
    REQUIRE(engines.at(one).transfer(two) == RaftAnswer::done);
    engines.settle();
    CHECK(engines.at(one).status().role == RaftRole::leader);
    // It votes, and follows who leads.
    engines.stop_hearing(one);
    const auto tick = [&](NodeId node, int ticks) {
        for (; ticks > 0; --ticks) {
            REQUIRE(engines.at(node).tick() == RaftAnswer::done);
            engines.settle();
        }
    };
    tick(two, 59);
    CHECK(engines.at(two).status().role == RaftRole::follower);
    SECTION("another one leads") {
        tick(three, 20);
        CHECK(engines.at(three).status().role == RaftRole::leader);
        tick(two, 59);
        CHECK(engines.at(two).status().leader == three);
    }
    SECTION("nobody else stands") {
        tick(two, 2);
        CHECK(engines.at(two).status().role == RaftRole::pre_candidate);
    }
    SECTION("it does no longer") {
        REQUIRE(engines.at(two).stand_back(0) == RaftAnswer::done);
        tick(two, 1);
        CHECK(engines.at(two).status().role == RaftRole::pre_candidate);
    }
}

}}  // namespace keyledger::raft_standing_back_test
