#pragma once
// What goes wrong in the life of a cluster, drawn from its seed: the same for engines alone and for
// whole ledgers.

#include "replication/raft/raft_types.hpp"
#include "tests/replication/simulation/endured.hpp"
#include "tests/support/randomness.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

namespace keyledger {

template <class SimulatedCluster>
class RandomFaults {
public:
    // `cluster` outlives it. Where members change, there are never fewer voters than `voters`.
    RandomFaults(SimulatedCluster& cluster, std::uint64_t voters, bool members_change)
        : cluster_(cluster), voters_(voters), members_change_(members_change) {}

    // A second from now the first thing fails.
    void begin() {
        lossy_ = pick(3) == 0 ? 150 : 10;
        cluster_.set_lost_per_mille(lossy_);
        pause_ = pick(2) == 0 ? 300 : 3000;
        cluster_.time().after(Millis(1000), [this] { fail(); });
    }

    // Nothing fails any more, and all is mended and up.
    void end() {
        ended_ = true;
        cluster_.mend();
        start_all();
    }

    Endured endured() const {
        Endured endured{.time = cluster_.time().now(), .faults = counts_};
        endured.faults["lost messages"] = cluster_.messages_lost();
        return endured;
    }

private:
    int pick(int count) { return draw(cluster_.time().random(), 0, count - 1); }
    NodeId any_of(const std::vector<NodeId>& nodes) {
        return nodes[static_cast<std::size_t>(pick(static_cast<int>(nodes.size())))];
    }
    void count(std::string_view fault) { counts_[fault] += 1; }

    void start_all() {
        for (const NodeId node : cluster_.nodes())
            if (!cluster_.is_up(node)) cluster_.start(node);
    }

    void fail() {
        if (ended_) return;
        const NodeId node = any_of(cluster_.nodes()), other = any_of(cluster_.nodes());
        switch (pick(members_change_ ? 14 : 12)) {
            case 0:
                count("crashes");
                cluster_.crash(node);
                break;
            case 1:
                start_all();
                break;
            case 2:
                count("ways cut");
                cluster_.cut(node, other);
                break;
            case 3:
                count("nodes cut off");
                cluster_.isolate(node);
                break;
            case 4:
                cluster_.mend();
                cluster_.set_lost_per_mille(lossy_);
                break;
            case 5:
                count("leader transfers");
                if (cluster_.is_up(node)) (void)cluster_.transfer(node, other);
                break;
            case 6:
                count("stalled disks");
                cluster_.stall(node, Millis(pick(3000)));
                break;
            case 7:
                count("restarts");
                cluster_.crash(node);
                cluster_.start(node);
                break;
            case 8:
                // Ledgers cut theirs short by themselves.
                if constexpr (requires { cluster_.compact(node); }) {
                    count("logs cut short");
                    cluster_.compact(node);
                } else if (pick(3) == 0) {
                    count("slow links");
                    cluster_.slow_link(node, Millis(50 + pick(1000)));
                } else {
                    slow_down_disks(node);
                }
                break;
            case 9:
                set_clock(node);
                break;
            case 10:
                if (pick(4) != 0) break;  // or there would be little life between them
                count("power cuts everywhere");
                cut_power();
                break;
            case 11:
                if (pick(2) == 0) cut_power_in_election(node);
                break;
            default:
                change_members();
        }
        cluster_.time().after(Millis(30 + pick(pause_)), [this] { fail(); });
    }

    void slow_down_disks(NodeId node) {
        const Millis delay(50 + pick(pick(2) == 0 ? 500 : 4950));
        const int kind = pick(4);
        count(kind == 0 ? "slow writes" : kind == 1 ? "slow syncs everywhere" : "slow syncs");
        if (kind == 0) return cluster_.slow_writes(node, delay);
        for (const NodeId one : kind == 1 ? cluster_.nodes() : std::vector{node})
            cluster_.slow_disk(one, delay);
    }

    // What was on its way is gone when the power returns.
    void cut_power() {
        if (ended_) return;
        for (const NodeId node : cluster_.nodes()) cluster_.crash(node);
        cluster_.time().after(Millis(300), [this] { start_all(); });
    }

    // The power fails while the successor stands, or just after it has won.
    void cut_power_in_election(NodeId successor) {
        const auto leader = cluster_.leader();
        if (!leader) return;
        count("power cuts in elections");
        if constexpr (requires { cluster_.slow_disk(successor, Millis(0)); })
            cluster_.slow_disk(successor, Millis(100));
        (void)cluster_.transfer(*leader, successor);
        cluster_.time().after(Millis(10 + pick(pick(2) == 0 ? 50 : 250)), [this] { cut_power(); });
    }

    // Of ledgers alone: engines have none.
    void set_clock(NodeId node) {
        if constexpr (requires { cluster_.set_clock(node, Millis(0)); }) {
            constexpr Millis hour{3'600'000};
            const Millis off[] = {Millis(0), hour, -hour, Millis(3000 + pick(60'000))};
            if (cluster_.set_clock(node, off[pick(4)])) count("clocks set");
        }
    }

    void change_members() {
        const auto leader = cluster_.leader();
        if (!leader) return;
        count("changes of members");
        std::vector<NodeId> voters, learners;
        for (const RaftMember& member : cluster_.members(*leader))
            (member.is_learner ? learners : voters).push_back(member.node);
        if (!learners.empty() && pick(2) == 0) {
            propose({ChangeKind::add_voter, learners.front()}, *leader);
        } else if (voters.size() > voters_) {
            // Never the leader: who goes hears nothing of it, and keeps calling.
            std::erase(voters, *leader);
            propose({ChangeKind::remove, any_of(voters)}, *leader);
        } else if (learners.size() < 2) {
            const NodeId joining{voters_ + ++joined_};
            cluster_.add_joining(joining);
            propose({ChangeKind::add_learner, joining}, *leader);
        }
    }

    void propose(const MemberChange& change, NodeId leader) {
        (void)cluster_.propose_change(leader, change);
    }

    SimulatedCluster& cluster_;
    std::uint64_t voters_;
    bool members_change_;
    std::map<std::string_view, std::uint64_t> counts_;
    unsigned lossy_ = 0;
    int pause_ = 0;
    std::uint64_t joined_ = 0;
    bool ended_ = false;
};

}  // namespace keyledger
