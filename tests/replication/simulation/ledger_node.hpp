#pragma once
// All of a simulated node that a crash takes away.

#include "replication/cluster/clock_keeper.hpp"
#include "tests/replication/simulation/ledger_cluster.hpp"
#include "tests/support/test_boot_clock.hpp"

namespace keyledger {

struct LedgerCluster::Running final : ReplicaHost {
    Running(LedgerCluster& in, Node& of, Timestamp now, std::uint64_t seed)
        : cluster(in), node(of), log(*of.log), clock(now), random(seed) {}

    void send(RaftMessage message) override { cluster.send(node, message); }
    void begin(DiskJob job) override { cluster.begin(node, std::move(job)); }
    void stepped() override { cluster.stepped(node); }

    LedgerCluster& cluster;
    Node& node;
    CrashingLog& log;
    TestClock clock;
    SeededRandom random;
    boost::asio::io_context context{1};
    Tables tables;
    AppliedSignal signal{tables};
    Applier applier{log, tables, signal};
    UseBatcher uses{1, UsageDetail::folded};
    TestBootClock boot;
    std::unique_ptr<Replica> replica;
    std::optional<ClockKeeper> clocks;
    unsigned ticks = 0;
    std::optional<SimulatedCommitLog> commits;
    std::optional<Sequencer> sequencer;
    CommitLog::Work writing;    // until it reaches the log
    bool is_log_ahead = false;  // it has, and the replica hasn't heard of that yet
    // A checkpoint, and the write that must be durable before it is stored.
    std::optional<std::pair<TreeHead, std::uint64_t>> signing;
};

}  // namespace keyledger
