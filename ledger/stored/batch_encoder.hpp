#pragma once
// Encodes many events at once, so that their hashes can be computed in parallel.

#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/stored/event_codec.hpp"

#include <span>
#include <vector>

namespace keyledger::inline ledger {

struct EncodedEvent {
    StoredEvent stored;
    Digest leaf{};  // its leaf hash
};

// encode() and the leaf hash for each of `events`. Any thread.
std::vector<EncodedEvent> encode_many(std::span<Event> events, Random& salts);

}  // namespace keyledger::inline ledger
