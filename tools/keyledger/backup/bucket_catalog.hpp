#pragma once
// The backups under a prefix, and the names of their objects.

#include "ledger/backup/bucket_manifest.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/store/bucket.hpp"

#include <map>
#include <set>

namespace keyledger { inline namespace tools {

inline constexpr std::size_t bucket_piece_bytes = std::size_t{64} * 1024 * 1024;
inline constexpr std::string_view owner_object = "ledger", newest_object = "newest";

std::string manifest_object(const BackupName& name);
// Returns nothing for an object that is neither a manifest nor the mark of an unrestorable backup.
std::optional<BackupName> backup_of_object(std::string_view object);

// An empty file has no pieces.
std::uint64_t piece_count(const HeldFile& file);
std::string piece_object(const Digest& file, std::uint64_t piece);
// Returns nothing for an object that isn't a piece.
std::optional<Digest> file_of_piece(std::string_view object);
// All pieces that a restore of this backup reads.
std::set<std::string> pieces_of_backup(const BucketManifest& manifest);

// A store's list may be incomplete. So the object `newest` names the newest backup, each manifest
// names the one before it, and a backup counts as gone only when the store denies having it.
class BucketCatalog {
public:
    explicit BucketCatalog(Bucket& bucket) : bucket_(bucket) {}

    Result<void, Failure> refresh();
    // The same, but a prefix without backups is a failure.
    Result<void, Failure> find_some();
    const std::set<BackupName>& names() const { return names_; }

    // May add the previous backup to names(). A damaged manifest fails with `integrity`.
    Result<BucketManifest, Failure> read(const BackupName& name);
    // Whether the backup failed verification when it was made, as of the last refresh.
    bool is_unrestorable(const BackupName& name) const { return unrestorable_.contains(name); }
    Result<void, Failure> mark_unrestorable(const BackupName& name, const std::string& flaw);
    // Whether a backup that was read had passed verification. Older versions didn't record that.
    std::optional<bool> was_verified(const BackupName& name) const;
    Result<void, Failure> add(const BucketManifest& manifest, std::optional<bool> is_verified);
    Result<void, Failure> remove(const BackupName& name);

private:
    Result<void, Failure> look_for(const BackupName& name, std::set<BackupName>& found);

    Bucket& bucket_;
    std::set<BackupName> names_, unrestorable_;
    std::map<BackupName, bool> verified_;
};

// Stores an object that doesn't exist yet. After a failure it tries to delete what may have
// arrived.
Result<void, Failure> put_new_object(Bucket& bucket, std::string_view name, std::string_view bytes,
                                     std::string_view label = {});

}}  // namespace keyledger::tools
