#include "tools/keyledger/backup/recovered_ledger.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"
#include "projections/replay/replay.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_tail.hpp"

#include <memory>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

std::size_t members_of(const Tables& tables) {
    std::size_t members = 0;
    for (const auto& [id, node] : *tables.nodes()) members += node.removed ? 0 : 1;
    return members;
}

// Some may have been answered. Tables take long, and are made only where there is something.
std::optional<std::string> take_events_behind(EventLog& log) {
    if (events_behind(log).empty()) return {};
    Tables tables;
    if (auto problem = problem_of(restore(log, tables, Rebuild::if_needed))) return problem;
    if (const auto fault = take_whole_raft_log(log, tables)) return fault->what;
    return {};
}

std::optional<LogFault> go_on_alone(EventLog& log, Tables& tables, RecoveredLedger& recovered) {
    const std::uint64_t events = log.next_seq();
    // Without an id an earlier try has forgotten the cluster, and taken all that there was.
    if (cluster_id(log))
        if (auto fault = take_whole_raft_log(log, tables)) return fault;
    recovered.from_raft = log.next_seq() - events;
    recovered.newest = tables.ledger_time();
    const std::size_t members = members_of(tables);
    if (auto fault = forget_cluster(log)) return fault;
    auto fault = found_if_none(log, tables, system_clock(), system_random());
    recovered.nodes_removed = members - members_of(tables);
    return fault;
}

}  // namespace

Result<RecoveredLedger, std::string> recover_ledger(EventLog& log, const std::string& before,
                                                    const VerifierKey& after,
                                                    const std::string& reason) {
    Tables tables;
    if (auto problem = problem_of(restore(log, tables, Rebuild::if_needed))) return *problem;
    RecoveredLedger recovered;
    if (const auto fault = go_on_alone(log, tables, recovered)) return fault->what;
    const LogKeyRotated rotated{.before = before, .after = to_text(after)};
    if (tables.log_key() != rotated.after) {
        const auto fault =
            state_other_key(log, tables, system_clock(), system_random(), rotated, reason);
        if (fault) return fault->what;
    }
    const auto range = stored_range(log, log.next_seq());
    if (!range) return "the stored tree can't be read";
    recovered.events = log.next_seq();
    recovered.tree = range->head();
    return recovered;
}

Result<std::uint64_t, std::string> leave_cluster(const std::string& ledger_directory) {
    OpenOptions options;
    options.directory = ledger_directory;
    options.mode = OpenOptions::Mode::existing;
    const auto opened = RocksdbLog::open(std::move(options));
    if (!opened) return opened.error().what;
    EventLog& log = **opened;
    if (auto problem = take_events_behind(log)) return std::move(*problem);
    if (const auto fault = forget_cluster(log)) return fault->what;
    return log.next_seq();
}

}}  // namespace keyledger::tools
