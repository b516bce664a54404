#include "ledger/policy/key_lifetime.hpp"

#include <chrono>

namespace keyledger { inline namespace ledger {

Timestamp token_created_at(const KeyState& key) {
    return token_rotated_at(key).value_or(key.created_at);
}

Result<std::optional<Timestamp>> bounded_expiry(const WorkspaceDocument& workspace,
                                                Timestamp token_created,
                                                const std::optional<Timestamp>& asked) {
    if (!workspace.max_key_lifetime) return asked;
    const Timestamp latest = token_created + *workspace.max_key_lifetime;
    if (asked > latest)
        return Rejection{Refusal::expiry_too_late, "/expiresAt", {to_rfc3339(latest)}};
    return std::optional(asked.value_or(latest));
}

bool is_renewable(const WorkspaceDocument& workspace, const KeyState& key) {
    // "expiresAt": "90d" counts from when the request was read, a moment before the token is made.
    constexpr Duration latest_expiry_slack = std::chrono::seconds(1);
    const std::optional<Timestamp>& expiry = key.settings.expires_at;
    if (!workspace.max_key_lifetime || !expiry) return false;
    const Timestamp latest = token_created_at(key) + *workspace.max_key_lifetime;
    return *expiry <= latest && latest - *expiry < latest_expiry_slack;
}

std::optional<Timestamp> renewed_expiry(const WorkspaceDocument& workspace, const KeyState& key,
                                        Timestamp now) {
    if (!is_renewable(workspace, key)) return {};
    const Timestamp renewed = now + *workspace.max_key_lifetime;
    return renewed != key.settings.expires_at ? std::optional(renewed) : std::nullopt;
}

}}  // namespace keyledger::ledger
