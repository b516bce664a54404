#pragma once
// Where backups come from. Every source sends the same archive, and receive_backup checks it for
// every destination. A function that returns an exit code has printed the reason.

#include "ledger/backup/backup_reader.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/api/api.hpp"

#include <memory>

namespace keyledger { inline namespace tools {

// Returns false to stop the sender, which is no failure of the sender.
using TakeArchive = std::function<bool(std::string_view)>;
using SendArchive = std::function<ExitCode(const TakeArchive&)>;

std::string backup_request_path(const CommandLine& line);

struct Increment {
    BackupBase base;
    // The source sets these.
    BackupLineage lineage;
    std::string erasures;
};

class BackupSource {
public:
    BackupSource() = default;
    BackupSource(const BackupSource&) = delete;
    BackupSource& operator=(const BackupSource&) = delete;
    virtual ~BackupSource() = default;
    // Sends a full backup if `increment` is null.
    virtual ExitCode send(const TakeArchive& take, Increment* increment) = 0;
    // Reports that the incremental backup is stored.
    virtual ExitCode confirm() = 0;
    // The same for a full backup. That is of use even if the report fails, so it only warns.
    virtual void note_full_backup() = 0;
};

std::unique_ptr<BackupSource> server_source(Api& api);
// Reads --data. A ledger on a read-only disk is first copied to the new directory `scratch`.
std::unique_ptr<BackupSource> directory_source(const CommandLine& line, std::string scratch);

// Returns the manifest if the archive was complete, apart from files in `have`.
Result<BackupManifest, ExitCode> receive_backup(const CommandLine& line, const SendArchive& send,
                                                BackupFiles& files,
                                                std::span<const HeldFile> have = {});
// The directory appears only if the archive was complete.
Result<BackupManifest, ExitCode> receive_backup(const CommandLine& line, const SendArchive& send,
                                                const std::string& directory);

// Reports the flaw that the manifest states. The backup stays: it may be the only copy of events.
ExitCode report_unrestorable(const CommandLine& line, const BackupManifest& manifest,
                             const std::string& place);

// "backed up 12 events, 3,456 bytes, to PLACE"
std::string backup_summary(const BackupManifest& manifest, const std::string& place);

struct BucketUpload {
    std::string name;
    std::uint64_t bytes = 0;
};
// Prints that summary, or with --output the same facts as JSON.
ExitCode show_backup_made(const CommandLine& line, const BackupManifest& manifest,
                          const std::string& place, const std::optional<BucketUpload>& upload = {});

}}  // namespace keyledger::tools
