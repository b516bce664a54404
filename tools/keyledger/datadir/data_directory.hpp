#pragma once
// What stands where in the directory of --data, and opening it.

#include "ledger/base/result.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"
#include "projections/replay/replay.hpp"
#include "projections/tables/tables.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/commit/checkpoint_signer.hpp"
#include "tools/keyledger/datadir/directory_access.hpp"
#include "tools/keyledger/datadir/directory_keys.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

//   DIR/ledger       the events and all that is derived from them (RocksDB)
//   DIR/log.key      the key that signs checkpoints, mode 0600
//   DIR/cosigner.key the key that this node cosigns those of others with, mode 0600
//   DIR/checkpoint   the last checkpoint that was signed
//   DIR/checkpoint.before  the one that a recovery has replaced
//   DIR/log.key.pub  its public half
//   DIR/log.vkey     the log's verifier keys, where a backup without log.key was restored
//   DIR/backup.copy  what a backup is read from, while one is made
//   DIR/backup.time  when the newest backup was made (tools/keyledger/datadir/newest_backup.hpp)
//   DIR/reserve      room that is freed when the disk is nearly full (replication/disk)
//   DIR/log.key.recovered  the key of a recovery that is not finished
std::string ledger_path(const std::string& data);
std::string signing_key_path(const std::string& data);
std::string cosigner_key_path(const std::string& data);
std::string checkpoint_path(const std::string& data);
std::string checkpoint_before_path(const std::string& data);
std::string public_half_path(const std::string& data);
std::string verifier_keys_path(const std::string& data);
std::string backup_copy_path(const std::string& data);
std::string recovery_key_path(const std::string& data);

// Whether `keyledger recover` was cut short here, and is to be run again before anything else.
bool is_half_recovered(const std::string& data);

// A log that can be used, or why not and what the program ends with.
struct OpenedLedger {
    std::unique_ptr<RocksdbLog> log;
    std::string problem;
    ExitCode exit_code = ExitCode::success;
};

// The tree that a checkpoint states, whoever has signed it.
std::optional<TreeHead> tree_in_note(std::string_view bytes);

// What the program ends with: `error` where the system refused something, else `integrity`.
ExitCode exit_code_of(const LogFault& fault);

// "PATH is no regular file", of the first thing that would be read and is none: a pipe or a device
// could hold its reader up for ever. To be asked before anything in the directory is opened.
std::optional<std::string> irregular_in(const std::string& data);

// The same for reading alone: changes no file, takes no lock, and may be done while it is served.
OpenedLedger open_ledger_to_read(const std::string& data,
                                 std::function<void(const LogFault&)> on_read_fault);
// The ledger of a directory that has one, and that no other process uses. `to_clear` and
// `write_ahead_bytes_max` as in OpenOptions.
OpenedLedger open_ledger(const std::string& data,
                         std::function<void(const LogFault&)> on_read_fault,
                         std::vector<Family> to_clear = {},
                         std::uint64_t write_ahead_bytes_max = OpenOptions().write_ahead_bytes_max);
// A root key, or why there is none and what the program ends with.
struct MadeLedger {
    std::optional<RootKey> root;
    std::string problem;
    ExitCode exit_code = ExitCode::success;
};

// The name of a log that was given none. Checkpoints of two ledgers must not be taken for each
// other's.
std::string made_up_origin();

// Fails if the directory has one already, or its key, or can't be written to. Writes nothing.
Result<void, Failure> check_ledger_can_be_made(const std::string& data);

// A new ledger, its signing key and its first checkpoint; refuses a directory that has one. It is
// made under another name and shows under its own when it is whole: what was cut short is begun
// anew. `origin` is the log's name in its checkpoints; made up where it is empty. The `workspaces`
// are in its first events. Without a `root` key it makes one. Its time begins with that of `clock`.
MadeLedger make_ledger(const std::string& data, const std::string& origin,
                       const std::vector<WorkspaceDocument>& workspaces = {},
                       std::optional<MintedRootKey> root = {}, const Clock& clock = system_clock(),
                       std::uint32_t format = ledger_format_newest);

// A ledger with what its checkpoints need.
struct ServedLedger {
    OpenedLedger opened;
    HeldKeys keys;
    PublishedCheckpoint before;  // the newest checkpoint
    // Why it must not be written to: what it holds contradicts the last checkpoint that was signed.
    // Empty if it does not; else the log is open for reading alone.
    std::string quarantine;
    std::string remark;           // what is odd, and does no harm
    bool is_copy_unread = false;  // of the checkpoint: it may come back
};
enum class FileCheck : bool { no, yes };  // whether all files are read before anything is served
struct ServingFiles {
    std::string data;             // the ledger's directory
    std::string key;              // what signs checkpoints
    std::string checkpoint_copy;  // kept elsewhere; empty: there is none
    // All that follows from the events is made anew then, so that its files may be damaged.
    bool rebuilds = false;
    std::uint64_t write_ahead_bytes_max = OpenOptions().write_ahead_bytes_max;
};
ServedLedger open_for_serving(const ServingFiles& files, FileCheck check,
                              const std::function<void(const LogFault&)>& on_read_fault);
// Whether the log contradicts the last checkpoint, or its copy, which served.quarantine then says.
// Part of open_for_serving, unless there must be a rebuild first: that makes the tree that tells.
void hold_to_checkpoints(const ServingFiles& files, ServedLedger& served);

// Whether the ledger says that this is the key which signs its checkpoints. It says nothing of the
// one that it was made with.
bool is_stated(const EventLog& log, const VerifierKey& key);

// Opens only the database, with none of the checks of a data directory.
Result<std::unique_ptr<RocksdbLog>, LogFault> open_in(const std::string& directory,
                                                      OpenOptions::Mode mode);

}}  // namespace keyledger::tools
