#include "projections/integrity/verify_export.hpp"

#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/filled_lines.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/stored/event_codec.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace keyledger { inline namespace projections {
namespace {

Flaw of_files(std::string what) {
    return {std::nullopt, std::move(what)};
}

// The rotations that an export holds: which key each of the log's keys came after.
class Rotations {
public:
    void look_at(std::string_view entry) {
        if (!read_links(entry, links_) || links_.stream.kind != StreamKind::ledger) return;
        const auto event = decode(entry, {});
        const auto* rotated = event ? std::get_if<LogKeyRotated>(&event->body) : nullptr;
        if (rotated) rotated_.push_back(*rotated);
    }

    // With those that rotations lead from to these.
    std::vector<VerifierKey> with_older(std::vector<VerifierKey> keys) const {
        for (auto rotated = rotated_.rbegin(); rotated != rotated_.rend(); ++rotated) {
            const auto before = parse_verifier_key(rotated->before);
            const auto after = parse_verifier_key(rotated->after);
            if (before && after && std::ranges::find(keys, *after) != keys.end())
                keys.push_back(*before);
        }
        return keys;
    }

private:
    std::vector<LogKeyRotated> rotated_;
    LeafLinks links_;
};

// A tile of the export that is not the one which its entries make.
std::optional<Flaw> compare_tile(const ExportFiles& files, const Tile& tile,
                                 std::string_view hashes) {
    const FileBytes file = read_export_tile(files, tile);
    if (file.fault) return of_files(file.fault->what);
    if (file.bytes == hashes) return {};
    return of_files(files.place + tile_path(tile) + " does not match its entries");
}

std::optional<Flaw> compare_tiles(const ExportFiles& files, const std::vector<Row>& full) {
    for (const Row& row : full) {
        const auto tile = tile_of_row(row.key);
        if (!tile) continue;
        if (auto wrong = compare_tile(files, *tile, row.value)) return wrong;
    }
    return {};
}

std::optional<Flaw> compare_partial_tiles(const ExportFiles& files, const TreeWriter& tree) {
    for (unsigned level = 0; level < tile_levels_max; ++level) {
        const std::string_view hashes = tree.partial_tile(level);
        if (hashes.empty()) continue;
        const Tile tile{.level = level,
                        .index = full_tiles_count(level, tree.size()),
                        .width = hashes.size() / sizeof(Digest)};
        if (auto wrong = compare_tile(files, tile, hashes)) return wrong;
    }
    return {};
}

// Passes each entry of the bundle that begins at `begin` to `take`, until that returns a flaw.
template <class Take>
std::optional<Flaw> read_bundle_at(const ExportFiles& files, std::uint64_t begin,
                                   const TreeHead& tree, const Take& take) {
    const Tile tile{.kind = TileKind::entries,
                    .level = 0,
                    .index = begin / tile_width_max,
                    .width = std::min(tile_width_max, tree.size - begin)};
    const FileBytes file = read_export_tile(files, tile);
    if (file.fault) return of_files(file.fault->what);
    const auto entries = split_bundle(file.bytes);
    if (!entries || entries->size() != tile.width)
        return of_files(files.place + tile_path(tile) + " has the wrong number of entries");
    for (const std::string_view entry : *entries)
        if (auto wrong = take(entry)) return wrong;
    return {};
}

std::optional<Flaw> check_bundle(const ExportFiles& files, const TreeHead& tree, LedgerCheck& check,
                                 Rotations* rotations) {
    std::vector<Row> tiles;
    const auto take = [&](std::string_view entry) {
        auto wrong = check.add(entry, std::nullopt, tiles);
        if (!wrong && rotations) rotations->look_at(entry);
        return wrong;
    };
    if (auto wrong = read_bundle_at(files, check.size(), tree, take)) return wrong;
    return compare_tiles(files, tiles);
}

std::optional<Flaw> check_outdated_seals(const ExportFiles& files, const LedgerCheck& first) {
    OutdatedSealCheck check(first.outdated_seals());
    const TreeHead tree = first.head();
    const auto take = [&](std::string_view entry) {
        if (check.wants_more()) check.add(entry);
        return std::optional<Flaw>();
    };
    while (check.wants_more())
        if (auto wrong = read_bundle_at(files, check.next_seq(), tree, take)) return wrong;
    return check.finish();
}

// What its few files say of the whole.
struct Opened {
    std::vector<VerifierKey> keys;
    std::optional<SignedCheckpoint> checkpoint;
    std::optional<Flaw> wrong;
};

Opened failed(std::string what) {
    return {.keys = {}, .checkpoint = {}, .wrong = of_files(std::move(what))};
}

Opened open_export(const ExportFiles& files, const std::vector<VerifierKey>& trusted) {
    const FileBytes lines = read_export_file(files, export_key_file);
    const FileBytes note = read_export_file(files, export_checkpoint_file);
    const FileBytes manifest = read_export_file(files, export_manifest_file);
    if (manifest.is_missing) return failed(files.place + " is incomplete: it has no manifest.json");
    for (const FileBytes* file : {&lines, &note, &manifest}) {
        if (file->fault) return failed(file->fault->what);
    }
    const auto own = parse_verifier_keys(lines.bytes);
    if (!own) return failed(files.place + "/key must contain only verifier keys");
    Opened opened{.keys = trusted.empty() ? *own : trusted, .checkpoint = {}, .wrong = {}};
    opened.checkpoint = open_checkpoint(as_signed(note.bytes), opened.keys);
    if (!opened.checkpoint) return failed(files.place + "/checkpoint is not signed by a known key");
    if (filled_lines(manifest.bytes) !=
        filled_lines(export_manifest(opened.checkpoint->checkpoint)))
        return failed(files.place + "/manifest.json does not match the checkpoint");
    return opened;
}

ExportVerification refused(Flaw flaw) {
    return {.found = {.head = {}, .keys = 0, .wrong = std::move(flaw)}, .signers = {}};
}

std::vector<VerifierKey> signers_of(const Opened& opened) {
    std::vector<VerifierKey> signers;
    for (const std::size_t place : check_signatures(opened.checkpoint->note, opened.keys).signers)
        signers.push_back(opened.keys[place]);
    return signers;
}

}  // namespace

