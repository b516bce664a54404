// Many short lives of clusters under random faults; and that they notice what is broken on purpose.
//
// KEYLEDGER_TEST_SEED is the seed of the first life. A life that goes wrong prints its own.

#include "tests/replication/simulation/faults.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <iostream>

namespace keyledger {

namespace {

// Voters and members as the seed has it.
LifeSettings settings_of(std::uint64_t seed) {
    LifeSettings settings;
    settings.cluster.seed = seed;
    settings.voters = seed % 2 == 0 ? 3 : 5;
    settings.members_change = seed % 3 == 0;
    return settings;
}

}  // namespace

TEST_CASE("no fault of network, disk or process breaks what a cluster promises") {
    const std::uint64_t first = test_seed();
    const std::uint64_t lives = budget(6U, 40U);
    std::uint64_t entries = 0, leaders = 0, reads = 0;
    Endured endured;
    for (std::uint64_t seed = first; seed < first + lives; ++seed) {
        INFO("KEYLEDGER_TEST_SEED=" << seed);
        const Life life = live(settings_of(seed));
        REQUIRE(life.violation == "");
        entries += life.entries;
        leaders += life.leaders;
        reads += life.reads;
        endured.add(life.endured);
    }
    std::cout << lives << " lives from seed " << first << " on: " << entries << " entries, "
              << leaders << " leaders, " << reads << " reads; " << endured
              << "; violations: none\n";
    CHECK(entries > 20 * lives);
    CHECK(leaders > lives);
    CHECK(reads > 0);
}

TEST_CASE("the same seed gives the same life") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    const Life once = live(settings_of(seed)), again = live(settings_of(seed));
    CHECK(once.trace == again.trace);
    CHECK(once.entries == again.entries);
    CHECK(live(settings_of(seed + 1)).trace != once.trace);
}

TEST_CASE("a simulation notices what is broken on purpose") {
    // About one life in a hundred shows a forgotten vote, so the search starts at one that does.
    const auto [mutation, first] = GENERATE(table<Mutation, std::uint64_t>(
        {{Mutation::no_wait_for_the_disk, 1}, {Mutation::hard_state_not_kept, 198}}));
    constexpr std::uint64_t lives_at_most = 500;
    std::string violation;
    std::uint64_t seed = first;
    for (; seed < first + lives_at_most && violation.empty(); ++seed) {
        INFO("KEYLEDGER_TEST_SEED=" << seed);
        LifeSettings settings = settings_of(seed);
        settings.cluster.mutation = mutation;
        settings.cluster.count_copies = false;  // the loss itself has to show
        violation = live(settings).violation;
    }
    CHECK_FALSE(violation.empty());
    std::cout << "noticed with the seed " << seed - 1 << ": " << violation << "\n";
}

}  // namespace keyledger
