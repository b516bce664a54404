#include "ledger/base/bytes.hpp"

#include <simdjson.h>
#include <sodium.h>

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstring>

namespace keyledger { inline namespace ledger {

namespace {

const unsigned char* data_of(std::string_view bytes) {
    return reinterpret_cast<const unsigned char*>(bytes.data());
}
unsigned char* data_of(std::string& bytes) {
    return reinterpret_cast<unsigned char*>(bytes.data());
}

// libsodium writes a NUL behind its text, and wants room for it.
std::string encode(std::string_view bytes, int variant) {
    std::string text(sodium_base64_encoded_len(bytes.size(), variant), '\0');
    sodium_bin2base64(text.data(), text.size(), data_of(bytes), bytes.size(), variant);
    text.pop_back();
    return text;
}

// libsodium 1.0.18 takes some bytes above 0x7f for digits.
bool is_7_bit(std::string_view text) {
    return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

std::optional<std::string> decode(std::string_view text, int variant) {
    if (!is_7_bit(text)) return std::nullopt;
    std::string bytes(text.size() / 4 * 3 + 2, '\0');
    std::size_t size = 0;
    if (sodium_base642bin(data_of(bytes), bytes.size(), text.data(), text.size(), nullptr, &size,
                          nullptr, variant) != 0)
        return std::nullopt;
    bytes.resize(size);
    return bytes;
}

template <class Integer>
void append_big_endian(std::string& out, Integer value) {
    value = as_big_endian(value);
    out.append(reinterpret_cast<const char*>(&value), sizeof value);
}

template <class Integer>
Integer load_big_endian(std::string_view bytes) {
    assert(bytes.size() >= sizeof(Integer));
    Integer value = 0;
    std::memcpy(&value, bytes.data(), sizeof value);
    return as_big_endian(value);
}

}  // namespace

std::optional<Digest> digest_from_bytes(std::string_view bytes) {
    Digest digest;
    if (bytes.size() != digest.size()) return std::nullopt;
    std::copy(bytes.begin(), bytes.end(), digest.begin());
    return digest;
}

std::string to_hex(std::string_view bytes) {
    std::string text(bytes.size() * 2, '\0');
    // libsodium's NUL lands on the string's own.
    sodium_bin2hex(text.data(), text.size() + 1, data_of(bytes), bytes.size());
    return text;
}

std::optional<std::string> from_hex(std::string_view text) {
    std::string bytes(text.size() / 2, '\0');
    if (sodium_hex2bin(data_of(bytes), bytes.size(), text.data(), text.size(), nullptr, nullptr,
                       nullptr) != 0)
        return std::nullopt;
    return bytes;
}

std::string to_base64(std::string_view bytes) {
    return encode(bytes, sodium_base64_VARIANT_ORIGINAL);
}

std::optional<std::string> from_base64(std::string_view text) {
    return decode(text, sodium_base64_VARIANT_ORIGINAL);
}

std::string to_base64url(std::string_view bytes) {
    return encode(bytes, sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

std::optional<std::string> from_base64url(std::string_view text) {
    return decode(text, sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

void append_u32(std::string& out, std::uint32_t value) {
    append_big_endian(out, value);
}

void append_u64(std::string& out, std::uint64_t value) {
    append_big_endian(out, value);
}

std::uint32_t load_u32(std::string_view bytes) {
    return load_big_endian<std::uint32_t>(bytes);
}

std::uint64_t load_u64(std::string_view bytes) {
    return load_big_endian<std::uint64_t>(bytes);
}

bool is_utf8(std::string_view text) {
    return simdjson::validate_utf8(text.data(), text.size());
}

}}  // namespace keyledger::ledger
