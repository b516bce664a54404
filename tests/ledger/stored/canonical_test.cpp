// Tests the canonical reader and writer against each other, and against Cap'n Proto's own code.

#include "ledger/rules/evolve.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/removed_event.hpp"
#include "ledger/stored/words.hpp"
#include "tests/support/random_event.hpp"
#include "tests/support/randomness.hpp"

#include <capnp/message.h>
#include <catch2/catch.hpp>
#include <ledger/stored/event.capnp.h>

#include <array>
#include <cstring>
#include <optional>
#include <string>
#include <vector>

namespace keyledger {
namespace {

// Fails unless Cap'n Proto calls the leaf canonical. Passes its generated reader to `inspect`.
void read_with_capnp(const std::string& leaf, const auto& inspect) {
    auto words = kj::heapArray<capnp::word>((leaf.size() - leaf_frame_bytes) / leaf_word_bytes);
    std::memcpy(words.asBytes().begin(), leaf.data() + leaf_frame_bytes, words.asBytes().size());
    const kj::ArrayPtr<const capnp::word> segment = words;
    capnp::SegmentArrayMessageReader reader({&segment, 1});
    if (!reader.isCanonical()) FAIL("not canonical: " << to_hex(leaf));
    inspect(reader.getRoot<stored::Event>());
}

Event event_of_any_type(std::mt19937_64& engine) {
    return random_event(engine, draw<std::size_t>(engine, 0, stored_kinds - 1));
}

std::string salted_leaf(Event event) {
    SeededRandom salts(1);
    return encode(event, salts).leaf;
}

// Keeps its event from leaf to leaf, so that anything left over from the last one shows.
class CheckedDecoder {
public:
    // A leaf that is accepted must be canonical, and exactly what the writer makes of its event.
    bool accepts(const std::string& leaf) {
        // The copy has the exact size, so that AddressSanitizer sees any read beyond the end.
        const std::vector<char> exact(leaf.begin(), leaf.end());
        decode_into({exact.data(), exact.size()}, "", event_);
        if (!event_) return false;
        if (encode_leaf(*event_) != leaf) FAIL("a second encoding: " << to_hex(leaf));
        read_with_capnp(leaf, [](auto) {});
        return true;
    }

private:
    std::optional<Event> event_;
};

void require_round_trip(const Event& event) {
    const std::string leaf = encode_leaf(event);
    REQUIRE(CheckedDecoder().accepts(leaf));
    REQUIRE((decode(leaf, "") == event));
}

Event bare_event(EventBody body, StreamKind stream) {
    Event event;
    event.envelope.stream.kind = stream;
    event.body = std::move(body);
    return event;
}

// Zeroes, inserts or removes a word, or changes an offset or size that it may hold.
void mutate_word(std::mt19937_64& engine, std::string& message) {
    const std::size_t position = draw<std::size_t>(engine, 0, message.size() / 8 - 1) * 8;
    const std::uint64_t word = load_word(message, position);
    constexpr std::array units{2, 32, 35, 38, 48};
    const std::uint64_t unit = std::uint64_t{1}
                               << units.at(draw<std::size_t>(engine, 0, units.size() - 1));
    switch (draw(engine, 0, 5)) {
        case 0:
            return store_word(message, position, 0);
        case 1:
            return store_word(message, position, 0xffff'fffc);
        case 2:
            return store_word(message, position, word + unit);
        case 3:
            return store_word(message, position, word - unit);
        case 4:
            message.insert(position, 8, '\0');
            return;
        default:
            message.erase(position, 8);
    }
}

void flip_any_bit(std::mt19937_64& engine, std::string& bytes) {
    if (bytes.empty()) return;
    char& byte = bytes[draw<std::size_t>(engine, 0, bytes.size() - 1)];
    byte = static_cast<char>(byte ^ 1 << draw(engine, 0, 7));
}

// Intact, damaged, erased or removed.
StoredEvent any_stored_event(std::mt19937_64& engine) {
    Event event = event_of_any_type(engine);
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

TEST_CASE("Cap'n Proto's generated reader understands every type of event") {
    std::mt19937_64 engine(29);
    for (std::size_t round = 0; round < 20 * stored_kinds; ++round) {
        const Event event = random_event(engine, round % stored_kinds);
        read_with_capnp(salted_leaf(event), [&](stored::Event::Reader in) {
            REQUIRE(in.toString().size() > 0);  // throws if any field has the wrong type
            REQUIRE(static_cast<std::size_t>(in.getBody().which()) == event.body.index());
            REQUIRE(in.getSeq() == event.envelope.seq);
            REQUIRE(in.getActorKind() == static_cast<std::uint8_t>(event.envelope.actor.kind));
            REQUIRE(in.getActorIdLow() == half(event.envelope.actor.id.uuid, 1));
            REQUIRE(in.getRequestId().size() == event.envelope.request_id.size());
        });
    }
}

TEST_CASE("decode_into overwrites all of an earlier event of the same type") {
    std::mt19937_64 engine(1);
    SeededRandom salts(1);
    for (std::size_t round = 0; round < budget(30U, 100U) * stored_kinds; ++round) {
        Event event = random_event(engine, round % stored_kinds);
        const StoredEvent stored = encode(event, salts);
        auto reused = decode(salted_leaf(random_event(engine, round % stored_kinds)), "");
        decode_into(stored.leaf, stored.personal, reused);
        REQUIRE((reused == event));
        REQUIRE(encode_leaf(*reused) == stored.leaf);  // operator== ignores commitments
    }
}

TEST_CASE("decode_into agrees with decode on damaged, erased and removed events") {
    std::mt19937_64 engine(1);
    std::optional<Event> reused;
    for (int round = 0; round < 6000; ++round) {
        const StoredEvent stored = any_stored_event(engine);
        decode_into(stored.leaf, stored.personal, reused);
        REQUIRE((reused == decode(stored.leaf, stored.personal)));
    }
}

TEST_CASE("the reader accepts an altered message only if it is canonical") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    CheckedDecoder decoder;
    for (int round = 0; round < 40; ++round) {
        const std::string message = salted_leaf(event_of_any_type(engine));
        for (std::size_t bit = 0; bit < message.size() * 8; ++bit) {
            std::string flipped = message;
            flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ 1 << bit % 8);
            decoder.accepts(flipped);
        }
        for (std::size_t size = 0; size < message.size(); ++size) {
            REQUIRE_FALSE(decoder.accepts(message.substr(0, size)));
        }
        REQUIRE_FALSE(decoder.accepts(message + std::string(8, '\0')));
    }
    for (int round = 0; round < budget(150, 400); ++round) {
        const std::string message = salted_leaf(event_of_any_type(engine));
        for (int attempt = 0; attempt < 300; ++attempt) {
            std::string mutated = message;
            for (int left = draw(engine, 1, 3); left > 0; --left) mutate_word(engine, mutated);
            decoder.accepts(mutated);
        }
    }
}

// Removing the last object this way leaves a valid message that is often not canonical.
TEST_CASE("the reader refuses structs that end in a null pointer") {
    std::mt19937_64 engine(1);
    CheckedDecoder decoder;
    for (int round = 0; round < 100; ++round) {
        const std::string message = salted_leaf(event_of_any_type(engine));
        for (std::size_t cut = 0; cut <= 64 && cut < message.size(); cut += 8) {
            for (std::size_t position = 0; position < message.size() - cut; position += 8) {
                std::string mutated = message.substr(0, message.size() - cut);
                store_word(mutated, position, 0);
                decoder.accepts(mutated);
            }
        }
    }
}

TEST_CASE("the writer trims rows of uses to the longest one") {
    Event event = bare_event(KeysUsed{}, StreamKind::uses);
    require_round_trip(event);
    auto& rows = get<KeysUsed>(event.body).rows;
    rows.resize(3);
    require_round_trip(event);
    rows[1].count = 1;
    require_round_trip(event);
    rows[2].resource = "12345678";
    require_round_trip(event);
    rows[0].balance.credits = -1;
    rows[0].address.commitment.back() = 1;
    rows[0].address.erased = true;
    require_round_trip(event);
    rows.resize(2000, rows.back());  // longer than any leaf
    read_with_capnp(encode_leaf(event), [](stored::Event::Reader in) {
        CHECK(in.getBody().getKeysUsed().getRows().size() == 2000);
    });
}

TEST_CASE("the writer tells empty structs from absent ones") {
    Event event = bare_event(KeyCreated{}, StreamKind::key);
    require_round_trip(event);
    event.envelope.idempotency.emplace();
    auto& created = get<KeyCreated>(event.body);
    created.scopes = {"", "1234567", ""};
    created.settings.expires_at = Timestamp{};
    created.settings.not_before = Timestamp{};
    created.settings.rate_limit = RateLimit{};
    created.settings.quota = QuotaLimit{};
    created.settings.account = KeyId{};
    created.settings.resource = Resource{};
    created.settings.allowed_ranges.resize(2);
    require_round_trip(event);
}

TEST_CASE("a short leaf can't claim many empty list elements") {
    Event event = bare_event(KeysUsed{}, StreamKind::uses);
    auto& rows = get<KeysUsed>(event.body).rows;
    rows.resize(47);
    CHECK(decode(encode_leaf(event), ""));
    rows.resize(48);  // three for each word of the message
    CHECK_FALSE(decode(encode_leaf(event), ""));
}

TEST_CASE("assign_born leaves nothing of the key that was there before") {
    std::mt19937_64 engine(1);
    KeyState key;
    for (int round = 0; round < 300; ++round) {
        const Event event = random_event(engine, EventBody(KeyCreated{}).index());
        const auto& created = get<KeyCreated>(event.body);
        assign_born(key, event.envelope, created, event.envelope.previous);
        REQUIRE((key == born(event.envelope, created, event.envelope.previous)));
        key.rotated_at = key.suspended_at = key.revoked_at = event.envelope.time;
        key.secrets.emplace_back();
    }
}

}  // namespace keyledger
