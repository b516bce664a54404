#include "ledger/policy/reviewed_access.hpp"

#include "ledger/policy/widening.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/rules/key_terms.hpp"
#include "ledger/rules/restrictions.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

bool is_grant_within(const auto& asked, const AdminGrant& bound) {
    return !is_widened(bound.scopes, asked.scopes) &&
           (!bound.workspace || asked.workspace == bound.workspace);
}

AdminGrant listed_grant(const KeyState& key) {
    return stored_grant(key).value_or(AdminGrant{key.scopes});
}

// A customer's own cap doesn't count, since they can lift it themselves.
bool lifts_named_limit(std::span<const NamedLimit> before, std::span<const NamedLimit> after) {
    const auto overage = [](const NamedLimit& limit) { return limit.is_main ? limit.overage : 0; };
    return std::ranges::any_of(before, [&](const NamedLimit& old) {
        return std::ranges::none_of(limits_on(after, old.meter), [&](const NamedLimit& now) {
            return now.kind == old.kind && (old.is_per_key || !now.is_per_key) &&
                   overage(now) <= overage(old) && std::ranges::includes(old.except, now.except) &&
                   first_exceeded({.quota = now.allowance}, {.quota = old.allowance}).empty();
        });
    });
}

}  // namespace

ReviewedAccess::ReviewedAccess(KeyState key, const KeyState* account,
                               const WorkspaceDocument& workspace, std::vector<AdminGrant> grants)
    : key_(std::move(key)), granted_(granted_scopes(key_, workspace)), grants_(std::move(grants)) {
    AccountStanding::of(account).impose_on(key_);
    if (key_.workspace != system_slug) grants_ = {AdminGrant{scopes_in_force(key_, workspace)}};
    std::erase_if(grants_, [](const AdminGrant& grant) { return grant.scopes.empty(); });
    const KeyTerms terms(key_, workspace, account);
    const auto copy = [](const auto* one) { return one ? std::optional(*one) : std::nullopt; };
    key_.settings.rate_limit = copy(terms.rate());
    key_.settings.quota = copy(terms.quota());
    shared_.rate_limit = copy(terms.rate(Limit::account_rate));
    shared_.quota = copy(terms.quota(Limit::account_quota));
    if (account) named_limits_ = account->plan.named_limits;
}

bool ReviewedAccess::exceeds(const ReviewedAccess& kept) const {
    const auto is_new = [&](const AdminGrant& grant) {
        return std::ranges::none_of(
            kept.grants_, [&](const AdminGrant& old) { return is_grant_within(grant, old); });
    };
    const KeyState& before = kept.key_;
    const bool works_again =
        (before.suspended_at && !key_.suspended_at) || (before.revoked_at && !key_.revoked_at);
    return works_again || token_rotated_at(key_) > token_rotated_at(before) ||
           is_widened(kept.granted_, granted_) || std::ranges::any_of(grants_, is_new) ||
           is_widened(before.settings, key_.settings) || is_widened(kept.shared_, shared_) ||
           lifts_named_limit(kept.named_limits_.all(), named_limits_.all());
}

std::optional<EffectiveAccess> ReviewedAccess::effective() const {
    EffectiveAccess access, listed;
    for (const AdminGrant& grant : grants_) {
        // That claims can change between sign-ins is true of everybody.
        const bool is_usual = grant.doubt == Doubt::claims_may_have_changed;
        access.grants.push_back({grant.scopes, grant.workspace.value_or(""),
                                 std::string(is_usual ? "" : to_text(grant.doubt))});
    }
    if (!key_.scopes.empty())
        listed.grants.push_back({key_.scopes, listed_grant(key_).workspace.value_or("")});
    if (access == listed) return {};
    return access;
}

std::uint64_t access_changed_at(const KeyState& key, const KeyState* account,
                                const WorkspaceState& workspace, const IdentityState& identity) {
    std::uint64_t seq = std::max({key.seq, key.plan.seq, workspace.seq});
    if (account) seq = std::max({seq, account->seq, account->plan.seq});
    if (!key.is_identity()) return seq;
    for (const auto& [issuer, since] : identity.issuer_seqs) seq = std::max(seq, since);
    return std::max(seq, identity.sso_seq);
}

}}  // namespace keyledger::ledger
