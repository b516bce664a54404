#include "tools/keyledger/server/serve.hpp"

#include "http/edge/edge_identity.hpp"
#include "http/front_door.hpp"
#include "projections/tables/session_spill.hpp"
#include "replication/cluster/pending_losses.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/disk/disk_watch.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_disk.hpp"
#include "tools/keyledger/datadir/directory_access.hpp"
#include "tools/keyledger/datadir/served_backup.hpp"
#include "tools/keyledger/datadir/torn_write.hpp"
#include "tools/keyledger/datadir/trial_copy.hpp"
#include "tools/keyledger/demo/demo_receiver.hpp"
#include "tools/keyledger/profiles/profile.hpp"
#include "tools/keyledger/server/dev_ledger.hpp"
#include "tools/keyledger/server/join.hpp"
#include "tools/keyledger/server/join_watch.hpp"
#include "tools/keyledger/server/running_node.hpp"
#include "tools/keyledger/server/serve_edge.hpp"
#include "tools/keyledger/server/serve_process.hpp"
#include "tools/keyledger/server/serve_settings.hpp"
#include "tools/keyledger/server/served_directory.hpp"
#include "tools/keyledger/server/served_ledger.hpp"
#include "tools/keyledger/server/sign_in_link.hpp"
#include "tools/keyledger/server/stop_while_starting.hpp"
#include "tools/keyledger/settings/file_limit.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// As far as it goes. Who has no file left can't keep a ledger: so as many connections are taken as
// leave it its own. Nothing if there are too few files even for that.
std::optional<Settings> with_file_limit(Settings settings, spdlog::logger& logger) {
    rlimit limit{};
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return settings;
    limit.rlim_cur = limit.rlim_max;
    setrlimit(RLIMIT_NOFILE, &limit);
    std::uint64_t& connections = settings.limits.connections_max;
    if (limit.rlim_max < files_min) {
        logger.critical(
            "not_serving what=\"this process may open only {} files, and needs at least {}; raise "
            "the limit to {} (ulimit -n, LimitNOFILE=)\"",
            limit.rlim_max, files_min, std::max(files_min, files_needed(connections)));
        return {};
    }
    const std::uint64_t most = connections_for(limit.rlim_max, connections);
    if (most < connections)
        logger.warn("connections_limited connections_max={} files_max={}", most, limit.rlim_max);
    connections = most;
    return settings;
}

// What was committed, and not applied before the last stop, is in the tables when it returns.
// Nothing if the Raft log is damaged.
std::unique_ptr<Replica> open_replica(const Settings& settings, ServedLedger& ledger,
                                      Tables& tables, Applier& applier, spdlog::logger& logger) {
    EventLog& log = *ledger.opened.log;
    if (const auto founded = found_if_none(log, tables, system_clock(), system_random()); !founded)
        end_for(founded.error(), logger);
    ReplicaSettings replica;
    replica.raft.node = NodeId{*node_id(log)};
    replica.raft.election_ticks =
        static_cast<std::uint32_t>(settings.cluster.election_timeout / RaftCommitLog::tick);
    auto opened = Replica::open(log, tables, applier, system_random(), replica, ledger.before.head);
    if (!opened) {
        logger.critical("ledger_damaged what=\"{}\"", opened.error().what);
        return nullptr;
    }
    auto& made = *opened;
    if (const auto ran = made->run_alone(); !ran) end_for(ran.error(), logger);
    if (ledger.before.tree.size() != ledger.before.head.size) {
        const auto tree = TreeWriter::read(log, ledger.before.head.size);
        if (!tree) end_for({"the tree of the last checkpoint can't be read"}, logger);
        ledger.before.tree = *tree;
    }
    return std::move(made);
}

// Where its removal has come to it. It would answer nobody, or by a ledger that goes on without it.
bool was_removed(const EventLog& log, const Tables& tables, std::uint64_t node) {
    const auto nodes = tables.nodes();
    const auto named = nodes->find(node);
    const bool is_copy = !cluster_id(log);  // which founds a cluster of its own
    return named != nodes->end() && named->second.removed && !is_copy &&
           !is_member(log, NodeId{node});
}

// A node without other members has a JoinWatch instead.
void warn_of_ignored_join(const Settings& settings, const EventLog& log, spdlog::logger& logger) {
    if (is_one_of_several(log))
        logger.warn(
            "join_ignored what=\"this node stays in cluster {}, whose ledger is in {}; if {} has "
            "another clusterId, as after a restore, move the directory away and start again\"",
            cluster_id(log).value_or(""), settings.data, settings.cluster.join);
}

