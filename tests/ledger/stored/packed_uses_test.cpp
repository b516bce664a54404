#include "ledger/stored/packed_uses.hpp"

#include "ledger/stored/event_codec.hpp"
#include "tests/support/project_root.hpp"
#include "tests/support/random_event.hpp"
#include "tests/support/used_keys.hpp"

#include <catch2/catch.hpp>

#include <fstream>
#include <string>

namespace keyledger {
namespace {

constexpr std::size_t many_keys = 300;

std::string leaf_of(Event event) {
    SeededRandom salts(1);
    return encode(event, salts).leaf;
}

// Every key but each third one has a number, in steps as those of creations among other events.
ListedNumbers number_most(const std::vector<KeyId>& keys) {
    ListedNumbers numbers;
    for (std::size_t i = 0; i < keys.size(); ++i)
        if (i % 3 != 0) numbers.list(keys[i], 1000 + 3 * i);
    return numbers;
}

}  // namespace

TEST_CASE("packed uses come back byte for byte, whatever they say") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const std::size_t kind = EventBody(KeysUsed{}).index();
    int packed_ones = 0;
    for (int i = 0; i < 6000; ++i) {
        const std::string leaf = leaf_of(random_event(engine, kind));
        REQUIRE(tells_of_uses(leaf));
        const auto packed = pack_uses(leaf);
        if (!packed) continue;
        ++packed_ones;
        REQUIRE(is_packed(*packed));
        REQUIRE(unpack_uses(*packed) == leaf);
        const KeyId key = get<KeysUsed>(decode(leaf, {}).value().body).rows.back().key;
        REQUIRE(uses_of_key(*packed, key, 0) == uses_of_key(leaf, key, 0).value());
    }
    // Some have no row, and those of a person or workload stay unpacked.
    CHECK(packed_ones > 1000);
}

TEST_CASE("no other event is packed") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    for (std::size_t kind = 0; kind < stored_kinds; ++kind) {
        if (kind == EventBody(KeysUsed{}).index()) continue;
        const std::string leaf = leaf_of(random_event(engine, kind));
        CHECK_FALSE(tells_of_uses(leaf));
        CHECK_FALSE(pack_uses(leaf));
        CHECK_FALSE(is_packed(leaf));
        CHECK_FALSE(unpack_uses(leaf));
    }
    CHECK_FALSE(pack_uses(""));
}

TEST_CASE("many uses take a quarter of their leaf, and less with numbers for their keys") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const std::vector<KeyId> keys = draw_keys(engine, many_keys);
    const std::string leaf = leaf_of(uses_of(engine, keys, 1'000'000));
    const auto packed = pack_uses(leaf);
    REQUIRE(packed);
    CHECK(packed->size() < leaf.size() / 4);
    CHECK(unpack_uses(*packed) == leaf);

    ListedNumbers numbers = number_most(keys);
    const auto numbered = pack_uses(leaf, &numbers);
    REQUIRE(numbered);
    CHECK(numbered->size() + many_keys / 3 * 2 * 9 < packed->size());
    CHECK(unpack_uses(*numbered, &numbers) == leaf);
    // Whole ids are read with numbers at hand too.
    CHECK(unpack_uses(*packed, &numbers) == leaf);
}

TEST_CASE("one key's uses are the same in a packed leaf as in the decoded event") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const std::vector<KeyId> keys = draw_keys(engine, many_keys);
    ListedNumbers numbers = number_most(keys);
    constexpr std::size_t used_keys = 12;  // so that rows of one key are both adjacent and apart
    for (int round = 0; round < 10; ++round) {
        Event event = uses_of(engine, keys, 1'000'000);
        for (UseRow& row : get<KeysUsed>(event.body).rows) {
            row.key = keys[engine() % used_keys];
            row.count = draw<std::uint32_t>(engine, 0, 3);
            row.total = engine() >> draw(engine, 0, 63);
            row.outcome = engine() % 2 == 0 ? Outcome::valid : Outcome::revoked;
        }
        const std::string leaf = leaf_of(event), packed = pack_uses(leaf, &numbers).value();
        for (std::size_t i = 0; i <= used_keys; ++i) {
            const std::uint64_t number = numbers.number_of(keys[i]).value_or(0);
            REQUIRE(uses_of_key(packed, keys[i], number) == uses_of_key(leaf, keys[i], 0).value());
        }
        const std::size_t cut = engine() % packed.size();
        CHECK_FALSE(uses_of_key(packed.substr(0, cut), keys[0], 0));
    }
}

