#include "ledger/log/export_proof.hpp"

#include <map>
#include <memory>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

class BundleProver {
public:
    BundleProver(ExportFiles files, const TreeHead& tree) : files_(std::move(files)), tree_(tree) {}

    FileBytes read(std::string_view name, std::size_t bytes_max) {
        FileBytes file = files_.read(name, bytes_max);
        const auto tile = parse_tile_path(std::string("/").append(name));
        if (file.status && tile && tile->kind == TileKind::entries)
            file.status = prove(*tile, file.bytes);
        return file;
    }

private:
    static constexpr std::size_t cached_roots_max = 4096;

    // The proof of the first entry covers the others, because it is computed from their hashes.
    Result<void, LogFault> prove(const Tile& bundle, std::string_view bytes) {
        const std::string name = files_.place + tile_path(bundle);
        const auto entries = split_bundle(bytes);
        if (!entries || entries->size() != bundle.width)
            return LogFault{"read " + name + ": wrong number of entries"};
        std::string leaves;
        for (const std::string_view entry : *entries) {
            const Digest leaf = leaf_hash(entry);
            leaves += view_of(leaf);
        }
        const std::uint64_t first = bundle.index * tile_width_max;
        const auto proof = inclusion_proof({first, tree_.size}, [&](Subtree subtree) {
            const Tile tile = tile_under(subtree, tree_.size);
            const bool is_own = tile.level == 0 && tile.index == bundle.index;
            return is_own ? hash_in_tile(subtree, leaves) : stored_root(subtree, tile);
        });
        TRY(status_);
        const InclusionClaim claim{first, tree_.size, leaf_hash(entries->front()), tree_.root};
        if (proof && verify_inclusion(claim, *proof)) return {};
        return LogFault{name + ", or a tile of hashes, does not match the signed checkpoint"};
    }

    // Neighbouring bundles share most of their proofs.
    std::optional<Digest> stored_root(Subtree subtree, const Tile& tile) {
        if (!status_) return {};
        if (roots_.size() > cached_roots_max) {
            roots_.clear();
            tiles_.clear();
        }
        std::optional<Digest>& root = roots_[{subtree.level, subtree.index}];
        if (root) return root;
        std::string& hashes = tiles_[{tile.level, tile.index}];
        if (hashes.empty()) {
            FileBytes file = read_export_tile(files_, tile);
            status_ = std::move(file.status);
            hashes = std::move(file.bytes);
        }
        root = hash_in_tile(subtree, hashes);
        return root;
    }

    using LevelAndIndex = std::pair<unsigned, std::uint64_t>;
    const ExportFiles files_;
    const TreeHead tree_;
    std::map<LevelAndIndex, std::optional<Digest>> roots_;
    std::map<LevelAndIndex, std::string> tiles_;
    Result<void, LogFault> status_;
};

}  // namespace

ExportFiles with_proved_bundles(ExportFiles files, const TreeHead& tree) {
    const auto prover = std::make_shared<BundleProver>(files, tree);
    files.read = [prover](std::string_view name, std::size_t bytes_max) {
        return prover->read(name, bytes_max);
    };
    return files;
}

}}  // namespace keyledger::ledger