void warn_of_ignored_edge(const Settings& settings, const EventLog& log, spdlog::logger& logger) {
    if (settings.cluster.edge && !is_edge(log))
        logger.warn(
            "edge_ignored what=\"{} belongs to a voting node; to run an edge, use an empty data "
            "directory\"",
            settings.data);
}

// Runs before anything is served or signed.
Result<void, LogFault> record_restores(const Settings& settings, EventLog& log, Tables& tables,
                                       spdlog::logger& logger) {
    const bool is_alone = is_sole_voter(log, tables);
    if (is_alone) TRY(note_use_of_backup(settings.data, log));
    if (TRY(note_torn_write(settings.data, log, is_alone)))
        logger.warn(
            "torn_write_dropped what=\"the last write ended in zeros, as after a power cut, and "
            "was "
            "dropped. If the power didn't fail, check the disk: a confirmed change may be lost{}\"",
            is_alone ? "" : " here, but the other voters have it");
    TRY(record_pending_losses(log, tables, system_clock(), system_random()));
    for (const LostHistory& lost : pending_losses(log))
        logger.warn(
            "restore_not_recorded what=\"no event records the {} that kept {} events, because an "
            "older version served it first; this node will record it when it starts as the only "
            "voter\"",
            ledger::to_text(lost.cause), lost.kept);
    return {};
}

// The ledger with its tables, or what the program ends with; said by then.
struct StartedLedger {
    ServedLedger ledger;
    std::unique_ptr<Replica> replica;  // null in quarantine
    ExitCode exit_code = ExitCode::success;
};

StartedLedger start_ledger(const Settings& settings, Tables& tables, AppliedSignal& signal,
                           std::optional<Applier>& applier, spdlog::logger& logger) {
    StartedLedger started;
    const auto refuse = [&](ExitCode exit_code) {
        started.exit_code = exit_code;
        return std::move(started);
    };
    if (const auto found = require_ledger(settings.data, Access::write); !found) {
        const bool is_missing = is_ledger_missing(settings.data);
        logger.critical("ledger_not_opened what=\"{}{}\"", found.error().what,
                        is_missing ? "; " + how_to_begin(settings) : std::string());
        return refuse(found.error().exit_code);
    }
    started.ledger = open_with_tables(settings, tables, logger);
    ServedLedger& ledger = started.ledger;
    if (!ledger.opened.log) return refuse(ledger.opened.exit_code);
    const std::optional<std::uint64_t> node = node_id(*ledger.opened.log);
    if (!node) {
        logger.critical("ledger_damaged what=\"the node's id is missing\"");
        return refuse(ExitCode::integrity);
    }
    if (was_removed(*ledger.opened.log, tables, *node)) {
        logger.critical(
            "not_serving what=\"this node was permanently removed from its cluster: to rejoin, "
            "move {} away and start with --join\"",
            settings.data);
        return refuse(ExitCode::configuration);
    }
    warn_of_ignored_edge(settings, *ledger.opened.log, logger);
    if (ledger.quarantine.empty()) {
        const auto recorded = record_restores(settings, *ledger.opened.log, tables, logger);
        if (!recorded) end_for(recorded.error(), logger);
    }
    applier.emplace(*ledger.opened.log, tables, signal);
    if (!ledger.quarantine.empty()) return started;
    started.replica = open_replica(settings, ledger, tables, *applier, logger);
    return started.replica ? std::move(started) : refuse(ExitCode::integrity);
}

