#pragma once
// Joins EdgeBooks to a node: its tables, its Raft rounds, and the callers that wait.

#include "ledger/rules/command.hpp"
#include "projections/tables/tables.hpp"
#include "replication/leases/edge_books.hpp"
#include "replication/raft/replica.hpp"

#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// The keeper calls these on the ledger thread.
struct EdgeLeaseLinks {
    std::function<void()> step_replica{};
    // Submits a command without waiting. The keeper repeats a command that had no effect.
    std::function<void(Command)> submit{};
};

// Lives on the ledger thread, but any thread may call `statuses`. All arguments outlive it.
// Callbacks may call only `reach`.
class EdgeLeaseKeeper {
public:
    // Gets nothing if this node doesn't lead, or no majority confirms that in time.
    using Answered = std::function<void(std::optional<EdgeAnswer>)>;
    using Known = std::function<void()>;

    EdgeLeaseKeeper(Replica& replica, const Tables& tables, const LeaseSettings& settings,
                    Duration forget_after, EdgeLeaseLinks links);

    // Call this after each step and each tick of the replica.
    void stepped(const RaftStatus& status);
    void hear(const EdgeRunId& run, const EdgeAsk& ask, Answered answered);

    // See EdgeBooks.
    EdgeWait begin_wait(std::string_view workspace);
    void when_over(EdgeWait wait, Known known);
    Reach reach(const EdgeWait& wait) const;
    EdgeStatuses statuses() const;

private:
    struct Question {
        EdgeRunId run{};
        std::uint64_t ticket = 0;
        Answered answered{};
    };
    struct Waiting {
        EdgeWait wait{};
        Known known{};
    };

    void read_tables();
    void begin_round();
    void answer(const EdgeBooks::Round& round, const std::vector<Question>& questions);
    void end_waits();
    void finish_erasures(const EdgeRunId& id, const EdgeAsk& ask);
    void forget_silent_edges();

    Replica& replica_;
    const Tables& tables_;
    const BootClock& clock_ = system_boot_clock();
    const LeaseSettings settings_;
    const Duration forget_after_;
    const EdgeLeaseLinks links_;
    mutable std::mutex books_mutex_;  // held to change the books, and by other threads to read them
    EdgeBooks books_;
    std::uint64_t leading_term_ = 0;  // 0 while this node follows
    std::uint64_t tickets_ = 0;
    std::vector<Question> questions_;  // for the next round
    std::vector<Waiting> waiting_;
    BootTime next_round_{}, next_sweep_{};
};

}}  // namespace keyledger::replication
