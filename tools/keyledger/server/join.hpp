#pragma once
// `serve --join`: a directory that has no ledger yet gets that of a cluster.

#include "replication/net/peer_network.hpp"
#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <spdlog/fwd.h>

#include <cstdint>
#include <string>

namespace keyledger { inline namespace tools {

// How this node is linked to the others, by its settings; `node` and `cluster_id` are its
// directory's.
PeerSettings peer_settings(const Settings& settings, std::uint64_t node,
                           const std::string& cluster_id);
// Where others find this node, as the ledger says it.
std::string peer_address(const Settings& settings);
std::string api_address(const Settings& settings);

// Makes this node a member, by the API that --join names, and fills the directory. Begins where an
// earlier try was cut short; does nothing where there is a ledger. What is wrong is logged.
ExitCode join_cluster(const Settings& settings, spdlog::logger& logger);

}}  // namespace keyledger::tools
