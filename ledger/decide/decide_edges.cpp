#include "ledger/decide/decide_edges.hpp"

#include "ledger/decide/decide_nodes.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

Result<const EdgeGroup*> group_to_change(const Circumstances& given, const EdgeGroupId& id) {
    const EdgeGroup* group = given.state.edges().find_group(id);
    if (!group) return Rejection{Refusal::edge_group_not_found};
    const auto& if_match = given.submission.if_match;
    if (if_match && *if_match != group->revision) return Rejection{Refusal::stale_revision};
    return group;
}

EdgeGroupSet settings_of_group(const EdgeGroup& group) {
    return {group.id, group.name, group.workspaces, group.disclose, group.token, group.older_token};
}

Result<Decision> set_group(const Circumstances& given, EdgeGroupSet set) {
    for (const std::string& slug : set.workspaces) {
        if (slug == system_slug) return Rejection{Refusal::edge_group_has_system, "/workspaces"};
        TRY(workspace_of(given, slug));
    }
    std::ranges::sort(set.workspaces);
    assert(is_well_formed(set) && !set.removes());
    Decision decision;
    for (const auto& [id, group] : given.state.edges().groups) {
        if (id == set.group && settings_of_group(group) == set) return decision;
        // Metrics identify a group by its name.
        if (id != set.group && group.name == set.name)
            return Rejection{Refusal::edge_group_name_taken, "/name", {set.name}};
    }
    decision.events.push_back(on_ledger_stream(std::move(set)));
    return decision;
}

Draft gap_of_run(const Circumstances& given, const EdgeRun& run, Timestamp until) {
    const Timestamp counted = given.state.ledger_state().edge_progress(run.id()).last_counted;
    return on_ledger_stream(UsageGap{
        .node = run.edge, .boot = run.boot, .from = counted - counted_late_max, .until = until});
}

Draft interruption_of(const EdgeRun& run) {
    return on_ledger_stream(EdgeStopped{.edge = run.edge, .boot = run.boot, .clean = false});
}

bool answers_without_lease(const LedgerView& state, const EdgeRun& run) {
    const EdgeGroup* group = state.edges().find_group(run.group);
    return group && std::ranges::any_of(group->workspaces, [&](const std::string& slug) {
               const WorkspaceState* workspace = state.workspace(slug);
               return workspace && workspace->document.on_stale == OnStale::serve;
           });
}

bool is_number_taken(const LedgerView& state, const EdgeStarted& start) {
    if (const EdgeRun* run = state.edges().newest_run(start.edge))
        return run->public_key != start.public_key;
    return state.nodes().contains(start.edge) || state.ledger_state().last_run(start.edge);
}

}  // namespace

const EdgeGroup* group_of_token(const Edges& edges, const Authority* caller, const Digest& digest) {
    if (digest == no_group_token || (caller && !caller->reaches(system_slug))) return nullptr;
    for (const auto& [id, group] : edges.groups)
        if (group.token == digest || (group.older_token && group.older_token->digest == digest))
            return &group;
    return nullptr;
}

// The ended token stays as the previous one, so that a second report recognizes it.
EdgeGroupSet end_group_tokens(const EdgeGroup& group, bool ends_current, Timestamp now) {
    EdgeGroupSet set = settings_of_group(group);
    if (ends_current)
        set.older_token = OlderEdgeToken{std::exchange(set.token, no_group_token), now};
    else if (set.older_token)
        set.older_token->valid_until = now;
    return set;
}

Result<Decision> decision_on(const Circumstances& given, const CreateEdgeGroup& command) {
    if (given.state.edges().groups.size() >= edge_groups_max)
        return Rejection{Refusal::too_many_edge_groups, "", {std::to_string(edge_groups_max)}};
    return set_group(given, command.group);
}

