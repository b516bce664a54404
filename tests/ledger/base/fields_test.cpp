#include "ledger/base/fields.hpp"

#include "ledger/base/bytes.hpp"
#include "tests/support/randomness.hpp"

#include <absl/container/inlined_vector.h>
#include <catch2/catch.hpp>

#include <map>
#include <vector>

namespace keyledger {
namespace {

struct MixedFields {
    std::uint16_t small = 0;
    std::int64_t balance = 0;
    std::array<std::uint8_t, 2> tag{};
    std::optional<Timestamp> time{};
    std::vector<std::variant<bool, std::string>> choices{};
    std::map<std::uint64_t, std::uint32_t> counts{};
    std::optional<Duration> flagged{};
    bool operator==(const MixedFields&) const = default;
};

void fields(auto& io, MaybeConst<MixedFields> auto& mixed) {
    io.literal("m");
    io.up_to(mixed.small, 1000);
    io(mixed.balance, mixed.tag, mixed.time, mixed.choices, mixed.counts);
    const auto [is_flagged] = io.flags(mixed.flagged.has_value());
    if (is_flagged) io(io.present(mixed.flagged));
}

MixedFields draw_mixed_fields(std::mt19937_64& engine) {
    const auto any_size = [&] {
        const int shift = draw(engine, 0, 63);
        return engine() >> shift;
    };
    MixedFields mixed{draw<std::uint16_t>(engine, 0, 1000), static_cast<std::int64_t>(~any_size())};
    SeededRandom(engine()).fill(mixed.tag);
    if (engine() % 2 == 0) mixed.time = Timestamp(Duration(any_size()));
    if (engine() % 2 == 0) mixed.flagged = Duration(any_size());
    for (int left = draw(engine, 0, 3); left > 0; --left) {
        mixed.choices.emplace_back(engine() % 2 == 0);
        mixed.choices.emplace_back(draw_bytes(engine, engine() % 5));
        mixed.counts[any_size()] = static_cast<std::uint32_t>(any_size());
    }
    return mixed;
}

// The copy has no spare byte, so that a sanitizer sees any read past its end.
std::optional<MixedFields> decode_mixed(std::string_view bytes, FieldFormat format) {
    const std::vector<char> exact(bytes.begin(), bytes.end());
    return decode_fields<MixedFields>({exact.data(), exact.size()}, format);
}

}  // namespace

TEST_CASE("fields have variable or fixed integers") {
    const std::pair<std::int64_t, std::string> value{-150, "a"};
    CHECK(to_hex(encode_fields(value)) == "ab020161");
    CHECK(to_hex(encode_fields(value, fixed_integers)) == "ffffffffffffff6a0000000161");
}

TEST_CASE("fields read back whole, never in part, and within their bounds after any damage") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    std::mt19937_64 engine(seed);
    for (int round = 0; round < budget(100, 5000); ++round) {
        const FieldFormat format{.is_fixed = round % 2 == 0};
        const MixedFields mixed = draw_mixed_fields(engine);
        const std::string bytes = encode_fields(mixed, format);
        REQUIRE((decode_mixed(bytes, format) == mixed));
        REQUIRE_FALSE(decode_mixed(bytes + 'x', format));
        REQUIRE((decode_leading_fields<MixedFields>(bytes + 'x', format) == mixed));
        for (std::size_t at = 0; at < bytes.size(); ++at) {
            REQUIRE_FALSE(decode_mixed(bytes.substr(0, at), format));
            std::string damaged = bytes;
            damaged[at] = static_cast<char>(engine());
            const auto read = decode_mixed(damaged, format);
            if (!read) continue;
            REQUIRE(read->small <= 1000);
            REQUIRE((decode_mixed(encode_fields(*read, format), format) == read));
        }
    }
}

TEST_CASE("a field that exceeds its type or the format's limits is refused") {
    CHECK_FALSE(decode_fields<bool>("\2"));
    CHECK_FALSE(decode_fields<std::uint32_t>(encode_fields(std::uint64_t{1} << 32)));
    CHECK_FALSE(decode_fields<std::optional<bool>>("\2\1"));
    CHECK_FALSE(decode_fields<std::variant<bool, std::string>>("\2"));
    CHECK(decode_fields<std::int64_t>("\4", {.zigzag_max = 4}));
    CHECK_FALSE(decode_fields<std::int64_t>("\5", {.zigzag_max = 4}));
    CHECK(decode_fields<std::vector<std::uint64_t>>("\2xy", {.items_max = 2}));
    CHECK_FALSE(decode_fields<std::vector<std::uint64_t>>("\3xyz", {.items_max = 2}));
}

TEST_CASE("a list stops growing at its first bad item") {
    const std::string bytes = encode_fields(std::string(1000, '\xff'));
    std::vector<std::string> texts;
    FieldReader in(bytes);
    in(texts);
    CHECK(in.failed());
    CHECK(texts.capacity() == 1);
}

TEST_CASE("an inlined vector has the bytes of a vector, also once it has outgrown its room") {
    using Texts = absl::InlinedVector<std::string, 2>;
    Texts list;
    std::vector<std::string> texts;
    for (const char letter : {'a', 'b', 'c', 'd', 'e'}) {
        list.push_back(texts.emplace_back(40, letter));
        CHECK(encode_fields(list) == encode_fields(texts));
        CHECK(decode_fields<Texts>(encode_fields(texts)).value() == list);
    }
}

TEST_CASE("numbers that are written at once have the same bytes") {
    const std::uint64_t most = UINT64_MAX;
    const std::int64_t least = INT64_MIN, debt = -65;
    std::string apart, together;
    FieldWriter{apart}(most, least, debt, 0U, 127U, 128U, true);
    FieldWriter{together}.numbers(most, least, debt, 0U, 127U, 128U, true);
    CHECK(together == apart);
}

}  // namespace keyledger
