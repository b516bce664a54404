#pragma once
// What the rest of a node sees of the cluster that it is in.

#include "ledger/base/time.hpp"
#include "replication/cluster/node_report.hpp"
#include "replication/cluster/stale_reason.hpp"
#include "replication/commit/unavailable.hpp"
#include "replication/leases/edge_status.hpp"
#include "replication/leases/read_lease.hpp"
#include "replication/raft/raft_types.hpp"
#include "replication/raft/time_histogram.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace keyledger { inline namespace replication {

enum class NodeRole : std::uint8_t { leader, follower, learner };

// As answers and metrics say it.
inline std::string_view to_text(NodeRole role) {
    switch (role) {
        case NodeRole::leader:
            return "leader";
        case NodeRole::follower:
            return "follower";
        case NodeRole::learner:
            return "learner";
    }
    return "";
}

struct ClusterNode {
    NodeId node = no_node;
    NodeRole role = NodeRole::follower;
    bool edge = false;         // stays a learner
    std::string api, peer;     // "http://host:port", "host:port"; the ledger says so
    std::uint32_t format = 0;  // up to which it reads the ledger, as it said when it started
    bool live = false;         // heard of within two election timeouts
    bool is_linked = false;    // this node has dialled it, and the link stands
    std::string link_problem;  // why it does not, in the log's words; may be empty
    // What only the node that leads knows of others, once it has heard of them. The newest event
    // that it is known to show; for how long it has not been known to show all that this node has
    // applied; and for how long nothing was heard of it.
    std::optional<std::uint64_t> applied_seq{};
    std::optional<Duration> lag{}, silent{};
    std::optional<Duration> clock_ahead{};  // of the leader's; below zero if behind
    // What every node knows of the others, if they run a version that reports it.
    std::optional<NodeReport> report{};
    std::optional<Duration> since_contact{};
};

struct ClusterStatus {
    std::string cluster_id;
    NodeId self = no_node, leader = no_node;  // no leader: nobody is known to lead
    // No: nobody leads, and another node says that this one was removed, or never was a member.
    bool is_member = true;
    std::uint64_t term = 0;
    std::uint32_t format = 0;  // of the ledger (ledger/rules/node_formats.hpp)
    // States that were sent to nodes which were away for long, and taken from others, since the
    // start.
    std::uint64_t states_sent = 0, states_taken = 0;
    // A node of another ledger that dials this one, and where others reach that.
    struct Stranger {
        NodeId node = no_node;
        std::string peer;
    };
    std::optional<Stranger> stranger{};
    std::vector<ClusterNode> nodes;  // by id; to a node that does not lead no other one is live
    // Why checks are refused here; nothing where they are answered.
    std::optional<StaleReason> stale{};
    std::size_t voters = 0, voters_reached = 0;  // as Standing has them
};

// What a node that does not lead passes on, as bytes that both ends understand.
using Passed = std::variant<std::string, Unavailable>;

enum class [[nodiscard]] Transferred : std::uint8_t{
    done,
    not_leading,
    unknown_node,  // or one that does not vote, or is this one
    too_late,      // the other was not caught up in time; this node leads on
    clock_off,     // of the other one: it may not lead
};

using EverywhereTimes = TimeHistogram<1'000, 10'000, 50'000, 100'000, 200'000, 300'000, 500'000,
                                      1'000'000, 2'500'000, 10'000'000>;

// Any thread; coroutines resume on the caller's executor, and take no longer than their deadlines.
class Cluster : public ReadLeaseHolder {
public:
    // This node decides. What it says may be over a moment later.
    virtual bool leads() const = 0;
    virtual ClusterStatus status() const = 0;

    // Hands `request` to the node that leads, and its answer back. Where none is known it waits for
    // one, until the deadline (not_leading; at once if this node leads by then). `outcome_unknown`:
    // it was handed over, and no answer came, or that node fell silent and another one leads.
    virtual boost::asio::awaitable<Passed> ask_leader(std::string request, Duration deadline) = 0;
    // The same, but says not_leading instead of waiting for a leader.
    virtual boost::asio::awaitable<Passed> ask_leader_once(std::string request, Duration deadline) {
        return ask_leader(std::move(request), deadline);
    }
    // This node has no read lease, and hears neither a leader nor enough voters to elect one.
    virtual bool is_cut_off() const { return false; }
    // As in the status, but without a lock, since every check asks.
    virtual bool is_member() const { return true; }

    // Resumes with true once this node shows all that anybody was told before the call, confirmed
    // by a majority; false at the deadline.
    virtual boost::asio::awaitable<bool> catch_up(Duration deadline) = 0;

    // Resumes when no node accepts a check any more that does not know all that this node shows
    // now: with those that have not said so, whose read leases have expired. On the node that
    // leads; false where it did not come to that in time.
    struct Everywhere {
        bool in_time = false;
        std::vector<NodeId> not_reached;
        Duration left{0};  // where it is not in time: how long these may go on
    };
    // Light edges count too: those that hold the workspace, or all of them if it is empty.
    virtual boost::asio::awaitable<Everywhere> known_everywhere(Duration deadline,
                                                                std::string_view workspace) = 0;
    virtual const EverywhereTimes& everywhere_times() const = 0;

    // Answers a light edge's request about its lease. Only a leader with a majority has an answer.
    virtual boost::asio::awaitable<std::optional<EdgeAnswer>> hear_edge(EdgeRunId run,
                                                                        EdgeAsk ask) = 0;
    // Empty unless this node leads.
    virtual EdgeStatuses edge_statuses() const = 0;

    // Hands leadership to a voter that is caught up; without a name, to the one that is most so.
    virtual boost::asio::awaitable<Transferred> transfer(NodeId to, Duration deadline) = 0;
};

}}  // namespace keyledger::replication
