#pragma once
// The hashes of merkle_tree.hpp for many leaves at once, through sha256_many.

#include "ledger/base/bytes.hpp"
#include "ledger/base/sha256_many.hpp"

#include <cstddef>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// The message whose hash is leaf_hash(entry).
inline Sha256Message leaf_message(std::string_view entry) {
    return {std::string_view("\0", 1), entry};
}

// `entries` are of `entry_bytes` each and form perfect subtrees of 2^`height` leaves, one after the
// other. Returns the root of each.
std::vector<Digest> subtree_roots(std::string_view entries, std::size_t entry_bytes,
                                  std::size_t height);

}}  // namespace keyledger::ledger
