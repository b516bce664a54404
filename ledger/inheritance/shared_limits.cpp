#include "ledger/inheritance/shared_limits.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/opening_balance.hpp"
#include "ledger/policy/owner_bounds.hpp"
#include "ledger/policy/rate_succession.hpp"
#include "ledger/policy/spending.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// The reason of the request is about the owner's key, not about these events.
Draft with_own_reason(Draft event) {
    event.reason = "limits shared by a customer's keys";
    return event;
}

const KeyState* shared_account_of(const Circumstances& given, const KeySettings& settings) {
    const KeyState* account = settings.account ? given.state.key(*settings.account) : nullptr;
    return account && is_shared_account(*account) ? account : nullptr;
}

KeySettings in_force(const Circumstances& given, std::string_view workspace,
                     const KeySettings& settings) {
    return with_plan_limits(settings, plans_of(given, workspace));
}

// The quota is what keys share; the rate limit only if they have no quota. Without either, they
// share the limits that their plan may get later. `limits` are those in force.
bool has_same_limit(const KeyState& one, const KeySettings& limits) {
    if (one.quota() || limits.quota) return is_same_allowance(one.quota(), limits.quota);
    if (one.rate_limit() || limits.rate_limit) return one.rate_limit() == limits.rate_limit;
    return one.settings.plan == limits.plan;
}

// Whether neither limit is within the other, as with 10 a day and 20 a month.
template <class Limit>
bool are_unlike(const std::optional<Limit>& one, const std::optional<Limit>& other) {
    return !is_within(one, other) && !is_within(other, one);
}

// Only ever widens, so that a change of one key takes nothing from the others. An account that
// ends up with the key's quota also takes its plan, and then follows changes of that plan.
KeySettings widened_for(const Plans& plans, KeySettings account, const KeySettings& key,
                        std::uint32_t named) {
    if ((named & plan_settings) != 0) named = limit_settings;
    const KeySettings wanted = with_plan_limits(key, plans);
    KeySettings wide = with_plan_limits(account, plans);
    if ((named & bit_of(Setting::quota)) != 0 && is_within(wide.quota, wanted.quota))
        wide.quota = wanted.quota;
    if ((named & bit_of(Setting::rate_limit)) != 0 && is_within(wide.rate_limit, wanted.rate_limit))
        wide.rate_limit = wanted.rate_limit;
    if (!key.plan.empty() && wide.quota == wanted.quota)
        assign_settings(account, stated(key), limit_settings);
    const KeySettings kept = with_plan_limits(account, plans);
    if (kept.quota != wide.quota) account.quota = wide.quota;
    if (kept.rate_limit != wide.rate_limit) account.rate_limit = wide.rate_limit;
    return account;
}

// After another key has taken the account to a larger plan, more keys of the smaller plan must not
// draw on it. `limits` are those in force.
bool can_share(const KeyState& account, const KeySettings& limits) {
    if (!limits.plan.empty() || !account.settings.plan.empty())
        return has_same_limit(account, limits);
    return limits.quota ? account.quota().has_value() : account.rate_limit().has_value();
}

// The key whose limit a new one shares: a working one if possible, and the newest.
const KeyState* partner_for(const Circumstances& given, std::span<const KeyState> owned,
                            const KeySettings& settings) {
    const auto rank = [&](const KeyState& key) {
        return std::tuple(!has_ended(key, given.now), key.created_seq);
    };
    const KeyState* partner = nullptr;
    for (const KeyState& key : owned) {
        const bool is_free = !key.settings.account || shared_account_of(given, key.settings);
        if (!is_free || !has_same_limit(key, settings)) continue;
        if (!partner || rank(*partner) < rank(key)) partner = &key;
    }
    return partner;
}

