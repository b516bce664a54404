#include "tools/keyledger/import/import_digest.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/text.hpp"
#include "ledger/values/secret.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::string_view written_prefix = "sha256:";
constexpr std::size_t base64_characters = 44;  // of 32 bytes, the last of them a '='

// Made slow or salted on purpose: a token can't be looked up by these.
constexpr std::array<std::pair<std::string_view, std::string_view>, 13> password_hashes{{
    {"$2a$", "bcrypt"},
    {"$2b$", "bcrypt"},
    {"$2x$", "bcrypt"},
    {"$2y$", "bcrypt"},
    {"$argon2", "Argon2"},
    {"argon2", "Argon2"},
    {"$scrypt", "scrypt"},
    {"scrypt", "scrypt"},
    {"$pbkdf2", "PBKDF2"},
    {"pbkdf2", "PBKDF2"},
    {"$5$", "crypt, with salt"},
    {"$6$", "crypt, with salt"},
    {"$1$", "crypt, with salt"},
}};

// Other digests without a salt, by their length in hexadecimal.
constexpr std::array<std::pair<std::size_t, std::string_view>, 5> other_digests{
    {{32, "MD5"}, {40, "SHA-1"}, {56, "SHA-224"}, {96, "SHA-384"}, {128, "SHA-512"}}};

bool starts_with_any_case(std::string_view text, std::string_view lower) {
    return text.size() >= lower.size() &&
           std::equal(lower.begin(), lower.end(), text.begin(), [](char wanted, char c) {
               return wanted == (c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c);
           });
}

bool is_lower_hex_digest(std::string_view text) {
    static constexpr CharacterSet digits = [] {
        CharacterSet set{};
        for (const char c : std::string_view("0123456789abcdef"))
            set[static_cast<unsigned char>(c)] = true;
        return set;
    }();
    return text.size() == 2 * sizeof(Digest) && are_all_in(digits, text);
}

std::string prefixed(std::string_view hex) {
    std::string text;
    append_all(text, written_prefix, hex);
    return text;
}

std::string written(const Digest& digest) {
    return prefixed(to_hex(view_of(digest)));
}

std::optional<Digest> decoded(std::string_view text) {
    std::optional<std::string> bytes = from_hex(text);
    if (!bytes && text.size() == base64_characters) bytes = from_base64(text);
    if (!bytes) bytes = from_base64url(text.substr(0, text.find_last_not_of('=') + 1));
    return bytes ? digest_from_bytes(*bytes) : std::nullopt;
}

std::string what_else(std::string_view text) {
    for (const auto& [prefix, name] : password_hashes) {
        if (starts_with_any_case(text, prefix)) return std::string(name);
    }
    const std::optional<std::string> bytes = from_hex(text);
    for (const auto& [digits, name] : other_digests) {
        if (bytes && text.size() == digits) return std::string(name);
    }
    return {};
}

}  // namespace

bool is_api_digest(std::string_view text) {
    return text.starts_with(written_prefix) &&
           is_lower_hex_digest(text.substr(written_prefix.size()));
}

ForeignDigest read_foreign_digest(std::string_view text) {
    if (is_api_digest(text)) return {std::string(text), {}};
    if (is_lower_hex_digest(text)) return {prefixed(text), {}};
    for (const std::string_view mark :
         {"sha256:", "sha-256:", "sha256=", "sha256-", "{sha256}", "\\x", "0x"}) {
        if (!starts_with_any_case(text, mark)) continue;
        if (const auto digest = decoded(text.substr(mark.size()))) return {written(*digest), {}};
    }
    if (const auto digest = decoded(text)) return {written(*digest), {}};
    if (const std::string_view secret = sanctum_secret(text); !secret.empty())
        return {written(digest_of_token(secret)), {}};
    const std::string other = what_else(text);
    if (other.empty()) return {{}, "its digest is not SHA-256 in hexadecimal or Base64"};
    return {{},
            "its digest is made with " + other +
                ", which can't be used to look up a token: only SHA-256 can be imported"};
}

}}  // namespace keyledger::tools
