#include "http/door/stale_horizon.hpp"

#include "ledger/log/read_watch.hpp"

#include <algorithm>
#include <functional>
#include <vector>

namespace keyledger { inline namespace http {
namespace {

// An event's time precedes its commit, and a lease can begin in between.
constexpr Duration stale_commit_slack = std::chrono::seconds(5);

// A cut-off node goes by the setting that it last saw, so earlier settings count too.
struct StaleTerm {
    std::string_view workspace{};
    Duration allowance{};
    Timestamp from{}, until{};
    std::uint64_t ended_seq = UINT64_MAX;

    bool is_unlimited() const { return allowance == Duration::max(); }
    // For a node whose last lease began by then. Its clock may be slow by one part in a thousand.
    Timestamp end_after(Timestamp last_lease) const {
        if (is_unlimited()) return Timestamp::max();
        return std::min(last_lease, until + stale_commit_slack) + allowance + (allowance / 1000);
    }
};

void add_stale_terms(std::vector<StaleTerm>& terms, const Tables& tables, const History& history,
                     const WorkspaceEntry& workspace, Timestamp now) {
    Duration allowance{};
    const auto take = [&](const WorkspaceState& state) {
        if (stale_allowance(state.document) == allowance) return;
        if (allowance != Duration::zero()) {
            terms.back().until = state.changed_at;
            terms.back().ended_seq = state.seq;
        }
        allowance = stale_allowance(state.document);
        if (allowance != Duration::zero())
            terms.push_back({workspace.slug, allowance, state.changed_at, now});
    };
    const ReadGuard reading = tables.read();
    const WorkspaceState& current = *workspace.state.load();
    const ReadWatch reads;
    if (current.revision > 1) history.workspace_at(workspace.slug, current.seq - 1, take);
    take(current);
    // A setting that can't be read may have been the longest.
    if (reads.has_failed())
        terms.push_back({workspace.slug, stale_for_max, {}, current.changed_at, current.seq});
}

bool may_hold_workspace(const Edges& edges, const EdgeRun& run, std::string_view slug) {
    const EdgeGroup* group = edges.find_group(run.group);
    return group == nullptr || group->has_workspace(slug) ||
           std::ranges::count(run.former_workspaces, slug) > 0;
}

// The leader can't tell an edge that has crashed from one that is cut off and still answers. With
// `staleFor`, one that stopped cleanly may have started again from its disk.
void add_forgotten_edges(StaleHorizon& horizon, const Tables& tables, const History& history,
                         const std::vector<StaleTerm>& terms, Timestamp now) {
    const auto edges = tables.edges();
    std::map<std::uint64_t, const EdgeRun*, std::greater<>> newest_first;
    const bool has_saved_feeds = !std::ranges::all_of(terms, &StaleTerm::is_unlimited);
    for (const auto& [id, run] : edges->ended)
        if ((has_saved_feeds || run.state == EdgeRunState::interrupted) &&
            edges->newest_run(id.edge) == &run)
            newest_first.emplace(run.seq, &run);
    const Duration longest =
        std::min(std::ranges::max(terms, {}, &StaleTerm::allowance).allowance, stale_for_max);
    for (const auto& [seq, run] : newest_first) {
        const std::optional<PastEvent> stop = history.event(seq);
        const Timestamp ended =
            stop ? std::min(now, stop->event.envelope.time + stale_commit_slack) : now;
        if (ended + longest + (longest / 1000) < now) break;
        const Timestamp heard = tables.edge_progress(run->id()).last_counted;
        Timestamp until = now;
        for (const StaleTerm& term : terms) {
            if (term.from > ended || (term.is_unlimited() && term.until < heard)) continue;
            if (term.is_unlimited() && run->state == EdgeRunState::stopped) continue;
            if (may_hold_workspace(*edges, *run, term.workspace))
                until = std::max(until, term.end_after(ended));
        }
        if (until > now) horizon.nodes.emplace(static_cast<NodeId>(run->edge), until);
    }
}

}  // namespace

MissedNodes missed_nodes(const Cluster& cluster, const Edges& edges,
                         const Cluster::Everywhere& reach) {
    if (reach.not_reached.empty()) return {};
    MissedNodes known, missed;
    for (const ClusterNode& node : cluster.status().nodes)
        known[node.node] = node.applied_seq.value_or(0);
    for (const auto& [edge, run] : edges.running) known[static_cast<NodeId>(edge)] = run.seq;
    for (const auto& [edge, status] : cluster.edge_statuses())
        if (status.applied_seq) known[static_cast<NodeId>(edge)] = *status.applied_seq;
    for (const NodeId node : reach.not_reached) missed[node] = known[node];
    return missed;
}

std::optional<StaleHorizon> stale_horizon(const Tables& tables, const History& history,
                                          std::string_view workspace, const MissedNodes& missed,
                                          Timestamp now) {
    std::vector<StaleTerm> terms;
    for (std::size_t i = 0; i < tables.workspaces().size(); ++i)
        if (workspace.empty() || tables.workspaces()[i].slug == workspace)
            add_stale_terms(terms, tables, history, tables.workspaces()[i], now);
    if (std::ranges::all_of(terms, &StaleTerm::is_unlimited)) return {};

    StaleHorizon horizon{.everywhere = now};
    for (const StaleTerm& term : terms) {
        const Timestamp end = term.end_after(now);
        if (end <= now) continue;
        if (!term.is_unlimited() || term.ended_seq == UINT64_MAX)
            horizon.everywhere = std::max(horizon.everywhere, end);
        for (const auto& [node, seq] : missed)
            if (seq < term.ended_seq) horizon.nodes[node] = std::max(horizon.nodes[node], end);
    }
    add_forgotten_edges(horizon, tables, history, terms, now);
    for (const auto& [node, until] : horizon.nodes)
        horizon.everywhere = std::max(horizon.everywhere, until);
    return horizon;
}

}}  // namespace keyledger::http
