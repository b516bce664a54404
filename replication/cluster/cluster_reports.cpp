// What the members of a cluster tell each other of themselves, and which disks a change must fit
// on.

#include "replication/cluster/cluster_member.hpp"

#include <chrono>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::chrono::seconds reported_every{1};

}  // namespace

// At once when the disk has another level.
void ClusterMember::report_if_due() {
    const auto now = Steady::now();
    const bool is_due = now >= reported_at_ + reported_every;
    if (!is_due && hooks_.disk().level == own_report_.disk.level) return;
    reported_at_ = now;
    own_report_ = hooks_.report();
    if (!network_) return;
    const std::string told = encode_report(own_report_);
    for (const auto& [id, node] : *seen_nodes_)
        if (!node.removed && id != settings_.self.node)
            network_->say(NodeId{id}, PeerSubject::report, told);
}

void ClusterMember::hear_report(NodeId from, std::string_view told) {
    if (auto report = decode_report(told)) reports_[from] = {std::move(*report), Steady::now()};
}

void ClusterMember::show_report(ClusterNode& node) const {
    const auto heard = reports_.find(node.node);
    if (heard == reports_.end()) return;
    node.report = heard->second.report;
    node.since_contact = std::chrono::duration_cast<Duration>(Steady::now() - heard->second.at);
}

// Voters can't refuse what is committed. So nothing new is created once a majority would need a
// disk that is nearly full, or if the leader's own is. Older versions report no disk: theirs count
// as having room.
void ClusterMember::judge_disks() {
    const NodeId self{settings_.self.node};
    const DiskSpace own = hooks_.disk();
    const auto disk_of = [&](NodeId node) {
        if (node == self) return own;
        const auto heard = reports_.find(node);
        return heard == reports_.end() ? DiskSpace{} : heard->second.report.disk;
    };
    const std::vector<NodeId>& voters = replica_.members().voters;
    std::vector<DiskSpace> reachable;
    for (const NodeId voter : voters)
        if (voter == self || (network_ && network_->is_linked(voter)))
            reachable.push_back(disk_of(voter));
    const DiskSpace needed = fullest_needed(std::move(reachable), voters.size());
    const DiskSpace leader = disk_of(replica_.engine().status().leader);
    disk_room_ = {.own = own.level, .needed = leader.level > needed.level ? leader : needed};
}

}}  // namespace keyledger::replication
