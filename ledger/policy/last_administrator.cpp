#include "ledger/policy/last_administrator.hpp"

#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

Administers administers(const KeyState& key, Timestamp now) {
    if (key.workspace != system_slug || status_of(key, now) != KeyStatus::active ||
        key.is_identity() || key.settings.resource || !covers(key.scopes, "keys:write")) {
        return Administers::no;
    }
    const KeySettings& settings = key.settings;
    const bool limited = settings.expires_at || settings.quota || !settings.allowed_ranges.empty();
    return limited ? Administers::within_limits : Administers::freely;
}

void AdministratorsLeft::add(const KeyState& key, const std::vector<std::string>& scopes,
                             Timestamp now) {
    const Administers able = administers(key, now);
    if (able == Administers::no) return;
    before_ = std::max(before_, able);
    if (covers(scopes, "keys:write")) after_ = std::max(after_, able);
    had_root_ = had_root_ || covers(key.scopes, "*");
    has_root_ = has_root_ || covers(scopes, "*");
}

Result<void> AdministratorsLeft::require_one(const Authority* caller) const {
    // Weaker callers can only report its token as leaked, and a leaked root key is worse than none.
    const bool loses_root = had_root_ && !has_root_ && caller && covers(caller->scopes, "*");
    if (after_ >= before_ && !loses_root) return {};
    if (after_ == Administers::no) return Rejection{Refusal::last_administrator};
    return Rejection{Refusal::last_administrator, "", {loses_root ? "*" : "unrestricted"}};
}

}}  // namespace keyledger::ledger