Result<Decision> decision_on(const Circumstances& given, const ChangeEdgeGroup& command) {
    const EdgeGroup& group = *TRY(group_to_change(given, command.group));
    EdgeGroupSet set = settings_of_group(group);
    if (command.name) set.name = *command.name;
    if (command.workspaces) set.workspaces = *command.workspaces;
    if (command.disclose) set.disclose = *command.disclose;
    if (command.token) {
        set.token = *command.token;
        const auto& older = group.older_token;
        // With one token there is room for the new one, so nothing has to end early.
        const bool has_two = older && given.now < older->valid_until;
        if (command.grace == Duration::zero() || group.token == no_group_token) {
            set.older_token.reset();
        } else if (!has_two || command.ends != ChangeEdgeGroup::Ends::current) {
            if (has_two && !command.ends)
                return Rejection{Refusal::grace_unfinished, "", {to_rfc3339(older->valid_until)}};
            set.older_token = {group.token, given.now + command.grace};
        }
    }
    return set_group(given, std::move(set));
}

Result<Decision> decision_on(const Circumstances& given, const RemoveEdgeGroup& command) {
    const EdgeGroup& group = *TRY(group_to_change(given, command.group));
    Decision decision;
    decision.events.push_back(
        on_ledger_stream(EdgeGroupSet{.group = group.id, .name = group.name}));
    for (const auto& [edge, run] : given.state.edges().running) {
        if (run.group != group.id) continue;
        decision.events.push_back(gap_of_run(given, run, given.now + answers_on_max));
        decision.events.push_back(interruption_of(run));
    }
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const StartEdge& command) {
    const EdgeStarted& start = command.start;
    const Edges& edges = given.state.edges();
    if (!edges.find_group(start.group)) return Rejection{Refusal::edge_group_not_found};
    if (!is_well_formed(start) || is_number_taken(given.state, start))
        return Rejection{Refusal::edge_refused};
    const EdgeRun* last = edges.newest_run(start.edge);
    const bool is_running = last && last->state == EdgeRunState::running;
    Decision decision;
    if (is_running && last->boot == start.boot && last->group == start.group) return decision;
    if (last && last->boot >= start.boot) return Rejection{Refusal::edge_run_ended};
    if (format_in_version(start.version) < given.state.formats().agreed)
        return Rejection{Refusal::node_too_old};
    if (!is_running && edges.running.size() >= running_edges_max)
        return Rejection{Refusal::too_many_edges, "", {std::to_string(running_edges_max)}};
    // A forgotten edge may have gone on answering after the end of its first gap.
    if (is_running || (last && last->state == EdgeRunState::interrupted &&
                       answers_without_lease(given.state, *last))) {
        // If the new run claims to be older than the last one's reports, its clock was wrong.
        const Timestamp began = edges.beginning_of(start, given.now);
        const bool is_later =
            began > given.state.ledger_state().edge_progress(last->id()).last_counted;
        decision.events.push_back(gap_of_run(given, *last, is_later ? began : given.now));
    }
    if (is_running) decision.events.push_back(interruption_of(*last));
    decision.events.push_back(on_ledger_stream(start));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const StopEdge& command) {
    Decision decision;
    if (!given.state.edges().find_running({command.edge, command.boot})) return decision;
    decision.events.push_back(
        on_ledger_stream(EdgeStopped{.edge = command.edge, .boot = command.boot, .clean = true}));
    return decision;
}

Result<Decision> decision_on(const Circumstances& given, const ForgetEdge& command) {
    Decision decision;
    if (const EdgeRun* run = given.state.edges().find_running({command.edge, command.boot})) {
        decision.events.push_back(gap_of_run(given, *run, given.now));
        decision.events.push_back(interruption_of(*run));
    } else if (given.authority) {
        if (command.boot == 0 || given.state.edges().running.contains(command.edge))
            return Rejection{Refusal::edge_not_found};
        // The run has ended already. The operator confirms that the edge holds no data any more.
        decision.events.push_back(on_ledger_stream(
            ErasureFinished{.node = command.edge, .until = given.state.retention().erased_until}));
    }
    return decision;
}

}}  // namespace keyledger::ledger
