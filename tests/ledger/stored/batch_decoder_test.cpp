#include "ledger/stored/batch_decoder.hpp"

#include "ledger/rules/evolve.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"
#include "tests/support/frequent_event.hpp"

#include <catch2/catch.hpp>

#include <cstddef>
#include <span>
#include <string>
#include <vector>

namespace keyledger {
namespace {

void flip_any_bit(std::mt19937_64& engine, std::string& bytes) {
    if (bytes.empty()) return;
    char& byte = bytes[draw<std::size_t>(engine, 0, bytes.size() - 1)];
    byte = static_cast<char>(byte ^ 1 << draw(engine, 0, 7));
}

// Intact, damaged, erased or removed.
StoredEvent any_stored_event(std::mt19937_64& engine) {
    Event event = draw(engine, 0, 1) == 0
                      ? random_frequent_event(engine)
                      : random_event(engine, draw<std::size_t>(engine, 0, stored_kinds - 1));
    SeededRandom salts(engine());
    StoredEvent stored = encode(event, salts);
    const int fate = draw(engine, 0, 9);
    if (fate == 0) flip_any_bit(engine, stored.leaf);
    if (fate == 1) flip_any_bit(engine, stored.personal);
    if (fate == 2) stored.personal.clear();
    if (fate == 3) stored.personal.resize(stored.personal.size() / 2);
    if (fate == 4) stored.leaf.pop_back();
    if (fate == 5 && event.envelope.stream.kind != StreamKind::key)
        stored.leaf = removed_form(event.envelope, leaf_hash(stored.leaf));
    return stored;
}

}  // namespace

TEST_CASE("a batch decodes to the same events and hashes as its events one by one") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    BatchDecoder decoder;
    std::vector<ReadEvent> slots(40);
    for (int round = 0; round < 300; ++round) {
        std::vector<StoredEvent> batch(draw<std::size_t>(engine, 0, slots.size()));
        for (StoredEvent& stored : batch) {
            stored = any_stored_event(engine);
            decoder.add(decoder.size() + 7, stored.leaf, stored.personal);
        }
        decoder.decode_into(std::span(slots).first(batch.size()));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            REQUIRE(slots[i].seq == i + 7);
            REQUIRE((slots[i].leaf == stored_leaf_hash(batch[i].leaf)));
            REQUIRE((slots[i].event == decode(batch[i].leaf, batch[i].personal)));
        }
    }
}

TEST_CASE("assign_born leaves nothing of the key that was there before") {
    std::mt19937_64 engine(1);
    KeyState key;
    for (int round = 0; round < 300; ++round) {
        const Event event = random_event(engine, EventBody(KeyCreated{}).index());
        const auto& created = std::get<KeyCreated>(event.body);
        assign_born(key, event.envelope, created, event.envelope.previous);
        REQUIRE((key == born(event.envelope, created, event.envelope.previous)));
        key.rotated_at = key.suspended_at = key.revoked_at = event.envelope.time;
        key.secrets.emplace_back();
    }
}

}  // namespace keyledger
