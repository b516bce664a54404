#include "ledger/log/export_directory.hpp"

#include "ledger/base/json_writer.hpp"
#include "ledger/log/export_archive.hpp"
#include "ledger/log/export_partial.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/log/unfinished_directory.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/stored/removed_event.hpp"

#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <memory>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t progress_every_bundles = 256;
constexpr std::string_view tiles_folder = "tile";

// The tiles of a tree that grows by whole bundles, as files. A resource of nothing.
class Writer {
public:
    explicit Writer(std::string directory) : directory_(std::move(directory)) {}

    // The first fault is kept, and nothing is written after it.
    void write(std::string_view name, std::string_view bytes) {
        if (!status) return;
        const fs::path file = fs::path(directory_) / name;
        std::error_code error;
        fs::create_directories(file.parent_path(), error);
        std::ofstream out(file, std::ios::binary);
        out.write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
        out.close();
        if (error || !out) {
            const std::error_code why =
                error ? error : std::error_code(errno, std::generic_category());
            status = LogFault{"write " + file.string() + ": " + why.message()};
        }
    }

    void write(const Tile& tile, std::string_view bytes) {
        write(std::string_view(tile_path(tile)).substr(1), bytes);
    }

    // Links to the same tile of an earlier export, or writes it where links don't work.
    void share(const std::string& earlier, const Tile& tile, std::string_view bytes) {
        const fs::path file = directory_ + tile_path(tile);
        std::error_code error;
        fs::create_directories(file.parent_path(), error);
        fs::create_hard_link(earlier + tile_path(tile), file, error);
        if (error) write(tile, bytes);
    }

    // Moves the tiles into a new folder, where all later files go too.
    void descend(std::string_view folder) {
        if (!status) return;
        const fs::path outer = directory_, inner = outer / folder;
        directory_ = inner.string();
        std::error_code error;
        fs::create_directory(inner, error);
        if (!error) fs::rename(outer / tiles_folder, inner / tiles_folder, error);
        if (error) status = LogFault{"write " + directory_ + ": " + error.message()};
    }

    Result<void, LogFault> status;

private:
    std::string directory_;
};

void take_partial_tiles(const TreeWriter& tree, const TakeTile& take) {
    for (unsigned level = 0; level < tile_levels_max; ++level) {
        const std::string_view hashes = tree.partial_tile(level);
        const Tile tile{.level = level,
                        .index = full_tiles_count(level, tree.size()),
                        .width = hashes.size() / sizeof(Digest)};
        if (!hashes.empty() && !take({tile, hashes})) return;
    }
}

LogFault removed_event(std::uint64_t seq, const std::optional<ExportArchive>& archive) {
    const std::string event = "event seq=" + std::to_string(seq);
    const char* const otherwise = ", or --allow-removed to export only its hash";
    if (archive && seq < archive->tree.size) {
        return {event + " was removed by a rule, and is damaged in " + archive->directory +
                ": use another copy of the archive" + otherwise};
    }
    if (archive) {
        return {event + " was removed by a rule, and " + archive->directory + " has only " +
                std::to_string(archive->tree.size) + " events: use a later export" + otherwise};
    }
    return {event + " was removed by a rule: use --archive with an earlier export, which has it" +
            otherwise};
}

Result<void, LogFault> write_files(const EventLog& log, const SignedCheckpoint& checkpoint,
                                   const std::vector<VerifierKey>& keys,
                                   const std::optional<ExportArchive>& archive, bool allows_removed,
                                   const std::string& directory, const Progress& progress) {
    Writer writer(directory);
    const TreeHead& tree = checkpoint.checkpoint.tree;
    bool is_partial = false;
    const auto write = [&](const ExportedTile& exported) -> Result<void, LogFault> {
        MergedTile merged;
        if (archive) merged = TRY(merge_with(*archive, exported));
        if (const auto removed = archive ? merged.removed : exported.removed) {
            if (!allows_removed) return removed_event(*removed, archive);
            is_partial = true;
        }
        if (archive && merged.is_archived)
            writer.share(archive->directory, exported.tile, merged.bytes);
        else
            writer.write(exported.tile, archive ? std::string_view(merged.bytes) : exported.bytes);
        return writer.status;
    };
    const auto take = [&](const ExportedTile& exported) {
        writer.status = write(exported);
        return writer.status.has_value();
    };
    TRY(for_each_tile(log, 0, tree, take, progress));
    TRY(writer.status);
    if (is_partial) {
        writer.write(partial_readme_file, partial_readme);
        writer.descend(partial_export_folder);
    }
    writer.write(export_key_file, export_key_lines(keys));
    writer.write(export_checkpoint_file, to_text(checkpoint.note));
    writer.write(is_partial ? partial_manifest_file : export_manifest_file,
                 export_manifest(checkpoint.checkpoint));
    return writer.status;
}

}  // namespace

