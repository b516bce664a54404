#pragma once
// Makes the archive of a backup, piece by piece.

#include "ledger/backup/backup_copy.hpp"
#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/log/descriptor.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t backup_piece_bytes = 256 * 1024;

// Verifies a copy's events for a few seconds at a time. Returns nothing while there is more to do,
// and then why `restore` would refuse them, or an empty text.
using BackupCheck = std::function<std::optional<std::string>()>;

// Used by one thread at a time. Reads each file once, and holds one piece in memory. A file that is
// not as the log wrote it is a fault.
class BackupWriter {
public:
    // `made` stands in the manifest, and so does a flaw that `check` finds.
    BackupWriter(std::unique_ptr<BackupCopy> copy, Timestamp made, BackupCheck check = {});

    // Makes the manifest say whether the events passed verification. Call it before next().
    void state_verdict() { manifest_.is_verified = check_ != nullptr; }
    // The check ends without having read all events.
    void note_unverified() {
        if (manifest_.is_verified.has_value()) manifest_.is_verified = false;
    }

    // The next bytes, about backup_piece_bytes; empty when all has been given. Waits for the disk.
    // While the check runs, the pieces are small: they keep a connection alive. A fault ends the
    // archive, so don't call this again after one.
    Result<std::string, LogFault> next();
    const std::string& flaw() const { return manifest_.flaw; }

    std::uint64_t events() const { return copy_->events(); }
    const BackupLineage& lineage() const { return copy_->lineage(); }

private:
    void check_on();
    Result<void, LogFault> read_ahead();
    Result<void, LogFault> begin_part(std::string& piece);
    Result<void, LogFault> read_on(std::string& piece);
    Result<void, LogFault> end_part(std::string& piece);
    void add_manifest(std::string& piece);

    std::unique_ptr<BackupCopy> copy_;
    BackupCheck check_;  // null once it has ended
    std::string ahead_;  // read, but not yet returned
    BackupManifest manifest_;
    std::size_t part_ = 0;            // which one comes, or is under way
    std::optional<Descriptor> file_;  // the part under way, where it is a file
    std::uint64_t left_ = 0;          // of its bytes
    std::uint64_t size_ = 0;
    Sha256 sha256_;
    std::uint32_t crc32c_ = 0;
    bool ended_ = false;
};

}}  // namespace keyledger::ledger
