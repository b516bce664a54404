#pragma once
// Which light edges may hold personal data: disclosed values in memory, or client addresses in
// reports on disk. The tables drop a silent edge, which deletes nothing, so this reads the events.

#include "ledger/rules/edges.hpp"
#include "projections/history/history.hpp"
#include "projections/history/past_erasures.hpp"
#include "projections/tables/tables.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

struct HoldingEdge {
    EdgeRunId run{};  // its newest
    std::string name{};
    bool has_ended = false;
};

// It reads each event once. One thread uses it at a time, and its arguments outlive it.
class EdgeHoldings {
public:
    EdgeHoldings(const Tables& tables, const History& history)
        : tables_(tables), history_(history) {}

    // Reads some of the new events, and returns whether it must be called again.
    bool read_on();
    // Whether an unreadable event has stopped read_on(), so that edges may be missing.
    bool is_stuck() const { return is_stuck_; }

    // The edges that may still hold something that the erasure took.
    std::vector<HoldingEdge> holders_of(const PastErasure& erasure) const;
    // Edges don't report their --feed-copy, so any that has had disclosed values may have left one.
    bool may_have_feed_copies() const;
    // The names of the groups whose copy may hold something that the erasure took, and that have no
    // running edge to replace it.
    std::map<EdgeGroupId, std::string> unattended_copies(const PastErasure& erasure) const;
    // The last run of an edge that has gone without deleting what it held.
    std::optional<EdgeRunId> ended_run(std::uint64_t edge) const;
    // How many edges some erasure waited for at the last read_on(), and at least 1 if events were
    // left unread. Any thread may call this.
    std::size_t outstanding() const { return outstanding_; }

private:
    struct Holding {
        HoldingEdge edge{};
        EdgeGroupId group{};
        // The events from which on it has had each workspace's values, and addresses.
        std::map<std::string, std::uint64_t> values_since{};
        std::optional<std::uint64_t> addresses_since{};
        std::uint64_t ended_seq = 0;  // only counts while `edge.has_ended`
        std::uint64_t due_until = 0;  // the end of the newest erasure that concerns it
        std::uint64_t erased_until = 0;
    };

    // It outlasts the group's edges, and the group.
    struct GroupCopy {
        std::string name{};
        std::map<std::string, std::uint64_t> values_since{};
        std::uint64_t written_until = UINT64_MAX;
        std::uint64_t erased_until = 0;
    };

    void count_outstanding(bool has_read_all);
    void note_erasure(std::uint64_t seq);
    void apply(const Envelope& envelope, const EdgeGroupSet& set);
    void apply(const Envelope& envelope, const EdgeStarted& started);
    void apply(const Envelope& envelope, const EdgeStopped& stopped);
    void apply(const Envelope& envelope, const ErasureFinished& finished);
    void disclose_to(Holding& holding, std::uint64_t seq);

    const Tables& tables_;
    const History& history_;
    std::uint64_t next_seq_ = 0;
    std::uint64_t erasures_until_ = 0;
    bool is_stuck_ = false;
    std::atomic<std::size_t> outstanding_{0};
    std::map<EdgeGroupId, std::vector<std::string>> disclosed_;  // the workspaces of each group
    std::map<std::uint64_t, Holding> holdings_;                  // by edge
    std::map<EdgeGroupId, GroupCopy> copies_;
};

}}  // namespace keyledger::projections
