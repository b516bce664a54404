#include "ledger/stored/batch_encoder.hpp"

#include "ledger/base/sha256_many.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/base/workers.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "ledger/stored/personal.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace ledger {

std::size_t parts_for(std::span<const StoredEvent> events) {
    std::size_t bytes = 0;
    for (const StoredEvent& event : events) bytes += event.leaf.size();
    return parts_for(bytes, part_bytes_min);
}

std::vector<EncodedEvent> encode_many(std::span<Event> events, Random& salts) {
    constexpr std::string_view leaf_mark("\0", 1);  // RFC 6962, 2.1
    std::vector<std::string> personal = commit_many(events, salts);
    std::vector<EncodedEvent> encoded(events.size());
    std::vector<Sha256Message> leaves(events.size());
    for (std::size_t i = 0; i < events.size(); ++i) {
        encoded[i].stored = {.leaf = encode_leaf(events[i]), .personal = std::move(personal[i])};
        leaves[i] = {leaf_mark, encoded[i].stored.leaf};
    }
    std::vector<Digest> hashes(events.size());
    sha256_many(leaves, hashes);
    for (std::size_t i = 0; i < events.size(); ++i) encoded[i].leaf = hashes[i];
    return encoded;
}

// Each hash needs the one before it, so only hashing is serial.
std::vector<EncodedEvent> encode_chain(std::span<Event> events, std::size_t parts, Random& salts) {
    constexpr Digest unlinked{1};  // a digest of zeros would be left out of the leaf
    std::vector<EncodedEvent> encoded(events.size());
    for_each_range(events.size(), parts, [&](std::size_t begin, std::size_t end) {
        for (std::size_t i = begin; i < end; ++i) {
            give_way();
            if (i > 0) events[i].envelope.previous = unlinked;
            encoded[i].stored = encode(events[i], salts);
        }
    });
    for (std::size_t i = 0; i < events.size(); ++i) {
        give_way();
        if (i > 0) {
            events[i].envelope.previous = encoded[i - 1].leaf;
            set_previous(encoded[i].stored.leaf, encoded[i - 1].leaf);
        }
        encoded[i].leaf = leaf_hash(encoded[i].stored.leaf);
    }
    return encoded;
}

}}  // namespace keyledger::ledger
