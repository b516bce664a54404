#include "replication/leases/edge_books.hpp"

#include "ledger/rules/workspace.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

constexpr NodeId book_keeper{std::numeric_limits<std::uint64_t>::max()};
// No running edge reaches this seq. It is the head of a removed group, so that every change waits
// out that group's leases, and the position of a run that answers no more, so that none waits.
constexpr std::uint64_t end_of_feed = std::numeric_limits<std::uint64_t>::max();

// The moves of a head are kept only to tell how far an edge lags.
constexpr std::chrono::milliseconds moves_merged_within{100};
constexpr std::size_t moves_kept = 6000;

}  // namespace

void EdgeBooks::know(std::shared_ptr<const Edges> edges, BootTime now) {
    if (edges == edges_ && now < next_drop_) return;
    take_runs(*edges, now);
    edges_ = std::move(edges);
    drop_ended_runs(now);
    tell_holders(now);
}

void EdgeBooks::add_run(const EdgeRun& run, BootTime now) {
    if (!groups_.contains(run.group)) {
        Group group{.book = LeaseBook(book_keeper, settings_), .number = holders_made_};
        if (leads_since_) group.book.lead({}, *leads_since_);
        groups_.emplace(run.group, std::move(group));
    }
    const auto [found, is_new] = runs_.try_emplace(run.id());
    if (is_new) {
        found->second = {.group = run.group, .holder = NodeId{++holders_made_}, .heard_at = now};
        edge_of_holder_[found->second.holder] = run.edge;
    }
}

// A run that was forgotten, replaced or removed with its group may still answer checks. No leader
// grants it a lease that it asked for after that event, so it counts for one more lease length.
void EdgeBooks::take_runs(const Edges& edges, BootTime now) {
    for (const auto& [edge, run] : edges.running) add_run(run, now);
    for (const auto& [id, run] : edges.ended)
        if (run.state == EdgeRunState::interrupted && !edges_->ended.contains(id))
            add_run(run, now);
    for (auto& [id, run] : runs_) {
        const EdgeRun* known = edges.find_run(id);
        if (known) run.former = known->former_workspaces;
        if (run.counts_until || edges.find_running(id)) continue;
        const bool has_stopped = known && known->state == EdgeRunState::stopped;
        run.counts_until = has_stopped ? now : now + settings_.length_at_most();
    }
}

void EdgeBooks::drop_ended_runs(BootTime now) {
    next_drop_ = BootTime::max();
    for (auto place = runs_.begin(); place != runs_.end();) {
        const Run& run = place->second;
        if (const BootTime until = run.counts_until.value_or(BootTime::max()); now < until) {
            next_drop_ = std::min(next_drop_, until);
            ++place;
            continue;
        }
        groups_.at(run.group).book.applied(run.holder, end_of_feed, now);
        edge_of_holder_.erase(run.holder);
        place = runs_.erase(place);
    }
}

void EdgeBooks::tell_holders(BootTime now) {
    std::map<EdgeGroupId, Members> holders;
    for (const auto& [id, run] : runs_) holders[run.group].learners.push_back(run.holder);
    std::erase_if(groups_, [&](const auto& group) { return !holders.contains(group.first); });
    for (auto& [id, group] : groups_) {
        group.book.know(holders.at(id), now);
        if (!edges_->find_group(id)) know_head(id, end_of_feed, now);
        group.former.clear();
    }
    for (const auto& [id, run] : runs_)
        groups_.at(run.group).former.insert(run.former.begin(), run.former.end());
}

void EdgeBooks::know_head(const EdgeGroupId& id, std::uint64_t seq, BootTime now) {
    const auto found = groups_.find(id);
    if (found == groups_.end() || seq <= found->second.head) return;
    Group& group = found->second;
    group.head = seq;
    group.book.applied(book_keeper, seq, now);
    if (group.moves.empty() || now >= group.moves.back().at + moves_merged_within)
        group.moves.push_back({.at = now});
    group.moves.back().seq = seq;
    if (group.moves.size() > moves_kept) group.moves.pop_front();
}

void EdgeBooks::know_stale_for(const std::function<Duration(const EdgeGroup&)>& stale_for_of) {
    for (auto& [id, group] : groups_)
        if (const EdgeGroup* known = edges_->find_group(id)) group.stale_for = stale_for_of(*known);
    for (auto& [id, run] : runs_)
        run.stale_for = std::max(run.stale_for, groups_.at(run.group).stale_for);
}

void EdgeBooks::lead(BootTime now) {
    leads_since_ = now;
    for (auto& [id, group] : groups_) group.book.lead({}, now);
    for (auto& [id, run] : runs_) {
        run.heard_at = now;
        run.applied.reset();
        run.unleased_since.reset();
    }
}

void EdgeBooks::follow() {
    leads_since_.reset();
    for (auto& [id, group] : groups_) group.book.follow();
}

void EdgeBooks::hear(const EdgeRunId& id, const EdgeAsk& ask, std::uint64_t ticket, BootTime now) {
    const auto found = runs_.find(id);
    if (found == runs_.end()) return;
    Run& run = found->second;
    Group& group = groups_.at(run.group);
    // A grant proves nothing: the edge may not get it, or may not trust the key that signed it.
    if (ask.step == LeaseStep::renew && !ask.is_urgent)
        run.unleased_since.reset();
    else if (!run.unleased_since || now - run.heard_at > settings_.length())
        run.unleased_since = now;
    if (ask.reached.seq >= group.head) run.stale_for = group.stale_for;
    run.heard_at = now;
    run.applied = std::max(run.applied.value_or(0), ask.reached.seq);
    run.round_trip = ask.round_trip;
    run.recorded_until = ask.recorded_until;
    LeaseBook& book = group.book;
    book.applied(run.holder, returns_lease(ask.step) ? end_of_feed : ask.reached.seq, now);
    book.measured(run.holder, ask.round_trip, now);
    if (wants_lease(ask.step) && !run.counts_until) book.ask(run.holder, ticket, now);
}

