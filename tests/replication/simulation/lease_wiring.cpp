// The part of LeaseWorld that stands for the program: what a node tells its LeaseBook and its
// HeldLease, and when.

#include "tests/replication/simulation/lease_world.hpp"

#include <algorithm>
#include <limits>

namespace keyledger {

using namespace std::chrono_literals;

bool LeaseWorld::may_decide(const Node& node) const {
    return runs(node) && node.leads != 0 && node.applied >= node.own_index;
}

void LeaseWorld::know_term(Node& node, std::uint64_t term) {
    node.promised = std::max(node.promised, term);
    if (node.leads == 0 || node.leads >= term) return;
    node.leads = 0;
    node.book->follow();
    tell_if_alone(node);
}

void LeaseWorld::tell_if_alone(Node& node) {
    if (may_decide(node) && members_at(node.applied).voters == std::vector<NodeId>{node.id}) {
        node.held->hold_alone();
    } else {
        node.held->hold_no_longer_alone();
    }
}

void LeaseWorld::apply(Node& node, std::uint64_t through) {
    if (through <= node.applied) return;
    node.stored = std::max(node.stored, through);
    if (settings_.mutation == LeaseMutation::said_before_shown && node.leads == 0) {
        say_applied(node, through);
        if (draw(time_.random(), 0, 4) > 0) return;  // until it hears of it again
    }
    for (std::uint64_t index = node.applied + 1; index <= through; ++index) {
        const auto members = members_.find(index);
        if (members != members_.end()) node.book->know(members->second, node.clock.now());
    }
    node.applied = through;
    tell_if_alone(node);
    node.book->applied(node.id, through, node.clock.now());
    node.held->applied(through);
    say_applied(node, through);
    if (settings_.mutation == LeaseMutation::removed_node_forgotten) {
        const Members& members = members_at(through);
        for (const auto& [id, other] : nodes_) {
            if (std::ranges::count(members.voters, id) + std::ranges::count(members.learners, id)) {
                continue;
            }
            node.book->applied(id, std::numeric_limits<std::uint64_t>::max(), node.clock.now());
        }
    }
}

// To all who lead: the messages of those who do so no more come late.
void LeaseWorld::say_applied(const Node& node, std::uint64_t index) {
    for (auto& [id, leader] : nodes_) {
        if (leader.leads == 0 || id == node.id) continue;
        send(node, id, [this, from = node.id, index](Node& receiver) {
            receiver.book->applied(from, index, receiver.clock.now());
            answer(receiver);
        });
    }
}

void LeaseWorld::ask(Node& node) {
    // The newest that it knows of, or one that may have been deposed.
    NodeId leader = node.leads != 0 ? node.id : no_node;
    for (const auto& [id, other] : nodes_) {
        if (node.leads != 0 || other.leads == 0) continue;
        if (leader == no_node || other.leads == node.promised) leader = id;
    }
    if (leader == no_node) return;
    const std::uint64_t nonce = node.held->ask();
    say_applied(node, node.applied);
    send(node, leader,
         [this, from = node.id, nonce](Node& receiver) { take_ask(receiver, from, nonce); });
}

// The message may arrive after the next run has got a lease, from this leader or another one.
void LeaseWorld::restart(Node& node) {
    const std::uint64_t nonce = node.held->give_up();
    for (const auto& [id, leader] : nodes_) {
        if (leader.leads == 0 || leader.leads != node.promised || id == node.id) continue;
        send(node, id, [this, from = node.id, term = node.promised, nonce](Node& receiver) {
            if (receiver.leads == term) receiver.book->give_back(from, nonce);
            if (settings_.mutation == LeaseMutation::return_covers_later_runs)
                receiver.book->applied(from, last_ + 100, receiver.clock.now());
            answer(receiver);
        });
    }
    crash(node);
}

void LeaseWorld::take_ask(Node& leader, NodeId from, std::uint64_t nonce) {
    BootTime now = leader.clock.now();
    if (settings_.mutation == LeaseMutation::no_allowance_for_clocks) {
        now -= LeaseSettings{}.length_at_most() - LeaseSettings{}.length();
    }
    if (!leader.book->ask(from, nonce, now)) return;
    if (settings_.mutation == LeaseMutation::round_before_receipt && leader.confirmed > 0) {
        const auto round = leader.book->begin_round();
        send_grants(leader, leader.book->confirm(round.value(), leader.confirmed));
    }
    // What comes in until then shares the round.
    on(leader, Millis(draw(time_.random(), 0, 3)), [this](Node& node) { begin_round(node); });
}

void LeaseWorld::begin_round(Node& leader) {
    if (!may_decide(leader)) return;
    const auto number = leader.book->begin_round();
    if (!number) return;
    const std::uint64_t term = leader.leads;
    leader.rounds.push_back(
        {.number = *number, .term = term, .committed = leader.committed, .confirmed_by = {}});
    const std::vector<NodeId> voters = members_at(leader.applied).voters;
    for (const NodeId voter : voters) {
        send(leader, voter, [this, number, term, to = leader.id](Node& node) {
            const bool follows = node.promised <= term;
            if (follows) know_term(node, term);
            send(node, to,
                 [this, number, follows, from = node.id, newest = node.promised](Node& asker) {
                     know_term(asker, newest);
                     if (follows) take_confirmation(asker, *number, from);
                 });
        });
    }
    on(leader, 100ms, [this, number](Node& node) {
        node.book->lose(*number);
        begin_round(node);
    });
}

void LeaseWorld::take_confirmation(Node& leader, std::uint64_t number, NodeId from) {
    const auto round = std::ranges::find(leader.rounds, number, &Round::number);
    if (round == leader.rounds.end() || round->term != leader.leads) return;
    round->confirmed_by.insert(from);
    if (round->confirmed_by.size() <= members_at(leader.applied).voters.size() / 2) return;
    leader.confirmed = round->committed;
    leader.rounds.erase(leader.rounds.begin(), round + 1);
    send_grants(leader, leader.book->confirm(number, leader.confirmed));
}

void LeaseWorld::send_grants(const Node& leader, const std::vector<LeaseGrant>& grants) {
    for (const LeaseGrant& grant : grants) {
        send(leader, grant.node,
             [grant](Node& node) { node.held->granted(grant.nonce, grant.index); });
    }
}

// After this node has applied its own change.
void LeaseWorld::wait_for(Node& asked, std::uint64_t index) {
    const BootTime now = asked.clock.now();
    asked.book->awaited(now);
    BootTime at_latest = asked.book->reach(index, now).at_latest;
    if (settings_.mutation == LeaseMutation::old_leader_does_not_wait && asked.leads == 0)
        at_latest = {};
    asked.waiting.push_back(
        {.index = index, .term = asked.leads, .at_latest = at_latest, .since = time_.now()});
    answer(asked);
    if (at_latest <= now) return;
    const std::int64_t left = (at_latest - now).count();
    const std::int64_t rate = asked.clock.rate;
    on(asked, Millis((left + rate - 1) / rate), [this](Node& node) { answer(node); });
}

void LeaseWorld::answer(Node& node) {
    const BootTime now = node.clock.now();
    const std::uint64_t through = node.book->everywhere_through(now);
    const std::size_t waited = node.waiting.size();
    std::erase_if(node.waiting, [&](const Waiting& change) {
        const bool leads_on = change.term == node.leads && node.leads != 0;
        if (settings_.mutation == LeaseMutation::none && leads_on &&
            node.book->reach(change.index, now).at_latest > change.at_latest) {
            violation = "a wait has become longer";
        }
        if (change.index > through && now < change.at_latest) return false;
        answered = std::max(answered, change.index);
        longest_wait = std::max(longest_wait, time_.now() - change.since);
        return true;
    });
    answers += waited - node.waiting.size();
    if (waited > node.waiting.size()) when_answered();
}

}  // namespace keyledger
