#include "ledger/policy/key_change.hpp"

#include "ledger/policy/customer_calendar.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/evolve.hpp"

#include <utility>

namespace keyledger { inline namespace ledger {

KeyChanged difference(const KeySettings& before, const KeySettings& after, std::uint32_t named) {
    KeyChanged changed;
    for_each_field([&](const auto& field) {
        if (!field.is_in(named) || field.of(before) == field.of(after)) return;
        changed.changed |= bit_of(field.setting);
        field.of(changed.before) = field.of(before);
        field.of(changed.after) = field.of(after);
    });
    return changed;
}

Draft change_of(const Circumstances& given, const KeyState& key, KeyChanged changed) {
    changed.key = key.id;
    changed.of_account = key.is_account() && changed.has(Setting::owner);
    if ((changed.changed & limit_settings) != 0) {
        const KeySettings next = changed_settings(key.settings, changed);
        if (!key.settings.quota) changed.plan_quota_before = key.quota();
        if (!next.quota)
            changed.plan_quota_after = with_plan_limits(next, plans_of(given, key.workspace)).quota;
    }
    // What was spent goes on counting in the window that is current under the new quota.
    const auto &before = changed.quota_before(), &after = changed.quota_after();
    if (changed.changes_quota() && after && after->is_calendar()) {
        const bool goes_on = before && has_same_windows(*before, *after);
        const std::optional<Timestamp> end =
            joins_next_period(given, changed)
                ? calendar_of(given, *after)(*changed.effective_at + short_period_max)
                : calendar_window_end(goes_on ? given.state.use(key.id).quota_window : 0, given.now,
                                      calendar_of(given, key, *after));
        changed.window = end->time_since_epoch().count();
    }
    return on_key_stream(key, std::move(changed));
}

}}  // namespace keyledger::ledger
