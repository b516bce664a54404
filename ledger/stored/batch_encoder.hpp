#pragma once
// Encodes many events at once, so that their hashes can be computed in parallel.

#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/stored/event_codec.hpp"

#include <cstddef>
#include <span>
#include <vector>

namespace keyledger { inline namespace ledger {

struct EncodedEvent {
    StoredEvent stored;
    Digest leaf{};  // its leaf hash
};

// Into how many parts to split work that takes as long as the leaves are.
std::size_t parts_for(std::span<const StoredEvent> events);

// encode() and the leaf hash for each of `events`. Any thread.
std::vector<EncodedEvent> encode_many(std::span<Event> events, Random& salts);

// The same for events that follow each other in one stream: sets `previous` in all but the first.
// The work is split into `parts` for the workers, which all draw from `salts`.
std::vector<EncodedEvent> encode_chain(std::span<Event> events, std::size_t parts, Random& salts);

}}  // namespace keyledger::ledger
