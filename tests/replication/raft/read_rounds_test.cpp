#include "replication/raft/read_rounds.hpp"

#include <catch2/catch.hpp>

namespace keyledger {

namespace {

struct Asked {
    int answers = 0;
    std::optional<std::uint64_t> index;

    ReadConfirmed callback() {
        return [this](std::optional<std::uint64_t> confirmed) {
            ++answers;
            index = confirmed;
        };
    }
};

}  // namespace

TEST_CASE("all that wait share a round, and who asks later waits for the next") {
    ReadRounds rounds(3);
    Asked first, second, late;
    CHECK_FALSE(rounds.wants_round());
    rounds.ask(10, first.callback());
    rounds.ask(10, second.callback());
    REQUIRE(rounds.wants_round());
    rounds.begin("one");
    rounds.ask(10, late.callback());
    CHECK_FALSE(rounds.wants_round());  // one at a time
    rounds.answered("one", 7);
    rounds.applied(6);
    CHECK(first.answers == 0);
    rounds.applied(7);
    CHECK(first.index == 7);
    CHECK(second.index == 7);
    CHECK(late.answers == 0);
    REQUIRE(rounds.wants_round());
    rounds.begin("two");
    rounds.answered("two", 7);
    rounds.applied(9);
    CHECK(late.index == 7);
    CHECK(first.answers == 1);
}

TEST_CASE("a round that was lost is begun anew, and its late answer counts for nothing") {
    ReadRounds rounds(2);
    Asked asked;
    rounds.ask(10, asked.callback());
    rounds.begin("lost");
    for (int i = 0; i < 3; ++i) rounds.tick();
    REQUIRE(rounds.wants_round());
    rounds.answered("lost", 5);
    rounds.applied(5);
    CHECK(asked.answers == 0);
    rounds.begin("again");
    rounds.answered("again", 6);
    rounds.applied(6);
    CHECK(asked.index == 6);
}

TEST_CASE("who is not confirmed in time is told so, once") {
    ReadRounds rounds(100);
    Asked waiting, in_round;
    rounds.ask(1, in_round.callback());
    rounds.begin("slow");
    rounds.ask(1, waiting.callback());
    rounds.tick();
    CHECK(in_round.answers == 0);
    rounds.tick();
    CHECK(in_round.answers == 1);
    CHECK(waiting.answers == 1);
    CHECK_FALSE(in_round.index);
    rounds.answered("slow", 5);
    rounds.applied(5);
    CHECK(in_round.answers == 1);
}

}  // namespace keyledger
