#include "tools/keyledger/server/join.hpp"

#include "ledger/base/random.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/log/file_owner.hpp"
#include "projections/replay/replay.hpp"
#include "replication/cluster/joining.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/server/cluster_door.hpp"
#include "tools/keyledger/server/stop_while_starting.hpp"

#include <spdlog/spdlog.h>

#include <charconv>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

std::uint64_t decimal_of(std::string_view text) {
    std::uint64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

// An empty ledger with an id for its node. It has its name when it is whole, so that one which is
// cut short is begun anew.
Result<void, LogFault> begin_unfinished(const std::string& directory) {
    const std::string begun = directory + ".new";
    std::error_code error;
    std::filesystem::remove_all(begun, error);
    if (error) return LogFault{begun + ": " + error.message()};
    {
        auto opened = TRY(open_in(begun, OpenOptions::Mode::create));
        const Row id = row_of_node_id(draw_node_id(system_random()));
        auto& log = *opened;
        TRY(log.change({.erased = {}, .written = {id}}, Durability::synced));
    }
    return rename_durably(begun, directory);
}

// The ledger in the making.
Result<std::unique_ptr<RocksdbLog>, LogFault> open_unfinished(const std::string& directory) {
    std::error_code error;
    if (!std::filesystem::exists(directory, error)) TRY(begin_unfinished(directory));
    return open_in(directory, OpenOptions::Mode::existing);
}

// A key to sign with, or those to check with: what the cluster gives this node.
std::optional<std::string> keep_keys(const Settings& settings, const JoinBase& base,
                                     EventLog& log) {
    const bool is_edge = settings.cluster.edge;
    if (is_edge) {
        const auto written = replace_private_file(verifier_keys_path(settings.data), base.log_key);
        if (!written) return written.error().what;
    } else {
        SigningKeyFile given = parse_signing_keys(base.log_key);
        if (!given.key) return "the cluster did not provide a signing key";
        const SigningKeys keys{std::move(*given.key), std::move(given.previous)};
        const auto written = replace_signing_key_file(signing_key_path(settings.data), keys);
        if (!written) return written.error().what;
    }
    const DirectoryKeys keys = TRY(directory_keys(settings.data, {}));
    const auto opened = open_checkpoint(base.checkpoint, keys.keys);
    if (!opened) return "the cluster's checkpoint is not signed by the ledger's key";
    if (auto wrong = contradiction_with_tail(log, opened->checkpoint.tree)) return wrong;
    if (const auto written = write_checkpoint_file(checkpoint_path(settings.data), opened->note);
        !written)
        return written.error().what;
    if (!is_edge) return {};
    const Row row{Family::meta, std::string(edge_row), {}};
    if (const auto written = log.change({.erased = {}, .written = {row}}, Durability::synced);
        !written)
        return written.error().what;
    return {};
}

// Why a node did not join, and whether the cluster has forgotten it: then its id is of no use.
struct NotJoined {
    std::string why;
    bool is_forgotten = false;
};

std::optional<NotJoined> fill(const Settings& settings, const ClusterDoor& door, RocksdbLog& log,
                              spdlog::logger& logger) {
    Tables tables;
    if (log.next_seq() > 0)
        if (const auto problem = problem_of(restore(log, tables, Rebuild::if_needed)))
            return NotJoined{*problem};
    const std::uint64_t node = *node_id(log);
    const auto entered = enter(settings, door, node, logger);
    if (!entered) return NotJoined{entered.error()};
    const auto refused = [&](const std::string& why) {
        return NotJoined{why, leave(door, node, logger)};
    };
    const auto membership = membership_of(*entered, node);
    if (!membership) return refused(membership.error());
    const auto& [cluster, members] = *membership;
    logger.info("joining cluster={} node={} seq={}", cluster, node, log.next_seq());
    const auto progress = [&](std::uint64_t done, std::uint64_t total) {
        logger.info("fetched events={} of={}", done, total);
    };
    const auto joined = join(log, tables,
                             {.peers = peer_settings(settings, node, cluster),
                              .cluster_id = cluster,
                              .members = members},
                             logger, progress);
    // With a part of the events it goes on at its next start.
    if (!joined) return log.next_seq() == 0 ? refused(joined.error()) : NotJoined{joined.error()};
    if (auto problem = keep_keys(settings, *joined, log)) return NotJoined{std::move(*problem)};
    return {};
}

}  // namespace

