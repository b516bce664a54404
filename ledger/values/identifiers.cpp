#include "ledger/values/identifiers.hpp"

#include "ledger/base/characters.hpp"

#include <algorithm>
#include <cassert>
#include <cstring>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::string_view key_id_prefix = "key_";
constexpr std::size_t base32_characters = 26;
constexpr std::string_view base32_alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
static_assert(base32_alphabet.size() == 32);
constexpr std::uint8_t no_base32_digit = 0xff;

constexpr std::array<std::uint8_t, 256> base32_digits = [] {
    std::array<std::uint8_t, 256> table{};
    table.fill(no_base32_digit);
    for (std::size_t i = 0; i < base32_alphabet.size(); ++i) {
        const auto upper = static_cast<std::uint8_t>(base32_alphabet[i]);
        const bool is_letter = i >= 10;
        table[upper] = static_cast<std::uint8_t>(i);
        if (is_letter) table[upper | 0x20U] = static_cast<std::uint8_t>(i);
    }
    return table;
}();

// What each value of ten bits is written as.
constexpr std::array<char, 2048> base32_pairs = [] {
    std::array<char, 2048> table{};
    for (std::size_t i = 0; i < table.size(); i += 2) {
        table[i] = base32_alphabet[i / 2 >> 5];
        table[i + 1] = base32_alphabet[i / 2 & 0x1f];
    }
    return table;
}();

// A UUID as two numbers, the first byte the most significant.
struct IdHalves {
    std::uint64_t high = 0, low = 0;
};

void store(std::uint8_t* bytes, std::uint64_t value) {
    value = as_big_endian(value);
    std::memcpy(bytes, &value, sizeof value);
}

bool is_lower(char character) {
    return character >= 'a' && character <= 'z';
}
bool is_upper(char character) {
    return character >= 'A' && character <= 'Z';
}

template <class Allowed>
bool is_word(std::string_view text, std::size_t characters_max, Allowed allowed) {
    return !text.empty() && text.size() <= characters_max &&
           std::all_of(text.begin(), text.end(), allowed);
}

}  // namespace

Uuid uuid7_of(Timestamp now, std::span<const std::uint8_t, uuid_random_bytes> drawn,
              Random* ranks) {
    const std::int64_t milliseconds = now.time_since_epoch().count();
    assert(milliseconds >= 0);
    assert(milliseconds < std::int64_t{1} << 48);
    auto rank = static_cast<std::uint16_t>((drawn[0] << 8 | drawn[1]) & id_rank_max);
    if (ranks) rank = ranks->id_rank(milliseconds, rank);
    Uuid uuid;
    store(uuid.data(), static_cast<std::uint64_t>(milliseconds) << 16 | 0x7000U | rank);
    std::ranges::copy(drawn.last<8>(), uuid.begin() + 8);
    uuid[8] = static_cast<std::uint8_t>((uuid[8] & 0x3f) | 0x80);
    return uuid;
}

Uuid mint_uuid7(Timestamp now, Random& random) {
    std::array<std::uint8_t, uuid_random_bytes> drawn;
    random.fill(drawn);
    return uuid7_of(now, drawn, &random);
}

std::vector<Uuid> mint_uuid7s(Timestamp now, Random& random, std::size_t count) {
    std::vector<std::uint8_t> drawn(count * uuid_random_bytes);
    random.fill(drawn);
    std::vector<Uuid> uuids(count);
    for (std::size_t i = 0; i < count; ++i) {
        const auto rest = std::span(drawn).subspan(i * uuid_random_bytes);
        uuids[i] = uuid7_of(now, rest.first<uuid_random_bytes>(), &random);
    }
    return uuids;
}

std::string to_text(const Uuid& uuid) {
    std::string text = to_hex({reinterpret_cast<const char*>(uuid.data()), uuid.size()});
    for (const std::size_t at : {8U, 13U, 18U, 23U}) text.insert(at, 1, '-');
    return text;
}

std::string to_text(const KeyId& id) {
    std::string text;
    append_text(text, id);
    return text;
}

void append_text(std::string& out, const KeyId& id) {
    IdHalves rest{half(id.uuid, 0), half(id.uuid, 1)};
    std::array<char, key_id_prefix.size() + base32_characters> text;
    std::copy(key_id_prefix.begin(), key_id_prefix.end(), text.begin());
    // Every answer to a check has an id, and the loop itself was half of the work.
#pragma GCC unroll 16
    for (std::size_t end = text.size(); end > key_id_prefix.size(); end -= 2) {
        std::memcpy(text.data() + end - 2, base32_pairs.data() + 2 * (rest.low & 0x3ff), 2);
        rest.low = rest.low >> 10 | rest.high << 54;
        rest.high >>= 10;
    }
    out.append(text.data(), text.size());
}

std::optional<KeyId> parse_key_id(std::string_view text) {
    if (!text.starts_with(key_id_prefix)) return std::nullopt;
    text.remove_prefix(key_id_prefix.size());
    if (text.size() != base32_characters || text[0] > '7') return std::nullopt;
    IdHalves read;
    for (const char character : text) {
        const std::uint8_t digit = base32_digits[static_cast<std::uint8_t>(character)];
        if (digit == no_base32_digit) return std::nullopt;
        read.high = read.high << 5 | read.low >> 59;
        read.low = read.low << 5 | digit;
    }
    KeyId id;
    store(id.uuid.data(), read.high);
    store(id.uuid.data() + 8, read.low);
    return id;
}

bool is_slug(std::string_view text) {
    const auto allowed = [](char character) {
        return is_lower(character) || is_digit(character) || character == '-';
    };
    return is_word(text, 64, allowed) && text.front() != '-' && text.back() != '-';
}

bool is_tag(std::string_view text) {
    return is_word(text, 16,
                   [](char character) { return is_lower(character) || is_digit(character); });
}

bool is_name(std::string_view text) {
    return is_word(text, 64, [](char character) {
        return is_lower(character) || is_upper(character) || is_digit(character) ||
               character == '.' || character == '_' || character == '-';
    });
}

}}  // namespace keyledger::ledger
