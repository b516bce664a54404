#pragma once
// By what the tables find keys and workspaces.

#include "ledger/base/bytes.hpp"
#include "ledger/base/keyed_hash.hpp"
#include "ledger/values/identifiers.hpp"

#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace projections {

// Digests and slugs are chosen by clients, who must not be able to choose where they collide.
inline std::uint64_t hash_of(const Digest& digest) {
    return keyed_hash(digest);
}
inline std::uint64_t hash_of(const KeyId& id) {
    return KeyIdHash{}(id);
}
inline std::uint64_t hash_of(std::string_view slug) {
    return keyed_hash(slug);
}

}}  // namespace keyledger::projections
