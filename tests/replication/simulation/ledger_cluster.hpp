#pragma once
// A cluster of whole ledgers in one process and one thread: real sequencers, tables and replicas on
// a simulated clock, network and disk. The same seed gives the same run.

#include "ledger/base/result.hpp"
#include "replication/cluster/going_alone.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "tests/replication/simulation/crashing_log.hpp"
#include "tests/replication/simulation/ledger_history.hpp"
#include "tests/replication/simulation/simulated_commit_log.hpp"
#include "tests/replication/simulation/simulated_time.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/test_clock.hpp"

#include <boost/asio/io_context.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger {

struct LedgerClusterSettings {
    std::uint64_t seed = 1;
    LedgerMutation mutation = LedgerMutation::none;
    std::size_t entries_kept_max = 40;
    bool is_calm = false;  // disks and links are slow only where a test says so
};

// What an operator says of nodes that nobody can ask whether they run.
enum class OthersAre : std::uint8_t { stopped, lost };

class LedgerCluster {
public:
    explicit LedgerCluster(const LedgerClusterSettings& settings);
    ~LedgerCluster();

    // `count` voters with the same first events, from 1 on, started.
    void add_voters(std::uint64_t count);
    // A node with an empty disk, started.
    void add_joining(NodeId node);

    void start(NodeId node);
    // Loses what was not synced, or not all of it.
    void crash(NodeId node);
    bool is_up(NodeId node) const { return at(node).running != nullptr; }
    // Its disk finishes nothing before then.
    void stall(NodeId node, Millis duration) { at(node).stalled_until = time_.now() + duration; }
    // Until `mend`, each of its writes, syncs, or messages to or from it, takes at least so long.
    void slow_writes(NodeId node, Millis delay) { at(node).write_delay = delay; }
    void slow_disk(NodeId node, Millis delay) { at(node).sync_delay = delay; }
    void slow_link(NodeId node, Millis delay) { at(node).link_delay = delay; }

    // Sets its wall clock so far off; or right, if most would be wrong, or others were just set.
    // False: nothing changed.
    bool set_clock(NodeId node, Millis off);

    // What `from` sends is lost before it reaches `to`.
    void cut(NodeId from, NodeId to) { cuts_.insert({from, to}); }
    void isolate(NodeId node);
    void mend();
    void set_lost_per_mille(unsigned lost) { lost_per_mille_ = lost; }

    // Asks a node that is up; `answered` is not called if it crashes before.
    void submit(NodeId node, Submission submission, std::function<void(Submitted)> answered);
    void propose_change(NodeId node, const MemberChange& change);
    void transfer(NodeId node, NodeId to);
    // As a leader does that stops.
    void retire(NodeId node);
    // A read that a majority confirms.
    void confirm(NodeId node, ReadConfirmed confirmed);
    // Of a node that is up.
    Replica& replica(NodeId node);

    // A node that is down has shown a member that is up and can be reached from it.
    bool can_ask_member(NodeId node) const;
    // What `recover --force-new-cluster` does on a node that is down: it asks the others, and goes
    // on as a cluster of its own, started, if it may. Where the others are lost it has a history of
    // its own from there on.
    GoingAlone recover(NodeId node, OthersAre others);

    // Both stop early where an invariant is violated.
    void run_for(Millis duration);
    bool run_until(const std::function<bool()>& condition, Millis limit);

    // The one of the latest term that may decide, or is deciding; none that was recovered.
    std::optional<NodeId> leader() const;
    // There is a leader, and all its members are up and show the whole history.
    bool is_whole() const;
    std::vector<RaftMember> members(NodeId node) const;
    std::vector<NodeId> nodes() const;
    const EventLog& log(NodeId node) const { return *at(node).log; }

    LedgerHistory& history() { return history_; }
    SimulatedTime& time() { return time_; }
    std::uint64_t snapshots_taken() const { return snapshots_taken_; }
    std::uint64_t messages_lost() const { return messages_lost_; }
    std::uint64_t trace() const { return trace_; }

private:
    struct Running;
    struct Node {
        NodeId id = no_node;
        std::unique_ptr<CrashingLog> log;
        std::unique_ptr<Running> running;  // while it is up
        std::uint64_t checked = 0;         // events of it that the history has seen
        std::uint64_t life = 0;            // counts starts and crashes
        PeerHello hello;                   // as of its last start
        std::shared_ptr<const MemberNodes> shown_members;  // when it went down
        std::unique_ptr<LedgerHistory> own_history;        // since it was recovered
        std::optional<TreeHead> checkpoint;                // its file outlives a crash
        Millis stalled_until{0}, write_delay{0}, sync_delay{0}, link_delay{0};
        Millis skew{0}, clock_off{0}, ticked_at{0};
    };

    Node& at(NodeId node);
    const Node& at(NodeId node) const;
    // The same, if the node is still up then.
    void after(Millis delay, const Node& node, std::function<void(Node&)> action);
    void make_log(Node& node) const;
    void begin_events(EventLog& log, const std::vector<NodeId>& voters);
    static void identify(EventLog& log, NodeId node);
    static PeerHello hello_of(const EventLog& log);
    void follow_ledger(Node& node);
    MemberSighting look_for(NodeId from, const MemberNode& member);
    GoingAlone ask_others(Node& node);
    Result<void, LogFault> go_on_alone(Node& node);
    // Either way.
    bool is_cut(NodeId one, NodeId other) const {
        return cuts_.contains({one, other}) || cuts_.contains({other, one});
    }
    // The network lets it through, and the nodes take each other for members of one cluster.
    bool is_link(NodeId from, NodeId to) const;
    Timestamp wall(const Node& node) const;
    void tick(Node& node);
    void watch_clocks(Node& node);
    void tell_clocks(Node& node);
    void work(Node& node);
    void begin(Node& node, DiskJob job);
    void begin_sync(Node& node);
    bool reports_sync_early(const Node& node) const;
    void stepped(Node& node);
    void check_shown(Node& node);
    void sign(Node& node);
    void send(Node& node, const RaftMessage& message);
    void arrive(NodeId from, const RaftMessage& message, std::optional<std::uint64_t> next_seq);
    void check(const Node& node, RaftAnswer answer);
    Millis network_delay();
    Millis disk_delay(const Node& node);

    LedgerClusterSettings settings_;
    SimulatedTime time_;
    std::map<NodeId, Node> nodes_;
    std::set<std::pair<NodeId, NodeId>> cuts_;
    unsigned lost_per_mille_ = 0;
    std::uint64_t voters_ = 0;
    Millis clocks_set_{0};
    LedgerHistory history_;
    std::map<std::uint64_t, std::pair<NodeId, std::uint64_t>> leaders_;  // by term: node and life
    std::uint64_t snapshots_taken_ = 0, messages_lost_ = 0, trace_ = 0;
};

}  // namespace keyledger
