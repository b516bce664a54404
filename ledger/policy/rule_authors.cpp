#include "ledger/policy/rule_authors.hpp"

#include "ledger/policy/widening.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// The position of the rule with the same claims, or else of one that `rule` narrows. The size of
// `before` if the rule is new.
std::size_t earlier_role(const std::vector<RoleRule>& before, const RoleRule& rule) {
    auto found = std::ranges::find(before, rule);
    if (found == before.end()) found = std::ranges::find(before, rule.claims, &RoleRule::claims);
    if (found == before.end()) {
        found = std::ranges::find_if(before, [&](const RoleRule& old) {
            return has_all_of(rule.claims, old.claims) && !role_grants_more(rule, old);
        });
    }
    return static_cast<std::size_t>(found - before.begin());
}

}  // namespace

bool role_grants_more(const RoleRule& rule, const RoleRule& other) {
    return is_widened(other.scopes, rule.scopes) ||
           (!other.workspace.empty() && rule.workspace != other.workspace);
}

void RuleAuthors::add(const Event& event) {
    const std::uint64_t seq = event.envelope.seq;
    if (const auto* identity = get_if<IdentitySet>(&event.body)) {
        SsoSettings sso = identity->document.sso.value_or(SsoSettings{});
        set_provider(seq, sso);
        set_roles(seq, sso.roles);
        set_issuers(seq, identity->document);
        sso_ = std::move(sso);
        document_ = identity->document;
    } else if (const auto* group = get_if<EdgeGroupSet>(&event.body)) {
        // Rotating a group's token doesn't change its rule.
        EdgeGroupSet terms = *group;
        terms.token = no_group_token;
        if (is_widened(edges_.find_group(group->group), terms)) groups_[group->group].insert(seq);
        if (group->removes()) groups_.erase(group->group);
        evolve(edges_, event.envelope, *group);
    }
}

std::vector<std::uint64_t> RuleAuthors::edits() const {
    Edits all = provider_;
    for (const Edits& role : roles_) all.insert(role.begin(), role.end());
    for (const auto& [issuer, seq] : issuers_) all.insert(seq);
    for (const auto& [id, group] : groups_) all.insert(group.begin(), group.end());
    return {all.begin(), all.end()};
}

void RuleAuthors::set_provider(std::uint64_t seq, const SsoSettings& after) {
    if (after.issuer != sso_.issuer) provider_.clear();
    if (after.issuer.empty()) return;
    if (after.issuer != sso_.issuer || after.client_id != sso_.client_id ||
        after.subject_claim != sso_.subject_claim || !has_all_of(after.require, sso_.require))
        provider_.insert(seq);
}

void RuleAuthors::set_roles(std::uint64_t seq, const std::vector<RoleRule>& after) {
    const std::vector<RoleRule>& before = sso_.roles;
    std::vector<std::size_t> places;
    places.reserve(after.size());
    for (const RoleRule& rule : after) places.push_back(earlier_role(before, rule));
    std::vector<Edits> roles(after.size());
    for (std::size_t i = 0; i < after.size(); ++i) {
        const bool is_new = places[i] == before.size();
        if (!is_new) roles[i] = roles_[places[i]];
        bool widens = is_new || role_grants_more(after[i], before[places[i]]);
        // The first match wins, so moving a rule ahead of a weaker one widens it too.
        for (std::size_t later = i + 1; !widens && later < after.size(); ++later)
            widens = places[later] < places[i] && role_grants_more(after[i], after[later]);
        if (widens) roles[i].insert(seq);
    }
    roles_ = std::move(roles);
}

void RuleAuthors::set_issuers(std::uint64_t seq, const IdentityDocument& after) {
    std::erase_if(issuers_, [&](const auto& one) { return !after.find_issuer(one.first); });
    for (const TrustedIssuer& issuer : after.issuers)
        if (std::ranges::count(document_.issuers, issuer) == 0) issuers_[issuer.issuer] = seq;
}

}}  // namespace keyledger::ledger
