#include "replication/leases/lease_book.hpp"

#include <algorithm>
#include <limits>

namespace keyledger { inline namespace replication {

LeaseBook::LeaseBook(NodeId self, const LeaseSettings& settings)
    : self_(self), settings_(settings) {
    holders_.try_emplace(self);
}

void LeaseBook::know(const Members& members, BootTime now) {
    for (auto& [node, holder] : holders_) holder.is_member = false;
    for (const auto& list : {members.voters, members.learners}) {
        for (const NodeId node : list) holders_[node].is_member = true;
    }
    for (auto& [node, holder] : holders_) {
        // What it has asked for is not granted any more.
        if (holder.is_member) continue;
        std::erase_if(holder.leases, [](const Lease& lease) { return lease.round != 0; });
    }
    forget_what_is_over(now);
}

void LeaseBook::lead(const std::vector<NodeId>& ever_members, BootTime now) {
    follow();
    leads_ = true;
    earlier_end_ = now + settings_.length_at_most();
    for (const NodeId node : ever_members) holders_.try_emplace(node);
}

// Whoever waits for a change that was committed until now waits for what was granted until now.
void LeaseBook::follow() {
    leads_ = false;
    round_wanted_ = false;
    for (auto& [node, holder] : holders_) {
        for (const Lease& lease : holder.leases)
            if (lease.round == 0) earlier_end_ = std::max(earlier_end_, lease.end);
        holder.leases.clear();
    }
    forget_what_is_over({});
}

bool LeaseBook::ask(NodeId node, std::uint64_t nonce, BootTime now) {
    forget_what_is_over(now);
    const auto found = holders_.find(node);
    if (!leads_ || found == holders_.end() || !found->second.is_member) return false;
    std::vector<Lease>& leases = found->second.leases;
    if (leases.size() >= leases_per_node_max) return false;
    // What this node shows was committed before the round begins.
    leases.push_back({.nonce = nonce,
                      .index = holders_.at(self_).applied,
                      .round = rounds_ + 1,
                      .end = now + settings_.length_at_most()});
    round_wanted_ = true;
    return true;
}

std::optional<std::uint64_t> LeaseBook::begin_round() {
    if (!round_wanted_) return std::nullopt;
    round_wanted_ = false;
    return ++rounds_;
}

std::vector<LeaseGrant> LeaseBook::confirm(std::uint64_t round, std::uint64_t index) {
    std::vector<LeaseGrant> grants;
    for (auto& [node, holder] : holders_) {
        for (Lease& lease : holder.leases) {
            if (lease.round == 0 || lease.round > round) continue;
            lease.round = 0;
            lease.index = index;
            grants.push_back({.node = node, .nonce = lease.nonce, .index = index});
        }
    }
    return grants;
}

void LeaseBook::lose(std::uint64_t round) {
    for (const auto& [node, holder] : holders_) {
        for (const Lease& lease : holder.leases) {
            if (lease.round != 0 && lease.round <= round) round_wanted_ = true;
        }
    }
}

void LeaseBook::applied(NodeId node, std::uint64_t index) {
    const auto found = holders_.find(node);
    if (found == holders_.end()) return;
    found->second.applied = std::max(found->second.applied, index);
}

std::uint64_t LeaseBook::everywhere_through(BootTime now) const {
    if (!leads_) return 0;
    std::uint64_t through = holders_.at(self_).applied;
    for (const auto& [node, holder] : holders_) {
        std::uint64_t known = now < earlier_end_ ? 0 : std::numeric_limits<std::uint64_t>::max();
        for (const Lease& lease : holder.leases) {
            if (now < lease.end) known = std::min(known, lease.index);
        }
        through = std::min(through, std::max(known, holder.applied));
    }
    return through;
}

Reach LeaseBook::reach(std::uint64_t index, BootTime now) const {
    Reach reach;
    for (const auto& [node, holder] : holders_) {
        if (holder.applied >= index) continue;
        const BootTime end = end_below(holder, index);
        if (now < end) reach.at_latest = std::max(reach.at_latest, end);
        if (now < end || holder.is_member) reach.not_reached.push_back(node);
    }
    if (holders_.at(self_).applied < index) reach.at_latest = BootTime::max();
    return reach;
}

// When the last lease is over by which it may answer without knowing this index.
BootTime LeaseBook::end_below(const Holder& holder, std::uint64_t index) const {
    BootTime end = earlier_end_;
    for (const Lease& lease : holder.leases) {
        if (lease.index < index) end = std::max(end, lease.end);
    }
    return end;
}

void LeaseBook::forget_what_is_over(BootTime now) {
    for (auto& [node, holder] : holders_) {
        std::erase_if(holder.leases, [now](const Lease& lease) { return lease.end <= now; });
    }
    if (now < earlier_end_) return;
    std::erase_if(holders_, [this](const auto& holder) {
        return !holder.second.is_member && holder.second.leases.empty() && holder.first != self_;
    });
}

}}  // namespace keyledger::replication
