#pragma once
// Narrows a key or workspace to what another history of it allows too. Rate limits and quotas stay
// as they are, because the leader enforces them.

#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"

namespace keyledger { inline namespace ledger {

// `bound` must have its scopes spelled out, as by granted_scopes(). If no value can express what
// both allow, the key is suspended.
void narrow_to(KeyState& key, const WorkspaceDocument& workspace, const KeyState& bound);
void narrow_to(WorkspaceDocument& workspace, const WorkspaceDocument& bound);
// Its document, and the scopes of its plans.
void narrow_to(WorkspaceState& workspace, const WorkspaceState& bound);

}}  // namespace keyledger::ledger
