#include "ledger/decide/shared_limits.hpp"

#include "ledger/decide/key_change.hpp"
#include "ledger/decide/opening_balance.hpp"
#include "ledger/decide/spending.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// The reason of the request is about the customer's key, not about these events.
Draft with_own_reason(Draft event) {
    event.reason = "limits shared by a customer's keys";
    return event;
}

const KeyState* shared_account_of(const Circumstances& given, const KeySettings& settings) {
    const KeyState* account = settings.account ? given.state.key(*settings.account) : nullptr;
    return account && is_shared_account(*account) ? account : nullptr;
}

// The quota is what keys share; the rate limit only if they have no quota.
bool has_same_limit(const KeySettings& one, const KeySettings& other) {
    return one.quota == other.quota && (one.quota || one.rate_limit == other.rate_limit);
}

// Whether neither limit is within the other, as with 10 a day and 20 a month.
template <class Limit>
bool are_unlike(const std::optional<Limit>& one, const std::optional<Limit>& other) {
    return !is_within(one, other) && !is_within(other, one);
}

// Only ever widens, so that a change of one key takes nothing from the others.
KeySettings widened_for(KeySettings account, const KeySettings& key) {
    if (is_within(account.quota, key.quota)) account.quota = key.quota;
    if (is_within(account.rate_limit, key.rate_limit)) account.rate_limit = key.rate_limit;
    return account;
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
        if (!is_free || !has_same_limit(key.settings, settings)) continue;
        if (!partner || rank(*partner) < rank(key)) partner = &key;
    }
    return partner;
}

// An account needs an ID and a digest that no token has. Both follow from the new key's, so that
// the command needs no second draw of random bytes.
KeyCreated account_for(const CreateKey& key, const KeyState& partner) {
    KeySettings settings;
    settings.name = "Shared limits";
    settings.resource = Resource{.kind = "portal", .id = to_text(partner.id)};
    settings.quota = partner.settings.quota;
    settings.rate_limit = partner.settings.rate_limit;
    KeyCreated account{.key = key.key,
                       .environment = key.environment,
                       .settings = stated(widened_for(settings, key.settings)),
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
void carry_balance(const Circumstances& given, const KeyState& partner,
                   std::vector<Draft>& events) {
    const QuotaLimit& quota = *partner.settings.quota;
    const KeyUse use = given.state.use(partner.id);
    const QuotaBalance balance = quota_balance(quota, use, given.now);
    const std::size_t created = events.size() - 1;
    open_balance(given, created, balance, use.quota_window, events);
    for (Draft& event : std::span(events).subspan(created + 1))
        event = with_own_reason(std::move(event));
}

// A key has only one account. So where the company has given it one, only that account's quota can
// bound the sum of the keys' own.
Result<void> require_bounded_sum(const Circumstances& given, std::span<const KeyState> owned,
                                 const KeySettings& settings) {
    const KeyState* account = given.state.key(*settings.account);
    if (!settings.quota || !account || account->settings.quota) return {};
    const bool is_copy = std::ranges::any_of(owned, [&](const KeyState& key) {
        return key.settings.quota == settings.quota && !is_revoked_by_company(given, key);
    });
    if (is_copy) return Rejection{Refusal::quota_not_shared};
    return {};
}

}  // namespace

bool is_shared_account(const KeyState& account) {
    return account.is_account() && account.settings.resource;
}

bool admits(const KeyState& account, const KeySettings& key) {
    const KeySettings& shared = account.settings;
    return !is_shared_account(account) ||
           ((key.quota || !shared.quota) && (key.rate_limit || !shared.rate_limit));
}

bool leaves_shared_account(const Circumstances& given, const KeySettings& before,
                           const KeySettings& after) {
    const KeyState* account = shared_account_of(given, before);
    if (!account || after.account != before.account) return false;
    const KeySettings& shared = account->settings;
    return after.owner != before.owner || !admits(*account, after) ||
           (after.quota != before.quota && are_unlike(after.quota, shared.quota)) ||
           (after.rate_limit != before.rate_limit &&
            are_unlike(after.rate_limit, shared.rate_limit));
}

Result<std::vector<Draft>> share_limits(const Circumstances& given, std::span<const KeyState> owned,
                                        CreateKey& key) {
    std::vector<Draft> events;
    if (key.settings.account) {
        TRY(require_bounded_sum(given, owned, key.settings));
        return events;
    }
    if (!key.settings.quota && !key.settings.rate_limit) return events;
    const KeyState* partner = partner_for(given, owned, key.settings);
    if (!partner) return events;
    const KeyState* existing = shared_account_of(given, partner->settings);
    if (existing && (key.settings.quota ? existing->settings.quota.has_value()
                                        : existing->settings.rate_limit.has_value())) {
        key.settings.account = existing->id;
        if (key.settings.quota && given.customer()->rate_limit)
            widen_shared_account(given, key.settings, bit_of(Setting::rate_limit), events);
        return events;
    }
    TRY(require_format(given, limits_format));
    KeyCreated account = account_for(key, *partner);
    if (given.state.key(account.key) || given.state.key_of_digest(account.digest))
        return Rejection{Refusal::digest_taken};
    key.settings.account = account.key;
    events.push_back(with_own_reason(on_new_key_stream(key.workspace, std::move(account))));
    if (key.settings.quota) carry_balance(given, *partner, events);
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
    if (account && account->settings.quota)
        credits = quota_balance(*account->settings.quota, given.state.use(account->id), given.now)
                      .credits;
    for (const Draft& event : events)  // of an account that is created with the key
        if (const auto* credited = std::get_if<KeyCredited>(&event.body))
            credits = static_cast<std::int64_t>(credited->units);
    if (credits <= 0 || !key.settings.quota) return;
    const KeyCredited credited{key.key, static_cast<std::uint64_t>(credits)};
    events.push_back(with_own_reason({key.workspace, events.back().stream, credited}));
}

void widen_shared_account(const Circumstances& given, const KeySettings& after, std::uint32_t named,
                          std::vector<Draft>& events) {
    const KeyState* account = shared_account_of(given, after);
    if (!account) return;
    KeyChanged changed =
        difference(account->settings, widened_for(account->settings, after), named);
    if (changed.changed == 0) return;
    events.push_back(with_own_reason(change_of(given, *account, std::move(changed))));
}

void credit_shared_account(const Circumstances& given, const KeyState& key, std::uint64_t units,
                           std::vector<Draft>& events) {
    const KeyState* account = shared_account_of(given, key.settings);
    if (!account || !account->settings.quota) return;
    const std::int64_t held =
        quota_balance(*account->settings.quota, given.state.use(account->id), given.now).credits;
    units = std::min(units, static_cast<std::uint64_t>(std::min(credits_max - held, credits_max)));
    if (units == 0) return;
    events.push_back(with_own_reason(on_key_stream(*account, KeyCredited{account->id, units})));
}

}}  // namespace keyledger::ledger
