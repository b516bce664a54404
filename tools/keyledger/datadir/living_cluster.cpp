#include "tools/keyledger/datadir/living_cluster.hpp"

#include "http/client/http_client.hpp"
#include "http/text/wording.hpp"
#include "replication/net/peer_lookout.hpp"
#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <chrono>
#include <future>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::chrono::seconds asked_for{2};
constexpr std::size_t checkpoint_bytes_max = std::size_t{64} * 1024;

constexpr std::string_view serving_advice =
    "Start this node with its usual settings; it catches up on its own";
constexpr std::string_view stuck_advice =
    "Start this node and all others that can still run: with a majority, nothing is lost. Only if "
    "a majority is permanently lost, stop the remaining nodes for good, and run this command again";

// A node's certificate, with which it talks to the others; both may be empty.
struct PeerIdentity {
    std::string certificate, key;
};

HttpAnswer get(HttpClient& client, std::string target) {
    HttpCall call;
    call.target = std::move(target);
    return client.call(call, {.body_bytes = checkpoint_bytes_max, .time = asked_for});
}

// A checkpoint begins with the name of its log. Whoever shows one of this log is a node of the
// cluster, or stands before one; its certificate need not be known here, since it is told nothing.
ApiAnswer ask_api(const std::string& address, const std::string& origin) {
    const auto url = parse_api_url(address);
    if (!url) return ApiAnswer::none;
    HttpClient client(*url, {});
    client.trust_anybody();
    const HttpAnswer answer = get(client, "/checkpoint");
    if (answer.status == 0) return ApiAnswer::none;
    if (!answer.body.starts_with(origin + "\n")) return ApiAnswer::of_others;
    return get(client, "/readyz").status == 200 ? ApiAnswer::ready : ApiAnswer::of_cluster;
}

std::string who_runs(const MemberNode& node, const std::string& name, const MemberSighting& seen) {
    if (seen.api == ApiAnswer::ready || seen.api == ApiAnswer::of_cluster)
        return name + " answers at " + node.api;
    // Another member may have taken over the address.
    return "node " + std::to_string(static_cast<std::uint64_t>(seen.peer.hello.node)) +
           " answers at " + node.peer;
}

std::string what_may_run(const MemberNode& node, const std::string& name,
                         const PeerSighting& peer) {
    const std::string place = "at " + node.peer + ", the address of " + name + ", a program ";
    if (peer.presence == PeerPresence::guarded)
        return place + "accepts only other nodes (" + peer.reason +
               "); to ask it, use --config, or --peer-cert and --peer-key";
    return place + "accepts connections but does not respond, like a node that hangs";
}

std::string why_unknown(const MemberNode& node, const std::string& name, const PeerSighting& peer) {
    const std::string& address = node.peer.empty() ? node.api : node.peer;
    if (peer.presence == PeerPresence::unreachable)
        return name + " at " + address + " (" + peer.reason + ")";
    return name + " (no node listens at " + address + ": it is stopped, or has moved)";
}

Liveness note(const KnownCluster& cluster, std::uint64_t id, const MemberSighting& seen,
              LivingCluster& found) {
    const MemberNode& node = cluster.others.at(id);
    const std::string name = "node " + std::to_string(id);
    const Liveness state = liveness_of(cluster, seen);
    switch (state) {
        case Liveness::runs:
            found.serves = found.serves || seen.api == ApiAnswer::ready;
            found.running.push_back(who_runs(node, name, seen));
            break;
        case Liveness::may_run:
            found.running.push_back(what_may_run(node, name, seen.peer));
            break;
        case Liveness::unknown:
            found.unasked.push_back(why_unknown(node, name, seen.peer));
            break;
        case Liveness::replaced:
            break;
    }
    return state;
}

// From flags of the command, and from the environment, as `serve` has them.
Result<PeerIdentity, Failure> peer_identity(const CommandLine& line) {
    SettingsSources sources{.flags = {}, .environment = keyledger_environment()};
    for (const char* flag : {"config", "peer-cert", "peer-key"})
        if (const auto value = line.value(flag)) sources.flags.push_back({flag, {*value}});
    const LoadedSettings loaded = load_settings(sources, SettingsUse::check);
    // What stands in the environment was perhaps never meant for this command.
    if (!loaded.problems.empty() && sources.flags.empty()) return PeerIdentity{};
    if (!loaded.problems.empty())
        return Failure{joined(loaded.problems, "; "), ExitCode::configuration};
    const ClusterSettings& cluster = loaded.settings.cluster;
    return PeerIdentity{cluster.peer_cert, cluster.peer_key};
}

}  // namespace

Result<LivingCluster, Failure> ask_cluster(const CommandLine& line, const KnownCluster& cluster) {
    if (cluster.others.empty()) return LivingCluster{};
    const auto identity = TRY(peer_identity(line));
    std::vector<std::string> peers;
    std::vector<std::future<ApiAnswer>> answers;
    for (const auto& [id, node] : cluster.others) {
        peers.push_back(node.peer);
        answers.push_back(std::async(std::launch::async, ask_api, node.api, cluster.origin));
    }
    PeerSightings sightings = look_for_peers(peers, identity.certificate, identity.key, asked_for);
    if (!sightings.problem.empty())
        return Failure{std::move(sightings.problem), ExitCode::configuration};
    LivingCluster found;
    std::vector<Liveness> states;
    for (std::size_t i = 0; const auto& [id, node] : cluster.others) {
        const MemberSighting seen{answers[i].get(), std::move(sightings.seen[i])};
        states.push_back(note(cluster, id, seen, found));
        ++i;
    }
    found.going_alone = may_go_alone(states);
    return found;
}

Result<std::string, Failure> ask_before_leaving(const CommandLine& line, EventLog& log,
                                                std::string origin) {
    if (line.has("beside-live-cluster")) return "";
    const auto known = known_cluster(log, std::move(origin), Including::others);
    if (!known) return Failure{known.error(), ExitCode::integrity};
    const auto found = TRY(ask_cluster(line, *known));
    if (found.going_alone == GoingAlone::refused)
        return Failure{
            "other nodes are still running; nothing was changed: " + joined(found.running, "; ") +
                ". " + std::string(found.serves ? serving_advice : stuck_advice) +
                " (--beside-live-cluster creates a second ledger anyway)",
            ExitCode::conflict};
    if (found.going_alone == GoingAlone::if_others_are_gone && can_ask() &&
        !ask("Can't check from here whether this is still running: " + joined(found.unasked, "; ") +
             ". Is it permanently stopped?"))
        return Failure{"nothing was changed", ExitCode::error};
    std::string remark;
    for (const std::string& node : found.unasked)
        remark += "could not check whether another node is running: " + node +
                  "; if it is, it continues the old ledger\n";
    return remark;
}

void warn_of_living_cluster(const CommandLine& line, const KnownCluster& cluster) {
    const auto found = ask_cluster(line, cluster);
    if (!found || found->running.empty()) return;
    print_error("keyledger " + std::string(line.command->words) +
                ": the original cluster is still running: " + joined(found->running, "; ") +
                ". Stop it permanently before clients use this copy: two ledgers would issue and "
                "revoke keys independently");
}

bool is_served_at(const std::string& url) {
    const auto server = parse_api_url(url);
    if (!server) return false;
    HttpClient client(*server, {});
    client.trust_anybody();
    return !get(client, "/livez").header("X-Ledger-Seq").empty();
}

}}  // namespace keyledger::tools
