#pragma once
// Reads consecutive events back and hashes them together, through sha256_many.

#include "ledger/base/bytes.hpp"
#include "ledger/log/event_log.hpp"

#include <vector>

namespace keyledger { inline namespace ledger {

struct LeafHashes {
    std::vector<Digest> hashes;  // as from stored_leaf_hash()
    bool is_cut_short = false;   // the event after them is missing or can't be read
};

// Of one batch from the beginning of `wanted`, where `cursor` stands. Call it again for the rest.
LeafHashes read_leaf_hashes(EventCursor& cursor, SeqRange wanted);

}}  // namespace keyledger::ledger
