#include "ledger/log/export_archive.hpp"

#include "ledger/log/descriptor.hpp"
#include "ledger/log/export_partial.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/removed_event.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t progress_every_tiles = 256;

// Whether it can be the file of a full tile: one that was cut short must not go on to later
// exports.
Result<void, LogFault> check_tile_file(const std::string& file, const Tile& tile) {
    struct stat status {};
    if (::lstat(file.c_str(), &status) != 0) return errno_fault("read", file);
    if (!S_ISREG(status.st_mode)) return LogFault{"read " + file + ": not a regular file"};
    const auto size = static_cast<std::uint64_t>(status.st_size);
    const bool is_entries = tile.kind == TileKind::entries;
    const bool is_whole =
        is_entries ? size >= tile_width_max * 2 : size == tile_width_max * sizeof(Digest);
    if (is_whole) return {};
    return LogFault{"read " + file + ": it is incomplete"};
}

class Links {
public:
    Links(std::string from, std::string to) : from_(std::move(from)), to_(std::move(to)) {}

    Result<void, LogFault> take(const Tile& tile) {
        const std::string name = tile_path(tile), from = from_ + name, to = to_ + name;
        TRY(check_tile_file(from, tile));
        std::error_code error;
        // Tiles come in the order of their names, so that each folder is made once.
        if (const fs::path folder = fs::path(to).parent_path(); folder != folder_) {
            fs::create_directories(folder, error);
            folder_ = folder;
        }
        if (!error && can_link_ && ::link(from.c_str(), to.c_str()) == 0) return {};
        // The next file may have fewer links.
        can_link_ = can_link_ && errno == EMLINK;
        if (!error) fs::copy_file(from, to, error);
        if (error) return LogFault{"copy " + from + " to " + to + ": " + error.message()};
        return {};
    }

private:
    const std::string from_, to_;
    fs::path folder_;
    bool can_link_ = true;
};

std::uint64_t tiles_in(std::uint64_t size) {
    std::uint64_t tiles = full_tiles_count(0, size);  // of entries
    for (unsigned level = 0; level < tile_levels_max; ++level)
        tiles += full_tiles_count(level, size);
    return tiles;
}

}  // namespace

Result<void, LogFault> check_earlier_export(const std::string& place, const TreeHead& tree,
                                            const EventLog& log, std::uint64_t signed_size) {
    if (tree.size > log.next_seq())
        return LogFault{place + " has " + std::to_string(tree.size) +
                        " events, more than the ledger"};
    const auto ours = stored_range(log, tree.size);
    if (!ours || ours->head() != tree)
        return LogFault{place + " is an export of another ledger, or of another history"};
    if (tree.size > signed_size) return LogFault{place + " is newer than the ledger's checkpoint"};
    return {};
}

Result<ExportArchive, LogFault> open_archive(const std::string& directory, const EventLog& log,
                                             std::uint64_t signed_size) {
    const LocatedExport located = locate_export(directory);
    const FileBytes manifest = located.manifest();
    if (manifest.is_missing)
        return LogFault{directory + " is not a complete export: it has no manifest.json"};
    const FileBytes note = read_export_file(located.files, export_checkpoint_file);
    for (const FileBytes* file : {&manifest, &note}) TRY(file->status);
    const auto checkpoint = unverified_checkpoint(note.bytes);
    if (!checkpoint) return LogFault{directory + "/checkpoint is not a checkpoint"};
    const TreeHead& tree = checkpoint->tree;
    TRY(check_earlier_export(directory, tree, log, signed_size));
    return ExportArchive{located.files.place, tree, located.is_partial};
}

Result<void, LogFault> take_from(const ExportArchive& archive, const std::string& to,
                                 const Progress& progress) {
    const std::uint64_t size = archive.full(), all = tiles_in(size);
    std::uint64_t done = 0;
    Links links(archive.directory, to);
    const auto take_all = [&](Tile tile) -> Result<void, LogFault> {
        const std::uint64_t count = full_tiles_count(tile.level, size);
        for (tile.index = 0; tile.index < count; ++tile.index) {
            TRY(links.take(tile));
            if (++done % progress_every_tiles == 0 && progress) progress(size / all * done, size);
        }
        return {};
    };
    TRY(take_all({.kind = TileKind::entries, .level = 0}));
    for (unsigned level = 0; level < tile_levels_max; ++level)
        TRY(take_all({.kind = TileKind::hashes, .level = level}));
    return {};
}

Result<FilledBundle, LogFault> fill_from(const std::optional<ExportArchive>& archive,
                                         const ExportedTile& bundle) {
    if (!archive || bundle.removed >= archive->tree.size)
        return FilledBundle{std::string(bundle.bytes), true};
    Tile last = bundle.tile;
    last.width = archive->tree.size - archive->full();
    const FileBytes file = read_export_tile(archive->directory, last);
    TRY(file.status);
    LogFault altered{archive->directory + tile_path(last) + " does not match the ledger"};
    const auto kept = split_bundle(file.bytes), own = split_bundle(bundle.bytes);
    if (!kept || !own || kept->size() != last.width) return altered;
    FilledBundle filled;
    for (std::size_t i = 0; i < own->size(); ++i) {
        std::string_view entry = (*own)[i];
        if (is_removed(entry) && i < kept->size()) entry = (*kept)[i];
        if (stored_leaf_hash(entry) != bundle.leaves[i]) return altered;
        filled.has_removed = filled.has_removed || is_removed(entry);
        append_to_bundle(filled.bytes, entry);
    }
    return filled;
}

}}  // namespace keyledger::ledger
