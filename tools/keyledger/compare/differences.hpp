#pragma once
// How a record differs from the other copy's, and what repeats the restrictions that it lacks.
// These functions make no requests.

#include "ledger/rules/command.hpp"
#include "tools/keyledger/compare/lost_changes.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

struct Repair {
    bool ends = false;  // the key is revoked, or the webhook or edge group removed
    JsonValue patch = json_object();
    std::vector<Command> commands;  // instead of requests; only a restore can commit them
    // The rest is for keys.
    std::optional<JsonValue> scopes;
    JsonValue caps = json_object();  // the `overageCaps` to lower
    std::string owner;               // of those
    bool closes = false;             // an account
    bool suspends = false;
    std::string conflict;  // the setting that causes the suspension, if the other copy has none
    std::vector<std::uint64_t> ended_versions;  // of older tokens
    bool keeps_older_token = false;
    std::optional<Timestamp> current_token_end;

    // Call this for each of the key's `secrets` here, with the time at which it ends there.
    void end_token(const JsonValue& secret, const std::optional<Timestamp>& theirs, Timestamp now);
};

struct Difference {
    std::vector<std::string> missing;  // restrictions that only the other copy has
    std::vector<std::string> manual;   // those of them that `repair` doesn't repeat
    std::vector<std::string> lost;     // other changes
    JsonValue there = json_object();   // the other copy's values
    Repair repair;

    void miss(const std::string& name, const JsonValue& value);
    void leave(const std::string& name, const JsonValue& value);
    void lose(const std::string& name, const JsonValue& value);
    // Patches a member to `both` if that is narrower than `here`.
    void narrow(const JsonValue& here, const JsonValue& member_there, const JsonValue& both);
    bool has_repair() const { return missing.size() > manual.size(); }
};

// A record in both copies. It is null in a copy that lacks it.
struct InBothCopies {
    JsonValue here, there;
};

struct KeySurroundings {
    const InBothCopies& workspace;
    const InBothCopies& account;        // that the key has here
    const InBothCopies& other_account;  // that it has there
    std::function<const InBothCopies&(const std::string& slug)> plan;
    Timestamp now;
    bool is_caller = false;
    bool is_other_account_suspended = false;  // in the other copy
};

Difference key_difference(const JsonValue& here, const LostKey& lost,
                          const KeySurroundings& around);
Difference workspace_difference(const JsonValue& here, const LostRecord& lost);
// `changed` has the terms that the other copy has set.
Difference plan_difference(const JsonValue& here, const JsonValue& changed,
                           const InBothCopies& workspace);
Difference webhook_difference(const JsonValue& here, const LostRecord& lost,
                              bool has_replaced_secret);
// `shared` is the group's last EdgeGroupSet that both copies have.
Difference edge_group_difference(const JsonValue& here, const JsonValue& there,
                                 const JsonValue& shared, Timestamp now);

// The item of a list whose member "name" is that, or JSON's null.
const JsonValue& item_named(const JsonValue& list, const std::string& name);

}}  // namespace keyledger::tools