ExportVerification verify_export(const ExportFiles& files, const ExportTrust& trust,
                                 const Progress& progress) {
    const Opened opened = open_export(files, trust.keys);
    if (opened.wrong) return refused(*opened.wrong);
    const TreeHead tree = opened.checkpoint->checkpoint.tree;
    std::vector<TreeHead> published{tree};
    if (trust.kept) {
        const auto kept = unverified_checkpoint(trust.kept->note);
        if (!kept) return refused(of_files(trust.kept->file + " is not a checkpoint"));
        published.push_back(kept->tree);
    }
    LedgerCheck check(std::move(published));
    Rotations rotations;
    std::optional<Flaw> wrong;
    while (!wrong && check.size() < tree.size) {
        wrong = check_bundle(files, tree, check, trust.kept ? &rotations : nullptr);
        if (progress) progress(check.size(), tree.size);
    }
    if (!wrong) wrong = check.finish();
    if (!wrong) wrong = compare_partial_tiles(files, check.tree());
    if (!wrong) wrong = check_outdated_seals(files, check);
    // Which older keys there were is known now.
    if (!wrong && trust.kept &&
        !open_checkpoint(trust.kept->note, rotations.with_older(opened.keys)))
        wrong = of_files(trust.kept->file + " is not a checkpoint signed by a known key");
    return {{.head = check.head(),
             .keys = check.chains().key_count(),
             .wrong = std::move(wrong),
             .newest = check.chains().time(),
             .outdated_seals = check.outdated_seals()},
            signers_of(opened)};
}

}}  // namespace keyledger::projections
