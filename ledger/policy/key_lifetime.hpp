#pragma once
// A workspace's maximum key lifetime, which counts from the creation of a key's current token.

#include "ledger/policy/circumstances.hpp"

#include <optional>
#include <span>

namespace keyledger { inline namespace ledger {

Timestamp token_created_at(const KeyState& key);

// The expiry that a key gets if `asked` is requested: the latest allowed one in place of none.
Result<std::optional<Timestamp>> bounded_expiry(const WorkspaceDocument& workspace,
                                                Timestamp token_created,
                                                const std::optional<Timestamp>& asked);

// Whether the key's expiry was the latest that the maximum allowed when the expiry was set.
// `life_cycle` are the events of the key's stream.
bool expiry_came_from_maximum(std::span<const Event> life_cycle,
                              std::span<const PastLifetime> lifetimes);

// The same for a key that a command is about. A rotation renews such an expiry.
bool is_renewable(const Circumstances& given, const KeyState& key);

// Nothing if the key then never expires.
std::optional<Timestamp> expiry_after_rotation(const Circumstances& given, const KeyState& key);

}}  // namespace keyledger::ledger
