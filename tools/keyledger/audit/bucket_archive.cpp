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

// Each step returns false after it has set `failure_`.
class ArchiveUploader {
public:
    ArchiveUploader(Bucket& bucket, const ArchiveInput& input) : bucket_(bucket), input_(input) {}

    Result<ArchiveUpload, Failure> run() {
        std::string checked;
        if (!list_tiles() || !check_history() || !read(checked_file, checked)) return *failure_;
        const bool is_unchanged = checked == digest_of_tiles(archived_);
        const std::uint64_t begin = is_unchanged ? archived_ - archived_ % tile_width_max : 0;
        // The events are first compared with the checkpoint, so that a damaged ledger never
        // overwrites a good archive.
        if (!walk(begin, [](const ExportedTile&) { return true; }) ||
            !update(export_key_file, export_key_lines(input_.keys)) ||
            !walk(begin, [this](const ExportedTile& tile) { return store(tile); }) || !finish())
            return *failure_;
        return uploaded_;
    }

private:
    bool fail(Failure failure) {
        failure_ = std::move(failure);
        return false;
    }

    template <class Value>
    bool take(Result<Value, Failure> result, Value& value) {
        if (!result) return fail(result.error());
        value = std::move(*result);
        return true;
    }

    bool list_tiles() { return take(bucket_.list("tile/"), tiles_); }

    // Leaves `bytes` empty if the object is missing.
    bool read(std::string_view name, std::string& bytes) {
        auto result = bucket_.get(name, export_bundle_bytes_max);
        return (!result && result.error().exit_code == ExitCode::not_found) ||
               take(std::move(result), bytes);
    }

    bool put(std::string_view name, std::string_view bytes) {
        if (const auto failure = bucket_.put(name, bytes)) return fail(*failure);
        ++uploaded_.objects;
        uploaded_.bytes += bytes.size();
        return true;
    }

    bool update(std::string_view name, std::string_view bytes) {
        std::string stored;
        return read(name, stored) && (stored == bytes || put(name, bytes));
    }

    bool check_history() {
        std::string note;
        if (!read(export_checkpoint_file, note)) return false;
        if (note.empty()) return tiles_.empty() || check_key();
        const auto stored = unverified_checkpoint(note);
        const auto parsed = parse_note(note);
        if (!stored || (parsed && check_signatures(*parsed, input_.keys).verdict ==
                                      NoteVerdict::bad_signature)) {
            return fail({bucket_.url_of(export_checkpoint_file) +
                             " is not a valid checkpoint: delete it, and export again",
                         ExitCode::integrity});
        }
        archived_ = stored->tree.size;
        const auto fault = why_not_earlier(bucket_.url_of(), stored->tree, input_.log, tree().size);
        return !fault ||
               fail({fault->what + "; check --data, or use another prefix", ExitCode::conflict});
    }

    // Until a first upload has finished, only its key says whose tiles these are.
    bool check_key() {
        std::string lines;
        if (!read(export_key_file, lines)) return false;
        for (const VerifierKey& key : input_.keys)
            if (lines.find(to_text(key)) != lines.npos) return true;
        return fail({bucket_.url_of() + " has tiles of another ledger; use another prefix",
                     ExitCode::conflict});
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

    bool walk(std::uint64_t begin, const TakeTile& take_tile) {
        if (const auto fault = for_each_tile(input_.log, begin, tree(), take_tile, input_.progress))
            return fail({fault->what, ExitCode::integrity});
        return !failure_;
    }

    bool store(const ExportedTile& exported) {
        if (exported.removed) return store_removed(exported);
        const ListedObject* const object = find(exported.tile);
        bool is_held = false;
        if (object && !take(bucket_.holds(*object, exported.bytes), is_held)) return false;
        return is_held || put_tile(exported.tile, exported.bytes);
    }

    // The ledger still has the hashes of removed events, so their copies can be checked.
    bool store_removed(const ExportedTile& exported) {
        const Tile& tile = exported.tile;
        std::string stored;
        if (find(tile) && !read(object_of(tile), stored)) return false;
        if (has_leaves(stored, exported.leaves)) return true;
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
        return true;
    }

    bool put_tile(const Tile& tile, std::string_view bytes) {
        if (find(tile) || is_inside(tile, archived_)) ++uploaded_.repaired;
        return put(object_of(tile), bytes);
    }

    bool finish() {
        if (gap_) return fail(*gap_);
        if (uploaded_.objects > 0 && !list_tiles()) return false;
        const auto checked = digest_of_tiles(tree().size);
        if (!checked) {
            return fail(
                {"the store does not list all tiles that were uploaded to " + bucket_.url_of(),
                 ExitCode::unavailable});
        }
        return update(checked_file, *checked) &&
               update(export_manifest_file, export_manifest(input_.checkpoint.checkpoint)) &&
               update(export_checkpoint_file, to_text(input_.checkpoint.note));
    }

    const TreeHead& tree() const { return input_.checkpoint.checkpoint.tree; }

    Bucket& bucket_;
    const ArchiveInput& input_;
    std::vector<ListedObject> tiles_;
    std::uint64_t archived_ = 0;  // the size of the bucket's checkpoint
    ArchiveUpload uploaded_;
    std::optional<Failure> failure_, gap_;
};

}  // namespace

Result<ArchiveUpload, Failure> upload_archive(Bucket& bucket, const ArchiveInput& input) {
    return ArchiveUploader(bucket, input).run();
}

}}  // namespace keyledger::tools
