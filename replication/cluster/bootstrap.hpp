#pragma once
// The first events of a ledger, a new root key for one whose root key was lost, and a new key for a
// log that goes on as another.

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/rules/rejection.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/ledger_format.hpp"
#include "ledger/values/secret.hpp"
#include "projections/tables/tables.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace keyledger { inline namespace replication {

inline constexpr std::string_view admin_environment = "admin";

// What a stopped ledger is given; nobody else writes to `log` meanwhile.
struct RootKey {
    Token token;
    KeyId key;
};
// Why a stopped ledger didn't take a change.
using NotWritten = std::variant<LogFault, Rejection>;
// Returns the text of the fault, or `refused` for a rejection.
std::string reason_of(const NotWritten& why, const char* refused);

using Bootstrapped = Result<RootKey, NotWritten>;

// What a ledger must be told of a root key that it is to have; not the token.
struct WantedRootKey {
    KeyId key;
    Digest digest{};
    std::string hint;
};
struct MintedRootKey {
    RootKey root;
    WantedRootKey wanted;
};
MintedRootKey mint_root_key(const Clock& clock, Random& random);
// The same of a token that was minted before; nothing if it is none of a root key.
std::optional<MintedRootKey> root_key_of(std::string_view token, const Clock& clock,
                                         Random& random);

// For an empty log: this node's id, the workspace `system`, a root key with all scopes, and the
// `workspaces` besides. Refused as a whole, without an event, if one of those can't be made. The
// root key is a new one where none is given.
Bootstrapped begin_ledger(EventLog& log, const Clock& clock, Random& random,
                          const std::vector<WorkspaceDocument>& workspaces = {},
                          std::optional<MintedRootKey> root = {},
                          std::uint32_t format = ledger_format_newest);

// One more key with all rights, whatever the others are.
CreateKey create_root_key(WantedRootKey wanted);

// For a log whose `tables` are restored: one more root key. The others stay as they are.
Bootstrapped add_root_key(EventLog& log, Tables& tables, const Clock& clock, Random& random);

// For a log whose `tables` are restored, and which goes on as another log than the one that it was:
// says in the ledger that the new key signs from here on, and why.
Result<void, LogFault> state_other_key(EventLog& log, Tables& tables, const Clock& clock,
                                       Random& random, const LogKeyRotated& rotated,
                                       const std::string& reason, std::string_view request_id = {});

// The same for a log with fewer events than the one that it was made from: says which details that
// one had removed.
Result<void, LogFault> state_removals(EventLog& log, Tables& tables, const Clock& clock,
                                      Random& random, const std::vector<DetailsRemoved>& removals);

// The same: erases what that one had erased later. All times have an end. It first removes the
// webhooks whose current URL is among the values.
Result<void, LogFault> state_erasures(EventLog& log, Tables& tables, const Clock& clock,
                                      Random& random, EraseValues erase,
                                      const std::vector<WebhookId>& removed);

}}  // namespace keyledger::replication
