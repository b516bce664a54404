#include "ledger/policy/holdings.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/policy/spending.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace keyledger { inline namespace ledger {
namespace {

// All that adoption can tell plain keys apart by.
using PlainKeyKind = std::tuple<std::optional<KeyId>, KeyStatus, bool, bool>;

// Accounts named "Shared limits" matter only while they hold the balance.
void add_accounts_of_keys(const Circumstances& given, const Holdings& held,
                          std::set<KeyId>& accounts) {
    for (const KeyState& key : held.keys) {
        const KeyState* account = key.revoked_at ? nullptr : account_of(given.state, key);
        if (account && (!account->settings.resource || account->suspended_at))
            accounts.insert(account->id);
    }
    for (const KeyState* key : held.current_keys(given.now)) {
        const KeyState* account = account_of(given.state, *key);
        if (!account || !account->settings.resource || account->is_closed()) continue;
        if (!key->revoked_at || accounts.empty()) accounts.insert(account->id);
    }
}

}  // namespace

std::vector<const KeyState*> Holdings::current_keys(Timestamp now) const {
    std::vector<const KeyState*> current;
    for (const KeyState& key : keys)
        if (!has_ended(key, now)) current.push_back(&key);
    if (!current.empty() || keys.empty()) return current;
    return {&*std::ranges::max_element(keys, {}, &KeyState::created_seq)};
}

Result<Holdings> holdings_of(const Circumstances& given, const std::string& workspace,
                             const std::string& owner) {
    Holdings held;
    std::map<PlainKeyKind, std::size_t> plain;
    const auto add = [&](const KeyState& key) {
        if (!key.revoked_at) ++held.unrevoked;
        const KeySettings& settings = key.settings;
        const bool is_plain = (present_settings(settings) & limit_settings) == 0 &&
                              given.state.use(key.id).total == 0;
        const PlainKeyKind kind{settings.account, status_of(key, given.now), settings.owner.empty(),
                                settings.expires_at.has_value()};
        if (!is_plain || plain[kind]++ <= items_per_command_max) held.keys.push_back(key);
    };

    std::set<KeyId> accounts;
    given.state.each_key_of_owner(workspace, owner, [&](const KeyState& key) {
        if (!key.is_account())
            add(key);
        else if (!key.is_closed())
            accounts.insert(key.id);
    });
    add_accounts_of_keys(given, held, accounts);
    if (accounts.empty()) return held;
    const KeyId first = *accounts.begin(), last = *accounts.rbegin();
    if (first != last)
        return Rejection{Refusal::several_accounts, "", {to_text(first), to_text(last)}};

    // Keys without an owner in the owner's own account are theirs too.
    const KeyState& account = *given.state.key(first);
    const bool is_owned = tidied(account.settings.owner) == owner;
    KeyId stranger = account.id;
    const auto is_strange = [&](const KeyState& key) {
        stranger = key.id;
        if (!is_owned || !key.settings.owner.empty())
            return !key.revoked_at && tidied(key.settings.owner) != owner;
        add(key);
        return false;
    };
    const bool is_foreign = account.is_customer() || (!is_owned && !account.settings.owner.empty());
    if (is_foreign || given.state.any_key_in(account, is_strange))
        return Rejection{Refusal::account_shared, "", {to_text(account.id), to_text(stranger)}};
    held.account = &account;
    return held;
}

}}  // namespace keyledger::ledger