TEST_CASE("window ends and balances are packed too, and a shared end is stored once") {
    std::mt19937_64 engine(1);
    Event event = uses_of(engine, draw_keys(engine, many_keys), 1'000'000);
    const std::size_t plain = pack_uses(leaf_of(event)).value().size();
    std::vector<UseRow>& rows = get<KeysUsed>(event.body).rows;
    for (UseRow& row : rows) row.window = 1'800'057'600'000;
    const std::string windowed = pack_uses(leaf_of(event)).value();
    CHECK(windowed.size() < plain + 16);
    CHECK(unpack_uses(windowed) == leaf_of(event));
    rows.front().balance = {.remaining = -3, .credits = -5};
    CHECK(unpack_uses(pack_uses(leaf_of(event)).value()) == leaf_of(event));
}

TEST_CASE("uses of a key whose number nobody knows are not made up") {
    std::mt19937_64 engine(1);
    const std::vector<KeyId> keys = draw_keys(engine, 10);
    const std::string leaf = leaf_of(uses_of(engine, keys, 1'000'000));
    ListedNumbers numbers = number_most(keys), others;
    others.list(keys[1], 1003);
    const auto packed = pack_uses(leaf, &numbers);
    REQUIRE(packed);
    CHECK_FALSE(unpack_uses(*packed, &others));
    CHECK_FALSE(unpack_uses(*packed));
}

TEST_CASE("damaged packed uses are read as other bytes or as nothing") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const std::vector<KeyId> keys = draw_keys(engine, 20);
    ListedNumbers numbers = number_most(keys);
    const auto packed = pack_uses(leaf_of(uses_of(engine, keys, 1'000'000)), &numbers);
    REQUIRE(packed);
    for (std::size_t size = 0; size < packed->size(); ++size) {
        // A copy of its own size, so that sanitizers see a read behind its end.
        const std::vector<char> cut(packed->begin(),
                                    packed->begin() + static_cast<std::ptrdiff_t>(size));
        CHECK_FALSE(unpack_uses({cut.data(), cut.size()}, &numbers));
    }
    CHECK_FALSE(unpack_uses(*packed + '\0', &numbers));
    for (int round = 0; round < 20'000; ++round) {
        std::vector<char> damaged(packed->begin(), packed->end());
        for (int flips = draw(engine, 1, 4); flips > 0; --flips)
            damaged[draw<std::size_t>(engine, 4, damaged.size() - 1)] =
                static_cast<char>(draw(engine, 0, 255));
        const auto leaf = unpack_uses({damaged.data(), damaged.size()}, &numbers);
        if (leaf) REQUIRE(leaf->size() <= leaf_bytes_max);
    }
}

TEST_CASE("damaged leaves are packed as they are, or not at all") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    const std::string leaf = leaf_of(uses_of(engine, draw_keys(engine, 5), 1'000'000));
    int packed_ones = 0;
    for (int round = 0; round < 20'000; ++round) {
        std::vector<char> damaged(leaf.begin(), leaf.end());
        for (int flips = draw(engine, 1, 4); flips > 0; --flips)
            damaged[draw<std::size_t>(engine, 8, damaged.size() - 1)] =
                static_cast<char>(draw(engine, 0, 255));
        const std::string_view bytes(damaged.data(), damaged.size());
        const auto packed = pack_uses(bytes);
        if (!packed) continue;
        ++packed_ones;
        REQUIRE(unpack_uses(*packed) == bytes);
    }
    CHECK(packed_ones > 0);
}

TEST_CASE("uses that were packed once are still read, and packed alike") {
    // A line is the packed form and its leaf, in hexadecimal. The keys are numbered in their order.
    std::ifstream file(project_root() / "tests/golden/packed_uses_v1.txt");
    int lines = 0;
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with('#')) continue;
        const auto space = line.find(' ');
        REQUIRE(space != std::string::npos);
        const std::string packed = from_hex(line.substr(0, space)).value_or("");
        const std::string leaf = from_hex(line.substr(space + 1)).value_or("");
        const auto event = decode(leaf, "");
        REQUIRE(event);
        ListedNumbers numbers;
        // The first line has ids, the others numbers.
        if (lines++ > 0) {
            std::uint64_t number = 5000;
            for (const UseRow& row : get<KeysUsed>(event->body).rows)
                if (!numbers.number_of(row.key)) numbers.list(row.key, number += 2);
        }
        CHECK(unpack_uses(packed, &numbers) == leaf);
        CHECK(pack_uses(leaf, &numbers) == packed);
    }
    CHECK(lines == 2);
}

}  // namespace keyledger
