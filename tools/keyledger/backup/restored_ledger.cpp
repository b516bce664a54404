#include "tools/keyledger/backup/restored_ledger.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/history/history.hpp"
#include "projections/indexes/notice_rows.hpp"
#include "projections/indexes/use_tail.hpp"
#include "projections/replay/replay.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t batch_bytes = 4 * 1024 * 1024;

// What is asked here is in the events alone.
const UseTail no_tail;

// The events before `end`, byte for byte, and the id of the node that wrote them.
Result<void, LogFault> copy_events(const EventLog& from, std::uint64_t end, EventLog& to,
                                   const EventProgress& progress) {
    const std::unique_ptr<EventCursor> cursor = from.scan(0);
    LogBatch batch;
    if (const auto node = from.row(Family::meta, node_id_row))
        batch.rows.push_back({Family::meta, std::string(node_id_row), *node});
    std::size_t bytes = 0;
    for (std::uint64_t seq = 0; seq < end; ++seq) {
        const auto item = cursor->next();
        if (!item || item->seq != seq) {
            TRY(cursor->status());
            return LogFault{"event seq=" + std::to_string(seq) + " is missing"};
        }
        batch.events.push_back({std::string(item->leaf), std::string(item->personal)});
        bytes += item->leaf.size() + item->personal.size();
        if (bytes < batch_bytes && seq + 1 < end) continue;
        TRY(to.append(batch));
        batch = {.first_seq = seq + 1, .events = {}, .rows = {}};
        bytes = 0;
        if (progress) progress(seq + 1, end);
    }
    return {};
}

}  // namespace

Result<KeptEvents, Failure> events_until(const EventLog& log, const Moment& until) {
    const auto* last = std::get_if<std::uint64_t>(&until);
    const auto* time = std::get_if<Timestamp>(&until);
    const std::uint64_t newest = log.next_seq() - 1;
    if (const std::uint64_t end = newest + events_behind(log).size(); last && *last > end) {
        const std::optional<Timestamp> meant = past_unix_time(*last, system_clock().now());
        if (meant) return events_until(log, *meant);
        return Failure{"--until: the backup ends with event " + std::to_string(end) +
                           ", and the number is no past Unix time",
                       ExitCode::usage};
    }
    const auto seq = last ? std::min(*last, newest) : History(log, no_tail).seq_at(*time, newest);
    KeptEvents kept{.in_place = seq ? *seq + 1 : 0};
    for (const StoredEvent& stored : events_behind(log)) {
        const auto event = decode(stored.leaf, stored.personal);
        kept.behind_all += 1;
        if (event && (last ? event->envelope.seq <= *last : event->envelope.time <= *time))
            kept.behind += 1;
    }
    return kept;
}

Result<void, Failure> make_shorter_ledger(const EventLog& from, std::uint64_t end,
                                          const std::vector<DetailsRemoved>& removals,
                                          const std::string& directory,
                                          const EventProgress& progress) {
    auto made = TRY(or_failure(open_in(directory, OpenOptions::Mode::create), ExitCode::integrity));
    RocksdbLog& log = *made;
    TRY(or_failure(copy_events(from, end, log, progress), ExitCode::integrity));
    // All rows beside the events, the tree too, come from the events alone.
    Tables tables;
    const RestoreResult restored = restore(log, tables, Rebuild::always, progress);
    if (auto problem = problem_of(restored)) return Failure{*problem, ExitCode::integrity};
    if (!removals.empty()) {
        TRY(or_failure(state_removals(log, tables, system_clock(), system_random(), removals),
                       ExitCode::integrity));
    }
    TRY(or_failure(forget_cluster(log), ExitCode::integrity));
    TRY(or_failure(log.write_out(), ExitCode::integrity));
    return {};
}

Result<void, Failure> make_other_log(const std::string& directory, const VerifierKey& before,
                                     const VerifierKey& after) {
    auto opened =
        TRY(or_failure(open_in(directory, OpenOptions::Mode::existing), ExitCode::integrity));
    RocksdbLog& log = *opened;
    Tables tables;
    if (auto problem = problem_of(restore(log, tables, Rebuild::if_needed)))
        return Failure{*problem, ExitCode::integrity};
    if (!TreeWriter::open(log))
        return Failure{"the stored tree does not match the events", ExitCode::integrity};
    const std::string reason = "restored from a backup as a separate ledger; the first " +
                               std::to_string(log.next_seq()) + " events come from " + before.name;
    const LogKeyRotated rotated{.before = to_text(before), .after = to_text(after)};
    return or_failure(
        state_other_key(log, tables, system_clock(), system_random(), rotated, reason),
        ExitCode::integrity);
}

Result<SignedNote, Failure> sign_all_events(const EventLog& log, const SignerKey& key) {
    const auto range = stored_range(log, log.next_seq());
    if (!range) return Failure{"the stored tree can't be read", ExitCode::integrity};
    return sign_checkpoint(range->head(), key);
}

std::string told_of_webhooks(const std::string& data) {
    const OpenedLedger ledger = open_ledger_to_read(data, {});
    if (!ledger.log || !has_webhooks(*ledger.log)) return {};
    return "it has webhooks: once it is served, it calls their receivers and may repeat notices; "
           "for a trial copy, restore with --trial\n";
}

}}  // namespace keyledger::tools
