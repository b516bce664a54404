#include "ledger/policy/widening.hpp"

#include "ledger/rules/restrictions.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/web_origin.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

bool is_widened(const std::vector<std::string>& scopes, const std::vector<std::string>& after) {
    return !std::ranges::all_of(after, [&](const std::string& one) { return covers(scopes, one); });
}

bool is_cap_widened(const SharedList<std::string>& cap, const SharedList<std::string>& after) {
    return cap && (after ? is_widened(*cap.get(), *after.get()) : !covers(cap.all(), "*"));
}

bool is_widened(const KeySettings& before, const KeySettings& after) {
    // Callers resolve a key's account and plan. Keys of `system` have neither.
    static_assert(restricting_settings < 2 * bit_of(Setting::plan),
                  "handle the new restriction here, in Restrictions, judge and OwnerLimits");
    const std::vector<std::string>& origins = before.allowed_origins;
    const auto is_new = [&](const std::string& origin) {
        return std::ranges::count(origins, origin) == 0 && !matches_origin(origins, origin);
    };
    if (!origins.empty() &&
        (after.allowed_origins.empty() || std::ranges::any_of(after.allowed_origins, is_new)))
        return true;
    return !first_exceeded(restrictions_of(after), restrictions_of(before)).empty() ||
           (before.resource && after.resource != before.resource) ||
           after.not_before < before.not_before || after.trust != before.trust;
}

bool is_widened(const IdentityDocument& before, const IdentityDocument& after) {
    return after.url != before.url || (after.sso && after.sso != before.sso) ||
           !has_all_of(before.issuers, after.issuers) ||
           !has_all_of(after.break_glass, before.break_glass);
}

bool is_widened(const EdgeGroup* before, const EdgeGroupSet& after) {
    if (after.removes()) return false;
    return !before || (after.token != before->token && after.token != no_group_token) ||
           (after.disclose & ~before->disclose) != 0 ||
           !std::ranges::includes(before->workspaces, after.workspaces);
}

}}  // namespace keyledger::ledger
