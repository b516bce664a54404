#pragma once
// Adds backups to a prefix, and prunes old ones. Pieces are stored before the manifest that names
// them and deleted after it, so the process may be killed at any moment.

#include "ledger/backup/backup_spool.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/backup/backup_source.hpp"
#include "tools/keyledger/backup/bucket_catalog.hpp"
#include "tools/keyledger/backup/bucket_locks.hpp"
#include "tools/keyledger/store/age_keys.hpp"

#include <map>

namespace keyledger { inline namespace tools {

struct BucketPolicy {
    std::vector<AgeRecipient> recipients;  // sorted; none means plain text
    std::optional<Duration> every, keep;
};

// Reads each manifest at most once in its life, so later backups need few requests.
class BucketWriter {
public:
    BucketWriter(const CommandLine& line, Bucket& bucket, BucketPolicy policy)
        : line_(line), bucket_(bucket), policy_(std::move(policy)), catalog_(bucket) {}

    // Both print their result. Pruning must follow a successful backup.
    ExitCode back_up(BackupSource& source);
    ExitCode prune();
    // The prefix belongs to another ledger or other recipients, so another attempt is useless.
    bool is_refused() const { return is_refused_; }
    // The last backup is stored but has a flaw, which an early retry would only find again.
    bool is_unrestorable() const { return is_unrestorable_; }

private:
    struct KnownFile {
        BucketFile file;
        BackupName last_use;  // backups are pruned oldest first, so earlier uses don't matter
    };

    Result<void, Failure> survey();
    Result<void, Failure> list_pieces();
    Result<void, Failure> read_manifests(std::size_t newest);
    void remember(const BucketManifest& manifest);
    // Whether a restore could read all its pieces now.
    Result<bool, Failure> is_stored(const BucketFile& file);
    Result<BackupBase, Failure> base();

    Result<void, Failure> claim_prefix(const BackupSpool& spool, const std::string& erasures);
    BucketManifest next_manifest(const BackupManifest& sent, const BackupLineage& lineage) const;
    Result<void, Failure> store(BackupSpool& spool, const BackupManifest& sent,
                                const Increment& increment);
    Result<void, Failure> store_file(const BackupSpool& spool, const BackupFile& sent,
                                     BucketFile& file);
    Result<void, Failure> store_piece(const std::string& object, const std::string& bytes);
    // Sets `lost` to the newest verified backup that it deletes, even if it then fails.
    Result<void, Failure> delete_before(Timestamp limit, std::optional<BackupName>& lost);
    void warn(const std::string& what) const;

    const CommandLine& line_;
    Bucket& bucket_;
    const BucketPolicy policy_;
    BucketCatalog catalog_;
    std::map<std::string, ListedObject> pieces_;  // as last listed
    std::set<std::string> readable_;  // the pieces that this backup has found not to be cold
    KnownLocks locks_;
    std::set<BackupName> read_;
    std::map<Digest, KnownFile> known_;  // the files of the manifests in `read_`
    BucketManifest newest_;              // of those, if there are any
    std::optional<Failure> damage_;      // that the last read_manifests() met
    std::uint64_t uploaded_ = 0, cold_pieces_ = 0;
    bool is_refused_ = false, is_unrestorable_ = false;
};

}}  // namespace keyledger::tools
