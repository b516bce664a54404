#include "tests/replication/simulation/light_fleet.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace keyledger {

using namespace std::chrono_literals;

LightFleet::LightFleet(LeaseWorld& world, const LeaseWorldSettings& settings)
    : world_(world), settings_(settings), nonces_(settings.seed) {
    State first;
    add_group(first, 0);
    add_group(first, 0);
    states_[0] = std::make_shared<const State>(first);
    std::uint64_t number = 0;
    for (Edge& edge : edges_) {
        edge.run.edge = ++number;
        edge.clock.time = &world.time();  // no node's clock is slower
        edge.delay = longest_round_trip / (1 << number);
        begin_run(edge);
    }
    tick();
}

int LightFleet::up_to(int most) {
    return draw(world_.time().random(), 0, most);
}

std::shared_ptr<const LightFleet::State> LightFleet::state_at(std::uint64_t seq) const {
    return std::prev(states_.upper_bound(seq))->second;
}

bool LightFleet::commit(Node& node, const std::function<void(State&, std::uint64_t)>& change) {
    if (!world_.may_decide(node)) return false;
    step(node);
    const std::uint64_t before = node.stored;
    world_.change(node);
    if (node.stored == before) return false;
    State state = *state_at(before);
    change(state, node.stored);
    states_[node.stored] = std::make_shared<const State>(std::move(state));
    return true;
}

void LightFleet::add_group(State& state, std::uint64_t seq) {
    const EdgeGroupId id{{++groups_made_}};
    state.edges.groups[id] = {.id = id, .workspaces = {groups_made_ % 2 == 0 ? "a" : "b"}};
    state.feeds[id] = {seq, seq};
}

void LightFleet::end_run(State& state, std::uint64_t edge, bool is_clean) const {
    const auto run = state.edges.running.find(edge);
    if (run == state.edges.running.end()) return;
    const bool clean = is_clean || settings_.mutation == LeaseMutation::ended_run_forgotten;
    evolve(state.edges, Envelope{}, EdgeStopped{edge, run->second.boot, clean});
}

void LightFleet::revoke(Node& node) {
    const std::string workspace = up_to(1) == 0 ? "a" : "b";
    const bool is_done = commit(node, [&](State& state, std::uint64_t seq) {
        for (const auto& [id, group] : state.edges.groups)
            if (group.has_workspace(workspace)) state.feeds[id].head = seq;
    });
    if (!is_done) return;
    // The node may have been deposed by the time the caller begins to wait.
    world_.on(node, Millis(4 + up_to(20)), [this, workspace, seq = node.stored](Node& same) {
        if (same.applied < seq) return;
        Voter& voter = step(same);
        voter.waiting.push_back({workspace, seq,
                                 voter.books->begin_wait(workspace, same.clock.now()),
                                 world_.time().now()});
        step(same);
    });
}

// Forgets an edge, gives a group the other workspace, or replaces it with a new group.
void LightFleet::change_a_group(Node& node) {
    commit(node, [this](State& state, std::uint64_t seq) {
        const int kind = up_to(2);
        if (kind == 0) return end_run(state, static_cast<std::uint64_t>(up_to(3)) + 1, false);
        const EdgeGroup group = std::next(state.edges.groups.begin(), up_to(1))->second;
        EdgeGroupSet set{.group = group.id};
        if (kind == 1) {
            set.workspaces = {group.has_workspace("a") ? "b" : "a"};
            state.feeds[group.id] = {seq, seq};
        } else {
            for (const auto& [edge, run] : std::map(state.edges.running))
                if (run.group == group.id) end_run(state, edge, false);
            state.feeds.erase(group.id);
            add_group(state, seq);
        }
        evolve(state.edges, Envelope{}, set);
        if (settings_.mutation == LeaseMutation::former_workspace_forgotten)
            for (auto& [edge, run] : state.edges.running) run.former_workspaces.clear();
    });
}

