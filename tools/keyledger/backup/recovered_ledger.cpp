#include "tools/keyledger/backup/recovered_ledger.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"
#include "projections/replay/replay.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/cluster/pending_losses.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/backup/or_failure.hpp"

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
Result<void, Failure> take_events_behind(EventLog& log) {
    if (events_behind(log).empty()) return {};
    Tables tables;
    if (auto problem = problem_of(restore(log, tables, Rebuild::if_needed)))
        return Failure{*problem};
    TRY(or_failure(take_whole_raft_log(log, tables)));
    return {};
}

Result<void, Failure> go_on_alone(EventLog& log, Tables& tables,
                                  const std::optional<LostHistory>& lost,
                                  RecoveredLedger& recovered) {
    const std::uint64_t events = log.next_seq();
    // Without an id an earlier try has forgotten the cluster, and taken all that there was.
    if (cluster_id(log)) TRY(or_failure(take_whole_raft_log(log, tables)));
    recovered.from_raft = log.next_seq() - events;
    recovered.newest = tables.ledger_time();
    const std::size_t members = members_of(tables);
    // First, because a node without a cluster can be started even if this command is interrupted.
    if (lost) TRY(or_failure(note_loss_at_end(log, *lost)));
    TRY(or_failure(forget_cluster(log)));
    TRY(or_failure(found_if_none(log, tables, system_clock(), system_random())));
    TRY(or_failure(record_pending_losses(log, tables, system_clock(), system_random())));
    recovered.nodes_removed = members - members_of(tables);
    return {};
}

}  // namespace

Result<RecoveredLedger, Failure> recover_ledger(EventLog& log, const std::string& before,
                                                const VerifierKey& after, const std::string& reason,
                                                const std::optional<LostHistory>& lost) {
    Tables tables;
    if (auto problem = problem_of(restore(log, tables, Rebuild::if_needed)))
        return Failure{*problem};
    RecoveredLedger recovered;
    const LogKeyRotated rotated{.before = before, .after = to_text(after)};
    // An interrupted attempt that recorded the new key has recorded the loss too.
    const bool is_recorded = tables.log_key() == rotated.after;
    TRY(go_on_alone(log, tables, is_recorded ? std::nullopt : lost, recovered));
    if (tables.log_key() != rotated.after) {
        TRY(or_failure(state_other_key(log, tables, system_clock(), system_random(), rotated,
                                       reason,
                                       lost ? std::string_view() : nothing_lost_request_id)));
    }
    const auto range = stored_range(log, log.next_seq());
    if (!range) return Failure{"the stored tree can't be read"};
    recovered.events = log.next_seq();
    recovered.tree = range->head();
    return recovered;
}

Result<std::uint64_t, Failure> leave_cluster(const std::string& ledger_directory) {
    OpenOptions options;
    options.directory = ledger_directory;
    options.mode = OpenOptions::Mode::existing;
    const auto opened = TRY(or_failure(RocksdbLog::open(std::move(options))));
    EventLog& log = *opened;
    TRY(take_events_behind(log));
    TRY(or_failure(forget_cluster(log)));
    return log.next_seq();
}

}}  // namespace keyledger::tools
