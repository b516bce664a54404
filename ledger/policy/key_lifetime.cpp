#include "ledger/policy/key_lifetime.hpp"

#include "ledger/rules/evolve.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

namespace keyledger { inline namespace ledger {
namespace {

bool has_latest_expiry(const KeyState& key, const std::optional<Duration>& lifetime) {
    // "expiresAt": "90d" counts from when the request was read, a moment before the token is made.
    constexpr Duration latest_expiry_slack = std::chrono::seconds(1);
    const std::optional<Timestamp>& expiry = key.settings.expires_at;
    if (!lifetime || !expiry) return false;
    const Timestamp latest = token_created_at(key) + *lifetime;
    return *expiry <= latest && latest - *expiry < latest_expiry_slack;
}

std::optional<Duration> lifetime_before(std::span<const PastLifetime> lifetimes,
                                        std::uint64_t seq) {
    const auto later = std::ranges::lower_bound(lifetimes, seq, {}, &PastLifetime::seq);
    return later == lifetimes.begin() ? std::nullopt : std::prev(later)->maximum;
}

}  // namespace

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

bool expiry_came_from_maximum(std::span<const Event> life_cycle,
                              std::span<const PastLifetime> lifetimes) {
    std::optional<KeyState> key;
    bool is_latest = false;
    for (const Event& event : life_cycle) {
        const auto* created = get_if<KeyCreated>(&event.body);
        const auto* changed = get_if<KeyChanged>(&event.body);
        if (created)
            key = born(event.envelope, *created, {});
        else if (key)
            evolve(*key, event, {});
        if (key && (created || (changed && changed->has(Setting::expires_at))))
            is_latest = has_latest_expiry(*key, lifetime_before(lifetimes, event.envelope.seq));
    }
    return is_latest;
}

bool is_renewable(const Circumstances& given, const KeyState& key) {
    if (!key.settings.expires_at) return false;
    const WorkspaceState& workspace = *given.state.workspace(key.workspace);
    const bool is_latest = has_latest_expiry(key, workspace.document.max_key_lifetime);
    // Most keys have known only one maximum, and cost no read of their events.
    if (workspace.seq < key.created_seq) return is_latest;
    const DecisionHistory& history = given.state.history();
    const std::vector<PastLifetime> lifetimes = history.key_lifetimes(key.workspace);
    if (lifetimes.empty() || lifetimes.back().seq < key.created_seq) return is_latest;
    const auto events = history.life_cycle(key.id);
    // Damage must not stop a rotation.
    return events ? expiry_came_from_maximum(*events, lifetimes) : is_latest;
}

std::optional<Timestamp> expiry_after_rotation(const Circumstances& given, const KeyState& key) {
    if (!is_renewable(given, key)) return key.settings.expires_at;
    const auto& lifetime = given.state.workspace(key.workspace)->document.max_key_lifetime;
    if (!lifetime) return {};
    const Timestamp renewed = given.now + *lifetime;
    // A shorter maximum must not end a key before it starts.
    return key.settings.not_before >= renewed ? key.settings.expires_at : renewed;
}

}}  // namespace keyledger::ledger
