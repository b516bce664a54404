#include "tools/keyledger/server/cluster_door.hpp"

#include "http/text/json_build.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/server/join.hpp"

#include <spdlog/spdlog.h>

#include <charconv>
#include <chrono>
#include <thread>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::chrono::seconds call_deadline{30};
constexpr std::chrono::seconds leader_wait{30};
constexpr std::chrono::milliseconds between_calls{200};

std::uint64_t number_of(std::string_view text) {
    std::uint64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

// While nobody leads, nobody can let the node in: the last leader may just have been removed.
HttpAnswer call_until_led(HttpClient& client, const HttpCall& call, spdlog::logger& logger) {
    const auto end = std::chrono::steady_clock::now() + leader_wait;
    for (bool told = false;; told = true) {
        HttpAnswer answer = client.call(call, {.time = call_deadline});
        if (answer.status != 503 || std::chrono::steady_clock::now() >= end) return answer;
        if (!told)
            logger.warn("join_delayed status=503 url={} what=\"{}\"", base_url(client.url()),
                        "the cluster has no leader, or that node can't reach it; `keyledger doctor "
                        "--url` with the node's URL shows the reason");
        std::this_thread::sleep_for(between_calls);
    }
}

}  // namespace

HttpCall ClusterDoor::call(std::string method, std::string target, std::string body) const {
    HttpCall call;
    call.method = std::move(method);
    call.target = std::move(target);
    call.headers = {{"Authorization", authorization}, {"Content-Type", "application/json"}};
    call.body = std::move(body);
    return call;
}

std::unique_ptr<HttpClient> join_client(const Settings& settings) {
    const auto url = parse_api_url(settings.cluster.join);
    if (!url) return nullptr;
    auto client = std::make_unique<HttpClient>(*url, settings.cluster.peer_ca);
    client->trust_system_too();  // the API's certificate may be a public one
    client->name_authority_option("SSL_CERT_FILE");
    return client;
}

Result<ClusterDoor, std::string> find_door(const Settings& settings) {
    const ClusterSettings& cluster = settings.cluster;
    auto client = join_client(settings);
    if (!client) return "--join: " + cluster.join + " is not a valid server URL";
    if (cluster.join_token_file.empty())
        return "--join needs --join-token-file: a file with an administrator's token of that "
               "cluster, such as the root key from `keyledger init`";
    const FileText token = read_token_file(cluster.join_token_file);
    if (!token.problem.empty())
        return "--join-token-file: " + cluster.join_token_file + ": " + token.problem;
    return ClusterDoor{std::move(client), "Bearer " + token.text};
}

Result<JsonValue, std::string> enter(const Settings& settings, const ClusterDoor& door,
                                     std::uint64_t node, spdlog::logger& logger) {
    const ClusterSettings& cluster = settings.cluster;
    JsonValue body = json_object();
    add_member(body, "id", json_text(std::to_string(node)));
    add_member(body, "peer", json_text(peer_address(settings)));
    add_member(body, "api", json_text(api_address(settings)));
    add_member(body, "edge", json_truth(cluster.edge));
    add_member(body, "format", json_number(settings.format_max));
    const HttpCall call = door.call("POST", "/v1/cluster/nodes", to_json(body));
    const HttpAnswer answer = call_until_led(*door.client, call, logger);
    if (answer.status == 0) return "--join: " + answer.problem;
    if (answer.status != 201) {
        const bool was_removed = answer.body.find("node_was_removed") != std::string::npos;
        const bool is_too_old = answer.body.find("node_too_old") != std::string::npos;
        return cluster.join + " refused to add this node: " + std::to_string(answer.status) + " " +
               answer.body +
               (is_too_old ? "; a new cluster takes the newest format, unless its `init` has "
                             "a lower format_max"
                           : "") +
               (was_removed ? "; delete " + settings.data + "/ledger.joining to join as a new node"
                            : "");
    }
    FaultList faults;
    auto document = parse_json(answer.body, faults);
    if (!document) return cluster.join + " did not return valid JSON";
    return std::move(*document);
}

Result<Membership, std::string> membership_of(const JsonValue& document, std::uint64_t self) {
    Membership found;
    found.cluster_id = text_at(document, "clusterId");
    for (const JsonValue& node : items_at(document, "nodes")) {
        const std::uint64_t id = number_of(text_at(node, "id"));
        // An edge may be far away or long gone, and has no signing key to give.
        if (const JsonValue* edge = node.find("edge"); edge && edge->truth) continue;
        std::string peer = text_at(node, "peer");
        if (id != 0 && id != self && !peer.empty())
            found.members.push_back({NodeId{id}, std::move(peer)});
    }
    if (found.members.empty())
        return "that node accepts no other nodes: it was started without --peer-listen";
    return found;
}

bool leave(const ClusterDoor& door, std::uint64_t node, spdlog::logger& logger) {
    JsonValue body = json_object();
    add_member(body, "reason", json_text("it was added, but could not join"));
    const std::string id = std::to_string(node);
    const HttpAnswer answer = door.client->call(
        door.call("DELETE", "/v1/cluster/nodes/" + id, to_json(body)), {.time = call_deadline});
    if (answer.status == 200 || answer.status == 404) return true;
    logger.error("member_left_behind node={} status={} advice=\"keyledger cluster remove {}\"", id,
                 answer.status, id);
    return false;
}

}}  // namespace keyledger::tools
