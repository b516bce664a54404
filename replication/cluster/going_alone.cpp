#include "replication/cluster/going_alone.hpp"

#include "ledger/stored/event_codec.hpp"
#include "projections/replay/replay.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_tail.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

// A node keeps its id when it goes on as another cluster, and is then a second ledger beside this
// one: it counts as running, too.
bool is_of(const KnownCluster& cluster, const PeerHello& hello) {
    const std::string_view id = hello.cluster_id;
    return cluster.others.contains(static_cast<std::uint64_t>(hello.node)) ||
           (!cluster.cluster_id.empty() && id.substr(0, id.find(',')) == cluster.cluster_id);
}

}  // namespace

Result<KnownCluster, std::string> known_cluster(EventLog& log, std::string origin,
                                                Including which) {
    Tables tables;
    const RestoreResult read = must_rebuild(log) ? replay(log, tables, log.next_seq())
                                                 : restore(log, tables, Rebuild::never);
    if (auto problem = problem_of(read)) return std::move(*problem);
    KnownCluster known{std::move(origin), cluster_id(log).value_or(""), *tables.nodes()};
    // The newest members may be in the Raft log alone. A removal there may never have been
    // committed, and the node may still be a member: it does not count.
    for (const StoredEvent& stored : events_behind(log)) {
        const auto event = decode(stored.leaf, stored.personal);
        const auto* added = event ? get_if<NodeAdded>(&event->body) : nullptr;
        if (added) evolve(known.others, *added);
    }
    const std::uint64_t self = which == Including::others ? node_id(log).value_or(0) : 0;
    std::erase_if(known.others, [&](const auto& entry) {
        const auto& [id, node] = entry;
        return node.removed || id == self || (node.api.empty() && node.peer.empty());
    });
    return known;
}

Liveness liveness_of(const KnownCluster& cluster, const MemberSighting& seen) {
    if (seen.api == ApiAnswer::ready || seen.api == ApiAnswer::of_cluster) return Liveness::runs;
    switch (seen.peer.presence) {
        case PeerPresence::node:
            return is_of(cluster, seen.peer.hello) ? Liveness::runs : Liveness::replaced;
        case PeerPresence::guarded:
        case PeerPresence::silent:
            return Liveness::may_run;
        case PeerPresence::unreachable:
        case PeerPresence::absent:
        case PeerPresence::stranger:
            break;
    }
    return Liveness::unknown;
}

GoingAlone may_go_alone(const std::vector<Liveness>& others) {
    const Liveness most = others.empty() ? Liveness::replaced : *std::ranges::max_element(others);
    if (most >= Liveness::may_run) return GoingAlone::refused;
    return most == Liveness::unknown ? GoingAlone::if_others_are_gone : GoingAlone::allowed;
}

}}  // namespace keyledger::replication