std::string_view LightFleet::disturb_an_edge() {
    Edge& edge = edges_.at(static_cast<std::size_t>(up_to(3)));
    const int kind = up_to(3);
    if (kind == 0) {
        begin_run(edge);
        return "crashed edges";
    }
    if (kind == 1) {
        if (settings_.mutation != LeaseMutation::returned_while_answering) edge.lease->give_up();
        send(edge, LeaseStep::stop);
        world_.time().after(500ms, [this, &edge] { begin_run(edge); });
        return "stopped edges";
    }
    edge.cut_off_until = world_.time().now() + Millis(up_to(4'000));
    return "edges cut off";
}

LightFleet::Voter& LightFleet::step(Node& node) {
    Voter& voter = voters_[node.id];
    if (voter.boot != node.boot)
        voter = {node.boot, 0, std::make_unique<EdgeBooks>(LeaseSettings{}), {}};
    const BootTime now = node.clock.now();
    if (std::exchange(voter.term, node.leads) != node.leads) {
        const bool waits = settings_.mutation != LeaseMutation::edge_leases_not_waited_out;
        voter.books->follow();
        if (node.leads != 0) voter.books->lead(now - (waits ? 0h : 1h));
    }
    const auto state = state_at(node.applied);
    voter.books->know({state, &state->edges}, now);
    for (const auto& [id, feed] : state->feeds) voter.books->know_head(id, feed.head, now);
    if (!voter.waiting.empty()) voter.books->settle(now);
    std::erase_if(voter.waiting, [&](const Revocation& one) {
        if (!voter.books->is_over(one.wait, now)) return false;
        returned_[one.workspace] = std::max(returned_[one.workspace], one.seq);
        counts_.longest_wait = std::max(counts_.longest_wait, world_.time().now() - one.since);
        ++counts_.revocations;
        for (const Edge& edge : edges_) check(edge);
        return true;
    });
    return voter;
}

void LightFleet::hear(Node& node, Edge& edge, EdgeRunId run, const EdgeAsk& ask,
                      const EdgeLease::Asked& asked) {
    if (!world_.may_decide(node)) return;
    const EdgeGroupId group = group_of_run_.at(run);
    const Edges& edges = state_at(node.stored)->edges;
    const EdgeRun* newest = edges.newest_run(run.edge);
    if (wants_lease(ask.step) && edges.find_group(group) && (!newest || newest->boot < run.boot)) {
        const bool has_started = commit(node, [&](State& state, std::uint64_t) {
            end_run(state, run.edge, false);
            evolve(state.edges, Envelope{},
                   EdgeStarted{.edge = run.edge, .boot = run.boot, .group = group});
            ++counts_.runs;
        });
        if (has_started)
            world_.on(node, 4ms,
                      [=, this, &edge](Node& same) { hear(same, edge, run, ask, asked); });
        return;
    }
    if (ask.step == LeaseStep::stop && edges.find_running(run))
        commit(node, [&](State& state, std::uint64_t) { end_run(state, run.edge, true); });
    const std::uint64_t ticket = ++tickets_;
    step(node).books->hear(run, ask, ticket, node.clock.now());
    if (!wants_answer(ask.step)) return;

    const EdgeBooks::Round round = step(node).books->begin_round();
    const bool needs_round = settings_.mutation != LeaseMutation::edge_lease_without_round;
    if (needs_round && !world_.is_confirmed(node)) return;
    world_.on(node, Millis(up_to(6)), [=, this, &edge](Node& same) {
        EdgeBooks& books = *step(same).books;
        if (same.leads == 0) return;
        EdgeAnswer answer{.verdict = books.verdict(run, books.confirm(round).contains(ticket)),
                          .length = 2s};
        const bool has_ended = answer.verdict == LeaseVerdict::run_ended;
        if (!has_ended) answer.head.seq = state_at(same.applied)->feeds.at(group).head;
        carry(edge, [=, this, &edge] {
            if (edge.run != run) return;
            if (has_ended) return begin_run(edge);
            edge.lease->answered(asked, answer);
            if (edge.lease->has_diverged() && needs_round)
                world_.violation = "a light edge took the only history for another one";
        });
    });
}

void LightFleet::tick() {
    for (auto& [id, node] : world_.nodes())
        if (node.stopped_until <= world_.time().now()) step(node);
    for (Edge& edge : edges_) {
        check(edge);
        send_feed(edge);
        if (world_.time().now() < edge.next_ask) continue;
        edge.next_ask = world_.time().now() + 500ms;
        const EdgeLease::Asked asked = edge.lease->renew();
        send(edge, asked.lease ? LeaseStep::renew : LeaseStep::look, asked);
    }
    world_.time().after(20ms, [this] { tick(); });
}

// The snapshot comes from any node, however far behind it is.
void LightFleet::begin_run(Edge& edge) {
    edge.loaded_at = world_.any_node().applied;
    const auto state = state_at(edge.loaded_at);
    edge.group = std::next(state->edges.groups.begin(), up_to(1))->second;
    ++edge.run.boot;
    group_of_run_[edge.run] = edge.group.id;
    edge.lease =
        std::make_unique<EdgeLease>(edge.clock, nonces_, [](const FeedHead&) { return false; });
    edge.lease->reached({.seq = state->feeds.at(edge.group.id).head});
    edge.next_ask = {};
}

// Each edge follows one node for some seconds, which may be cut off from the others.
void LightFleet::send_feed(Edge& edge) {
    const auto period = static_cast<std::uint64_t>(world_.time().now() / 5s);
    const NodeId source{(period + edge.run.edge) % world_.nodes().size() + 1};
    const auto state = state_at(world_.nodes().at(source).applied);
    const auto found = state->feeds.find(edge.group.id);
    if (found == state->feeds.end() || found->second.head <= edge.lease->head().seq) return;
    carry(edge, [this, &edge, run = edge.run, feed = found->second] {
        const std::uint64_t reached = edge.lease->head().seq;
        if (edge.run != run || feed.head <= reached) return;
        if (reached < feed.since) return begin_run(edge);
        edge.lease->reached({.seq = feed.head});
        send(edge, LeaseStep::confirm);
    });
}

// An edge also reaches a leader that is cut off from the other voters.
void LightFleet::send(Edge& edge, LeaseStep step, const EdgeLease::Asked& asked) {
    const EdgeAsk ask{.step = step, .reached = edge.lease->head(), .round_trip = 2 * edge.delay};
    for (const auto& [id, node] : world_.nodes()) {
        if (node.leads == 0) continue;
        carry(edge, [this, &edge, run = edge.run, ask, asked, to = id] {
            world_.on(world_.nodes().at(to), 0ms,
                      [=, this, &edge](Node& leader) { hear(leader, edge, run, ask, asked); });
        });
    }
}

void LightFleet::carry(const Edge& edge, const std::function<void()>& arrive) {
    const auto is_one_in = [this](int count) {
        return settings_.has_faults && up_to(count - 1) == 0;
    };
    if (world_.time().now() < edge.cut_off_until || is_one_in(20)) return;
    for (int copies = is_one_in(20) ? 2 : 1; copies > 0; --copies)
        world_.time().after(edge.delay + Millis(is_one_in(50) ? up_to(4'000) : 0), arrive);
}

void LightFleet::check(const Edge& edge) {
    const bool accepts = edge.lease->is_current();
    ++(accepts ? counts_.accepted : counts_.refused);
    const std::uint64_t known = std::max(edge.loaded_at, edge.lease->head().seq);
    if (accepts && known < returned_[edge.group.workspaces.front()])
        world_.violation = "a light edge accepted a key after its revocation had returned";
}

}  // namespace keyledger
