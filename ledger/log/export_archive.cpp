#include "ledger/log/export_archive.hpp"

#include "ledger/log/descriptor.hpp"
#include "ledger/log/export_partial.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/removed_event.hpp"

#include <sys/stat.h>

namespace keyledger { inline namespace ledger {
namespace {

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

Result<MergedTile, LogFault> merge_with(const ExportArchive& archive,
                                        const ExportedTile& exported) {
    Tile tile = exported.tile;
    const bool is_shared = tile.width == tile_width_max && is_inside(tile, archive.tree.size);
    MergedTile merged{std::string(exported.bytes), exported.removed};
    const std::uint64_t first = tile.index * tile_width_max;
    if (is_shared)
        TRY(check_tile_file(archive.directory + tile_path(tile), tile));
    else if (exported.removed && *exported.removed < archive.tree.size)
        tile.width = archive.tree.size - first;
    else
        return merged;
    const FileBytes file = read_export_tile(archive.directory, tile);
    TRY(file.status);
    if (const auto kept = exported.removed ? split_bundle(file.bytes) : std::nullopt) {
        const auto own = split_bundle(exported.bytes).value();
        merged = {};
        for (std::size_t i = 0; i < own.size(); ++i) {
            std::string_view entry = own[i];
            if (is_removed(entry) && i < kept->size() &&
                leaf_hash((*kept)[i]) == exported.leaves[i])
                entry = (*kept)[i];
            if (is_removed(entry) && !merged.removed) merged.removed = first + i;
            append_to_bundle(merged.bytes, entry);
        }
    }
    merged.is_archived = is_shared && merged.bytes == file.bytes;
    return merged;
}

}}  // namespace keyledger::ledger
