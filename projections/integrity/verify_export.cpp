#include "projections/integrity/verify_export.hpp"

#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/filled_lines.hpp"
#include "ledger/base/text_decoder.hpp"
#include "ledger/log/export_log.hpp"
#include "ledger/log/export_partial.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/integrity/hidden_changes.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

Flaw of_files(std::string what) {
    return {std::nullopt, std::move(what)};
}

// Fails if the export's tile is not the one that its entries make.
Result<void, Flaw> compare_tile(const ExportFiles& files, const Tile& tile,
                                std::string_view hashes) {
    const FileBytes file = read_export_tile(files, tile);
    if (!file.status) return of_files(file.status.error().what);
    if (file.bytes == hashes) return {};
    return of_files(files.place + tile_path(tile) + " does not match its entries");
}

Result<void, Flaw> compare_tiles(const ExportFiles& files, const std::vector<Row>& full) {
    for (const Row& row : full) {
        const auto tile = tile_of_row(row.key);
        if (!tile) continue;
        TRY(compare_tile(files, *tile, row.value));
    }
    return {};
}

Result<void, Flaw> compare_partial_tiles(const ExportFiles& files, const TreeWriter& tree) {
    for (unsigned level = 0; level < tile_levels_max; ++level) {
        const std::string_view hashes = tree.partial_tile(level);
        if (hashes.empty()) continue;
        const Tile tile{.level = level,
                        .index = full_tiles_count(level, tree.size()),
                        .width = hashes.size() / sizeof(Digest)};
        TRY(compare_tile(files, tile, hashes));
    }
    return {};
}

// Passes each entry of the bundle that begins at `begin` to `take`, until that returns a flaw.
template <class Take>
Result<void, Flaw> read_bundle_at(const ExportFiles& files, std::uint64_t begin,
                                  const TreeHead& tree, const Take& take) {
    const Tile tile{.kind = TileKind::entries,
                    .level = 0,
                    .index = begin / tile_width_max,
                    .width = std::min(tile_width_max, tree.size - begin)};
    const FileBytes file = read_export_tile(files, tile);
    if (!file.status) return of_files(file.status.error().what);
    const auto entries = split_bundle(file.bytes);
    if (!entries || entries->size() != tile.width)
        return of_files(files.place + tile_path(tile) + " has the wrong number of entries");
    for (const std::string_view entry : *entries) TRY(take(entry));
    return {};
}

Result<void, Flaw> check_bundle(const ExportFiles& files, const TreeHead& tree, LedgerCheck& check,
                                HiddenChangeCheck* hidden) {
    std::vector<Row> tiles;
    const auto take = [&](std::string_view entry) {
        if (hidden) hidden->add(entry);
        return check.add(entry, std::nullopt, tiles);
    };
    TRY(read_bundle_at(files, check.size(), tree, take));
    return compare_tiles(files, tiles);
}

Result<void, Flaw> read_again(const ExportFiles& files, const TreeHead& tree, auto check) {
    const auto take = [&](std::string_view entry) {
        if (check.wants_more()) check.add(entry);
        return Result<void, Flaw>();
    };
    while (check.wants_more()) TRY(read_bundle_at(files, check.next_seq(), tree, take));
    return check.finish();
}

// The leaf hashes that the export states for the bundle that begins at `begin`.
std::optional<std::vector<Digest>> stated_leaves(const ExportFiles& files, std::uint64_t begin,
                                                 const TreeHead& tree) {
    const Tile tile{.level = 0,
                    .index = begin / tile_width_max,
                    .width = std::min(tile_width_max, tree.size - begin)};
    const FileBytes file = read_export_tile(files, tile);
    if (!file.status || file.bytes.size() != tile.width * sizeof(Digest)) return {};
    std::vector<Digest> leaves(tile.width);
    std::memcpy(leaves.data(), file.bytes.data(), file.bytes.size());
    return leaves;
}

