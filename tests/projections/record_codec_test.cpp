#include "projections/tables/record_codec.hpp"

#include "tests/support/random_state.hpp"
#include "tests/support/randomness.hpp"

#include <catch2/catch.hpp>

#include <limits>
#include <random>
#include <string>

namespace keyledger {

namespace {

constexpr int rounds = 200;

struct Records {
    KeyUse use;
    WorkspaceState workspace;
    std::string bytes;

    explicit Records(std::mt19937_64& engine)
        : use(random_key_use(engine)), workspace(random_workspace_state(engine)) {
        FieldWriter{bytes}(use, workspace);
    }
};

template <class Value>
Value next_record(FieldReader& reader) {
    Value value;
    reader(value);
    return value;
}

// Reads both; what it reads must not be looked at any further once it has failed.
bool reads(FieldReader& reader) {
    static_cast<void>(next_record<KeyUse>(reader));
    static_cast<void>(next_record<WorkspaceState>(reader));
    return !reader.failed();
}

std::string varint(std::uint64_t number) {
    std::string bytes;
    append_varint(bytes, number);
    return bytes;
}

}  // namespace

TEST_CASE("a record reads as it was written") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    for (int i = 0; i < rounds; ++i) {
        const Records records(engine);
        FieldReader reader(records.bytes);
        REQUIRE(next_record<KeyUse>(reader) == records.use);
        REQUIRE(next_record<WorkspaceState>(reader) == records.workspace);
        REQUIRE_FALSE(reader.failed());
        REQUIRE(reader.at_end());
    }
}

TEST_CASE("a record that is cut anywhere is said to be, and reads no further") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    for (int i = 0; i < 20; ++i) {
        const Records records(engine);
        for (std::size_t size = 0; size < records.bytes.size(); ++size) {
            FieldReader reader(std::string_view(records.bytes).substr(0, size));
            REQUIRE_FALSE(reads(reader));
            REQUIRE(reader.at_end());
            REQUIRE(reader.number() == 0);
            REQUIRE(reader.text().empty());
        }
    }
}

TEST_CASE("bytes of no kind do no harm") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    for (int i = 0; i < 2000; ++i) {
        const std::string bytes = draw_bytes(engine, draw<std::size_t>(engine, 0, 300));
        FieldReader reader(bytes);
        if (!reads(reader)) REQUIRE(reader.at_end());
        FieldReader workspaces(bytes);
        static_cast<void>(next_record<WorkspaceState>(workspaces));
        if (workspaces.failed()) REQUIRE(workspaces.at_end());
    }
}

TEST_CASE("a count of more things than there are bytes is refused before room is made for them") {
    const std::string too_many = varint(std::numeric_limits<std::uint64_t>::max()) + "abc";
    FieldReader reader(too_many);
    CHECK(reader.count() == 0);
    CHECK(reader.failed());
    const std::string too_long = varint(4) + "abc";
    FieldReader counted(too_long), text(too_long);
    CHECK(counted.count() == 0);
    CHECK(counted.failed());
    CHECK(text.text().empty());
    CHECK(text.failed());
    const std::string right = varint(3) + "abc";
    FieldReader fits(right);
    CHECK(fits.count() == 3);
    CHECK_FALSE(fits.failed());
}

TEST_CASE("numbers read as they were written, to their ends") {
    constexpr auto most = std::numeric_limits<std::uint64_t>::max();
    for (const std::uint64_t number :
         {std::uint64_t{0}, std::uint64_t{127}, std::uint64_t{128}, most / 2, most - 1, most}) {
        const std::string bytes = varint(number);
        FieldReader reader(bytes);
        CHECK(reader.number() == number);
        CHECK(reader.at_end());
        CHECK_FALSE(reader.failed());
    }
    for (const std::int64_t number :
         {std::int64_t{0}, std::int64_t{-1}, std::int64_t{63}, std::int64_t{-64},
          std::numeric_limits<std::int64_t>::max(), std::numeric_limits<std::int64_t>::min()}) {
        std::string bytes;
        FieldWriter{bytes}(number);
        FieldReader reader(bytes);
        CHECK(reader.signed_number() == number);
        CHECK(reader.at_end());
    }
    const std::string small_first = varint(0) + varint(300);
    CHECK(small_first == std::string("\x00\xac\x02", 3));  // LEB128
}

TEST_CASE("a number of more than 64 bits, or more than its most, is refused") {
    const auto refuses = [](const std::string& bytes) {
        FieldReader reader(bytes);
        return reader.number() == 0 && reader.failed() && reader.at_end();
    };
    CHECK(refuses(std::string(9, '\xff') + '\x02'));
    CHECK(refuses(std::string(10, '\x80') + '\x01'));
    const std::string bytes = varint(300);
    FieldReader within(bytes), beyond(bytes);
    CHECK(within.number(300) == 300);
    CHECK(beyond.number(299) == 0);
    CHECK(beyond.failed());
}

// What makes the digest of the tables: values that may be erased are not in it.
TEST_CASE("the facts of a key do not change with its erasable values") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    KeyState key = random_key_state(engine);
    std::string before, after;
    append_facts(before, key);
    key.settings.name = "erased";
    key.settings.owner.clear();
    key.settings.metadata.clear();
    append_facts(after, key);
    CHECK(before == after);
    key.head[0] ^= 1;
    std::string other;
    append_facts(other, key);
    CHECK(before != other);
}

}  // namespace keyledger
