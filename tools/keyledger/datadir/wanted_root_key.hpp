#pragma once
// A new root key for a ledger that is served. `keyledger init --recover` asks for it by a file in a
// node's data directory, where the node's owner alone can write: the node has the key made, and
// then removes the file.
//
//   DIR/root-key.wanted := key id "\n" SHA-256 of the token in hex "\n" hint "\n"
//
// The leader accepts no such request from an edge, and creates nothing but a root key from it.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "replication/cluster/bootstrap.hpp"

#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

std::string wanted_root_key_path(const std::string& data);

// Durable, and for the directory's owner alone.
Result<void, LogFault> want_root_key(const std::string& data, const WantedRootKey& root);

// Nothing if there is no such file, it is older than a minute, or anybody but the directory's owner
// and root may have written it.
std::optional<WantedRootKey> wanted_root_key(const std::string& data);

void forget_wanted_root_key(const std::string& data);

}}  // namespace keyledger::tools
