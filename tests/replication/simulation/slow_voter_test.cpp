// Disks are slow, in a simulated cluster that is otherwise healthy.

#include "tests/replication/simulation/ledger_clients.hpp"
#include "tests/replication/simulation/ledger_cluster.hpp"
#include "tests/support/given.hpp"

#include <catch2/catch.hpp>

namespace keyledger {
namespace {

struct CalmCluster : LedgerCluster {
    explicit CalmCluster(std::uint64_t voters, LedgerMutation mutation = LedgerMutation::none,
                         std::uint64_t seed = 1)
        : LedgerCluster(
              {.seed = seed, .mutation = mutation, .entries_kept_max = 10'000, .is_calm = true}) {
        add_voters(voters);
        run_for(Millis(3000));
        REQUIRE(leader().has_value());
        first = leader().value_or(no_node);
        followers = nodes();
        std::erase(followers, first);
    }

    void expect_prompt_reads() {
        for (int round = 0; round < 12; ++round) {
            std::size_t confirmed = 0;
            for (const NodeId node : nodes())
                confirm(node, [&](std::optional<std::uint64_t> at) { confirmed += at ? 1U : 0U; });
            REQUIRE(run_until([&] { return confirmed == nodes().size(); }, Millis(100)));
            run_for(Millis(500));
        }
    }

    NodeId first = no_node;  // the first leader
    std::vector<NodeId> followers;
    LedgerClients clients{*this, 3};
};

}  // namespace

TEST_CASE("one slow disk of three holds up no read and no change, even on its own node") {
    const Millis delay(GENERATE(50, 300, 1000, 5000));
    const bool at_leader = GENERATE(true, false);
    CalmCluster cluster(3);
    cluster.slow_disk(at_leader ? cluster.first : cluster.followers[0], delay);
    cluster.clients.start();
    cluster.expect_prompt_reads();
    CHECK(cluster.leader() == cluster.first);
    CHECK(cluster.clients.answered() > 10);
    CHECK(cluster.history().violation().empty());
}

TEST_CASE("slow syncs at all voters hold up no read, and cost no election") {
    CalmCluster cluster(GENERATE(3U, 5U));
    const Millis delay(GENERATE(600, 2000));
    for (const NodeId node : cluster.nodes()) cluster.slow_disk(node, delay);
    const std::uint64_t term = cluster.replica(cluster.first).engine().status().term;
    cluster.clients.start();
    cluster.expect_prompt_reads();
    CHECK(cluster.replica(cluster.first).engine().status().term == term);
    // The clients give up after two seconds, so they can't show that changes still succeed.
    bool is_made = false;
    cluster.submit(cluster.first, asked(new_key(1000)), [&](const Submitted& submitted) {
        is_made = std::holds_alternative<Receipt>(submitted);
    });
    CHECK(cluster.run_until([&] { return is_made; }, 5 * delay));
    CHECK(cluster.history().violation().empty());
}

TEST_CASE("a leader whose write blocks confirms its lead, but a read waits for the commit index") {
    CalmCluster cluster(3);
    Replica& leader = cluster.replica(cluster.first);
    cluster.slow_writes(cluster.first, Millis(3000));
    cluster.submit(cluster.first, asked(new_key(2)), [](const Submitted&) {});
    REQUIRE(cluster.run_until([&] { return leader.engine().status().commit > leader.applied(); },
                              Millis(4000)));
    const std::uint64_t commit = leader.engine().status().commit;
    std::optional<std::uint64_t> lead, read;
    leader.confirm(200, [&](std::optional<std::uint64_t> at) { read = at; });
    leader.confirm_lead(10, [&](std::optional<std::uint64_t> at) { lead = at; });
    cluster.run_for(Millis(100));
    CHECK(lead == commit);
    CHECK_FALSE(read);
    REQUIRE(cluster.run_until([&] { return read.has_value(); }, Millis(7000)));
    CHECK(leader.applied() >= commit);
}

TEST_CASE("voters with slow syncs elect a leader in a few terms") {
    const auto [delay, limit] =
        GENERATE(table<int, int>({{600, 12'000}, {2000, 40'000}, {4000, 90'000}}));
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        CAPTURE(delay, seed);
        CalmCluster cluster(3, LedgerMutation::none, seed);
        const std::uint64_t term = cluster.replica(cluster.first).engine().status().term;
        for (const NodeId node : cluster.nodes()) cluster.slow_disk(node, Millis(delay));
        cluster.crash(cluster.first);
        REQUIRE(cluster.run_until([&] { return cluster.leader().has_value(); }, Millis(limit)));
        CHECK(cluster.replica(cluster.followers[0]).engine().status().term <= term + 8);
    }
}

TEST_CASE("a voter whose disk hangs falls silent after 15 seconds, and returns with it") {
    const bool at_leader = GENERATE(true, false);
    CalmCluster cluster(3);
    const NodeId hung = at_leader ? cluster.first : cluster.followers[0];
    cluster.slow_disk(hung, Millis(25'000));
    cluster.submit(cluster.first, asked(new_key(2)), [](const Submitted&) {});
    cluster.run_for(Millis(14'000));
    cluster.mend();
    CHECK_FALSE(cluster.replica(hung).is_silent());
    CHECK(cluster.leader() == cluster.first);
    cluster.run_for(Millis(5000));
    CHECK(cluster.replica(hung).is_silent());
    CHECK(cluster.leader().value_or(hung) != hung);
    cluster.run_for(Millis(7000));
    cluster.expect_prompt_reads();
    CHECK(cluster.is_whole());
}

TEST_CASE("an only voter with a hung disk falls silent only for an overdue change") {
    CalmCluster cluster(1);
    Replica& replica = cluster.replica(cluster.first);
    cluster.slow_disk(cluster.first, Millis(60'000));
    cluster.submit(cluster.first, asked(new_key(2)), [](const Submitted&) {});
    cluster.run_for(Millis(9000));
    CHECK_FALSE(replica.is_stalled());
    cluster.run_for(Millis(11'000));
    CHECK(replica.is_stalled());
    cluster.expect_prompt_reads();
    replica.set_overdue(true);
    std::optional<bool> is_confirmed;
    replica.confirm_lead(10,
                         [&](std::optional<std::uint64_t> at) { is_confirmed = at.has_value(); });
    cluster.run_for(Millis(1000));
    CHECK(is_confirmed == false);
}

// Such as the repeat of a revocation, which is overdue when the disk returns.
TEST_CASE("a silent only voter still ends a batch without events") {
    CalmCluster cluster(1);
    cluster.replica(cluster.first).set_overdue(true);
    bool is_answered = false;
    cluster.submit(cluster.first, asked(ResumeKey{key_id(1)}),
                   [&](const Submitted&) { is_answered = true; });
    CHECK(cluster.run_until([&] { return is_answered; }, Millis(100)));
}

TEST_CASE("an only voter confirms reads while it waits for its disk") {
    CalmCluster cluster(1);
    cluster.slow_disk(cluster.first, Millis(5000));
    cluster.clients.start();
    cluster.expect_prompt_reads();
}

TEST_CASE("an unsynced copy never counts for a majority") {
    const bool at_leader = GENERATE(true, false);
    const bool is_broken = GENERATE(false, true);
    const LedgerMutation mutation =
        at_leader ? LedgerMutation::leader_counts_early : LedgerMutation::early_acknowledgement;
    CalmCluster cluster(3, is_broken ? mutation : LedgerMutation::none);
    cluster.crash(cluster.followers[1]);
    cluster.slow_disk(at_leader ? cluster.first : cluster.followers[0], Millis(5000));
    const std::uint64_t before = cluster.history().size();
    cluster.clients.start();
    cluster.run_for(Millis(4900));
    CHECK((cluster.history().size() > before) == is_broken);
}

// Whether the power cut takes the candidate's vote, and who stands first after it, is chance.
TEST_CASE("a candidate that asks for votes before its sync can win a term twice") {
    const bool is_broken = GENERATE(false, true);
    const auto mutation = is_broken ? LedgerMutation::early_vote_request : LedgerMutation::none;
    std::string violation;
    for (std::uint64_t seed = 1; seed <= 40 && violation.empty(); ++seed) {
        CAPTURE(seed);
        CalmCluster cluster(3, mutation, seed);
        const NodeId successor = cluster.followers[0];
        cluster.slow_disk(successor, Millis(300));
        cluster.transfer(cluster.first, successor);
        REQUIRE(cluster.run_until(
            [&] { return cluster.replica(successor).engine().status().role == RaftRole::leader; },
            Millis(1000)));
        for (const NodeId node : cluster.nodes()) cluster.crash(node);
        cluster.mend();
        cluster.run_for(Millis(300));  // until nothing is on its way
        cluster.start(successor);
        cluster.start(cluster.followers[1]);
        cluster.run_for(Millis(5000));
        violation = cluster.history().violation();
    }
    CHECK(violation == (is_broken ? "term 3 was won twice" : ""));
}

TEST_CASE("a stopping leader isn't elected again when its successor is slow") {
    const bool retires = GENERATE(true, false);
    int comebacks = 0;
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
        CalmCluster cluster(3, LedgerMutation::none, seed);
        if (retires) cluster.retire(cluster.first);
        cluster.transfer(cluster.first, cluster.followers[0]);
        REQUIRE(cluster.run_until([&] { return cluster.leader() != cluster.first; }, Millis(100)));
        cluster.slow_link(cluster.followers[0], Millis(3000));
        REQUIRE(cluster.run_until([&] { return cluster.leader().has_value(); }, Millis(5000)));
        comebacks += cluster.leader() == cluster.first ? 1 : 0;
    }
    CHECK((comebacks == 0) == retires);
}

}  // namespace keyledger