// An edited event usually shows only at a later one that links to it, or at the root. If the tiles
// of leaf hashes add up to the signed root, they tell exactly which event it is. The check has
// stopped at the event `reached`.
Flaw traced_to_edit(Flaw flaw, const ExportFiles& files, const TreeHead& tree,
                    std::uint64_t reached) {
    CompactRange stated;
    std::optional<std::uint64_t> edited;
    for (std::uint64_t begin = 0; begin < tree.size; begin += tile_width_max) {
        const auto leaves = stated_leaves(files, begin, tree);
        if (!leaves) return flaw;
        for (const Digest& leaf : *leaves) stated.append(leaf);
        if (edited) continue;
        std::uint64_t seq = begin;
        const auto compare = [&](std::string_view entry) {
            if (!edited && stored_leaf_hash(entry) != (*leaves)[seq - begin]) edited = seq;
            ++seq;
            return Result<void, Flaw>();
        };
        if (!read_bundle_at(files, begin, tree, compare)) return flaw;
    }
    if (stated.head() == tree)
        return edited ? Flaw{edited, "differs from the event that was signed"} : flaw;
    if (!flaw.seq || reached == tree.size) return flaw;
    return of_files(to_text(flaw) +
                    "; the export's hashes do not match the signed checkpoint either, so the "
                    "change may be in this event or in any earlier one");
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

Opened open_export(const LocatedExport& located, const std::vector<VerifierKey>& trusted) {
    const ExportFiles& files = located.files;
    const FileBytes lines = read_export_file(files, export_key_file);
    const FileBytes note = read_export_file(files, export_checkpoint_file);
    const FileBytes manifest = located.manifest();
    if (manifest.is_missing) return failed(files.place + " is incomplete: it has no manifest.json");
    for (const FileBytes* file : {&lines, &note, &manifest}) {
        if (!file->status) return failed(file->status.error().what);
    }
    for (const auto& [name, file] : {std::pair{"/key", &lines}, {"/checkpoint", &note}}) {
        if (const std::string invalid = encoding_problem(file->bytes); !invalid.empty())
            return failed(files.place + name + ": " + invalid);
    }
    const auto own = parse_verifier_keys(lines.bytes);
    if (!own) return failed(files.place + "/key must contain only verifier keys");
    Opened opened{.keys = trusted.empty() ? *own : trusted, .checkpoint = {}, .wrong = {}};
    opened.checkpoint = open_checkpoint(as_signed(note.bytes), opened.keys);
    if (!opened.checkpoint) return failed(files.place + "/checkpoint is not signed by a known key");
    if (filled_lines(manifest.bytes) !=
        filled_lines(export_manifest(opened.checkpoint->checkpoint)))
        return failed(files.place + (located.is_partial ? "/partial.json" : "/manifest.json") +
                      " does not match the checkpoint");
    return opened;
}

ExportVerification refused(Flaw flaw) {
    return {.found = {.head = {}, .keys = 0, .wrong = std::move(flaw)}, .signers = {}};
}

// Only the verified events tell which keys there were, and when each was retired.
ExportVerification with_signers(Verification found, const KeptCheckpoint& own,
                                const ExportTrust& trust) {
    if (const auto signer = check_signer(own.note, trust.keys, found.rotations); !signer)
        return refused(of_files(own.file + " " + signer.error()));
    std::vector<VerifierKey> kept_signers;
    for (const auto& [file, note] : trust.kept) {
        const auto signer = check_signer(note, trust.keys, found.rotations);
        if (!signer) return refused(of_files(file + " " + signer.error()));
        kept_signers.push_back(*signer);
    }
    return {std::move(found), checkpoint_signers(own.note, trust.keys), std::move(kept_signers)};
}

}  // namespace

ExportVerification verify_export(const ExportFiles& given, const ExportTrust& trust,
                                 const Progress& progress) {
    const LocatedExport located = locate_export(given);
    const ExportFiles& files = located.files;
    const Opened opened = open_export(located, trust.keys);
    if (opened.wrong) return refused(*opened.wrong);
    const TreeHead tree = opened.checkpoint->checkpoint.tree;
    std::vector<TreeHead> published{tree};
    for (const auto& [file, note] : trust.kept) {
        const auto kept = unverified_checkpoint(note);
        if (!kept) return refused(of_files(file + " is not a checkpoint"));
        published.push_back(kept->tree);
    }
    // What removed checks added up to is found by reading ahead, which needs a log.
    const auto partial = located.is_partial
                             ? std::make_unique<ExportLog>(files.place, tree.size, tree.size)
                             : nullptr;
    LedgerCheck check(std::move(published), partial.get());
    check.recompute_sums();
    HiddenChangeCheck hidden;
    Result<void, Flaw> checked;
    while (checked && check.size() < tree.size) {
        checked = check_bundle(files, tree, check, partial ? &hidden : nullptr);
        if (progress) progress(check.size(), tree.size);
    }
    if (checked) checked = check.finish();
    if (!checked) checked = traced_to_edit(checked.error(), files, tree, check.size());
    if (checked) checked = compare_partial_tiles(files, check.tree());
    if (checked)
        checked = read_again(files, tree, OutdatedSealCheck(check.outdated_seals(), partial.get()));
    if (checked) checked = read_again(files, tree, ReviewListCheck(check.reviews()));
    if (checked && partial) checked = hidden.finish(*partial);
    Verification found = check.verdict(checked);
    if (found.wrong) return {.found = std::move(found), .signers = {}};
    return with_signers(std::move(found),
                        {files.place + "/checkpoint", to_text(opened.checkpoint->note)},
                        {opened.keys, trust.kept});
}

Result<TreeHead, Flaw> self_signed_tree(const ExportFiles& files) {
    const Opened opened = open_export({files, false}, {});
    if (opened.wrong) return *opened.wrong;
    return opened.checkpoint->checkpoint.tree;
}

}}  // namespace keyledger::projections
