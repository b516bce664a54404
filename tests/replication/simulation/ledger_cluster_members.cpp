// The part of the cluster that says who its members are, and lets a stopped node go on without the
// others.

#include "ledger/values/ledger_format.hpp"
#include "projections/replay/replay.hpp"
#include "replication/cluster/membership.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/node_identity.hpp"
#include "tests/replication/simulation/ledger_cluster.hpp"
#include "tests/replication/simulation/ledger_node.hpp"
#include "tests/support/given.hpp"

#include <algorithm>

namespace keyledger {

namespace {

constexpr std::string_view first_cluster_id = "0123456789abcdef0123456789abcdef";

NodeAdded named(NodeId node) {
    const std::string id = std::to_string(static_cast<std::uint64_t>(node));
    return {.node = static_cast<std::uint64_t>(node),
            .peer = "node-" + id + ":7000",
            .api = "http://node-" + id + ":8000",
            .edge = false};
}

}  // namespace

void LedgerCluster::begin_events(EventLog& log, const std::vector<NodeId>& voters) {
    Tables tables;
    SeededRandom random(2);
    const TestClock clock(noon);
    BatchBuilder builder(log, tables, clock, random);
    builder.clear();
    std::vector<Submission> all{asked(RaiseFormat{}), asked(CreateWorkspace{document("acme")}),
                                asked(new_key(1))};
    for (const NodeId voter : voters) all.push_back(asked(AddNode{named(voter)}));
    for (const NodeId voter : voters)
        all.push_back(
            asked(RecordStart{{.node = static_cast<std::uint64_t>(voter),
                               .boot = 1,
                               .version = version_with_format("1", ledger_format_newest)}}));
    for (const Submission& submission : all)
        if (!builder.add(submission)) history_.violated("a first event was refused");
    if (const auto appended = log.append(builder.batch()); !appended)
        history_.violated(appended.error().what);
}

void LedgerCluster::identify(EventLog& log, NodeId node) {
    const Row cluster{Family::meta, std::string(cluster_id_row), std::string(first_cluster_id)};
    (void)log.change(
        {.erased = {}, .written = {row_of_node_id(static_cast<std::uint64_t>(node)), cluster}},
        Durability::synced);
}

PeerHello LedgerCluster::hello_of(const EventLog& log) {
    return {.format_min = ledger_format_oldest_written,
            .format_max = ledger_format_newest,
            .node = NodeId{node_id(log).value_or(0)},
            .cluster_id = cluster_id(log).value_or("")};
}

// The ledger is told first, and the engine's members follow it.
void LedgerCluster::propose_change(NodeId node, const MemberChange& change) {
    if (change.kind == ChangeKind::add_learner)
        submit(node, asked(AddNode{named(change.node)}), [](const Submitted&) {});
    if (change.kind == ChangeKind::remove)
        submit(node, asked(RemoveNode{static_cast<std::uint64_t>(change.node)}),
               [](const Submitted&) {});
}

void LedgerCluster::follow_ledger(Node& node) {
    if (!node.running->replica->may_decide()) return;
    RaftEngine& engine = node.running->replica->engine();
    const auto change =
        next_member_change(*node.running->tables.nodes(), engine.members(), engine.status().commit);
    if (change) (void)engine.propose_change(*change);
}

bool LedgerCluster::can_ask_member(NodeId id) const {
    const Node& node = at(id);
    return node.shown_members && std::ranges::any_of(*node.shown_members, [&](const auto& entry) {
               const NodeId other{entry.first};
               return other != id && !entry.second.removed && is_up(other) && !is_cut(id, other);
           });
}

// A node that runs shows itself in one of the ways that real ones do.
MemberSighting LedgerCluster::look_for(NodeId from, const MemberNode& member) {
    const auto there = std::ranges::find_if(
        nodes_, [&](const auto& entry) { return named(entry.first).peer == member.peer; });
    MemberSighting seen;
    if (there == nodes_.end() || is_cut(from, there->first)) return seen;
    if (!there->second.running) {
        seen.peer.presence = PeerPresence::absent;
        return seen;
    }
    switch (draw(time_.random(), 0, 5)) {
        case 0:
            seen.api = ApiAnswer::of_cluster;
            break;
        case 1:
            seen.peer.presence = PeerPresence::silent;
            break;
        case 2:
            seen.peer.presence = PeerPresence::guarded;
            break;
        default:
            seen.peer.presence = PeerPresence::node;
            seen.peer.hello = there->second.hello;
    }
    return seen;
}

GoingAlone LedgerCluster::ask_others(Node& node) {
    const auto known = known_cluster(*node.log, "", Including::others);
    if (!known) {
        history_.violated("a stopped ledger can't be read: " + known.error());
        return GoingAlone::refused;
    }
    const auto& cluster = *known;
    std::vector<Liveness> states;
    for (const auto& [id, member] : cluster.others)
        states.push_back(liveness_of(cluster, look_for(node.id, member)));
    return may_go_alone(states);
}

GoingAlone LedgerCluster::recover(NodeId id, OthersAre others) {
    Node& node = at(id);
    const std::size_t writes = node.log->writes();
    const bool asks = settings_.mutation != LedgerMutation::nobody_is_asked;
    const GoingAlone answer = asks ? ask_others(node) : GoingAlone::allowed;
    if (answer == GoingAlone::refused ||
        (answer == GoingAlone::if_others_are_gone && others == OthersAre::stopped)) {
        if (node.log->writes() != writes) history_.violated("a refused recovery wrote something");
        return answer;
    }
    if (const auto recovered = go_on_alone(node); !recovered) {
        history_.violated("a recovery failed: " + recovered.error().what);
        return answer;
    }
    if (node.log->next_seq() < node.checked) history_.violated("a recovery lost what was shown");
    // Only where the others are gone may there be another history.
    if (others == OthersAre::lost)
        node.own_history = std::make_unique<LedgerHistory>(history_.until(node.checked));
    start(id);
    return answer;
}

Result<void, LogFault> LedgerCluster::go_on_alone(Node& node) {
    Tables tables;
    const TestClock clock(wall(node));
    SeededRandom random(time_.random()());
    if (auto problem = problem_of(restore(*node.log, tables, Rebuild::if_needed)))
        return LogFault{std::move(*problem)};
    TRY(take_whole_raft_log(*node.log, tables));
    TRY(forget_cluster(*node.log));
    return found_if_none(*node.log, tables, clock, random);
}

}  // namespace keyledger