Result<void, LogFault> write_export(const EventLog& log, const SignedCheckpoint& checkpoint,
                                    const std::vector<VerifierKey>& keys, const ExportTo& to,
                                    const Progress& progress) {
    std::optional<ExportArchive> archive;
    if (to.archive) {
        archive = TRY(open_archive(*to.archive, log, checkpoint.checkpoint.tree.size));
        if (archive->is_partial && !to.allows_removed)
            return LogFault{*to.archive + " is a partial export: use --allow-removed to extend it"};
    }
    constexpr std::array names{export_key_file, export_checkpoint_file, export_manifest_file,
                               tiles_folder,    partial_export_folder,  partial_readme_file};
    auto made = TRY(UnfinishedDirectory::make(to.directory, names));
    UnfinishedDirectory& unfinished = *made;
    TRY(write_files(log, checkpoint, keys, archive, to.allows_removed, unfinished.path(),
                    progress));
    return unfinished.finish();
}

Result<void, LogFault> for_each_tile(const EventLog& log, std::uint64_t begin, const TreeHead& tree,
                                     const TakeTile& take, const Progress& progress) {
    std::optional<TreeWriter> grown = TreeWriter::read(log, begin);
    if (!grown) return LogFault{"the stored tree does not match the events"};
    const std::unique_ptr<EventCursor> cursor = log.scan(begin);
    std::string bundle;
    for (std::uint64_t index = begin / tile_width_max; grown->size() < tree.size; ++index) {
        std::vector<Digest> leaves;
        std::vector<Row> full;
        std::optional<std::uint64_t> removed;
        bundle.clear();
        while (leaves.size() < tile_width_max && grown->size() < tree.size) {
            const std::uint64_t seq = grown->size();
            const auto item = cursor->next();
            if (!item || item->seq != seq) {
                TRY(cursor->status());
                return LogFault{"event seq=" + std::to_string(seq) + " is missing"};
            }
            if (!removed && is_removed(item->leaf)) removed = seq;
            append_to_bundle(bundle, item->leaf);
            grown->append(leaves.emplace_back(stored_leaf_hash(item->leaf)), full);
        }
        const Tile entries{.kind = TileKind::entries, .index = index, .width = leaves.size()};
        if (!take({entries, bundle, leaves, removed})) return {};
        for (const Row& row : full) {
            const auto tile = tile_of_row(row.key);
            if (tile && !take({*tile, row.value})) return {};
        }
        if (progress && index % progress_every_bundles == 0)
            progress(grown->size() - begin, tree.size);
    }
    if (grown->head() != tree) {
        return LogFault{"the first " + std::to_string(tree.size) +
                        " events do not match the signed checkpoint"};
    }
    take_partial_tiles(*grown, take);
    return {};
}

std::optional<Checkpoint> unverified_checkpoint(std::string_view note) {
    const auto parsed = parse_note(as_signed(note));
    return parsed ? parse_checkpoint(parsed->text) : std::nullopt;
}

std::string export_key_lines(const std::vector<VerifierKey>& keys) {
    std::string lines;
    for (const VerifierKey& key : keys) lines += to_text(key) + "\n";
    return lines;
}

std::string export_manifest(const Checkpoint& checkpoint) {
    std::string text;
    JsonWriter writer(text);
    writer.begin_object().field("format", "keyledger-export-1");
    writer.field("origin", std::string_view(checkpoint.origin));
    writer.field("size", checkpoint.tree.size);
    writer.field("root", std::string_view(to_base64(view_of(checkpoint.tree.root))));
    writer.end_object();
    return text + "\n";
}

ExportFiles::ExportFiles(const std::string& directory)
    : place(directory), read([directory](std::string_view name, std::size_t bytes_max) {
          return read_regular_file((fs::path(directory) / name).string(), bytes_max);
      }) {}

FileBytes read_export_file(const ExportFiles& files, std::string_view name) {
    const std::size_t bytes_max =
        name == export_checkpoint_file ? note_bytes_max : export_keys_bytes_max;
    return files.read(name, bytes_max);
}

FileBytes read_export_tile(const ExportFiles& files, const Tile& tile) {
    const std::string name = tile_path(tile).substr(1);
    const std::size_t bytes_max =
        tile.kind == TileKind::entries ? export_bundle_bytes_max : tile_width_max * sizeof(Digest);
    return files.read(name, bytes_max);
}

}}  // namespace keyledger::ledger
