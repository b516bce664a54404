// What a member of a cluster says of it, and of its own place there.

#include "replication/cluster/cluster_member.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {

namespace {

using Steady = std::chrono::steady_clock;

}  // namespace

// Another node, as the one that leads knows it. One that has a link counts as heard of when this
// node began to lead, since its first answer takes a moment.
void ClusterMember::judge(const RaftMember& member, ClusterNode& node) {
    const auto now = Steady::now();
    const auto since = [now](Steady::time_point then) {
        return std::chrono::duration_cast<Duration>(now - then);
    };
    Known& known = known_[member.node];
    // The engine resets this flag after each election timeout, to detect nodes that fell silent.
    const bool is_new = known.active_at == Steady::time_point();
    if (member.recently_active)
        known.active_at = now;
    else if (is_new && network_ && network_->is_linked(member.node))
        known.active_at = leads_since_;
    const bool was_heard = known.active_at != Steady::time_point();
    node.silent = since(was_heard ? known.active_at : leads_since_);
    node.live = was_heard && *node.silent <= 2 * settings_.lease.election_timeout;
    node.clock_ahead = clocks_.ahead(member.node);
    if (was_heard)
        node.since_contact = std::min(*node.silent, node.since_contact.value_or(*node.silent));
    if (!known.applied_seq) return;
    const bool is_behind = *known.applied_seq < tables_.applied();
    if (!is_behind || known.behind_since == Steady::time_point()) known.behind_since = now;
    node.applied_seq = known.applied_seq;
    // Who is not heard of may have lost what it showed.
    node.lag =
        node.live ? since(known.behind_since) : std::max(since(known.behind_since), *node.silent);
}

// What this node knows of its own place, where `status` has its members.
Standing ClusterMember::standing(const ClusterStatus& status) const {
    const NodeId leader = replica_.engine().status().leader;
    const bool leads_raft = leader == status.self;
    Standing standing{.is_member = status.is_member,
                      .votes = false,
                      .is_clock_off = clocks_.is_off() || (is_refused_ && !leads_raft),
                      .knows_leader = leader != no_node,
                      .reaches_leader = leads_raft};
    for (const ClusterNode& node : status.nodes) {
        if (node.node == leader && node.is_linked) standing.reaches_leader = true;
        if (node.role == NodeRole::learner) continue;
        ++standing.voters;
        standing.voters_reached += node.is_linked ? 1 : 0;
        standing.votes = standing.votes || node.node == status.self;
    }
    return standing;
}

void ClusterMember::publish_status() {
    const RaftStatus raft = replica_.engine().status();
    const auto formats = tables_.formats();
    ClusterStatus status{.cluster_id = settings_.cluster_id,
                         .self = NodeId{settings_.self.node},
                         .leader = raft.leader,
                         .term = raft.term,
                         .format = formats->agreed,
                         .states_sent = states_sent_,
                         .states_taken = states_taken_,
                         .stranger = {},
                         .nodes = {}};
    const std::vector<RaftMember> members = replica_.engine().members();
    // A node that no longer stands for election, or never did, would keep naming its last leader.
    const bool votes = std::ranges::any_of(members, [&](const RaftMember& member) {
        return member.node == status.self && !member.is_learner;
    });
    const bool hears_leader = Cluster::is_current();
    const bool turned_away = network_ && network_->is_turned_away();
    if (!hears_leader && (!votes || turned_away)) status.leader = no_node;
    // Whoever was elected just now, or by a clock that is off, decides nothing.
    if (raft.leader == status.self && !leads()) status.leader = no_node;
    status.is_member = hears_leader || !turned_away;
    for (const RaftMember& member : members) status.nodes.push_back(seen_node(member, status));
    if (auto stranger = network_ ? network_->stranger() : std::nullopt)
        status.stranger =
            ClusterStatus::Stranger{.node = stranger->node, .peer = std::move(stranger->address)};
    const Standing now = standing(status);
    status.voters = now.voters;
    status.voters_reached = now.voters_reached;
    if (!hears_leader) status.stale = stale_reason(now);
    tell_staleness(status);
    const std::scoped_lock lock(status_mutex_);
    if (status_.is_member && !status.is_member)
        logger_.error(
            "removed_from_cluster what=\"this node was removed from its cluster: to rejoin, stop "
            "it, move its data directory away and start with --join\"");
    status_ = std::move(status);
}

ClusterNode ClusterMember::seen_node(const RaftMember& member, const ClusterStatus& status) {
    ClusterNode node;
    node.node = member.node;
    node.format = tables_.formats()->of(static_cast<std::uint64_t>(member.node));
    const auto named = seen_nodes_ ? seen_nodes_->find(static_cast<std::uint64_t>(member.node))
                                   : MemberNodes::const_iterator();
    if (seen_nodes_ && named != seen_nodes_->end()) {
        node.api = named->second.api;
        node.peer = named->second.peer;
        node.edge = named->second.edge;
    }
    node.role = member.is_learner              ? NodeRole::learner
                : member.node == status.leader ? NodeRole::leader
                                               : NodeRole::follower;
    if (member.node == status.self) {
        node.live = node.is_linked = true;
        node.applied_seq = tables_.applied();
        node.lag = node.silent = node.since_contact = Duration::zero();
        node.report = own_report_;
        return node;
    }
    show_report(node);
    if (network_) {
        node.is_linked = network_->is_linked(member.node);
        node.link_problem = network_->problem_with(member.node);
        // `--peer-at` may say another address than the ledger.
        const bool is_named = seen_nodes_ && named != seen_nodes_->end();
        if (is_named && !node.link_problem.empty())
            if (const std::string& dialled = address_of(member.node, named->second);
                dialled != node.peer)
                node.link_problem += " (tried at " + dialled + ")";
    }
    if (leads()) judge(member, node);
    return node;
}

// Once it has lasted: each start and each election begins with a moment without a lease.
void ClusterMember::tell_staleness(const ClusterStatus& status) {
    const auto now = Steady::now();
    if (std::exchange(stale_, status.stale) != status.stale) stale_since_ = now;
    if (stale_ == told_stale_) return;
    if (!stale_) {
        logger_.info("checks_answered_again");
    } else if (now - stale_since_ < 2 * settings_.lease.length()) {
        return;
    } else {
        logger_.warn("checks_refused reason={} voters={} voters_reached={}", to_text(*stale_),
                     status.voters, status.voters_reached);
    }
    told_stale_ = stale_;
}

ClusterStatus ClusterMember::status() const {
    const std::scoped_lock lock(status_mutex_);
    return status_;
}

bool ClusterMember::is_member() const {
    const std::scoped_lock lock(status_mutex_);
    return status_.is_member;
}

}}  // namespace keyledger::replication
