#include "ledger/proof/merkle_batch.hpp"

#include "ledger/proof/merkle_tree.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <cstddef>
#include <string>
#include <vector>

namespace keyledger {

TEST_CASE("subtree_roots gives the roots that appending leaf by leaf gives") {
    const std::size_t height = GENERATE(0U, 1U, 4U);
    const std::size_t subtrees = GENERATE(0U, 1U, 17U);
    constexpr std::size_t entry_bytes = 40;
    std::mt19937_64 engine(1);
    std::string entries;
    std::vector<Digest> expected;
    for (std::size_t subtree = 0; subtree < subtrees; ++subtree) {
        CompactRange range;
        for (std::size_t leaf = 0; leaf < std::size_t{1} << height; ++leaf) {
            const std::string entry = draw_bytes(engine, entry_bytes);
            entries += entry;
            range.append(leaf_hash(entry));
        }
        expected.push_back(range.root());
    }
    CHECK((subtree_roots(entries, entry_bytes, height) == expected));
}

}  // namespace keyledger
