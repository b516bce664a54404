#pragma once
// A ledger's files as they were at one moment, beside the ledger and for as long as they are read:
// what a backup is made of.
//
// The checkpoint is read after the log is flushed and just before its files are linked, so the copy
// has all that it covers. Newer events are synced first, so that a crash can't leave them only in
// the backup.

#include "ledger/backup/backup_base.hpp"
#include "ledger/base/result.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

struct BackupRequest {
    const RocksdbLog& log;
    // Made, and gone with the copy; on the file system of the log, or all is copied.
    std::string directory;
    // The note that was signed last. Asked for when most of the work is done, so that it is nearly
    // as new as the copy.
    std::function<std::string()> checkpoint;
    std::vector<VerifierKey> keys;  // the newest first; one of them has signed it
    std::string signing_key;        // the file to take along; empty: none
    BackupBase base{};
};

// A resource; holds on to the room of files that the log has done with since.
class BackupCopy {
public:
    // A part of a backup: its name, and the file or else the bytes that it is.
    struct Part {
        std::string name;
        std::string file;
        std::string bytes;
        std::optional<std::uint32_t> crc32c{};  // that it must have, where one was kept of it
        std::optional<HeldFile> held{};         // the receiver has it, so it isn't read
    };

    // Any thread; waits for the disk, and holds up nobody who writes. The copy has been opened, and
    // holds what was signed. What an earlier one left in the directory goes first.
    static Result<std::unique_ptr<BackupCopy>, LogFault> make(const BackupRequest& request);

    ~BackupCopy();
    BackupCopy(const BackupCopy&) = delete;
    BackupCopy& operator=(const BackupCopy&) = delete;

    const std::vector<Part>& parts() const { return parts_; }  // by name
    std::uint64_t events() const { return events_; }
    const BackupLineage& lineage() const { return lineage_; }
    // The copy, open for reading, and the tree of its checkpoint.
    const EventLog& log() const { return *log_; }
    const TreeHead& signed_tree() const { return signed_tree_; }

private:
    explicit BackupCopy(std::string directory) : directory_(std::move(directory)) {}

    Result<void, LogFault> fill(const BackupRequest& request);
    Result<void, LogFault> look_inside(const SignedCheckpoint& checkpoint,
                                       const std::optional<TreeHead>& after);
    void mark_held(const std::vector<HeldFile>& have);

    std::string directory_;
    std::map<std::string, std::uint32_t> checksums_;  // of its files
    std::vector<Part> parts_;
    std::uint64_t events_ = 0;
    BackupLineage lineage_;
    std::unique_ptr<RocksdbLog> log_;
    TreeHead signed_tree_;
};

// Takes away what a copy in `directory` left behind when its process was killed.
void remove_backup_copy(const std::string& directory);

// Tells the copy that is in `directory`, or is being made there, from another one; empty if there
// is none. It has links to files that the log may have deleted since. Any thread.
std::string mark_of_backup_copy(const std::string& directory);

}}  // namespace keyledger::ledger
