#include "replication/cluster/pending_losses.hpp"

#include "ledger/stored/leaf_links.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_disk.hpp"
#include "replication/raft/raft_tail.hpp"

#include <algorithm>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::string_view loss_rows = "loss.", behind_loss_rows = "loss/";

Result<void, LogFault> write_loss_row(EventLog& log, const LostHistory& lost) {
    Row row{Family::meta, std::string(loss_rows), {}};
    append_u64(row.key, lost.kept);
    append_u64(row.key, static_cast<std::uint64_t>(lost.backup_made.time_since_epoch().count()));
    append_u64(row.key, lost.backup_size);
    append_u64(row.key, lost.cause == LossCause::restore ? 0U : 1U);
    append_u64(row.value, lost.seq);
    return log.change({.erased = {}, .written = {row}}, Durability::synced);
}

std::vector<LostHistory> read_loss_rows(const EventLog& log) {
    std::vector<LostHistory> losses;
    const auto take = [&](std::string_view key, std::string_view value) {
        key.remove_prefix(loss_rows.size());
        if (key.size() != 32 || value.size() != 8) return true;
        const auto part = [key](std::size_t index) { return load_u64(key.substr(index * 8, 8)); };
        losses.push_back({.cause = part(3) == 0 ? LossCause::restore : LossCause::recovery,
                          .kept = part(0),
                          .backup_made = Timestamp(Duration(static_cast<Duration::rep>(part(1)))),
                          .backup_size = part(2),
                          .seq = load_u64(value)});
        return true;
    };
    log.rows(Family::meta, loss_rows, behind_loss_rows, take);
    return losses;
}

bool is_loss_recorded(const EventLog& log, const LostHistory& lost) {
    const auto stored = lost.seq < log.next_seq() ? log.read(lost.seq) : std::nullopt;
    const auto event = stored ? decode(stored->leaf, stored->personal) : std::nullopt;
    const auto record = event ? lost_history_in(*event) : std::nullopt;
    return record && record->cause == lost.cause && record->backup_made == lost.backup_made;
}

// The period ends at the first start after the loss. That is now, unless an older program made it.
Result<LostHistory, LogFault> with_lost_period(const EventLog& log, LostHistory lost) {
    lost.kept = std::min(lost.kept, log.next_seq());  // damage may have cost more events since
    const auto last = log.read(lost.kept - 1);
    LeafLinks links;
    if (!last || !read_links(last->leaf, links))
        return LogFault{"event seq=" + std::to_string(lost.kept - 1) + " can't be read"};
    lost.from = links.time;
    lost.until = Timestamp::max();
    const auto cursor = log.scan(lost.kept);
    while (const auto item = cursor->next()) {
        const auto event = decode(item->leaf, item->personal);
        if (!event || !holds_alternative<LedgerStarted>(event->body)) continue;
        lost.until = event->envelope.time;
        break;
    }
    TRY(cursor->status());
    return lost;
}

}  // namespace

Result<void, LogFault> note_loss(EventLog& log, LostHistory lost) {
    lost.seq = 0;
    return write_loss_row(log, lost);
}

Result<void, LogFault> note_loss_at_end(EventLog& log, LostHistory lost) {
    lost.kept = log.next_seq() + events_behind(log).size();
    return note_loss(log, lost);
}

std::vector<LostHistory> pending_losses(const EventLog& log) {
    std::vector<LostHistory> losses = read_loss_rows(log);
    std::erase_if(losses, [&](const LostHistory& lost) { return is_loss_recorded(log, lost); });
    return losses;
}

bool is_sole_voter(const EventLog& log, const Tables& tables) {
    if (!is_one_of_several(log)) return true;
    const auto nodes = tables.nodes();
    const std::uint64_t self = node_id(log).value_or(0);
    return nodes->contains(self) && std::ranges::all_of(*nodes, [self](const auto& entry) {
               const bool votes = !entry.second.removed && !entry.second.edge;
               return votes == (entry.first == self);
           });
}

Result<void, LogFault> record_pending_losses(EventLog& log, Tables& tables, const Clock& clock,
                                             Random& random) {
    if (read_loss_rows(log).empty() || !is_sole_voter(log, tables)) return {};
    TRY(found_if_none(log, tables, clock, random));
    // This also applies a record that an interrupted attempt left in the Raft log.
    const auto node = TRY(StoppedNode::open_if_alone(log, tables, clock, random));
    if (!node) return {};
    for (LostHistory lost : pending_losses(log)) {
        // A Raft entry can't delete the row, so the row says where to look after a crash.
        lost.seq = log.next_seq();
        TRY(write_loss_row(log, lost));
        const LostHistory record = TRY(with_lost_period(log, lost));
        if (const auto written = node->commit_loss(record); !written)
            return LogFault{reason_of(written.error(), "the ledger refused to record its loss")};
    }
    const RowRange all{Family::meta, std::string(loss_rows), std::string(behind_loss_rows)};
    return log.change({.erased = {all}, .written = {}}, Durability::synced);
}

}}  // namespace keyledger::replication
