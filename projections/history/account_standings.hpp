#pragma once
// Tells when a key's account was suspended, closed or to expire, and which scopes plans have
// allowed. The key's own events show neither.

#include "ledger/rules/account_standing.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace keyledger { inline namespace projections {

// Serves one request, and reads each account's events at most once. Its arguments outlive it.
class AccountStandings {
public:
    // By the seq of each event that changed the standing.
    using Changes = std::map<std::uint64_t, AccountStanding>;
    using ScopeChanges = std::map<std::uint64_t, SharedList<std::string>>;

    AccountStandings(const History& history, const Tables& tables)
        : history_(history), tables_(tables) {}

    // The standing of the account that `key` names, after the event `seq`.
    AccountStanding after(const KeyState& key, std::uint64_t seq);
    // The same, but it also gives `key` the scopes that its plan and its account's allowed then.
    AccountStanding rewind(KeyState& key, std::uint64_t seq);
    // Empty if the plan never had `scopes`.
    const ScopeChanges& plan_changes(const std::string& workspace, const std::string& plan);
    // Empty if the key has no account.
    const Changes& changes(const KeyState& key);
    // Returns how many events were read since the last call.
    std::size_t take_events_read();

private:
    const History& history_;
    const Tables& tables_;
    std::map<std::optional<KeyId>, Changes> known_;
    std::map<std::string, ScopeChanges> plans_;  // by "workspace/plan"
    std::size_t events_read_ = 0;
};

}}  // namespace keyledger::projections
