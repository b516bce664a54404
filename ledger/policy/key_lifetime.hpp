#pragma once
// A workspace's maximum key lifetime, which counts from the creation of a key's current token.

#include "ledger/policy/circumstances.hpp"

#include <optional>

namespace keyledger { inline namespace ledger {

Timestamp token_created_at(const KeyState& key);

// The expiry that a key gets if `asked` is requested: the latest allowed one in place of none.
Result<std::optional<Timestamp>> bounded_expiry(const WorkspaceDocument& workspace,
                                                Timestamp token_created,
                                                const std::optional<Timestamp>& asked);

// Whether the key expires as late as the maximum allows, so that a rotation renews it.
bool is_renewable(const WorkspaceDocument& workspace, const KeyState& key);

// The expiry after a rotation at `now`. Nothing if it stays.
std::optional<Timestamp> renewed_expiry(const WorkspaceDocument& workspace, const KeyState& key,
                                        Timestamp now);

}}  // namespace keyledger::ledger
