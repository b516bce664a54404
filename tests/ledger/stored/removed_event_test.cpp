#include "ledger/stored/removed_event.hpp"

#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/leaf_links.hpp"
#include "tests/support/random_event.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

namespace keyledger {
namespace {

// An event of checks, as it is stored.
struct Stored {
    Event event;
    StoredEvent bytes;
};

Stored some_uses() {
    std::mt19937_64 engine(1);
    SeededRandom salts(2);
    Stored stored;
    stored.event = random_event(engine, EventBody(KeysUsed{}).index());
    stored.event.envelope.stream.kind = StreamKind::uses;
    stored.bytes = encode(stored.event, salts);
    return stored;
}

}  // namespace

TEST_CASE("a removed event keeps its place, its time and its leaf hash, and nothing else") {
    const Stored stored = some_uses();
    const Digest leaf = stored_leaf_hash(stored.bytes.leaf);
    CHECK_FALSE(is_removed(stored.bytes.leaf));
    const std::string removed = removed_form(stored.event.envelope, leaf);
    REQUIRE(is_removed(removed));
    CHECK(removed.size() == 64);
    CHECK(stored_leaf_hash(removed) == leaf);
    CHECK(leaf == leaf_hash(stored.bytes.leaf));

    const auto read = decode(removed, "");
    REQUIRE(read);
    CHECK((read->body == EventBody(EventRemoved{leaf})));
    CHECK(read->envelope.seq == stored.event.envelope.seq);
    CHECK(read->envelope.time == stored.event.envelope.time);
    CHECK(read->envelope.stream == stored.event.envelope.stream);
    CHECK(read->envelope.stream_revision == stored.event.envelope.stream_revision);
    CHECK(read->envelope.workspace.empty());

    LeafLinks links;
    REQUIRE(read_links(removed, links));
    CHECK(links.is_removed);
    CHECK(links.seq == stored.event.envelope.seq);
    CHECK(links.uses.empty());
    CHECK(links.commitments == 0);
}

TEST_CASE("what is no removed event is not taken for one") {
    const Stored stored = some_uses();
    const std::string removed =
        removed_form(stored.event.envelope, stored_leaf_hash(stored.bytes.leaf));
    CHECK_FALSE(decode(removed, "personal"));
    CHECK_FALSE(is_removed(removed.substr(1)));
    CHECK_FALSE(is_removed(removed + '\0'));
    CHECK_FALSE(is_removed(""));
    std::string altered = removed;
    altered[5] = 1;  // unused
    CHECK_FALSE(decode(altered, ""));
    altered = removed;
    altered[4] = static_cast<char>(StreamKind::key);
    CHECK_FALSE(decode(altered, ""));
    altered[4] = 9;
    CHECK_FALSE(decode(altered, ""));
}

}  // namespace keyledger
