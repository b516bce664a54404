#pragma once
// The manifest of a backup in a bucket. docs/contributing/storage.md has the grammar.

#include "ledger/backup/backup_base.hpp"
#include "ledger/backup/backup_manifest.hpp"

namespace keyledger { inline namespace ledger {

inline constexpr std::string_view backup_erasures = "erasures";

// "20261201T030000.000Z-41": a time, and the last event. Names sort by time.
struct BackupName {
    Timestamp time{};
    std::uint64_t seq = 0;
    friend auto operator<=>(const BackupName&, const BackupName&) = default;
};
std::string to_text(const BackupName& name);
std::optional<BackupName> parse_backup_name(std::string_view text);

struct BucketFile : HeldFile {
    std::uint64_t stored_bytes = 0;  // of all its pieces, after encryption
};

struct BucketManifest {
    BackupName name;
    BackupName previous;  // the first backup names itself
    BackupName history;   // the first backup since the ledger last lost events in a restore
    Timestamp made{};     // earlier than the name's time if a clock was set back
    Digest root{};
    bool is_encrypted = false;
    BucketFile erasures;
    std::vector<BucketFile> files;

    // The manifest of the same backup as a directory.
    BackupManifest unpacked() const;
};

std::string to_text(const BucketManifest& manifest);
// Accepts only what to_text writes, which ends with a checksum: pruning trusts the result.
std::optional<BucketManifest> parse_bucket_manifest(std::string_view text);

std::optional<Digest> digest_from_hex(std::string_view text);

}}  // namespace keyledger::ledger
