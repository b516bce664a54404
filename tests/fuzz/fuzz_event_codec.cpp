// Feeds bytes to the decoder of leaves. What it accepts must be the one way to write that event,
// and what its links are read from must say the same. Packed, it must come back.

#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "ledger/stored/packed_uses.hpp"
#include "tests/fuzz/require.hpp"

#include <capnp/message.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>

namespace keyledger {
namespace {

class NoSalts final : public Random {
public:
    // An event whose values are all erased asks for none.
    void fill(std::span<std::uint8_t>) override { std::abort(); }
};

bool is_canonical(std::string_view message) {
    auto words = kj::heapArray<capnp::word>(message.size() / sizeof(capnp::word));
    std::memcpy(words.asBytes().begin(), message.data(), message.size());
    const kj::ArrayPtr<const capnp::word> segment = words;
    return capnp::SegmentArrayMessageReader({&segment, 1}).isCanonical();
}

void check_leaf(std::string_view leaf) {
    LeafLinks links;
    const bool has_links = read_links(leaf, links);
    auto event = decode(leaf, "");
    if (!event) return;
    require(has_links && links.seq == event->envelope.seq);
    require(links.previous == event->envelope.previous);
    if (holds_alternative<EventRemoved>(event->body)) return;  // it is never encoded
    require(has_leaf_frame(leaf));
    require(is_canonical(leaf.substr(leaf_frame_bytes)));
    NoSalts salts;
    const StoredEvent again = encode(*event, salts);
    require(again.leaf == leaf);
    require(again.personal.empty());
}

// Any bytes may be packed, and anything may come out of bytes that were not.
void check_packed(std::string_view stored) {
    if (const auto packed = pack_uses(stored)) require(unpack_uses(*packed) == stored);
    const auto leaf = unpack_uses(stored);
    require(!leaf || leaf->size() <= leaf_bytes_max);
}

}  // namespace
}  // namespace keyledger

// The first byte says how many of those that follow are personal values; the rest is the leaf.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size == 0) return 0;
    const std::string_view input(reinterpret_cast<const char*>(data) + 1, size - 1);
    const std::size_t personal = std::min<std::size_t>(data[0], input.size());
    const std::string_view leaf = input.substr(personal);
    keyledger::check_leaf(leaf);
    keyledger::check_packed(leaf);
    (void)keyledger::decode(leaf, input.substr(0, personal));
    return 0;
}
