#include "replication/cluster/membership.hpp"

#include <algorithm>

namespace keyledger { inline namespace replication {
namespace {

bool is_caught_up(const RaftMember& member, std::uint64_t commit) {
    return member.recently_active && member.state == MemberState::replicating &&
           member.match + entries_behind_max >= commit;
}

}  // namespace

std::optional<MemberChange> next_member_change(const MemberNodes& ledger,
                                               const std::vector<RaftMember>& members,
                                               std::uint64_t commit) {
    // Who votes is in before others go.
    for (const RaftMember& member : members) {
        const auto known = ledger.find(static_cast<std::uint64_t>(member.node));
        if (!member.is_learner || known == ledger.end()) continue;
        const bool votes = !known->second.removed && !known->second.edge;
        if (votes && is_caught_up(member, commit))
            return MemberChange{ChangeKind::add_voter, member.node};
    }
    const auto voters = std::ranges::count(members, false, &RaftMember::is_learner);
    for (const auto& [id, node] : ledger) {
        const NodeId wanted{id};
        const auto member = std::ranges::find(members, wanted, &RaftMember::node);
        const bool is_member = member != members.end();
        // The last that votes goes when another does.
        const bool may_go = is_member && (member->is_learner || voters > 1);
        // Who was taken for another kind when it joined comes back as a learner.
        const bool is_voting_edge = node.edge && is_member && !member->is_learner;
        if ((node.removed || is_voting_edge) && may_go)
            return MemberChange{ChangeKind::remove, wanted};
        if (!node.removed && !is_member) return MemberChange{ChangeKind::add_learner, wanted};
    }
    return {};
}

}}  // namespace keyledger::replication
