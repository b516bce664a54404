#pragma once
// This node's part in its cluster: what goes between nodes, and what follows from it here.
//
// A node that is alone is one too: it leads, has no links, and waits for nobody.

#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"
#include "replication/cluster/clock_exchange.hpp"
#include "replication/cluster/clock_keeper.hpp"
#include "replication/cluster/cluster.hpp"
#include "replication/cluster/leader_questions.hpp"
#include "replication/cluster/lease_exchange.hpp"
#include "replication/cluster/peer_directory.hpp"
#include "replication/cluster/peer_events.hpp"
#include "replication/cluster/state_transfer.hpp"
#include "replication/leases/edge_lease_keeper.hpp"
#include "replication/leases/lease_keeper.hpp"
#include "replication/net/peer_network.hpp"
#include "replication/raft/raft_commit_log.hpp"
#include "replication/raft/replica.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <spdlog/fwd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

struct MemberSettings {
    std::string cluster_id;
    // This node, and where others find it: said in the ledger where that has something else.
    NodeAdded self;
    std::uint32_t format_max = ledger_format_newest;  // up to which this node reads the ledger
    LeaseSettings lease;
    Duration forget_edges_after = std::chrono::minutes(10);
    std::optional<PeerSettings> peers;  // nothing: it is alone
    // Where others are by now, until the ledger has another address of theirs than at the start.
    std::vector<PeerAddress> moved;
    JumpGuardSettings jump_guard{};
};

// The newest checkpoint, the newest that satisfies the policy, and that which readers are shown
// with the signatures of outside witnesses: by then there may be newer ones. Empty where there is
// none.
using CheckpointsForAll = std::array<std::string, 3>;

// What other parts of the node do for its cluster. Each is called on a thread that the member
// names, and outlives the member's `stop`.
struct MemberHooks {
    // A client's request that another node has passed on. The network's thread; `answered` may be
    // called on any.
    std::function<void(std::string request, std::function<void(std::string)> answered)> answer;
    // What another node has to say: Sequencer::submit_for_other. The network's thread; `told` may
    // be called on any.
    std::function<void(Submission said, std::function<void(bool in_ledger)> told)> say;
    // The newest checkpoint that this node publishes. The ledger thread.
    std::function<std::string()> checkpoint;
    // Those that all nodes should have. The ledger thread.
    std::function<CheckpointsForAll()> checkpoints;
    // One that the leader has published: what to answer (cosigning.hpp); empty: it is shown again.
    // A thread that may wait for the disk.
    std::function<std::string(const std::string& note)> take_checkpoint;
    // What another node has answered to that of this one. The same thread.
    std::function<void(NodeId node, const std::string& answer)> take_cosigned;
    // What another node must have to sign or check the log's checkpoints; nothing if this node
    // lacks it, as an edge does for who votes. The ledger thread.
    std::function<std::string(const MemberNode& node)> log_key;
    // Whether the others have a key of the log that this node lacks. The ledger thread.
    std::function<bool()> lacks_log_key;
    // What another node has answered by `log_key`. A thread that may wait for the disk.
    std::function<void(const std::string& keys)> take_log_key;
    // The ledger is of a format that this node can't read: it must not return. The ledger thread,
    // or the network's.
    std::function<void(std::uint32_t format)> left_behind;
    // This node's disk; called often. The ledger thread.
    std::function<DiskSpace()> disk;
    // The status that this node reports to the others. Called on the ledger thread.
    std::function<NodeReport()> report;
};

// Lives on the ledger thread, whose io_context is `context`; what Cluster says may be called on
// any. A fault is handed to `on_fault`, which must not return. All outlive it.
class ClusterMember final : public Cluster, private PeerReceiver {
public:
    ClusterMember(boost::asio::io_context& context, EventLog& log, const Tables& tables,
                  Replica& replica, MemberSettings settings, spdlog::logger& logger,
                  std::function<void(const LogFault&)> on_fault);
    ~ClusterMember() override;

    RaftCommitLog& commit_log() { return commit_log_; }
    // The wall clock, for what is decided here. Any thread.
    const Clock& ledger_clock() const { return clocks_.ledger_clock(); }
    const Clock& check_clock() const { return clocks_.check_clock(); }
    const ClockJumps& clock_jumps() const { return clocks_.jumps(); }
    // For Sequencer::set_disks.
    const DiskRoom& disk_room() const { return disk_room_; }
    // For Sequencer::set_leader.
    void tell_leader(const Submission& said, std::function<void(bool in_ledger)> told);

    // Before the context runs. Empty, or why others can't reach this node.
    std::string start(MemberHooks hooks);
    // Leaves nobody waiting for this node, if another can lead. Any thread but the ledger's; before
    // the sequencer stops.
    void hand_over();
    // Ends the read lease and tells the leader, so that no change waits for this node. Any thread;
    // after the last check has been answered, and before the sequencer stops.
    void return_lease();
    // After the ledger thread has ended.
    void stop();
    // Empty, or what is wrong with the peers' certificates.
    std::string reload_certificates();
    // Any thread.
    std::vector<CertificateInUse> certificates() const;

