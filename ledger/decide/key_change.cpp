#include "ledger/decide/key_change.hpp"

#include "ledger/decide/spending.hpp"

#include <utility>

namespace keyledger { inline namespace ledger {

KeyChanged difference(const KeySettings& before, const KeySettings& after, std::uint32_t named) {
    KeyChanged changed;
    const StatedSettings from = stated(before), to = stated(after);
    const auto compare = [&](Setting setting, auto member) {
        if (!(named & bit_of(setting)) || from.*member == to.*member) return;
        changed.changed |= bit_of(setting);
        changed.before.*member = from.*member;
        changed.after.*member = to.*member;
    };
    static_assert(settings_count == 11, "compare the new setting here");
    compare(Setting::name, &StatedSettings::name);
    compare(Setting::owner, &StatedSettings::owner);
    compare(Setting::metadata, &StatedSettings::metadata);
    compare(Setting::expires_at, &StatedSettings::expires_at);
    compare(Setting::rate_limit, &StatedSettings::rate_limit);
    compare(Setting::quota, &StatedSettings::quota);
    compare(Setting::allowed_ranges, &StatedSettings::allowed_ranges);
    compare(Setting::resource, &StatedSettings::resource);
    compare(Setting::not_before, &StatedSettings::not_before);
    compare(Setting::account, &StatedSettings::account);
    compare(Setting::allowed_origins, &StatedSettings::allowed_origins);
    return changed;
}

Draft change_of(const Circumstances& given, const KeyState& key, KeyChanged changed) {
    changed.key = key.id;
    // What was spent goes on counting in the window that is current under the new quota.
    const auto &before = changed.before.quota, &after = changed.after.quota;
    if (after && after->is_calendar()) {
        const bool goes_on = before && has_same_windows(*before, *after);
        changed.window =
            current_window(given, *after, goes_on ? given.state.use(key.id).quota_window : 0);
    }
    return on_key_stream(key, std::move(changed));
}

}}  // namespace keyledger::ledger
