#pragma once
// What an account imposes on all its keys, apart from limits.

#include "ledger/base/time.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/values/outcome.hpp"

#include <optional>
#include <string>

namespace keyledger { inline namespace ledger {

struct AccountStanding {
    std::optional<Timestamp> closed_at{}, suspended_at{}, expires_at{};
    SharedList<std::string> scopes{};  // of its plan

    // `account` is null for a key that has none.
    static AccountStanding of(const KeyState* account) {
        if (!account) return {};
        return {account->settings.closed_at, account->suspended_at, account->settings.expires_at,
                account->plan.scopes};
    }

    bool has_expired(Timestamp now) const { return expires_at && *expires_at <= now; }

    // The outcome for a key that is otherwise valid.
    Outcome outcome(Timestamp now) const {
        if (closed_at) return Outcome::revoked;
        if (suspended_at) return Outcome::suspended;
        return has_expired(now) ? Outcome::expired : Outcome::valid;
    }

    // Restricts a copy of a key, so that the key's own rules apply and keys without an account
    // need no further one. Never store the result.
    void impose_on(KeyState& key) const {
        if (!key.revoked_at) key.revoked_at = closed_at;
        if (!key.suspended_at) key.suspended_at = suspended_at;
        auto& own = key.settings.expires_at;
        if (expires_at && (!own || *expires_at < *own)) own = expires_at;
        limit_scopes_of(key);
    }

    void limit_scopes_of(KeyState& key) const {
        key.plan.account_scopes = scopes;
        if (scopes) key.plan.is_filled = true;
    }

    friend bool operator==(const AccountStanding&, const AccountStanding&) = default;
};

}}  // namespace keyledger::ledger
