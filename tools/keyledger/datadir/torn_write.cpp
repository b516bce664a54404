#include "tools/keyledger/datadir/torn_write.hpp"

#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"
#include "replication/cluster/pending_losses.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"

#include <unistd.h>

#include <filesystem>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

std::string torn_mark_path(const std::string& data) {
    return (std::filesystem::path(data) / "torn").string();
}

}  // namespace

// The checkpoint's signature and root are checked afterwards, as at every start.
std::optional<TornRecord> droppable_torn_write(const std::string& data) {
    auto torn = find_torn_record(ledger_path(data));
    if (!torn) return {};
    const auto signed_tree =
        tree_in_note(read_regular_file(checkpoint_path(data), note_bytes_max).bytes);
    if (!signed_tree) return {};
    OpenOptions options;
    options.directory = ledger_path(data);
    options.mode = OpenOptions::Mode::read_only;
    options.damage = OpenOptions::Damage::stop_before;
    const auto rest = RocksdbLog::open(std::move(options));
    if (!rest || signed_tree->size > (*rest)->next_seq() + events_behind(**rest).size()) return {};
    return torn;
}

Result<void, LogFault> drop_torn_write(const std::string& data) {
    const auto torn = droppable_torn_write(data);
    if (!torn) return {};
    TRY(replace_private_file(torn_mark_path(data), ""));
    return cut_off_record(*torn);
}

Result<bool, LogFault> note_torn_write(const std::string& data, EventLog& log, bool is_sole_voter) {
    const std::string mark = torn_mark_path(data);
    std::error_code error;
    if (!std::filesystem::exists(mark, error)) return false;
    if (is_sole_voter) TRY(note_loss_at_end(log, {.cause = LossCause::recovery}));
    if (::unlink(mark.c_str()) != 0) return errno_fault("remove", mark);
    TRY(sync_entry_of(mark));
    return true;
}

}}  // namespace keyledger::tools
