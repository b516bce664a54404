#pragma once
// Takes a backup's archive in, however it is cut into pieces, and holds it to its own manifest.

#include "ledger/backup/backup_base.hpp"
#include "ledger/backup/backup_manifest.hpp"
#include "ledger/backup/tar.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/log/event_log.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace ledger {

// What is wrong with a backup, as against a fault of the disk.
struct BackupFault {
    enum class Kind : std::uint8_t { no_backup, damaged, disk };
    Kind kind{};
    std::string what;

    static BackupFault of_disk(LogFault fault) { return {Kind::disk, std::move(fault.what)}; }
};

// Where the files go. Each is begun, filled and ended before the next one; `begin` has a name of a
// backup, each at most once, the manifest last. A fault ends the reading.
class BackupFiles {
public:
    virtual ~BackupFiles() = default;
    virtual Result<void, LogFault> begin(const TarEntry& entry) = 0;
    virtual Result<void, LogFault> write(std::string_view bytes) = 0;
    virtual Result<void, LogFault> end() = 0;
};

// Lives on one thread; `files` outlives it.
class BackupReader {
public:
    // The archive may leave out the files in `have`, which outlives the reader too.
    explicit BackupReader(BackupFiles& files, std::span<const HeldFile> have = {})
        : files_(files), have_(have) {}

    // Fails from the first thing that is wrong on, always with that fault.
    Result<void, BackupFault> take(std::string_view bytes);
    // The archive has been read to its end, its last file was the manifest, and all files are as
    // that says. Nothing may follow.
    bool is_whole() const { return state_ == State::ended && outcome_.has_value(); }

    // Of a whole backup.
    const BackupManifest& manifest() const { return manifest_; }
    std::uint64_t bytes_taken() const { return bytes_taken_; }

private:
    enum class State : std::uint8_t { header, contents, padding, end_blocks, ended };

    Result<void, BackupFault> take_some(std::string_view& bytes);
    Result<void, BackupFault> take_header();
    Result<void, BackupFault> take_contents(std::string_view& bytes);
    Result<void, BackupFault> take_zeros(std::string_view& bytes, State next);
    Result<void, BackupFault> end_file();
    Result<void, BackupFault> hold_to_manifest();

    BackupFiles& files_;
    std::span<const HeldFile> have_;
    State state_ = State::header;
    std::string block_;       // of a header, as far as it has come
    TarEntry entry_;          // whose bytes are being read
    std::uint64_t left_ = 0;  // of its bytes, or of zeros
    Sha256 sha256_;
    std::string manifest_text_;
    std::vector<BackupFile> seen_;
    std::uint64_t seen_bytes_ = 0;
    BackupManifest manifest_;
    std::uint64_t bytes_taken_ = 0;
    Result<void, BackupFault> outcome_;
};

}}  // namespace keyledger::ledger
