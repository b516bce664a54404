#include "ledger/policy/reviewed_rules.hpp"

#include "ledger/policy/widening.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

bool ReviewedRules::add(const Event& event) {
    const auto* identity = get_if<IdentitySet>(&event.body);
    const auto* group = get_if<EdgeGroupSet>(&event.body);
    if (!identity && !group) return false;
    if (identity) evolve(identity_, event.envelope.seq, *identity);
    if (group) evolve(edges_, event.envelope, *group);
    std::erase_if(in_force_, [&](const auto& older) {
        const auto* other = get_if<EdgeGroupSet>(&older.second);
        return group ? other && other->group == group->group : !other;
    });
    if (!group || !group->removes()) in_force_.emplace(event.envelope.seq, event.body);
    return true;
}

std::vector<RuleEvent> ReviewedRules::events() const {
    std::vector<RuleEvent> all;
    all.reserve(in_force_.size());
    for (const auto& [seq, body] : in_force_) all.push_back({seq});
    return all;
}

bool ReviewedRules::exceeds(const ReviewedRules& seen) const {
    return is_widened(seen.identity_.document, identity_.document) ||
           std::ranges::any_of(in_force_, [&](const auto& rule) {
               const auto* set = get_if<EdgeGroupSet>(&rule.second);
               return set && is_widened(seen.edges_.find_group(set->group), *set);
           });
}

std::map<Uuid, std::uint64_t> ReviewedRules::revisions() const {
    return rule_revisions(identity_, edges_);
}

std::map<Uuid, std::uint64_t> rule_revisions(const IdentityState& identity, const Edges& edges) {
    std::map<Uuid, std::uint64_t> revisions{{Uuid{}, identity.revision}};
    for (const auto& [id, group] : edges.groups) revisions[id.uuid] = group.revision;
    return revisions;
}

}}  // namespace keyledger::ledger