// An account needs an ID and a digest that no token has. Both follow from the new key's, so that
// the command needs no second draw of random bytes.
KeyCreated account_for(const Plans& plans, const CreateKey& key, const KeyState& partner) {
    KeySettings settings;
    settings.name = "Shared limits";
    settings.resource = Resource{.kind = "portal", .id = to_text(partner.id)};
    settings.quota = partner.quota();
    settings.rate_limit = partner.rate_limit();
    KeyCreated account{
        .key = key.key,
        .environment = key.environment,
        .settings = stated(widened_for(plans, settings, key.settings, limit_settings)),
        .scopes = {},
        .origin = Origin::account,
        .digest = key.digest,
        .hint = {}};
    const auto invert = [](std::uint8_t& byte) { byte = static_cast<std::uint8_t>(~byte); };
    std::ranges::for_each(std::span(account.key.uuid).last<6>(), invert);
    std::ranges::for_each(account.digest, invert);
    return account;
}

// The new account begins with the partner's balance. `events` ends with the account's creation.
void carry_balance(const Circumstances& given, const KeyState& partner, const QuotaLimit& shared,
                   std::vector<Draft>& events) {
    const QuotaLimit& quota = *partner.quota();
    const KeyUse use = given.state.use(partner.id);
    const QuotaBalance balance = quota_balance(quota, use, given.now);
    const std::size_t created = events.size() - 1;
    open_balance(given, created, balance, has_same_windows(quota, shared) ? use.quota_window : 0,
                 events);
    for (Draft& event : std::span(events).subspan(created + 1))
        event = with_own_reason(std::move(event));
}

// Lowers the account to the widest of its keys, once none has its limit any more. Otherwise their
// sum could reach the old limit. `after` are the new settings of the key `changed`.
KeySettings narrowed_for(const Circumstances& given, const KeyState& account, KeySettings settings,
                         const KeyId& changed, const KeySettings& after) {
    const Plans& plans = plans_of(given, account.workspace);
    KeySettings widest = settings;
    assign_settings(widest, stated(after), limit_settings);
    std::vector<KeyState> others = records_of(given, account.workspace, tidied(after.owner)).keys;
    std::erase_if(others, [&](const KeyState& key) {
        return key.id == changed || key.revoked_at || key.settings.account != account.id;
    });
    for (const KeyState& key : others)
        widest = widened_for(plans, widest, key.settings, limit_settings);
    const KeySettings wanted = with_plan_limits(widest, plans);
    const KeySettings held = with_plan_limits(settings, plans);
    const KeyState& before = *given.state.key(changed);
    const auto shrinks = [&](auto limit, auto of_key) {
        const auto fits = [&](const KeyState& key) {
            return is_within((key.*of_key)(), wanted.*limit);
        };
        return held.*limit && !is_within(held.*limit, wanted.*limit) &&
               is_within(wanted.*limit, held.*limit) && !fits(before) &&
               std::ranges::all_of(others, fits);
    };
    const auto& quota = shrinks(&KeySettings::quota, &KeyState::quota) ? wanted.quota : held.quota;
    const auto& rate = shrinks(&KeySettings::rate_limit, &KeyState::rate_limit) ? wanted.rate_limit
                                                                                : held.rate_limit;
    if (quota == held.quota && rate == held.rate_limit) return settings;
    if (quota != wanted.quota) widest.quota = quota;
    if (rate != wanted.rate_limit) widest.rate_limit = rate;
    return widest;
}

void set_shared_limits(const Circumstances& given, const KeyState& account,
                       const KeySettings& settings, std::vector<Draft>& events) {
    KeyChanged changed = difference(account.settings, settings);
    if (changed.changed == 0) return;
    events.push_back(with_own_reason(change_of(given, account, std::move(changed))));
}

}  // namespace

bool is_same_allowance(std::optional<QuotaLimit> one, const std::optional<QuotaLimit>& other) {
    if (one && other) {
        one->anchor = other->anchor;
        if (one->overdraft != other->overdraft) one->lease = other->lease;  // it replaces a lease
        one->overdraft = other->overdraft;
    }
    return one == other;
}

bool admits(const KeyState& account, const KeySettings& key) {
    return !is_shared_account(account) ||
           ((key.quota || !account.quota()) && (key.rate_limit || !account.rate_limit()));
}