ExitCode serve_ledger(const Settings& asked, spdlog::logger& logger, const DevLedger* dev) {
    FrontDoor door;
    auto server = std::make_unique<Server>(server_settings(asked), door, logger);
    const Started listening = server->start();
    if (!listening) {
        logger.critical("not_serving what=\"{}\"", listening.error);
        return ExitCode::error;
    }
    const bool ignores_join = !asked.cluster.join.empty() && holds_ledger(asked.data);
    if (!asked.cluster.join.empty()) {
        const ExitCode joined = join_cluster(asked, logger);
        if (joined != ExitCode::success) return joined;
    }
    SystemDisk disk(asked.data);
    const Settings settings = with_disk_limits(asked, disk);
    DiskWatch disk_watch(
        disk, {.low_bytes = settings.disk.low, .reserve_bytes = settings.disk.reserve}, logger);
    if (holds_ledger(settings.data)) disk_watch.prepare();
    const SpillFile::Place spill{.directory = settings.data, .free_bytes_min = settings.disk.low};
    Tables tables(std::make_unique<SessionSpill>(spill, [&logger](const LogFault& fault) {
        logger.warn("sessions_not_moved what=\"{}\"", fault.what);
    }));
    AppliedSignal signal(tables);
    std::optional<Applier> applier;
    std::optional<StopWhileStarting> stop;
    // A throw-away ledger is removed by who made it.
    if (!dev) stop.emplace(logger, "stopped_starting");
    StartedLedger started = start_ledger(settings, tables, signal, applier, logger);
    stop.reset();
    if (started.exit_code != ExitCode::success) return started.exit_code;
    if (ignores_join) warn_of_ignored_join(settings, *started.ledger.opened.log, logger);
    RunningNode running(settings, started.ledger, tables, signal, started.replica.get(),
                        std::move(server), disk_watch, logger);
    give_back_memory();
    if (const std::string problem = running.begin(listening.ports); !problem.empty()) {
        logger.critical("not_serving what=\"{}\"", problem);
        return ExitCode::error;
    }
    std::optional<JoinWatch> join_watch;
    if (ignores_join && started.replica)
        join_watch.emplace(
            settings, *started.ledger.opened.log,
            [&running](bool is_other) { running.application().set_stray(is_other); }, logger);
    door.open(running.application());
    const std::string address = address_of(settings, listening.ports);
    std::string ready = "ready " + (dev ? browsable(address) : address) + "\n";
    if (dev) {
        ready += dev_help(*dev, browsable(address), is_local(settings.listen.front()),
                          sign_in_link(settings, listening.ports, dev->root));
    }
    print_all(ready);
    logger.info("serving addresses={} seq={}", addresses_of(settings, listening.ports),
                tables.applied());
    wait_for_stop({.certificates = [&] { return running.certificates(); },
                   .reload = [&] { return running.reload_certificates(); },
                   .keep_up =
                       [&] {
                           running.make_wanted_root_key();
                           running.forget_rotated_key();
                           running.keep_erasure_list();
                           running.learn_of_backups();
                           running.report_summary_mismatches();
                           return true;
                       }},
                  logger);
    running.announce_end();
    linger(settings, logger);
    running.end();
    logger.info("stopped seq={}", tables.applied());
    return ExitCode::success;
}

}  // namespace

ExitCode run_serve(const Settings& asked, spdlog::logger& logger) {
    block_signals();
    std::optional<Settings> limited = with_file_limit(asked, logger);
    if (!limited) return ExitCode::configuration;
    Settings& settings = *limited;
    if (!settings.dev && is_trial_copy(settings.data)) {
        logger.warn("trial_copy what=\"{}\"", trial_copy_notice);
        isolate_trial_copy(settings);
    }
    if (!settings.upstream.urls.empty()) return serve_edge(settings, logger);
    if (!settings.dev && is_edge_directory(settings.data)) {
        logger.critical("not_serving what=\"{} belongs to a light edge, which needs --upstream\"",
                        settings.data);
        return ExitCode::configuration;
    }
    if (!settings.dev) return serve_ledger(settings, logger, nullptr);
    std::vector<WorkspaceDocument> workspaces;
    std::vector<std::string> profiles = settings.profiles;
    if (settings.demo) profiles.assign(demo_profiles.begin(), demo_profiles.end());
    for (const std::string& name : profiles) {
        LoadedProfile profile = load_profile(name);
        if (!profile.document) {
            print_error("--profile: " + profile.problem);
            return ExitCode::configuration;
        }
        workspaces.push_back(std::move(*profile.document));
    }
    Settings with_data = settings;
    std::optional<DemoReceiver> receiver;
    std::optional<SampleData> sample;
    if (settings.demo) {
        if (const std::string& problem = receiver.emplace(logger).problem(); !problem.empty()) {
            logger.critical("not_serving what=\"the sample webhook's receiver: {}\"", problem);
            return ExitCode::error;
        }
        sample = SampleData{receiver->url()};
        with_data.notices.demo_port = receiver->port();
    }
    const auto format_max = static_cast<std::uint32_t>(asked.format_max);
    const MadeDevLedger made = make_dev_ledger(std::move(workspaces), sample, format_max);
    if (!made.ledger) {
        logger.critical("not_serving what=\"{}\"", made.problem);
        return ExitCode::error;
    }
    const DevLedger& dev = *made.ledger;
    with_data.data = dev.directory;
    const ExitCode exit_code = serve_ledger(with_data, logger, &dev);
    remove_dev_ledger(dev);
    return exit_code;
}

}}  // namespace keyledger::tools
