#include "tools/keyledger/datadir/served_backup.hpp"

#include "ledger/backup/backup_directory.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/export_directory.hpp"
#include "replication/cluster/pending_losses.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

Result<void, LogFault> note_use_of_backup(const std::string& data, EventLog& log) {
    const auto manifest = read_backup_manifest(data);
    if (!manifest || manifest->events != log.next_seq()) return {};
    // An interrupted start has noted it, and its record may be in the Raft log already.
    if (std::ranges::count(pending_losses(log), manifest->made, &LostHistory::backup_made) > 0)
        return {};
    const FileBytes note = read_regular_file(checkpoint_path(data), backup_text_bytes_max);
    const auto checkpoint = unverified_checkpoint(note.bytes);
    return note_loss_at_end(log, {.cause = LossCause::restore,
                                  .backup_made = manifest->made,
                                  .backup_size = checkpoint ? checkpoint->tree.size : 0});
}

}}  // namespace keyledger::tools
