#pragma once
// What a key's scopes grant under its workspace's `emptyScopes` and `resourceScopes`, and the
// `scopes` of its plan. Those of its account's plan count after AccountStanding::impose_on().

#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/scope.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// The most that a key can do if it is bound to `resource`. Null if there is no limit.
inline const std::vector<std::string>* scope_limit(const WorkspaceDocument& workspace,
                                                   const std::optional<Resource>& resource) {
    if (!resource) return nullptr;
    for (const ResourceScopes& limit : workspace.resource_scopes)
        if (limit.kind == resource->kind) return &limit.scopes;
    return nullptr;
}

// False for most keys, which then need none of the functions about limits.
inline bool may_have_scope_limit(const KeyState& key) {
    return key.settings.resource || key.plan.limits_scopes();
}

// Whether all the limits on the key's scopes allow this one.
bool is_within_scope_limits(const KeyState& key, const WorkspaceDocument& workspace,
                            std::string_view scope);
// The parts of `scopes` that they allow.
std::vector<std::string> within_scope_limits(const KeyState& key,
                                             const WorkspaceDocument& workspace,
                                             std::vector<std::string> scopes);

inline bool grants_scope(const KeyState& key, const WorkspaceDocument& workspace,
                         std::string_view wanted) {
    if (may_have_scope_limit(key) && !is_within_scope_limits(key, workspace, wanted)) return false;
    if (key.scopes.empty()) return workspace.empty_scopes == EmptyScopes::all;
    return covers(key.scopes, wanted);
}

// The key's own scopes, with `*` for an empty list that grants everything.
std::vector<std::string> granted_scopes(const KeyState& key, const WorkspaceDocument& workspace);

// The same, within the limits.
std::vector<std::string> scopes_in_force(const KeyState& key, const WorkspaceDocument& workspace);

// Whether the limits take any of them away. It doesn't allocate.
bool exceeds_scope_limits(const KeyState& key, const WorkspaceDocument& workspace);

// Whether the limits leave the key no scope in a workspace whose applications read an empty list
// as full access. No answer can describe such a key, so it fails every check.
bool is_left_without_scopes(const KeyState& key, const WorkspaceDocument& workspace);

// Gives a copy of a key the scopes in force, for answers. Its verdicts stay the same.
void apply_scope_limit(KeyState& key, const WorkspaceDocument& workspace);

}}  // namespace keyledger::ledger
