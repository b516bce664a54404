#pragma once
// Turns what `restore --from` names into a backup directory, so that one restoration serves
// directories, archives and buckets.

#include "http/requests/query.hpp"
#include "ledger/backup/bucket_manifest.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/backup/newer_copies.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/store/bucket.hpp"
#include "tools/keyledger/terminal/failure.hpp"

namespace keyledger { inline namespace tools {

struct FetchedBackup {
    std::string directory;
    std::vector<NewerCopy> later{};       // a bucket's last backup of each history from this one on
    std::vector<std::string> erasures{};  // the newest lists of erasures
    std::string advice{};                 // follows the message if the events fail verification
};

// Unpacks inside the data directory, which may be the only large or writable disk, and deletes the
// files when it is destroyed.
class BackupFetcher {
public:
    explicit BackupFetcher(const CommandLine& line);
    ~BackupFetcher();
    BackupFetcher(const BackupFetcher&) = delete;
    BackupFetcher& operator=(const BackupFetcher&) = delete;

    // If it returns an exit code, it has printed the reason.
    Result<FetchedBackup, ExitCode> fetch(const std::optional<Moment>& until);

private:
    Result<void, Failure> make_room();
    Result<FetchedBackup, ExitCode> unpack(const std::string& archive);

    const CommandLine& line_;
    const std::string data_, room_;
    std::optional<DirectoryLock> lock_;
    bool has_made_data_ = false;
};

// Downloads the newest backup as a restore does, but keeps nothing. Without --identity, it can
// check only the sizes of encrypted files.
Result<BucketManifest, Failure> read_newest_backup(const CommandLine& line, Bucket& bucket);

}}  // namespace keyledger::tools
