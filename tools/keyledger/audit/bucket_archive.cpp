#include "tools/keyledger/audit/bucket_archive.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/log/export_archive.hpp"
#include "ledger/log/tree_rows.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view checked_file = "checked", heads_folder = "heads/";

std::string head_folder(std::uint64_t size) {
    return std::string(heads_folder) + std::to_string(size) + '/';
}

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
        const std::string checked = TRY(read_replaceable(in_head(checked_file)));
        const bool is_unchanged = checked == digest_of_tiles(archived_);
        const std::uint64_t begin = is_unchanged ? archived_ - archived_ % tile_width_max : 0;
        // The events are first compared with the checkpoint, so that a damaged ledger never
        // overwrites a good archive.
        TRY(walk(begin, [](const ExportedTile&) { return true; }));
        if (archived_ == 0) TRY(update(export_key_file, export_key_lines(input_.keys)));
        TRY(store_from(begin));
        TRY(finish());
        warn_of_old_tiles();
        return uploaded_;
    }

private:
    // Returns an empty text if the object is missing.
    Result<std::string, Failure> read(std::string_view name) {
        auto bytes = bucket_.get(name, export_bundle_bytes_max);
        if (!bytes && bytes.error().exit_code == ExitCode::not_found) return std::string();
        return bytes;
    }

    // The same for an object that can be written again if it is in cold storage.
    Result<std::string, Failure> read_replaceable(std::string_view name) {
        auto bytes = read(name);
        if (!bytes && is_cold_storage_failure(bytes.error())) return std::string();
        return bytes;
    }

    std::string in_head(std::string_view name) const { return folder_ + std::string(name); }

    Result<void, Failure> put(std::string_view name, std::string_view bytes) {
        TRY(bucket_.put(name, bytes));
        ++uploaded_.objects;
        uploaded_.bytes += bytes.size();
        return {};
    }

    Result<void, Failure> update(std::string_view name, std::string_view bytes) {
        const std::string stored = TRY(read_replaceable(name));
        if (stored == bytes) return {};
        return put(name, bytes);
    }

    Result<void, Failure> check_history() {
        const auto head = read_archive_head(bucket_);
        if (!head && head.error().exit_code != ExitCode::not_found) return head.error();
        if (!head || head->checkpoint.empty()) return check_key();
        const std::string& note = head->checkpoint;
        folder_ = head->folder;
        const auto stored = unverified_checkpoint(note);
        const auto parsed = parse_note(note);
        if (!stored || (parsed && check_signatures(*parsed, input_.keys).verdict ==
                                      NoteVerdict::bad_signature)) {
            return Failure{bucket_.url_of(in_head(export_checkpoint_file)) +
                               " is not a valid checkpoint: delete it, and export again",
                           ExitCode::integrity};
        }
        archived_ = stored->tree.size;
        const auto checked =
            check_earlier_export(bucket_.url_of(), stored->tree, input_.log, tree().size);
        if (checked) return {};
        return Failure{checked.error().what + "; check --data, or use another prefix",
                       ExitCode::conflict};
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
        if (const auto walked =
                for_each_tile(input_.log, begin, tree(), take_tile, input_.progress);
            !walked)
            return Failure{walked.error().what, ExitCode::integrity};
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
            advice = copy.status ? input_.earlier->place + " has no good copy"
                                 : copy.status.error().what;
        }
        // The later events are still uploaded, before the rule removes them too.
        if (!gap_) {
            gap_ = {bucket_.url_of(object_of(tile)) + " is missing or damaged, and event seq=" +
                        std::to_string(*exported.removed) + " was removed by a rule: " + advice +
                        "; --allow-removed exports only its hash, to a directory",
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
        auto written = write_head({}, *checked);
        if (written || !is_store_refusal(written.error())) return written;
        if (tree().size > archived_) {
            folder_ = head_folder(tree().size);
            TRY(write_head(folder_, *checked));
            const ArchiveHead found = TRY(read_archive_head(bucket_));
            if (found.folder != folder_) return written;
        }
        uploaded_.warnings.push_back(
            "the bucket forbids overwriting, so the newest checkpoint is " +
            bucket_.url_of(in_head(export_checkpoint_file)));
        return {};
    }

    Result<void, Failure> write_head(const std::string& folder, const std::string& checked) {
        TRY(update(folder + std::string(export_key_file), export_key_lines(input_.keys)));
        TRY(update(folder + std::string(checked_file), checked));
        TRY(update(folder + std::string(export_manifest_file),
                   export_manifest(input_.checkpoint.checkpoint)));
        return update(folder + std::string(export_checkpoint_file),
                      to_text(input_.checkpoint.note));
    }

    // Cold storage is a fair place for old events, and extending their locks at every run would
    // keep them forever. So both are only reported, going by the oldest tile.
    void warn_of_old_tiles() {
        const ListedObject* const oldest = find({.kind = TileKind::entries});
        const auto cold = oldest ? bucket_.is_cold(*oldest) : false;
        if ((cold && *cold) || std::ranges::any_of(tiles_, &ListedObject::has_cold_class))
            uploaded_.warnings.emplace_back(
                "tiles are in cold storage; restore them before you read or verify the archive");
        if (!oldest) return;
        const Timestamp now = system_clock().now();
        const auto first = bucket_.lock_of(oldest->name);
        if (!first || first->until > now) return;
        if (const auto last = bucket_.lock_of(in_head(export_checkpoint_file));
            last && last->until > now)
            uploaded_.warnings.emplace_back(
                "the checkpoint is locked, but the oldest tiles are not; extend their retention "
                "period");
    }

    const TreeHead& tree() const { return input_.checkpoint.checkpoint.tree; }

    Bucket& bucket_;
    const ArchiveInput& input_;
    std::vector<ListedObject> tiles_;
    std::uint64_t archived_ = 0;  // the size of the bucket's checkpoint
    std::string folder_;          // where that checkpoint is
    ArchiveUpload uploaded_;
    std::optional<Failure> gap_;
};

}  // namespace

Result<ArchiveHead, Failure> read_archive_head(Bucket& bucket) {
    const std::string name(export_checkpoint_file);
    auto note = bucket.get(name, note_bytes_max);
    std::uint64_t size = 0;
    if (note) {
        if (const auto checkpoint = unverified_checkpoint(*note)) size = checkpoint->tree.size;
    } else if (note.error().exit_code != ExitCode::not_found) {
        return note.error();
    }
    auto listed = bucket.list(heads_folder);
    // An auditor may be allowed to read objects only.
    if (!listed && listed.error().exit_code == ExitCode::not_authorised)
        listed = std::vector<ListedObject>();
    if (!listed) return listed.error();
    std::string folder;
    for (const ListedObject& object : *listed) {
        const std::string rest = object.name.substr(heads_folder.size());
        const std::uint64_t later = decimal_number(rest.substr(0, rest.find('/'))).value_or(0);
        if (later <= size || object.name != head_folder(later) + name) continue;
        size = later;
        folder = head_folder(later);
    }
    if (!folder.empty()) note = bucket.get(folder + name, note_bytes_max);
    if (!note) return note.error();
    return ArchiveHead{folder, *note};
}

Result<ArchiveUpload, Failure> upload_archive(Bucket& bucket, const ArchiveInput& input) {
    return ArchiveUploader(bucket, input).run();
}

}}  // namespace keyledger::tools