PeerSettings peer_settings(const Settings& settings, std::uint64_t node,
                           const std::string& cluster_id) {
    const ClusterSettings& cluster = settings.cluster;
    const std::size_t colon = cluster.peer_listen.rfind(':');
    PeerSettings peers;
    peers.listen_host = cluster.peer_listen.substr(0, colon);
    if (peers.listen_host.starts_with('['))
        peers.listen_host = peers.listen_host.substr(1, peers.listen_host.size() - 2);
    peers.port = static_cast<std::uint16_t>(decimal_of(cluster.peer_listen.substr(colon + 1)));
    peers.certificate = cluster.peer_cert;
    peers.key = cluster.peer_key;
    peers.authority = cluster.peer_ca;
    peers.format_max = static_cast<std::uint32_t>(settings.format_max);
    // Leases follow from it, so that nodes that differ must not talk: a new leader would wait for
    // those of the last one too short a time.
    peers.cluster_id =
        cluster_id + ", election_timeout=" + ledger::to_text(settings.cluster.election_timeout);
    peers.node = NodeId{node};
    peers.address = peer_address(settings);
    return peers;
}

std::string peer_address(const Settings& settings) {
    const ClusterSettings& cluster = settings.cluster;
    return cluster.peer_address.empty() ? cluster.peer_listen : cluster.peer_address;
}

std::string api_address(const Settings& settings) {
    if (!settings.cluster.api_address.empty()) return settings.cluster.api_address;
    for (const Endpoint& endpoint : settings.listen) {
        if (!endpoint.unix_path.empty() || endpoint.port == 0) continue;
        return (settings.tls_cert.empty() ? "http://" : "https://") + to_text(endpoint);
    }
    return {};
}

ExitCode join_cluster(const Settings& settings, spdlog::logger& logger) {
    const auto fail = [&](const std::string& what) {
        logger.critical("not_joined what=\"{}\"", what);
        return ExitCode::error;
    };
    if (const auto problem = why_no_access(settings.data, Access::write)) return fail(*problem);
    if (const auto problem = why_inside_ledger(settings.data)) return fail(*problem);
    if (holds_ledger(settings.data)) return ExitCode::success;
    const auto door = find_door(settings);
    if (!door) return fail(door.error());
    std::error_code error;
    if (!settings.signing_key.empty() && !std::filesystem::exists(settings.signing_key, error))
        return fail(settings.signing_key +
                    " does not exist; remove signing_key: a joining node receives its key from the "
                    "cluster, and keeps it in its data directory");
    const std::filesystem::path unfinished =
        std::filesystem::path(settings.data) / "ledger.joining";
    if (const auto created = make_private_directory(settings.data); !created)
        return fail(created.error().what);
    const DirectoryLock lock(settings.data);
    if (!lock.is_held()) return fail(already_making(settings.data));
    const StopWhileStarting stop(logger, "join_interrupted");
    std::optional<NotJoined> failed;
    {
        auto opened = open_unfinished(unfinished.string());
        if (!opened) return fail(opened.error().what);
        RocksdbLog& log = **opened;
        failed = fill(settings, *door, log, logger);
        if (!failed)
            if (const auto written = log.write_out(); !written) return fail(written.error().what);
    }
    if (failed && failed->is_forgotten) std::filesystem::remove_all(unfinished, error);
    if (failed) return fail(failed->why);
    const auto renamed = rename_durably(unfinished.string(), ledger_path(settings.data));
    if (!renamed) return fail(renamed.error().what);
    logger.info("joined");
    return ExitCode::success;
}

}}  // namespace keyledger::tools
