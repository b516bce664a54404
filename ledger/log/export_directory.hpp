#pragma once
// A ledger as a directory of files that others' tools can check: C2SP tlog-tiles, and two more.
//
//   checkpoint            the note, over all entries that are there
//   key                   the log's verifier keys, a line each, the newest first
//   tile/LEVEL/INDEX      tiles of hashes
//   tile/entries/INDEX    bundles of entries
//   manifest.json         size and root again; written last: without it, it is unfinished
//
// It holds what was hashed, and no erasable value. `tools/verify_export.py` checks it.

#include "ledger/base/result.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "ledger/proof/tiles.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::string_view export_checkpoint_file = "checkpoint";
inline constexpr std::string_view export_key_file = "key";
inline constexpr std::string_view export_manifest_file = "manifest.json";

using Progress = std::function<void(std::uint64_t done, std::uint64_t total)>;

struct ExportTo {
    std::string directory;  // new
    // An earlier export: it has the events that a rule has removed since (export_archive.hpp).
    std::optional<std::string> archive{};
    // Removed events that the archive lacks too make it a partial export (export_partial.hpp).
    bool allows_removed = false;
};

// Writes the events that `checkpoint` covers into a new directory, "NAME.partial" until it is
// whole. A fault (the name is taken, other events were signed, the disk fails) leaves nothing, and
// what a killed process leaves is deleted by the next one.
Result<void, LogFault> write_export(const EventLog& log, const SignedCheckpoint& checkpoint,
                                    const std::vector<VerifierKey>& keys, const ExportTo& to,
                                    const Progress& progress = {});

struct ExportedTile {
    Tile tile;
    std::string_view bytes;
    std::span<const Digest> leaves{};  // the hashes of a bundle's events
    // The bundle's first event that a rule has removed. `bytes` has only the hashes of those.
    std::optional<std::uint64_t> removed{};
};

// Gives `take` each tile of `tree` that the first `begin` events don't fill, until it returns
// false. `begin` is a multiple of 256. Only the end shows whether the events match `tree`.
using TakeTile = std::function<bool(const ExportedTile&)>;
Result<void, LogFault> for_each_tile(const EventLog& log, std::uint64_t begin, const TreeHead& tree,
                                     const TakeTile& take, const Progress& progress);

// Reads a saved checkpoint without checking its signatures.
std::optional<Checkpoint> unverified_checkpoint(std::string_view note);

std::string export_key_lines(const std::vector<VerifierKey>& keys);

// What manifest.json holds, to the byte.
std::string export_manifest(const Checkpoint& checkpoint);

inline constexpr std::size_t export_keys_bytes_max = 64 * 1024;
inline constexpr std::size_t export_bundle_bytes_max =
    tile_width_max * (2 + bundle_entry_bytes_max);

// The files of an export. They are those of a directory, unless `read` is replaced.
struct ExportFiles {
    ExportFiles(const std::string& directory);

    std::string place;  // for messages
    std::function<FileBytes(std::string_view name, std::size_t bytes_max)> read;
};

// A file of an export: a regular one, and no longer than its kind can be.
FileBytes read_export_file(const ExportFiles& files, std::string_view name);
FileBytes read_export_tile(const ExportFiles& files, const Tile& tile);

}}  // namespace keyledger::ledger
