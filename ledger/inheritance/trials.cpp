#include "ledger/inheritance/trials.hpp"

#include "ledger/inheritance/revocation_cause.hpp"
#include "ledger/policy/key_lifetime.hpp"
#include "ledger/policy/owner_bounds.hpp"
#include "ledger/policy/spending.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

namespace keyledger { inline namespace ledger {
namespace {

struct Trial {
    const KeyState* key = nullptr;
    std::uint64_t seq = 0;  // of the event that set the expiry
    Timestamp end() const { return *key->settings.expires_at; }
};

// Whether the key has no expiry, or only that of the maximum key lifetime.
bool is_open_ended(const WorkspaceState& workspace, const KeyState& key) {
    constexpr Duration second = std::chrono::seconds(1);
    if (!key.settings.expires_at) return true;
    const auto& maximum = workspace.document.max_key_lifetime;
    if (!maximum) return false;
    const Duration lifetime = *key.settings.expires_at - token_created_at(key);
    // The maximum may have been lower then. It gives whole seconds, which a date hardly does.
    return lifetime > *maximum - second ||
           (workspace.changed_at >= token_created_at(key) && lifetime % second == Duration());
}

std::optional<Trial> trial_of(const Circumstances& given, const KeyState& key) {
    const auto changes = given.state.changes_since(key.id, {.seq = key.created_seq + 1});
    if (!changes) return Trial{&key, key.seq};
    for (const PastChange& change : *changes)
        if (change.fact.has(Setting::expires_at)) return Trial{&key, change.seq};
    if (is_created_in_portal(given, key)) return {};
    return Trial{&key, key.created_seq};
}

// The trial that ends last, of those in the environment if there are any.
std::optional<Trial> last_trial(const Circumstances& given, const WorkspaceState& workspace,
                                std::span<const KeyState> owned, const std::string& environment) {
    const auto rank = [&](const KeyState& key) {
        return std::pair(key.environment == environment, *key.settings.expires_at);
    };
    std::optional<Trial> last;
    for (auto key = owned.rbegin(); key != owned.rend(); ++key) {
        if (is_open_ended(workspace, *key) || (last && rank(*key) <= rank(*last->key))) continue;
        if (const auto trial = trial_of(given, *key)) last = trial;
    }
    return last;
}

bool outlasts_trial(const Circumstances& given, const KeyState& key, const Trial& trial) {
    if (key.revoked_at && (key.seq < trial.seq || is_revoked_by_company(given.state, key)))
        return false;
    // A later key may have inherited an end that the company has brought forward since.
    return is_open_ended(*given.state.workspace(key.workspace), key) ||
           (key.created_seq < trial.key->created_seq && key.settings.expires_at > trial.end());
}

bool has_terms_after_trial(const Circumstances& given, const OwnerBounds& session,
                           const KeySettings& key, const Trial& trial) {
    const KeyState& old = *trial.key;
    const KeyState* account = key.account ? given.state.key(*key.account) : nullptr;
    if (account) {
        const auto changes = given.state.changes_since(account->id, {.seq = trial.seq});
        const auto sets_limits = [](const PastChange& change) {
            return (change.fact.changed & limit_settings) != 0;
        };
        if (account->created_seq > trial.seq) return true;
        if (changes && std::ranges::any_of(*changes, sets_limits)) return true;
    }
    if (session.opened_seq != 0 && session.opened_seq <= trial.seq) return false;
    return (session.account && key.account != old.settings.account) ||
           (!session.plan.empty() && !key.plan.empty() && key.plan != old.settings.plan) ||
           (session.quota && key.quota && !is_within(key.quota, old.quota()));
}

}  // namespace

Result<void> inherit_trial(const Circumstances& given, const OwnerBounds& session,
                           std::span<const KeyState> owned, CreateKey& key) {
    const std::optional<Trial> trial =
        last_trial(given, *given.state.workspace(key.workspace), owned, key.environment);
    if (!trial || has_terms_after_trial(given, session, key.settings, *trial)) return {};
    // A lasting test key doesn't lift the trial of a live one.
    const bool is_lifted = std::ranges::any_of(owned, [&](const KeyState& other) {
        return (other.environment == key.environment ||
                other.environment == trial->key->environment) &&
               outlasts_trial(given, other, *trial);
    });
    if (is_lifted) return {};
    if (trial->end() <= given.now) return Rejection{Refusal::owner_expired};
    key.settings.expires_at =
        std::min(key.settings.expires_at.value_or(Timestamp::max()), trial->end());
    return {};
}

}}  // namespace keyledger::ledger
