#pragma once
// What an auditor asks about keys as they stood at one time: pure folds of a key, as the API
// answers it, into an item of a report, or into none.

#include "http/json/json_document.hpp"
#include "http/text/json_build.hpp"
#include "ledger/base/time.hpp"

#include <optional>
#include <span>
#include <vector>

namespace keyledger { inline namespace http {

// Every key: whose it is, what it may do, its status then, and when it was made, used, rotated and
// ended. `secrets` counts those that worked then.
JsonValue inventory_item(const JsonValue& key, Timestamp at);

// The members of `inventory_item` without a copy of their values. `key` outlives it.
class InventoryView {
public:
    InventoryView(const JsonValue& key, Timestamp at);
    InventoryView(const InventoryView&) = delete;
    InventoryView& operator=(const InventoryView&) = delete;

    std::span<const MemberRef> members() const { return members_; }

private:
    JsonValue secrets_, null_;
    std::vector<MemberRef> members_;
};

// The four below speak of keys that work or may work again: neither revoked nor expired.

// Made and last used before `cutoff`: with `idleSince`, its last use or, where it never had
// one, its making, and the whole days since.
std::optional<JsonValue> dormant_item(const JsonValue& key, Timestamp cutoff, Timestamp at);

// Whose newest secret is from before `cutoff`: with `secretSince` and its age in whole days.
// Like dormant_item, it takes the old system's word, and then adds `accordingTo`.
std::optional<JsonValue> over_age_item(const JsonValue& key, Timestamp cutoff, Timestamp at);

// That nothing ends by itself.
std::optional<JsonValue> unending_item(const JsonValue& key, Timestamp at);

// That stays valid for longer than `lifetime` after its newest secret was created: with
// `maxKeyLifetime`, and the `latestExpiry` that it allows.
std::optional<JsonValue> over_lifetime_item(const JsonValue& key, Duration lifetime, Timestamp at);

}}  // namespace keyledger::http
