// Many short lives of clusters of ledgers under random faults; and that they notice what is broken
// on purpose. The environment is read as by simulation_test.cpp.

#include "tests/replication/simulation/ledger_life.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <iostream>

namespace keyledger {

namespace {

// Voters, members and how much of the log is kept as the seed has it.
LedgerLifeSettings settings_of(std::uint64_t seed) {
    LedgerLifeSettings settings;
    settings.cluster.seed = seed;
    settings.cluster.entries_kept_max = seed % 4 == 0 ? 10'000 : 40;
    settings.voters = seed % 2 == 0 ? 3 : 5;
    settings.members_change = seed % 3 == 0;
    return settings;
}

}  // namespace

TEST_CASE("no fault breaks what a cluster of ledgers promises") {
    const std::uint64_t first = test_seed();
    const std::uint64_t lives = budget(6U, 18U);
    LedgerLife all;
    for (std::uint64_t seed = first; seed < first + lives; ++seed) {
        INFO("KEYLEDGER_TEST_SEED=" << seed);
        const LedgerLife life = live_ledger(settings_of(seed));
        REQUIRE(life.violation == "");
        all.events += life.events;
        all.answered += life.answered;
        all.unknown += life.unknown;
        all.replayed += life.replayed;
        all.shared_checks += life.shared_checks;
        all.snapshots += life.snapshots;
        CHECK(life.recoveries_refused == life.recoveries_tried);
        all.recoveries_refused += life.recoveries_refused;
        all.endured.add(life.endured);
    }
    std::cout << lives << " lives from seed " << first << " on: " << all.events << " events, "
              << all.answered << " answers, " << all.unknown << " of unknown outcome first, "
              << all.replayed << " replayed, " << all.snapshots << " states taken over, "
              << all.recoveries_refused << " recoveries refused; " << all.endured
              << "; violations: none\n";
    CHECK(all.events > 50 * lives);
    CHECK(all.answered > 50 * lives);
    CHECK(all.unknown > 0);
    CHECK(all.replayed > 0);
    CHECK(all.shared_checks > 0);
    CHECK(all.snapshots > 0);
    CHECK(all.recoveries_refused > 0);
}

TEST_CASE("the same seed gives the same life of ledgers") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    const auto life_from = [](std::uint64_t chosen) {
        LedgerLifeSettings settings = settings_of(chosen);
        settings.length = budget(Millis(20'000), settings.length);
        return live_ledger(settings);
    };
    const LedgerLife once = life_from(seed), again = life_from(seed);
    CHECK(once.trace == again.trace);
    CHECK(once.events == again.events);
    CHECK(life_from(seed + 1).trace != once.trace);
}

// A hundred random lives can miss `early_vote_request`, so slow_voter_test.cpp stages that one.
TEST_CASE("a simulation of ledgers notices what is broken on purpose") {
    const auto mutation =
        GENERATE(LedgerMutation::early_acknowledgement, LedgerMutation::leader_counts_early,
                 LedgerMutation::early_checkpoint, LedgerMutation::logs_out_of_order,
                 LedgerMutation::torn_batches, LedgerMutation::unknown_is_committed,
                 LedgerMutation::repeats_are_new, LedgerMutation::clocks_are_trusted,
                 LedgerMutation::nobody_is_asked);
    constexpr std::uint64_t lives_at_most = 100;
    std::string violation;
    std::uint64_t seed = 1;
    for (; seed <= lives_at_most && violation.empty(); ++seed) {
        LedgerLifeSettings settings = settings_of(seed);
        settings.cluster.mutation = mutation;
        violation = live_ledger(settings).violation;
    }
    INFO("after " << seed << " lives");
    CHECK_FALSE(violation.empty());
    std::cout << "mutation " << static_cast<int>(mutation) << " noticed after " << seed - 1
              << " lives: " << violation << "\n";
}

}  // namespace keyledger
