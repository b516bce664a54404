#pragma once
// A key's standing after any event and at any time. Its own events don't say all: its account, the
// plans of both, its workspace and, in `system`, the sign-on rules have a part in it.

#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "projections/history/admin_history.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

struct Standing {
    // As a check judges it, with all that its account and the plans impose. It has the name, the
    // owner, the resource, and the scopes that are held.
    KeyState key;
    KeyStatus status = KeyStatus::active;
    // The scopes that it can use while it is active. A person has one for each possible role.
    std::vector<AdminGrant> grants{};
    std::optional<KeyState> account{};  // with its next plan in force, if that has fallen due
    AccountStanding imposed{};          // by that account
    // The event that scheduled such a plan. It is 0 again once an event has recorded its start.
    std::uint64_t scheduled_seq = 0;
    Timestamp until = Timestamp::max();  // when time alone changes any of this
};

// Serves one request, on one thread at a time. Its arguments outlive it. It reads the disk only for
// what has changed since the event that is asked about, which must have been applied.
class Standings {
public:
    Standings(const History& history, const Tables& tables) : history_(history), tables_(tables) {}

    // `key` is as its own events have left it after the event `seq`. `account_use`, if given, is
    // its account's, whose counts a next plan may move to another window.
    Standing of(KeyState key, std::uint64_t seq, Timestamp at, KeyUse* account_use = nullptr);

    // The same where only the account's part is needed, which most keys don't have.
    AccountStanding imposed_on(const KeyState& key, std::uint64_t seq, Timestamp at) {
        return key.settings.account ? of(key, seq, at).imposed : AccountStanding{};
    }

    // What the key's own events have made of it by then; nothing if it didn't exist.
    std::optional<KeyState> key_at(const KeyId& id, std::uint64_t seq);

    // The first event in (`seq`, `last`] that may change the standing, or else a later one. It may
    // overlook the key's own events, and holds only until the next of those.
    std::uint64_t next_change(const Standing& standing, std::uint64_t seq, std::uint64_t last);

    AdminHistory& admins() { return admins_; }
    std::optional<PastEvent> read(std::uint64_t seq) { return admins_.read(seq); }
    // Each standing counts too, since one event that was read once can concern every key.
    std::size_t events_read() const { return admins_.events_read() + judged_; }
    // An event could not be read, so no answer can be trusted.
    bool has_failed() const { return admins_.has_failed(); }

private:
    template <class State>
    struct Life {
        std::map<std::uint64_t, State> states{};  // by the events that led to them
        // Those of the events that can change a standing. A plan's limits can change much more
        // often.
        std::set<std::uint64_t> turns{};
        std::uint64_t seq = 0;  // it is complete up to this event
    };

    // These take the state of now, so that they notice if what they have read is outdated.
    const Life<KeyState>& life_of(const KeyState& key);
    const Life<Plans>& life_of(const std::string& workspace, const Plan& plan);  // only that one
    const Life<WorkspaceDocument>& life_of(const WorkspaceState& workspace);  // see scope_rules()

    Plans plans_at(const WorkspaceState& workspace, const std::string& slug, std::uint64_t seq);
    void add_account(Standing& standing, const WorkspaceState& workspace, std::uint64_t seq,
                     Timestamp at, KeyUse& use);

    const History& history_;
    const Tables& tables_;
    AdminHistory admins_{history_, tables_};
    std::pair<KeyId, std::uint64_t> followed_{};  // the arguments behind `admin_changes_`
    AdminHistory::Seqs admin_changes_;
    std::map<KeyId, Life<KeyState>> lives_;
    std::map<std::pair<std::string, std::string>, Life<Plans>> plans_;  // by workspace and slug
    std::map<std::string, Life<WorkspaceDocument>> rules_;
    std::size_t judged_ = 0;
};

}}  // namespace keyledger::projections