EdgeBooks::Round EdgeBooks::begin_round() {
    Round round;
    for (auto& [id, group] : groups_)
        if (const auto number = group.book.begin_round())
            round[id] = {.book = group.number, .round = *number};
    return round;
}

std::set<std::uint64_t> EdgeBooks::confirm(const Round& round) {
    std::set<std::uint64_t> tickets;
    for (const auto& [id, begun] : round) {
        const auto found = groups_.find(id);
        if (found == groups_.end() || found->second.number != begun.book) continue;
        for (const LeaseGrant& grant : found->second.book.confirm(begun.round, found->second.head))
            tickets.insert(grant.nonce);
    }
    return tickets;
}

LeaseVerdict EdgeBooks::verdict(const EdgeRunId& id, bool is_confirmed) const {
    if (!edges_->find_running(id)) return LeaseVerdict::run_ended;
    if (is_confirmed) return LeaseVerdict::granted;
    const Run& run = runs_.at(id);
    const bool is_slow = groups_.at(run.group).book.is_slow(run.holder);
    return is_slow ? LeaseVerdict::slow : LeaseVerdict::not_granted;
}

EdgeWait EdgeBooks::begin_wait(std::string_view workspace, BootTime now) {
    EdgeWait wait;
    for (auto& [id, group] : groups_) {
        const EdgeGroup* known = edges_->find_group(id);
        const bool may_hold_it = !known || workspace.empty() || workspace == system_slug ||
                                 known->has_workspace(workspace) ||
                                 group.former.contains(workspace);
        if (!may_hold_it) continue;
        group.book.awaited(now);
        const Reach reach = group.book.reach(group.head, now);
        if (!reach.not_reached.empty()) wait.push_back({id, group.head, reach.at_latest});
    }
    return wait;
}

void EdgeBooks::settle(BootTime now) {
    for (auto& [id, group] : groups_) group.everywhere = group.book.everywhere_through(now);
}

bool EdgeBooks::is_over(const EdgeWait& wait, BootTime now) const {
    return std::ranges::all_of(wait, [this, now](const AwaitedGroup& awaited) {
        const auto group = groups_.find(awaited.group);
        return group == groups_.end() || awaited.at_latest <= now ||
               awaited.seq <= group->second.everywhere;
    });
}

Reach EdgeBooks::reach(const EdgeWait& wait, BootTime now) const {
    Reach all;
    std::set<NodeId> edges;
    for (const AwaitedGroup& awaited : wait) {
        const auto group = groups_.find(awaited.group);
        if (group == groups_.end()) continue;
        const Reach reach = group->second.book.reach(awaited.seq, now);
        all.at_latest = std::max(all.at_latest, std::min(reach.at_latest, awaited.at_latest));
        for (const NodeId holder : reach.not_reached)
            if (const auto edge = edge_of_holder_.find(holder); edge != edge_of_holder_.end())
                edges.insert(NodeId{edge->second});
    }
    all.not_reached.assign(edges.begin(), edges.end());
    return all;
}

EdgeStatus EdgeBooks::status_of(const Run& run, BootTime now) const {
    const Group& group = groups_.at(run.group);
    const auto since = [now](BootTime then) {
        return std::max(Duration(0), std::chrono::floor<Duration>(now - then));
    };
    EdgeStatus status{.group = run.group, .applied_seq = run.applied};
    status.recorded_until = run.recorded_until;
    if (run.applied) {
        const auto missed = std::ranges::upper_bound(group.moves, *run.applied, {}, &Move::seq);
        status.lag = missed == group.moves.end() ? Duration(0) : since(missed->at);
        status.since_contact = since(run.heard_at);
        if (run.round_trip > Duration(0)) status.round_trip = run.round_trip;
    }
    if (since(run.heard_at) > settings_.length()) {
        status.state = EdgeState::silent;
        return status;
    }
    // An edge that takes a lease shows it only with its next renewal.
    status.renewals_fail =
        run.heard_at - run.unleased_since.value_or(run.heard_at) >= settings_.length();
    if (status.renewals_fail || group.book.is_slow(run.holder) || status.lag > settings_.length())
        status.state = EdgeState::slow;
    return status;
}

EdgeStatuses EdgeBooks::statuses(BootTime now) const {
    EdgeStatuses statuses;
    for (const auto& [id, run] : runs_)
        if (leads_since_ && !run.counts_until) statuses[id.edge] = status_of(run, now);
    return statuses;
}

std::vector<EdgeRunId> EdgeBooks::silent_for(Duration silence, BootTime now) const {
    silence = std::max(silence, std::chrono::ceil<Duration>(settings_.length_at_most()));
    // Crashed edges must not keep new ones out.
    const bool is_crowded = runs_.size() >= running_edges_max * 9 / 10;
    std::vector<EdgeRunId> silent;
    for (const auto& [id, run] : runs_) {
        const Duration since = std::chrono::floor<Duration>(now - run.heard_at);
        // The edge's clock may be slow by one part in a thousand.
        const Duration kept =
            is_crowded ? silence : std::max(silence, run.stale_for + (run.stale_for / 1000));
        if (leads_since_ && !run.counts_until && since >= kept) silent.push_back(id);
    }
    return silent;
}

}}  // namespace keyledger::replication
