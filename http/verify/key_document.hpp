#pragma once
// A key as it stands in answers: null where there is nothing. Only the members for accounts,
// credits, origins and lifetimes are left out when unset.

#include "ledger/base/json_writer.hpp"
#include "ledger/rules/account_standing.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/rules/workspace.hpp"
#include "projections/tables/secret_uses.hpp"

#include <cstdint>
#include <string>

namespace keyledger { inline namespace http {

// A customer does not see what the company keeps with the key: metadata, addresses, account.
// Only an administrator gets the key's own limits in `rateLimit` and `quota`: a customer and the
// holder of the token get those in force.
enum class KeyReader : std::uint8_t { administrator, customer, holder };

// At `now`, which settles its status and what is left of its quota. Never a digest. `secrets` is
// when each secret was last used; a key with only one secret needs none, since `use` says it.
void append_key(std::string& out, const KeyState& key, const KeyUse& use, Timestamp now,
                const SecretTimes& secrets = {}, KeyReader reader = KeyReader::administrator);

// The same members into an object that is open, for an answer that adds to them. `status`
// replaces the key's own.
void write_key_members(JsonWriter& writer, const KeyState& key, const KeyUse& use, Timestamp now,
                       const SecretTimes& secrets = {}, KeyReader reader = KeyReader::administrator,
                       std::string_view status = {});

// Adds those of `namedLimits`, `meterCredits` and the plan's `scopes` that are in force.
void write_named_terms(JsonWriter& writer, const KeyState& key, const KeyUse& use, Timestamp now);

// Adds `limitedTo`, if the workspace's `resourceScopes` take anything from the key.
void write_scope_limit(JsonWriter& writer, const KeyState& key, const WorkspaceDocument& workspace);

// Adds those of `accountClosedAt`, `accountSuspendedAt` and `accountExpiredAt` that deny the key.
void write_account_standing(JsonWriter& writer, const AccountStanding& standing, Timestamp now);

// {limit, window, remaining, resetsAt}, with timeZone, credits and lease where set; or null.
void write_quota_state(JsonWriter& writer, const KeyState& key, const KeyUse& use, Timestamp now);
// `overage` is the one in force. Only what `balance` owes beyond it is shown as a debt.
void write_quota_state(JsonWriter& writer, const QuotaLimit& quota, std::uint64_t overage,
                       QuotaBalance balance, const std::optional<Timestamp>& resets_at);

}}  // namespace keyledger::http
