#include "ledger/policy/narrower_state.hpp"

#include "ledger/policy/widening.hpp"
#include "ledger/rules/key_scopes.hpp"
#include "ledger/rules/restrictions.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/web_origin.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

template <class Value>
void lower_to(std::optional<Value>& value, const std::optional<Value>& bound) {
    if (bound && (!value || *bound < *value)) value = bound;
}

// Returns `own` itself if `bound` allows all of it.
template <class Item>
std::vector<Item> allowed_by_both(const std::vector<Item>& own, const std::vector<Item>& bound,
                                  const auto& allows) {
    std::vector<Item> both;
    for (const Item& item : own)
        if (allows(bound, item)) both.push_back(item);
    for (const Item& item : bound)
        if (allows(own, item) && (both.empty() || !allows(both, item))) both.push_back(item);
    return both;
}

// For lists that allow everything if they are empty. Returns false if they don't overlap.
template <class Item>
bool narrow_open_list(std::vector<Item>& own, const std::vector<Item>& bound, const auto& allows) {
    if (bound.empty()) return true;
    std::vector<Item> both = own.empty() ? bound : allowed_by_both(own, bound, allows);
    if (both.empty()) return false;
    own = std::move(both);
    return true;
}

// Returns false if they exclude each other.
bool narrow_settings_to(KeySettings& own, const KeySettings& bound) {
    lower_to(own.expires_at, bound.expires_at);
    own.not_before = std::max(own.not_before, bound.not_before);
    if (!own.resource) own.resource = bound.resource;
    const auto has_range = [](const std::vector<AddressRange>& list, const AddressRange& range) {
        return is_within(std::vector{range}, list);
    };
    const auto has_origin = [](const std::vector<std::string>& list, const std::string& origin) {
        return std::ranges::count(list, origin) > 0 || matches_origin(list, origin);
    };
    return narrow_open_list(own.allowed_ranges, bound.allowed_ranges, has_range) &&
           narrow_open_list(own.allowed_origins, bound.allowed_origins, has_origin) &&
           (!bound.resource || own.resource == bound.resource);
}

}  // namespace

void narrow_to(KeyState& key, const WorkspaceDocument& workspace, const KeyState& bound) {
    if (!key.revoked_at) key.revoked_at = bound.revoked_at;
    if (key.revoked_at) return;
    if (!key.suspended_at) key.suspended_at = bound.suspended_at;
    if (!key.suspended_at && !key.is_closed()) key.suspended_at = bound.settings.closed_at;
    for (Secret& secret : key.secrets) {
        // Each history may have replaced an imported hash, or not.
        const bool is_imported = key.imported_hash && secret.hint.empty();
        const Secret* same =
            find_secret(bound, is_imported ? key.imported_hash->stand_in : secret.digest);
        const Timestamp oldest_kept = bound.secrets.front().created_at;
        if (same)
            lower_to(secret.valid_until, same->valid_until);
        else if (secret.created_at < oldest_kept)
            lower_to(secret.valid_until, std::optional(oldest_kept));
    }
    bool overlaps = narrow_settings_to(key.settings, bound.settings);
    const std::vector<std::string> granted = granted_scopes(key, workspace);
    const auto has_scope = [](const std::vector<std::string>& list, const std::string& scope) {
        return covers(list, scope);
    };
    auto scopes = allowed_by_both(granted, bound.scopes, has_scope);
    if (key.has_token() && scopes != granted) {
        if (scopes.empty() && workspace.empty_scopes == EmptyScopes::all) overlaps = false;
        key.scopes = in_canonical_order(std::move(scopes));
    }
    if (!overlaps && !key.suspended_at) key.suspended_at = key.created_at;
}

void narrow_to(WorkspaceDocument& workspace, const WorkspaceDocument& bound) {
    if (bound.empty_scopes == EmptyScopes::none) workspace.empty_scopes = EmptyScopes::none;
    auto& limits = workspace.resource_scopes;
    for (const ResourceScopes& limit : bound.resource_scopes) {
        const auto own = std::ranges::lower_bound(limits, limit.kind, {}, &ResourceScopes::kind);
        if (own == limits.end() || own->kind != limit.kind)
            limits.insert(own, limit);
        else
            own->scopes = common_scopes(own->scopes, limit.scopes);
    }
    std::erase_if(workspace.token_from, [&](const TokenPlace& place) {
        return std::ranges::count(bound.token_from, place) == 0;
    });
    if (bound.on_stale == OnStale::deny) workspace.on_stale = OnStale::deny;
    if (workspace.on_stale == OnStale::serve) lower_to(workspace.stale_for, bound.stale_for);
    // A missing lifetime turns derived tokens off, and compares as the shortest.
    workspace.max_token_lifetime = std::min(workspace.max_token_lifetime, bound.max_token_lifetime);
}

void narrow_to(WorkspaceState& workspace, const WorkspaceState& bound) {
    narrow_to(workspace.document, bound.document);
    std::vector<Plan> plans(workspace.plans.all().begin(), workspace.plans.all().end());
    for (Plan& plan : plans) {
        const Plan* other = bound.plans.find(plan.slug);
        if (!other || !other->scopes) continue;
        auto& own = plan.terms.scopes;
        if (!own)
            own = other->terms.scopes;
        else if (is_widened(*other->terms.scopes, *own))
            own = common_scopes(*own, other->scopes.all());
    }
    workspace.plans = Plans(std::move(plans));
}

}}  // namespace keyledger::ledger
