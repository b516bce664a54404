#include "tools/keyledger/datadir/served_backup.hpp"

#include "ledger/backup/backup_directory.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/export_directory.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_disk.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {
namespace {

bool is_sole_voter(const EventLog& log, const Tables& tables) {
    if (!is_one_of_several(log)) return true;
    const auto nodes = tables.nodes();
    const std::uint64_t self = node_id(log).value_or(0);
    return nodes->contains(self) && std::ranges::all_of(*nodes, [self](const auto& entry) {
               const bool votes = !entry.second.removed && !entry.second.edge;
               return votes == (entry.first == self);
           });
}

}  // namespace

std::optional<LostHistory> unrecorded_restore(const std::string& data, const EventLog& log) {
    const auto manifest = read_backup_manifest(data);
    if (!manifest || manifest->events != log.next_seq()) return {};
    const FileBytes note = read_regular_file(checkpoint_path(data), backup_text_bytes_max);
    const auto checkpoint = unverified_checkpoint(note.bytes);
    return LostHistory{.cause = LossCause::restore,
                       .backup_made = manifest->made,
                       .backup_size = checkpoint ? checkpoint->tree.size : 0};
}

Result<void, LogFault> record_use_of_backup(const std::string& data, EventLog& log,
                                            Tables& tables) {
    const auto lost = unrecorded_restore(data, log);
    if (!lost || !is_sole_voter(log, tables)) return {};
    return record_lost_history(log, tables, system_clock(), system_random(), *lost);
}

}}  // namespace keyledger::tools
