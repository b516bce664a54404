#include "ledger/stored/batch_encoder.hpp"

#include "ledger/base/sha256_many.hpp"
#include "ledger/stored/personal.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger::inline ledger {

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

}  // namespace keyledger::inline ledger