bool leaves_shared_account(const Circumstances& given, const KeySettings& before,
                           const KeySettings& after) {
    const KeyState* account = shared_account_of(given, before);
    if (!account || after.account != before.account) return false;
    const KeySettings old = in_force(given, account->workspace, before);
    const KeySettings next = in_force(given, account->workspace, after);
    return next.owner != old.owner || !admits(*account, next) ||
           (next.quota != old.quota && are_unlike(next.quota, account->quota())) ||
           (next.rate_limit != old.rate_limit &&
            are_unlike(next.rate_limit, account->rate_limit()));
}

Result<std::vector<Draft>> share_limits(const Circumstances& given, std::span<const KeyState> owned,
                                        CreateKey& key) {
    std::vector<Draft> events;
    const KeySettings limits = in_force(given, key.workspace, key.settings);
    if (key.settings.account) return events;
    if (!limits.quota && !limits.rate_limit && limits.plan.empty()) return events;
    const KeyState* partner = partner_for(given, owned, limits);
    if (!partner) return events;
    const KeyState* existing = shared_account_of(given, partner->settings);
    if (existing && can_share(*existing, limits)) {
        key.settings.account = existing->id;
        if ((limits.quota && given.customer()->rate_limit) || !given.customer()->plan.empty())
            set_shared_limits(given, *existing,
                              widened_for(plans_of(given, key.workspace), existing->settings,
                                          key.settings, bit_of(Setting::rate_limit)),
                              events);
        return events;
    }
    TRY(require_format(given, limits_format));
    KeyCreated account = account_for(plans_of(given, key.workspace), key, *partner);
    if (given.state.key(account.key) || given.state.key_of_digest(account.digest))
        return Rejection{Refusal::digest_taken};
    key.settings.account = account.key;
    events.push_back(with_own_reason(on_new_key_stream(key.workspace, std::move(account))));
    if (limits.quota) carry_balance(given, *partner, *limits.quota, events);
    if (const auto& rate = partner->rate_limit())
        open_rate_window(given, *key.settings.account,
                         given.state.rate_taken({partner->id}, *rate, given.now), events);
    if (!partner->revoked_at) {
        const KeyChanged joined =
            difference(partner->settings, key.settings, bit_of(Setting::account));
        events.push_back(with_own_reason(change_of(given, *partner, joined)));
    }
    return events;
}

void copy_shared_credits(const Circumstances& given, const CreateKey& key,
                         std::vector<Draft>& events) {
    const KeyState* account = shared_account_of(given, key.settings);
    std::int64_t credits = 0;
    if (account && account->quota())
        credits = quota_balance(*account->quota(), given.state.use(account->id), given.now).credits;
    for (const Draft& event : events)  // of an account that is created with the key
        if (const auto* credited = std::get_if<KeyCredited>(&event.body))
            credits = static_cast<std::int64_t>(credited->units);
    if (credits <= 0 || !in_force(given, key.workspace, key.settings).quota) return;
    const KeyCredited credited{key.key, static_cast<std::uint64_t>(credits)};
    events.push_back(with_own_reason({key.workspace, events.back().stream, credited}));
}

void fit_shared_account(const Circumstances& given, const KeyId& key, const KeySettings& after,
                        std::uint32_t named, std::vector<Draft>& events) {
    const KeyState* account = shared_account_of(given, after);
    if (!account || (named & limit_settings) == 0) return;
    KeySettings fitted =
        widened_for(plans_of(given, account->workspace), account->settings, after, named);
    if (!after.owner.empty()) fitted = narrowed_for(given, *account, std::move(fitted), key, after);
    set_shared_limits(given, *account, fitted, events);
}

void credit_shared_account(const Circumstances& given, const KeyState& key, std::uint64_t units,
                           std::vector<Draft>& events) {
    const KeyState* account = shared_account_of(given, key.settings);
    if (!account || !account->quota()) return;
    const std::int64_t held =
        quota_balance(*account->quota(), given.state.use(account->id), given.now).credits;
    units = std::min(units, static_cast<std::uint64_t>(std::min(credits_max - held, credits_max)));
    if (units == 0) return;
    events.push_back(with_own_reason(on_key_stream(*account, KeyCredited{account->id, units})));
}

}}  // namespace keyledger::ledger