    bool leads() const override { return leads_.load(std::memory_order_acquire); }
    ReadLease read_lease() const override { return leases_.held().read_lease(); }
    bool is_current(ReadLease lease) const override { return leases_.held().is_current(lease); }
    std::optional<Duration> age(ReadLease lease) const override {
        return leases_.held().age(lease);
    }
    bool is_overdue(ReadLease lease) const override { return leases_.held().is_overdue(lease); }
    using Cluster::is_current;
    ClusterStatus status() const override;
    boost::asio::awaitable<Passed> ask_leader(std::string request, Duration deadline) override;
    boost::asio::awaitable<Passed> ask_leader_once(std::string request, Duration deadline) override;
    bool is_cut_off() const override { return is_out_of_touch_ && !Cluster::is_current(); }
    bool is_member() const override { return is_member_; }
    boost::asio::awaitable<bool> catch_up(Duration deadline) override;
    boost::asio::awaitable<Everywhere> known_everywhere(Duration deadline,
                                                        std::string_view workspace) override;
    const EverywhereTimes& everywhere_times() const override { return everywhere_times_; }
    boost::asio::awaitable<std::optional<EdgeAnswer>> hear_edge(EdgeRunId run,
                                                                EdgeAsk ask) override;
    EdgeStatuses edge_statuses() const override { return edge_leases_.statuses(); }
    boost::asio::awaitable<Transferred> transfer(NodeId to, Duration deadline) override;

private:
    struct ShownCheckpoint {
        std::string note;  // that it took
        bool is_on_its_way = false;
    };

    // What the ledger thread knows of another node, while this one leads.
    struct Known {
        std::optional<std::uint64_t> applied_seq;
        std::chrono::steady_clock::time_point behind_since, active_at;
        std::array<ShownCheckpoint, std::tuple_size_v<CheckpointsForAll>> shown;
    };

    struct HeardReport {
        NodeReport report;
        std::chrono::steady_clock::time_point at;
    };

    void entered(const PeerAddress& peer) override;
    void left(NodeId node) override;
    void receive(NodeId from, PeerSubject subject, std::string bytes) override;
    void answer(NodeId from, PeerSubject subject, std::string question,
                std::function<void(std::string)> answered) override;

    void send(RaftMessage message);
    EdgeLeaseLinks edge_lease_links();
    void wait_for_holders(std::string_view workspace, Duration deadline,
                          std::function<void(Everywhere)> known);
    void report_if_due();
    void hear_report(NodeId from, std::string_view told);
    void judge_disks();
    void show_report(ClusterNode& node) const;
    bool decides(const RaftStatus& status);
    void give_up_silent_leaders();
    void stepped();
    void look_around();
    void know_format();
    void follow_ledger();
    void show_checkpoints();
    void show(NodeId node, std::size_t which, const std::string& checkpoint);
    void ask_for_log_key();
    std::string log_key_for(NodeId node) const;
    std::string base_for(NodeId node) const;
    Transferred begin_transfer(NodeId to);
    void publish_status();
    bool hears_leader_or_majority(const ClusterStatus& status) const;
    ClusterNode seen_node(const RaftMember& member, const ClusterStatus& status);
    void judge(const RaftMember& member, ClusterNode& node);
    Standing standing(const ClusterStatus& status) const;
    void tell_staleness(const ClusterStatus& status);
    std::uint32_t ticks_of(Duration time) const;

    boost::asio::io_context& context_;
    EventLog& log_;
    const Tables& tables_;
    Replica& replica_;
    const MemberSettings settings_;
    spdlog::logger& logger_;
    const std::function<void(const LogFault&)> on_fault_;
    MemberHooks hooks_;
    RaftCommitLog commit_log_;
    EdgeLeaseKeeper edge_leases_;
    EverywhereTimes everywhere_times_;
    ClockKeeper clocks_;
    ClockExchange clock_exchange_;
    LeaseExchange lease_exchange_;
    LeaseKeeper& leases_ = lease_exchange_.keeper();
    PeerDirectory peers_;
    StateTransfer states_;
    boost::asio::thread_pool readers_{1};  // of events and checkpoints, for others

    // The ledger thread's own.
    std::uint32_t seen_format_ = 0;
    std::map<NodeId, Known> known_;
    std::map<NodeId, HeardReport> reports_;
    NodeReport own_report_;
    std::chrono::steady_clock::time_point reported_at_{};
    DiskRoom disk_room_;
    bool is_disk_stalled_ = false;  // as the log has it
    std::chrono::steady_clock::time_point leads_since_{};
    std::uint32_t ticks_ = 0;
    bool asking_for_key_ = false;
    std::chrono::steady_clock::time_point key_asked_for_{};
    std::size_t asked_for_key_ = 0;   // how often
    std::function<void()> followed_;  // whom it is to be told that this node leads no more
    std::optional<StaleReason> stale_, told_stale_;  // now, and as the log has it
    std::chrono::steady_clock::time_point stale_since_{};

    LeaderQuestions questions_;
    std::atomic<std::size_t> checkpoints_waiting_{0};  // for `readers_`
    std::atomic<bool> leads_{false};
    std::atomic<bool> is_out_of_touch_{false}, is_member_{true};
    std::atomic<std::uint64_t> leader_{0};
    mutable std::mutex status_mutex_;
    ClusterStatus status_;  // guarded by it

    std::optional<PeerNetwork> network_;  // last: it calls the others until it is gone
};

}}  // namespace keyledger::replication
