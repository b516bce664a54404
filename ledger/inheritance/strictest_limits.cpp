#include "ledger/inheritance/strictest_limits.hpp"

#include "ledger/inheritance/revocation_cause.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/policy/widening.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <limits>
#include <map>
#include <tuple>
#include <vector>

namespace keyledger { inline namespace ledger {
namespace {

using KeyList = std::vector<const KeyState*>;

// The key that ended last, then those that worked beside it.
KeyList last_ended(KeyList ended) {
    if (ended.empty()) return {};
    std::ranges::sort(ended, std::greater(),
                      [](const KeyState* key) { return std::tuple(end_of(*key), key->seq); });
    const KeyState* last = ended.front();
    std::erase_if(
        ended, [&](const KeyState* key) { return key != last && end_of(*key) < last->created_at; });
    return ended;
}

// The keys that a new one inherits from.
struct Donors {
    const KeyRecords& records;
    KeyList working{}, ended{};
    // A key that the company has revoked stands for an earlier plan, unless the company has left
    // the owner no other.
    bool has_later_plan = true;

    bool is_outdated(const KeyState& key) const {
        return has_later_plan && is_revoked_by_company(records, key);
    }

    // The key for which `rank` gives the least, the newest among equals. `rank` gives nothing for a
    // key without the restriction. Null if no key has it.
    template <class Rank>
    const KeyState* strictest(const Rank& rank) const {
        for (KeyList keys : {working, ended}) {
            std::erase_if(keys, [&](const KeyState* key) { return !rank(*key); });
            std::ranges::sort(keys, {}, [&](const KeyState* key) {
                return std::tuple(*rank(*key), ~key->created_seq);
            });
            // Asked last, since it reads the disk.
            for (const KeyState* key : keys)
                if (!is_outdated(*key)) return key;
        }
        return nullptr;
    }
};

// An unrestricted key in one environment doesn't lift the restrictions of another: without a
// working key in its own, a new key also inherits from those that ended last there.
Donors donors_for(const KeyRecords& records, Timestamp now, std::span<const KeyState> owned,
                  const std::string& environment) {
    Donors donors{records};
    KeyList ended;
    for (const KeyState& key : owned)
        (has_ended(key, now) ? ended : donors.working).push_back(&key);
    const auto is_elsewhere = [&](const KeyState* key) { return key->environment != environment; };
    if (!std::ranges::all_of(donors.working, is_elsewhere)) return donors;
    if (donors.working.empty() && !ended.empty()) {
        donors.ended = last_ended(ended);
        donors.has_later_plan = !is_revoked_by_company(records, *donors.ended.front());
    }
    std::erase_if(ended, is_elsewhere);
    std::ranges::copy(last_ended(std::move(ended)), std::back_inserter(donors.ended));
    return donors;
}

template <class Limit>
std::optional<double> rank_of(const std::optional<Limit>& limit) {
    return limit ? std::optional(allowance(*limit)) : std::nullopt;
}

// Replaces `slug` if another donor's plan withholds one of its scopes. A limit can become the key's
// own, but a cap on scopes can only come with its plan.
void take_plan_with_fewest_scopes(const Donors& donors, const Plans& plans, std::string& slug) {
    const Plan* plan = plans.find_live(slug);
    if (!plan) return;
    SharedList<std::string> cap = plan->scopes;
    const auto last_capped = [&](bool only_narrower) {
        return donors.strictest([&](const KeyState& one) {
            const auto& own = one.plan.scopes;
            const bool counts =
                own && plans.find_live(one.settings.plan) &&
                (!only_narrower || (is_cap_widened(own, cap) && !is_cap_widened(cap, own)));
            return counts ? std::optional(-end_of(one).time_since_epoch()) : std::nullopt;
        });
    };
    for (const KeyState* donor = last_capped(false); donor; donor = last_capped(true)) {
        if (!is_cap_widened(donor->plan.scopes, cap)) continue;
        slug = donor->settings.plan;
        cap = donor->plan.scopes;
    }
}

// The plan comes with the fewest scopes, or else the strictest limits. If the session names a plan,
// only keys on that plan pass on their exceptions to it.
void inherit_limits(const Donors& donors, const Plans& plans, const std::string& named_plan,
                    KeySettings& settings) {
    const auto strictest = [&](auto limit) {
        return donors.strictest([&](const KeyState& one) {
            const bool counts = named_plan.empty() || one.settings.plan == named_plan;
            return counts ? rank_of((one.*limit)()) : std::nullopt;
        });
    };
    const auto newest_with = [&](auto member) {
        return donors.strictest([&](const KeyState& one) {
            return (one.settings.*member).empty() ? std::nullopt : std::optional(0);
        });
    };
    const KeyState* by_quota = strictest(&KeyState::quota);
    const KeyState* by_rate = strictest(&KeyState::rate_limit);
    settings.plan = named_plan;
    for (const KeyState* donor : {by_quota, by_rate, newest_with(&KeySettings::plan)}) {
        if (donor && settings.plan.empty() && plans.find_live(donor->settings.plan))
            settings.plan = donor->settings.plan;
    }
    if (named_plan.empty()) take_plan_with_fewest_scopes(donors, plans, settings.plan);
    if (const KeyState* donor = by_quota ? by_quota : newest_with(&KeySettings::billing_anchor))
        settings.billing_anchor = donor->settings.billing_anchor;
    // A limit from another plan becomes the key's own.
    const auto is_alike = [&](const KeyState* donor) {
        return donor->settings.plan == settings.plan;
    };
    if (by_quota)
        settings.quota = is_alike(by_quota) ? by_quota->settings.quota : by_quota->quota();
    if (by_rate)
        settings.rate_limit =
            is_alike(by_rate) ? by_rate->settings.rate_limit : by_rate->rate_limit();
}

// Only the company's accounts are inherited: shared_limits.hpp finds those of the server.
std::optional<std::tuple<double, double, bool>> rank_of_account(const KeyState* account) {
    if (!account || is_shared_account(*account)) return {};
    constexpr double unlimited = std::numeric_limits<double>::infinity();
    return std::tuple(rank_of(account->quota()).value_or(unlimited),
                      rank_of(account->rate_limit()).value_or(unlimited), !account->plan.scopes);
}

// An ended key passes on its account only if that is no looser, in any way, than the account that
// the owner had last in that environment. A lower pace alone could free them from a used-up quota.
Donors account_donors(Donors donors) {
    const auto account = [&](const KeyState* key) { return account_of(donors.records, *key); };
    std::erase_if(donors.ended,
                  [&](const KeyState* key) { return !rank_of_account(account(key)); });
    std::ranges::sort(donors.ended, std::greater(),
                      [](const KeyState* key) { return end_of(*key); });
    std::map<std::string, KeyList> last_keys;
    for (const KeyState* key : donors.ended) {
        KeyList& last = last_keys[key->environment];
        if ((last.empty() || end_of(*last.front()) == end_of(*key)) && !donors.is_outdated(*key))
            last.push_back(key);
    }
    std::erase_if(donors.ended, [&](const KeyState* key) {
        return std::ranges::none_of(last_keys[key->environment], [&](const KeyState* last) {
            return is_within(account(key)->quota(), account(last)->quota()) &&
                   is_within(account(key)->rate_limit(), account(last)->rate_limit()) &&
                   !is_cap_widened(account(last)->plan.scopes, account(key)->plan.scopes);
        });
    });
    return donors;
}

// The owner's account. Of several, the best is one in the key's environment, then
// the one that the key has inherited, the strictest, and the oldest.
std::optional<KeyId> owners_account(std::vector<KeyState> accounts, const Donors& donors,
                                    const CreateKey& key) {
    std::erase_if(accounts, is_shared_account);
    // An owner who has nothing but a closed account is refused there, rather than left unlimited.
    if (!donors.working.empty() || !std::ranges::all_of(accounts, &KeyState::is_closed))
        std::erase_if(accounts, std::mem_fn(&KeyState::is_closed));
    const auto best = std::ranges::min_element(accounts, {}, [&](const KeyState& account) {
        return std::tuple(account.environment != key.environment,
                          account.id != key.settings.account, rank_of_account(&account),
                          account.created_seq);
    });
    return best == accounts.end() ? std::nullopt : std::optional(best->id);
}

// A key with origins is public, and useless on a server. So origins are inherited only by an
// owner who has no other kind of key.
std::vector<std::string> inherited_origins(const Donors& donors) {
    const KeyList& keys = donors.working.empty() ? donors.ended : donors.working;
    const auto fewest = std::ranges::min_element(
        keys, {}, [](const KeyState* key) { return key->settings.allowed_origins.size(); });
    return fewest == keys.end() ? std::vector<std::string>() : (*fewest)->settings.allowed_origins;
}

// A key can't take a deleted plan or a second account. Narrowing its own scopes instead wouldn't
// do, because the owner's next key doesn't inherit those.
bool keeps_scope_caps(const Donors& donors, const Plans& plans, const OwnerBounds& bounds,
                      const Plan* plan, const KeyState* account) {
    const auto if_escaped = [&](const KeyState& capped) {
        const auto& cap = capped.plan.scopes;
        const bool escapes = is_cap_widened(cap, plan ? plan->scopes : SharedList<std::string>()) &&
                             (!account || is_cap_widened(cap, account->plan.scopes));
        return escapes ? std::optional(0) : std::nullopt;
    };
    const auto by_plan = [&](const KeyState& one) {
        return plans.find_live(one.settings.plan) ? std::nullopt : if_escaped(one);
    };
    const auto by_account = [&](const KeyState& one) {
        const KeyState* other = account_of(donors.records, one);
        return other && !other->is_closed() ? if_escaped(*other) : std::nullopt;
    };
    return (!bounds.plan.empty() || !donors.strictest(by_plan)) &&
           (bounds.account || !account_donors(donors).strictest(by_account));
}

}  // namespace

bool inherit_from_owner(const KeyRecords& records, const Plans& plans, Timestamp now,
                        const OwnerBounds& bounds, const OwnerRecords& owned, CreateKey& key) {
    const Donors donors = donors_for(records, now, owned.keys, key.environment);
    inherit_limits(donors, plans, bounds.plan, key.settings);
    const KeyState* by_account = account_donors(donors).strictest(
        [&](const KeyState& one) { return rank_of_account(account_of(records, one)); });
    if (by_account) key.settings.account = by_account->settings.account;
    const KeyState* by_ranges = donors.strictest([](const KeyState& one) {
        const std::vector<AddressRange>& ranges = one.settings.allowed_ranges;
        return ranges.empty() ? std::nullopt : std::optional(allowance(ranges));
    });
    if (by_ranges) key.settings.allowed_ranges = by_ranges->settings.allowed_ranges;
    if (!bounds.may_set_origins) key.settings.allowed_origins = inherited_origins(donors);
    if (bounds.quota) key.settings.quota = bounds.quota;
    if (bounds.rate_limit) key.settings.rate_limit = bounds.rate_limit;
    if (const auto account = owners_account(owned.accounts, donors, key))
        key.settings.account = account;
    if (bounds.account) key.settings.account = bounds.account;
    const bool has_plan = !key.settings.plan.empty();
    const bool names_calendar = bounds.quota && bounds.quota->is_calendar();
    if (!bounds.billing_anchor.empty() && (has_plan || names_calendar))
        key.settings.billing_anchor = bounds.billing_anchor;
    const KeyState* account = key.settings.account ? records.key(*key.settings.account) : nullptr;
    // With two billing days, the key could still be empty when its account has been refilled.
    if (has_plan && account && key.settings.billing_anchor.empty())
        key.settings.billing_anchor = account->settings.billing_anchor;
    return keeps_scope_caps(donors, plans, bounds, plans.find(key.settings.plan), account);
}

}}  // namespace keyledger::ledger
