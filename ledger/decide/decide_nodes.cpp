#include "ledger/decide/decide_nodes.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace ledger {
namespace {

bool is_member(const MemberNodes::value_type& node) {
    return !node.second.removed;
}

bool has_place_for(const NodeAdded& added, const MemberNodes& nodes) {
    std::size_t members = 0, edges = 0;
    for (const auto& [id, node] : nodes) {
        if (node.removed) continue;
        members += 1;
        if (node.edge) edges += 1;
    }
    return members < member_nodes_max + (added.edge ? 0 : std::min(edges, spare_voter_places));
}

// What was counted in a run after the last that it told of may be gone, and what it counts until
// then.
Draft gap_after(const Circumstances& given, std::uint64_t node, const NodeRun& run,
                Timestamp until) {
    return on_ledger_stream(
        UsageGap{.node = node,
                 .boot = run.boot,
                 .from = std::min(run.last_counted - counted_late_max, given.now),
                 .until = until});
}

// A light edge may send anything.
bool are_sound_settings(const std::vector<NodeSetting>& settings) {
    const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
    std::size_t bytes = 0;
    std::string_view previous;
    for (const auto& [name, value] : settings) {
        if (!is_name(name) || name <= previous || !std::ranges::all_of(value, is_printable))
            return false;
        previous = name;
        bytes += value.size();
    }
    return settings.size() <= node_settings_max && bytes <= node_setting_values_bytes_max;
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const AddNode& command) {
    NodeAdded added = command.added;
    const MemberNodes& nodes = given.state.nodes();
    if (command.format && *command.format < given.state.formats().agreed)
        return Rejection(Refusal::node_too_old);
    const auto known = nodes.find(added.node);
    if (known == nodes.end()) {
        if (!has_place_for(added, nodes)) return Rejection(Refusal::too_many_nodes);
    } else if (known->second.removed) {
        return Rejection(Refusal::node_was_removed);
    } else {
        // Who adds a node again, as an administrator may, does not know it.
        if (added.cosigner.empty()) added.cosigner = known->second.cosigner;
        // Whether a node that runs is an edge, nobody knows but itself.
        if (given.authority && given.state.ledger_state().open_run(added.node))
            added.edge = known->second.edge;
        if (known->second == member_as(added)) return Decision{};
    }
    Decision decision;
    decision.events.push_back(on_ledger_stream(std::move(added)));
    return decision;
}

bool can_decide_without(std::uint64_t node, const std::vector<SeenVoter>& voters,
                        const MemberNodes& nodes) {
    if (std::ranges::find(voters, node, &SeenVoter::node) == voters.end()) return true;
    std::size_t stay = 0, there = 0;
    for (const SeenVoter& voter : voters) {
        // Who was removed just now may vote a moment longer.
        const auto known = nodes.find(voter.node);
        if (voter.node == node || (known != nodes.end() && known->second.removed)) continue;
        stay += 1;
        if (voter.there) there += 1;
    }
    return there > stay / 2;
}

Result<Decision> decision_on(const Circumstances& given, const RemoveNode& command) {
    const MemberNodes& nodes = given.state.nodes();
    const auto known = nodes.find(command.node);
    if (known == nodes.end() || known->second.removed) return Rejection(Refusal::node_not_found);
    const bool others_vote = std::ranges::any_of(nodes, [&](const MemberNodes::value_type& node) {
        return is_member(node) && node.first != command.node && !node.second.edge;
    });
    // A node that takes no others has not said its name.
    const bool one_without_name = std::ranges::any_of(command.voters, [&](const SeenVoter& voter) {
        return voter.node != command.node && !nodes.contains(voter.node);
    });
    if (!others_vote && !one_without_name) return Rejection(Refusal::last_voting_node);
    if (!can_decide_without(command.node, command.voters, nodes))
        return Rejection(Refusal::voters_missing);
    Decision decision;
    decision.events.push_back(on_ledger_stream(NodeRemoved{command.node}));
    if (const auto run = given.state.ledger_state().open_run(command.node)) {
        decision.events.push_back(gap_after(given, command.node, *run, given.now + answers_on_max));
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const RecordStart& command) {
    const LedgerStarted& start = command.start;
    auto last = given.state.ledger_state().last_run(start.node);
    Decision decision;
    // It is said again where nobody knew what had come of it: perhaps after its stop.
    if (last && last->boot >= start.boot) return decision;
    // One that died before it could be told of may have answered checks too.
    const bool misses_one = last && last->stopped && last->boot + 1 < start.boot;
    if (misses_one) last->boot = start.boot - 1;
    if (last && (!last->stopped || misses_one))
        decision.events.push_back(gap_after(given, start.node, *last, given.now));
    decision.events.push_back(on_ledger_stream(start));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const RecordStop& command) {
    const auto run = given.state.ledger_state().open_run(command.stop.node);
    Decision decision;
    if (!run || run->boot != command.stop.boot) return decision;
    decision.events.push_back(on_ledger_stream(command.stop));
    return decision;
}

Result<Decision> decision_on(const Circumstances&, const RecordSettings& command) {
    if (!are_sound_settings(command.stated.settings)) return Rejection{Refusal::edge_refused};
    Decision decision;
    decision.events.push_back(on_ledger_stream(command.stated));
    return decision;
}

// decide() asks require_format() whether the nodes and light edges must read the event first.
Result<Decision> decision_on(const Circumstances& given, const RaiseFormat& command) {
    const FormatRaised raised{std::max(command.format, ledger_format_oldest_written)};
    Decision decision;
    if (given.state.formats().agreed < raised.format())
        decision.events.push_back(on_ledger_stream(raised));
    return decision;
}

}}  // namespace keyledger::ledger
