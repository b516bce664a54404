#pragma once
// The API of a cluster, as a node sees it that wants to join.

#include "http/client/http_client.hpp"
#include "http/json/json_document.hpp"
#include "ledger/base/result.hpp"
#include "replication/net/peer_network.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <spdlog/fwd.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// For the URL of --join, whose certificate it verifies. Null if that is no URL.
std::unique_ptr<HttpClient> join_client(const Settings& settings);

// That of --join, with the key that lets others in.
struct ClusterDoor {
    std::unique_ptr<HttpClient> client;
    std::string authorization;

    HttpCall call(std::string method, std::string target, std::string body) const;
};
// Or what is wrong with the settings.
Result<ClusterDoor, std::string> find_door(const Settings& settings);

// Makes the node a member, so that the ledger says who let it in. The document of the cluster, or
// why it did not.
Result<JsonValue, std::string> enter(const Settings& settings, const ClusterDoor& door,
                                     std::uint64_t node, spdlog::logger& logger);

struct Membership {
    std::string cluster_id;
    std::vector<PeerAddress> members;
};
// Of the node `self`, by that document; or that nobody there can be reached.
Result<Membership, std::string> membership_of(const JsonValue& document, std::uint64_t self);

// Ends the membership of a node that could not join after all: it would count among those that are
// missing. False, and a line in the log, where the cluster did not do it.
bool leave(const ClusterDoor& door, std::uint64_t node, spdlog::logger& logger);

}}  // namespace keyledger::tools
