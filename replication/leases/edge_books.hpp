#pragma once
// The leader's side of the read leases of light edges: one LeaseBook for each group. A holder is
// one run of an edge, and an index is the seq of the group's feed head. docs/contributing/leases.md
// has the protocol.

#include "ledger/rules/edges.hpp"
#include "replication/leases/edge_status.hpp"
#include "replication/leases/lease_book.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// What one change waits for. It stays valid when the node stops leading.
struct AwaitedGroup {
    EdgeGroupId group{};
    std::uint64_t seq = 0;
    BootTime at_latest{};
};
using EdgeWait = std::vector<AwaitedGroup>;

// Every node has one, whether it leads or not. It does no I/O and has no clock.
class EdgeBooks {
public:
    // Each group's number for one round in which a majority confirms the leader.
    struct GroupRound {
        std::uint64_t book = 0, round = 0;
    };
    using Round = std::map<EdgeGroupId, GroupRound>;

    explicit EdgeBooks(const LeaseSettings& settings) : settings_(settings) {}

    // These two must have been told all that the tables show before `confirm` and `begin_wait`.
    void know(std::shared_ptr<const Edges> edges, BootTime now);
    void know_head(const EdgeGroupId& id, std::uint64_t seq, BootTime now);
    // Takes the longest `staleFor` of each group's workspaces. Call it before `silent_for`.
    void know_stale_for(const std::function<Duration(const EdgeGroup&)>& stale_for_of);

    void lead(BootTime now);
    void follow();

    // Takes in a request. The caller gives each request a new `ticket`.
    void hear(const EdgeRunId& id, const EdgeAsk& ask, std::uint64_t ticket, BootTime now);
    Round begin_round();
    // Returns the tickets that get a lease, each for the current head of its group.
    std::set<std::uint64_t> confirm(const Round& round);
    LeaseVerdict verdict(const EdgeRunId& id, bool is_confirmed) const;

    // Begins to wait for all applied changes of a workspace, or of all workspaces if it is empty.
    EdgeWait begin_wait(std::string_view workspace, BootTime now);
    // Call this once before `is_over`, which is then cheap for any number of waits.
    void settle(BootTime now);
    bool is_over(const EdgeWait& wait, BootTime now) const;
    // `not_reached` has the numbers of edges.
    Reach reach(const EdgeWait& wait, BootTime now) const;

    // Both are empty unless this node leads. Silence counts from the election at the earliest.
    EdgeStatuses statuses(BootTime now) const;
    // Leaves out the runs that may still answer within a `staleFor`.
    std::vector<EdgeRunId> silent_for(Duration silence, BootTime now) const;

private:
    struct Run {
        EdgeGroupId group{};
        NodeId holder = no_node;
        BootTime heard_at{};
        std::optional<std::uint64_t> applied{};
        Duration round_trip{};
        Timestamp recorded_until{};
        std::vector<std::string> former{};  // EdgeRun::former_workspaces
        // Set once the ledger has ended the run: no leader's lease for it lasts longer than this.
        std::optional<BootTime> counts_until{};
        // The first request since the last one that showed a lease.
        std::optional<BootTime> unleased_since{};
        // The longest since the run was last up to date: it goes by the setting that it last saw.
        Duration stale_for{};
    };
    struct Move {
        std::uint64_t seq = 0;
        BootTime at{};
    };
    struct Group {
        LeaseBook book;
        std::uint64_t number = 0;  // tells the book from an earlier one of the same group
        std::uint64_t head = 0, everywhere = 0;
        std::deque<Move> moves{};  // recent ones of the head, oldest first
        // Workspaces that the group has lost, but that some of its runs may still hold.
        std::set<std::string, std::less<>> former{};
        Duration stale_for{};
    };

    void add_run(const EdgeRun& run, BootTime now);
    void take_runs(const Edges& edges, BootTime now);
    void drop_ended_runs(BootTime now);
    void tell_holders(BootTime now);
    EdgeStatus status_of(const Run& run, BootTime now) const;

    const LeaseSettings settings_;
    std::shared_ptr<const Edges> edges_ = std::make_shared<const Edges>();
    std::map<EdgeGroupId, Group> groups_;  // only those that have runs
    std::map<EdgeRunId, Run> runs_;
    std::map<NodeId, std::uint64_t> edge_of_holder_;
    std::uint64_t holders_made_ = 0;
    BootTime next_drop_ = BootTime::max();
    std::optional<BootTime> leads_since_;
};

}}  // namespace keyledger::replication
