#include "ledger/policy/rule_removal.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/policy/admission.hpp"
#include "ledger/policy/rule_authors.hpp"
#include "ledger/policy/widening.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

// An invitation has no effect on those who match a rule with scopes that its inviter lacked.
bool may_outrank_invitation(const RoleRule& rule, const KeyState& key) {
    if (!is_unclaimed_invitation(key) || key.suspended_at) return false;
    const bool inviter_had_scopes =
        key.seq == key.created_seq && !is_widened(key.scopes, rule.scopes);
    const bool reaches_further =
        !rule.workspace.empty() && key.settings.resource != workspace_binding(rule.workspace);
    return !inviter_had_scopes && (reaches_further || is_widened(rule.scopes, key.scopes));
}

// Revoking somebody who has taken their invitation blocks them under every rule.
bool is_ended_invitation(const KeyState& key, Timestamp now) {
    if (is_unclaimed_invitation(key)) return has_ended(key, now);
    return key.settings.expires_at && *key.settings.expires_at <= key.revoked_at.value_or(now);
}

bool may_hold_somebody_back(const RoleRule& rule, const std::vector<RoleRule>& later,
                            std::span<const KeyState> people, Timestamp now) {
    const auto is_stronger = [&](const RoleRule& next) { return role_grants_more(next, rule); };
    const auto is_held_back = [&](const KeyState& person) {
        if (!is_ended_invitation(person, now)) return may_outrank_invitation(rule, person);
        // An ended invitation blocks its person only while their rule would give more.
        const auto admits = [&](const RoleRule& next) { return !gives_more(&next, person); };
        return gives_more(&rule, person) && std::ranges::any_of(later, admits);
    };
    return std::ranges::any_of(later, is_stronger) || std::ranges::any_of(people, is_held_back);
}

}  // namespace

std::vector<RoleRule> rules_without(const std::vector<RoleRule>& rules,
                                    const std::vector<RoleRule>& unwanted,
                                    std::span<const KeyState> people, Timestamp now) {
    std::vector<RoleRule> left;
    for (auto rule = rules.rbegin(); rule != rules.rend(); ++rule) {
        if (std::ranges::count(unwanted, *rule) == 0 ||
            may_hold_somebody_back(*rule, left, people, now))
            left.insert(left.begin(), *rule);
    }
    return left;
}

Result<void> require_right_to_remove(const KeyRecords& records, const Authority& caller,
                                     const RoleRule& rule) {
    if (!covers(caller.scopes, "*")) return Rejection{Refusal::beyond_authority, "", {"*"}};
    const std::string limit(first_exceeded(Restrictions{}, caller.grant_bounds()));
    if (!limit.empty()) return Rejection{Refusal::exceeds_caller, "", {limit}};
    const bool came_by_rule = caller.is_person() && !is_invited(*records.key(caller.admin_key()));
    if (came_by_rule && rule.workspace.empty() && covers(rule.scopes, "*"))
        return Rejection{Refusal::ends_caller, "", {rule_id(rule)}};
    return {};
}

std::string rule_text(const RoleRule& rule) {
    std::string text;
    for (const ClaimRule& claim : rule.claims) text += claim.name + '=' + claim.value + ' ';
    text += "->";
    if (!rule.role.empty()) return text + ' ' + rule.role;
    for (const std::string& scope : rule.scopes) text += ' ' + scope;
    return text;
}

std::string rule_id(const RoleRule& rule) {
    constexpr std::size_t digits = 16;
    std::string terms;
    const auto add = [&](const std::string& text) {
        terms += std::to_string(text.size()) + ':' + text;
    };
    for (const ClaimRule& claim : rule.claims) {
        add(claim.name);
        add(claim.value);
    }
    terms += '/';
    add(rule.workspace);
    for (const std::string& scope : rule.scopes) add(scope);
    return "rule_" + to_hex(view_of(sha256(terms))).substr(0, digits);
}

}}  // namespace keyledger::ledger
