#include "ledger/rules/key_scopes.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// Those that don't apply are null.
auto scope_limits_of(const KeyState& key, const WorkspaceDocument& workspace) {
    return std::array{scope_limit(workspace, key.settings.resource), key.plan.scopes.get(),
                      key.plan.account_scopes.get()};
}

}  // namespace

bool is_within_scope_limits(const KeyState& key, const WorkspaceDocument& workspace,
                            std::string_view scope) {
    return std::ranges::all_of(scope_limits_of(key, workspace), [scope](const auto* limit) {
        return !limit || covers(*limit, scope);
    });
}

std::vector<std::string> within_scope_limits(const KeyState& key,
                                             const WorkspaceDocument& workspace,
                                             std::vector<std::string> scopes) {
    for (const auto* limit : scope_limits_of(key, workspace))
        if (limit) scopes = common_scopes(scopes, *limit);
    return scopes;
}

std::vector<std::string> granted_scopes(const KeyState& key, const WorkspaceDocument& workspace) {
    if (key.scopes.empty() && workspace.empty_scopes == EmptyScopes::all) return {"*"};
    return key.scopes;
}

std::vector<std::string> scopes_in_force(const KeyState& key, const WorkspaceDocument& workspace) {
    return within_scope_limits(key, workspace, granted_scopes(key, workspace));
}

bool exceeds_scope_limits(const KeyState& key, const WorkspaceDocument& workspace) {
    const auto is_allowed = [&](std::string_view scope) {
        return is_within_scope_limits(key, workspace, scope);
    };
    if (key.scopes.empty()) return workspace.empty_scopes == EmptyScopes::all && !is_allowed("*");
    return !std::ranges::all_of(key.scopes, is_allowed);
}

bool is_left_without_scopes(const KeyState& key, const WorkspaceDocument& workspace) {
    return workspace.empty_scopes == EmptyScopes::all && exceeds_scope_limits(key, workspace) &&
           scopes_in_force(key, workspace).empty();
}

void apply_scope_limit(KeyState& key, const WorkspaceDocument& workspace) {
    // Under any limit, even `*`, answers spell out what an empty list grants.
    const bool is_limited =
        key.plan.limits_scopes() || scope_limit(workspace, key.settings.resource);
    if (!is_limited || (!key.scopes.empty() && !exceeds_scope_limits(key, workspace))) return;
    std::vector<std::string> scopes = scopes_in_force(key, workspace);
    if (!scopes.empty() || workspace.empty_scopes == EmptyScopes::none)
        key.scopes = std::move(scopes);
}

}}  // namespace keyledger::ledger
