#pragma once
// Finds the restore or recovery that may explain a fork which `audit watch` has seen.

#include "ledger/rules/lost_history.hpp"
#include "tools/keyledger/audit/watched_server.hpp"

#include <cstdint>
#include <optional>

namespace keyledger { inline namespace tools {

// Returns the newest record that kept fewer than `seen` events, if the server proves that it is in
// `tree`. Reading it needs an API key.
std::optional<LostHistory> find_signed_loss(WatchedServer& server, const TreeHead& tree,
                                            std::uint64_t seen);

}}  // namespace keyledger::tools
