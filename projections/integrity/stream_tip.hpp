#pragma once
// What a key's stream has come to: one leaf of the tree over all of them (stream_heads.hpp).

#include "ledger/values/identifiers.hpp"

#include <cstdint>

namespace keyledger { inline namespace projections {

struct StreamTip {
    KeyId key;
    std::uint64_t revision = 0;  // its life-cycle events
    std::uint64_t last_seq = 0;  // its newest event of any kind
    std::uint64_t total = 0;     // how many checks of it were counted
    friend bool operator==(const StreamTip&, const StreamTip&) = default;
};

}}  // namespace keyledger::projections
