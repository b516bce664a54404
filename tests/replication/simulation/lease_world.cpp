#include "tests/replication/simulation/lease_world.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace keyledger {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t voters_at_first = 3, nodes_max = 7;
constexpr Millis heartbeat = 20ms;

bool contains(const std::vector<NodeId>& list, NodeId node) {
    return std::ranges::count(list, node) > 0;
}

}  // namespace

LeaseWorld::LeaseWorld(const LeaseWorldSettings& settings)
    : time_(settings.seed), settings_(settings), nonces_(settings.seed) {
    for (std::uint64_t i = 0; i < voters_at_first; ++i) members_[0].voters.push_back(NodeId{i + 1});
    for (std::uint64_t i = 0; i < voters_at_first; ++i) add_node();
    elect(nodes_.begin()->second);
}

const Members& LeaseWorld::members_at(std::uint64_t index) const {
    return std::prev(members_.upper_bound(index))->second;
}

LeaseWorld::Node& LeaseWorld::any_node() {
    const auto place = draw<std::ptrdiff_t>(time_.random(), 0, std::ssize(nodes_) - 1);
    return std::next(nodes_.begin(), place)->second;
}

void LeaseWorld::add_node() {
    const NodeId id{nodes_.size() + 1};
    Node& node = nodes_[id];
    node.id = id;
    node.clock.time = &time_;
    // Most are as slow or as fast as they may be.
    const auto faster = draw<std::int64_t>(time_.random(), -10'000, 20'000);
    node.clock.rate += std::clamp<std::int64_t>(faster, 0, 10'000);
    added_at_[id] = last_;
    start(node);
}

void LeaseWorld::start(Node& node) {
    node.boot += 1;
    node.book = std::make_unique<LeaseBook>(node.id, LeaseSettings{});
    node.held = std::make_unique<HeldLease>(node.clock, nonces_, LeaseSettings{});
    node.book->know(members_at(node.applied), node.clock.now());
    node.book->applied(node.id, node.applied, node.clock.now());
    node.held->applied(node.applied);
    run_regularly(node);
}

void LeaseWorld::crash(Node& node) {
    node.leads = 0;
    node.rounds.clear();
    node.waiting.clear();
    // What was applied in writes that were not synced is applied again.
    node.applied -= std::min(node.applied, draw<std::uint64_t>(time_.random(), 0, 3));
    start(node);
}

void LeaseWorld::on(Node& node, Millis delay, std::function<void(Node&)> action) {
    time_.after(delay, [this, &node, boot = node.boot, action = std::move(action)] {
        if (node.boot != boot) return;
        if (runs(node)) return action(node);
        on(node, node.stopped_until - time_.now() + Millis(draw(time_.random(), 0, 3)), action);
    });
}

void LeaseWorld::send(const Node& from, NodeId to, std::function<void(Node&)> receive) {
    Node& receiver = nodes_.at(to);
    if (from.id == to) return receive(receiver);
    const auto is_one_in = [this](int count) {
        return settings_.has_faults && draw(time_.random(), 1, count) == 1;
    };
    if (from.is_cut_off || is_one_in(20)) {
        ++messages_lost;
        return;
    }
    for (int copies = is_one_in(20) ? 2 : 1; copies > 0; --copies) {
        const Millis delay(draw(time_.random(), 0, is_one_in(50) ? 4'000 : 3));
        on(receiver, delay, [receive](Node& node) {
            if (!node.is_cut_off) receive(node);
        });
    }
}

// The voters who store no more than it does, and follow it in this term; none if they are no
// majority.
std::vector<LeaseWorld::Node*> LeaseWorld::followers_of(const Node& leader, std::uint64_t term) {
    const std::vector<NodeId>& voters = members_at(leader.applied).voters;
    const auto is_reached = [this](const Node& node) { return runs(node) && !node.is_cut_off; };
    std::vector<Node*> followers;
    for (const NodeId id : voters) {
        Node& node = nodes_.at(id);
        const bool hears = id == leader.id || (is_reached(node) && is_reached(leader));
        if (!hears || node.promised > term || node.stored > leader.stored) continue;
        followers.push_back(&node);
    }
    if (followers.size() <= voters.size() / 2) return {};
    for (Node* const follower : followers) know_term(*follower, term);
    return followers;
}

bool LeaseWorld::has_leader() const {
    return std::ranges::any_of(nodes_, [this](const auto& node) {
        return node.second.leads == term_ && runs(node.second) && !node.second.is_cut_off;
    });
}

void LeaseWorld::elect(Node& node) {
    // Of the changes of members that it stores, all but the last are applied.
    const auto unapplied =
        std::distance(members_.upper_bound(node.applied), members_.upper_bound(node.stored));
    if (!runs(node) || node.leads != 0 || unapplied > 1) return;
    if (!contains(members_at(node.applied).voters, node.id)) return;
    if (followers_of(node, term_ + 1).empty()) return;
    if (node.stored != last_) violation = "the test lost what was committed";
    ++elections;
    node.leads = ++term_;
    node.own_index = last_ + 1;
    std::vector<NodeId> ever_members;
    for (const auto& [id, index] : added_at_) {
        if (index <= node.applied) ever_members.push_back(id);
    }
    if (settings_.mutation == LeaseMutation::removed_node_forgotten) ever_members.clear();
    const bool waits = settings_.mutation != LeaseMutation::new_leader_does_not_wait;
    node.book->lead(ever_members, node.clock.now() - (waits ? 0h : 1h));
    commit(node, std::nullopt);
}

void LeaseWorld::change(Node& leader) {
    if (may_decide(leader)) commit(leader, std::nullopt);
}

bool LeaseWorld::commit(Node& leader, const std::optional<Members>& members) {
    const std::vector<Node*> followers = followers_of(leader, leader.leads);
    if (followers.empty()) return false;
    if (leader.stored != last_) violation = "the test has two histories";
    ++last_;
    if (members) members_[last_] = *members;
    for (Node* const follower : followers) follower->stored = last_;
    on(leader, Millis(draw(time_.random(), 0, 3)), [this, index = last_](Node& node) {
        node.committed = std::max(node.committed, index);
        apply(node, index);
        // Who has asked for the change is on another thread: the node may lead no more by then.
        const Millis later(draw(time_.random(), 0, 20));
        on(node, later, [this, index](Node& same) { wait_for(same, index); });
    });
    return true;
}

// One member more, one less, or a learner that becomes a voter.
void LeaseWorld::change_members(Node& leader) {
    if (!may_decide(leader) || leader.applied != last_) return;
    Members members = members_at(last_);
    const Node& chosen = any_node();
    const bool learns = std::erase(members.learners, chosen.id) > 0;
    const bool votes = chosen.id != leader.id && std::erase(members.voters, chosen.id) > 0;
    if (learns && chosen.stored == last_) {
        members.voters.push_back(chosen.id);
        std::ranges::sort(members.voters);
    }
    const bool is_new = !learns && !votes && nodes_.size() < nodes_max;
    if (is_new) members.learners.push_back(NodeId{nodes_.size() + 1});
    if (members == members_at(last_) || !commit(leader, members)) return;
    ++changes_of_members;
    if (is_new) add_node();
}

void LeaseWorld::run_regularly(Node& node) {
    on(node, heartbeat, [this](Node& self) {
        if (self.clock.now() >= self.held->next_ask()) ask(self);
        const Members members = members_at(self.applied);
        for (const auto& [id, other] : nodes_) {
            if (self.leads == 0 || id == self.id) continue;
            if (!contains(members.voters, id) && !contains(members.learners, id)) continue;
            send(self, id, [this, term = self.leads, committed = self.committed](Node& follower) {
                if (follower.promised > term) return;
                know_term(follower, term);
                apply(follower, committed);
            });
        }
        run_regularly(self);
    });
}

}  // namespace keyledger
