#include "tools/keyledger/compare/lost_sign_on.hpp"

#include "ledger/base/random.hpp"
#include "ledger/policy/rule_authors.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

bool implies_claims(const ClaimRules& known, const ClaimRules& asked) {
    return std::ranges::all_of(
        asked, [&](const ClaimRule& claim) { return std::ranges::contains(known, claim); });
}

// Whether everybody who matches the rule gets their role from one of the `earlier` ones.
bool is_shadowed(const RoleRule& rule, const std::vector<RoleRule>& earlier) {
    return std::ranges::any_of(
        earlier, [&](const RoleRule& one) { return implies_claims(rule.claims, one.claims); });
}

// Whether `rules` give at least as much to all who would reach `rule` behind `kept`. The first
// match wins, and the ledger stores no claims, so anybody may match any two rules.
bool is_granted_by(const std::vector<RoleRule>& rules, const RoleRule& rule,
                   const std::vector<RoleRule>& kept) {
    for (const RoleRule& one : rules) {
        if (is_shadowed(one, kept)) continue;
        if (role_grants_more(rule, one)) return false;
        if (implies_claims(rule.claims, one.claims)) return true;
    }
    return false;
}

std::vector<RoleRule> narrower_roles(const std::vector<RoleRule>& here,
                                     const std::vector<RoleRule>& there,
                                     const std::function<bool(const std::string&)>& has_workspace) {
    std::vector<RoleRule> kept;
    const auto keep = [&](const RoleRule& rule) {
        if (is_shadowed(rule, kept)) return true;
        if (!is_granted_by(here, rule, kept) || !is_granted_by(there, rule, kept) ||
            (!rule.workspace.empty() && !has_workspace(rule.workspace)))
            return false;
        kept.push_back(rule);
        return true;
    };
    if (std::ranges::all_of(here, keep)) return here;
    kept.clear();
    for (std::size_t i = 0; i < std::max(here.size(), there.size()); ++i)
        for (const auto* rules : {&here, &there})
            if (i < rules->size()) keep((*rules)[i]);
    return kept;
}

}  // namespace

IdentityDocument narrower_identity(IdentityDocument here, const IdentityDocument& there,
                                   const std::function<bool(const std::string&)>& has_workspace,
                                   const std::function<bool(const KeyId&)>& has_key) {
    for (const KeyId& key : there.break_glass)
        if (!std::ranges::contains(here.break_glass, key) && has_key(key))
            here.break_glass.push_back(key);
    std::erase_if(here.issuers, [&](const TrustedIssuer& issuer) {
        return !std::ranges::contains(there.issuers, issuer);
    });
    if (!here.sso) return here;
    SsoSettings& ours = *here.sso;
    bool has_both = there.sso && ours.issuer == there.sso->issuer &&
                    ours.client_id == there.sso->client_id &&
                    ours.subject_claim == there.sso->subject_claim;
    for (const ClaimRule& claim : has_both ? there.sso->require : ClaimRules()) {
        const auto at = std::ranges::lower_bound(ours.require, claim.name, {}, &ClaimRule::name);
        if (at != ours.require.end() && at->name == claim.name)
            has_both &= *at == claim;
        else
            ours.require.insert(at, claim);
    }
    if (has_both) {
        ours.label = there.sso->label;  // changing it is the way to end all sessions
        ours.session_lifetime = std::min(ours.session_lifetime, there.sso->session_lifetime);
        ours.roles = narrower_roles(ours.roles, there.sso->roles, has_workspace);
    } else {
        here.sso.reset();
    }
    return here;
}

std::vector<std::string> dropped_sign_on(const IdentityDocument& here,
                                         const IdentityDocument& there,
                                         const IdentityDocument& both) {
    std::vector<std::string> parts;
    for (const TrustedIssuer& one : here.issuers)
        if (there.find_issuer(one.issuer) && !both.find_issuer(one.issuer))
            parts.push_back("issuer " + one.issuer);
    if (!here.sso || !there.sso) return parts;
    const auto is_dropped = [&](const RoleRule& rule) {
        return is_shadowed(rule, here.sso->roles) && is_shadowed(rule, there.sso->roles) &&
               !is_shadowed(rule, both.sso->roles);
    };
    if (!both.sso)
        parts.emplace_back("all of sso");
    else if (std::ranges::any_of(here.sso->roles, is_dropped) ||
             std::ranges::any_of(there.sso->roles, is_dropped))
        parts.emplace_back("sso.roles");
    return parts;
}

std::vector<Command> block_of_person(const JsonValue& person, const std::string& address,
                                     Timestamp now) {
    CreateKey create;
    create.key = KeyId{mint_uuid7(now, system_random())};
    create.workspace = system_slug;
    create.environment = text_at(person, "environment");
    create.origin = Origin::person;
    // An erasure finds people by their owner.
    create.settings.owner = address.empty() ? to_text(create.key) : address;
    create.settings.name = create.settings.owner;
    create.settings.metadata = to_json(value_at(person, "metadata"));
    system_random().fill(create.digest);
    return {create, RevokeKey{create.key}};
}

}}  // namespace keyledger::tools
