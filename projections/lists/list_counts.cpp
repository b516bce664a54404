#include "projections/lists/list_counts.hpp"

#include "ledger/rules/customer_status.hpp"
#include "projections/lists/key_filter.hpp"

#include <chrono>

namespace keyledger { inline namespace projections {

void ListCounts::add(const ListedKey& key, const WorkspaceDocument& workspace,
                     const HealthReader& health, Timestamp now) {
    using std::chrono::days;
    const KeyState& state = key.state;
    const KeyStatus status = of_customers ? customer_status(state, now) : status_of(state, now);
    ++total;
    ++by_status.at(static_cast<std::size_t>(status));
    if (health.refusal_of(key)) ++(status == KeyStatus::revoked ? revoked_tried : refused);
    if (status != KeyStatus::active) return;
    if (health.has_full_access(state, workspace)) ++full_access;
    if (health.has_old_secret_in_use(key)) ++old_secret_in_use;
    if (listed_unused_since(state, key.use) < now - unused_for_long &&
        !long_period->last(state.id, key.use))
        ++unused;
    if (listed_token_time(state) < now - days(180)) ++not_rotated;
    if (!state.settings.expires_at) {
        ++never_expiring;
    } else if (*state.settings.expires_at < now + expiry_near) {
        ++expiring;
        if (last_week->is_in_use(state, key.use)) ++expiring_in_use;
    }
    if (const std::optional<QuotaShare> share = health.quota_of(key)) {
        if (share->fullness() >= quota_near_percent) ++quota_near;
        if (share->percent() == 100) ++quota_used_up;
    }
}

}}  // namespace keyledger::projections
