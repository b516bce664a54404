#include "tools/keyledger/audit/bucket_archive.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/log/export_archive.hpp"
#include "ledger/log/tree_rows.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view checked_file = "checked";

std::string object_of(const Tile& tile) {
    return tile_path(tile).substr(1);
}

bool has_leaves(std::string_view bundle, std::span<const Digest> leaves) {
    const auto entries = split_bundle(bundle);
    const auto hash = [](std::string_view entry) { return leaf_hash(entry); };
    return entries && std::ranges::equal(*entries, leaves, {}, hash);
}

class ArchiveUploader {
public:
    ArchiveUploader(Bucket& bucket, const ArchiveInput& input) : bucket_(bucket), input_(input) {}

    Result<ArchiveUpload, Failure> run() {
        tiles_ = TRY(bucket_.list("tile/"));
        TRY(check_history());
        const std::string checked = TRY(read(checked_file));
        const bool is_unchanged = checked == digest_of_tiles(archived_);
        const std::uint64_t begin = is_unchanged ? archived_ - archived_ % tile_width_max : 0;
        // The events are first compared with the checkpoint, so that a damaged ledger never
        // overwrites a good archive.
        TRY(walk(begin, [](const ExportedTile&) { return true; }));
        TRY(update(export_key_file, export_key_lines(input_.keys)));
        TRY(store_from(begin));
        TRY(finish());
        return uploaded_;
    }

private:
    // Returns an empty text if the object is missing.
    Result<std::string, Failure> read(std::string_view name) {
        auto bytes = bucket_.get(name, export_bundle_bytes_max);
        if (!bytes && bytes.error().exit_code == ExitCode::not_found) return std::string();
        return bytes;
    }

    Result<void, Failure> put(std::string_view name, std::string_view bytes) {
        TRY(bucket_.put(name, bytes));
        ++uploaded_.objects;
        uploaded_.bytes += bytes.size();
        return {};
    }

    Result<void, Failure> update(std::string_view name, std::string_view bytes) {
        const std::string stored = TRY(read(name));
        if (stored == bytes) return {};
        return put(name, bytes);
    }

    Result<void, Failure> check_history() {
        const std::string note = TRY(read(export_checkpoint_file));
        if (note.empty()) return check_key();
        const auto stored = unverified_checkpoint(note);
        const auto parsed = parse_note(note);
        if (!stored || (parsed && check_signatures(*parsed, input_.keys).verdict ==
                                      NoteVerdict::bad_signature)) {
            return Failure{bucket_.url_of(export_checkpoint_file) +
                               " is not a valid checkpoint: delete it, and export again",
                           ExitCode::integrity};
        }
        archived_ = stored->tree.size;
        const auto fault = why_not_earlier(bucket_.url_of(), stored->tree, input_.log, tree().size);
        if (!fault) return {};
        return Failure{fault->what + "; check --data, or use another prefix", ExitCode::conflict};
    }

    // Until a first upload has finished, only its key says whose tiles these are.
    Result<void, Failure> check_key() {
        if (tiles_.empty()) return {};
        const std::string lines = TRY(read(export_key_file));
        for (const VerifierKey& key : input_.keys)
            if (lines.find(to_text(key)) != lines.npos) return {};
        return Failure{bucket_.url_of() + " has tiles of another ledger; use another prefix",
                       ExitCode::conflict};
    }

    const ListedObject* find(const Tile& tile) const {
        const std::string name = object_of(tile);
        const auto found = std::ranges::lower_bound(tiles_, name, {}, &ListedObject::name);
        return found != tiles_.end() && found->name == name ? &*found : nullptr;
    }

    // Returns nothing if the list lacks a full tile of a tree of that size.
    std::optional<std::string> digest_of_tiles(std::uint64_t size) const {
        Sha256 digest;
        const auto add_all = [&](Tile tile) {
            for (; tile.index < full_tiles_count(tile.level, size); ++tile.index) {
                const ListedObject* const object = find(tile);
                if (!object) return false;
                digest.add(object->name + " " + std::to_string(object->bytes) + " " + object->etag);
            }
            return true;
        };
        if (!add_all({.kind = TileKind::entries})) return {};
        for (unsigned level = 0; level < tile_levels_max; ++level)
            if (!add_all({.level = level})) return {};
        return to_hex(view_of(digest.take())) + "\n";
    }

    Result<void, Failure> walk(std::uint64_t begin, const TakeTile& take_tile) {
        if (const auto fault = for_each_tile(input_.log, begin, tree(), take_tile, input_.progress))
            return Failure{fault->what, ExitCode::integrity};
        return {};
    }

    Result<void, Failure> store_from(std::uint64_t begin) {
        Result<void, Failure> stored;
        const auto take = [&](const ExportedTile& tile) {
            if (stored) stored = store(tile);
            return stored.has_value();
        };
        TRY(walk(begin, take));
        return stored;
    }

    Result<void, Failure> store(const ExportedTile& exported) {
        if (exported.removed) return store_removed(exported);
        const ListedObject* const object = find(exported.tile);
        bool is_held = false;
        if (object) is_held = TRY(bucket_.holds(*object, exported.bytes));
        if (is_held) return {};
        return put_tile(exported.tile, exported.bytes);
    }

    // The ledger still has the hashes of removed events, so their copies can be checked.
    Result<void, Failure> store_removed(const ExportedTile& exported) {
        const Tile& tile = exported.tile;
        std::string stored;
        if (find(tile)) stored = TRY(read(object_of(tile)));
        if (has_leaves(stored, exported.leaves)) return {};
        std::string advice = "use --archive with an earlier export, which has it";
        if (input_.earlier) {
            const FileBytes copy = read_export_tile(*input_.earlier, tile);
            if (has_leaves(copy.bytes, exported.leaves)) return put_tile(tile, copy.bytes);
            advice = copy.fault ? copy.fault->what : input_.earlier->place + " has no good copy";
        }
        // The later events are still uploaded, before the rule removes them too.
        if (!gap_) {
            gap_ = {bucket_.url_of(object_of(tile)) + " is missing or damaged, and event seq=" +
                        std::to_string(*exported.removed) + " was removed by a rule: " + advice,
                    is_inside(tile, archived_) ? ExitCode::integrity : ExitCode::error};
        }
        return {};
    }

    Result<void, Failure> put_tile(const Tile& tile, std::string_view bytes) {
        if (find(tile) || is_inside(tile, archived_)) ++uploaded_.repaired;
        return put(object_of(tile), bytes);
    }

    Result<void, Failure> finish() {
        if (gap_) return *gap_;
        if (uploaded_.objects > 0) tiles_ = TRY(bucket_.list("tile/"));
        const auto checked = digest_of_tiles(tree().size);
        if (!checked) {
            return Failure{
                "the store does not list all tiles that were uploaded to " + bucket_.url_of(),
                ExitCode::unavailable};
        }
        TRY(update(checked_file, *checked));
        TRY(update(export_manifest_file, export_manifest(input_.checkpoint.checkpoint)));
        return update(export_checkpoint_file, to_text(input_.checkpoint.note));
    }

    const TreeHead& tree() const { return input_.checkpoint.checkpoint.tree; }

    Bucket& bucket_;
    const ArchiveInput& input_;
    std::vector<ListedObject> tiles_;
    std::uint64_t archived_ = 0;  // the size of the bucket's checkpoint
    ArchiveUpload uploaded_;
    std::optional<Failure> gap_;
};

}  // namespace

Result<ArchiveUpload, Failure> upload_archive(Bucket& bucket, const ArchiveInput& input) {
    return ArchiveUploader(bucket, input).run();
}

}}  // namespace keyledger::tools
