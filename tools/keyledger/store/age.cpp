#include "tools/keyledger/store/age.hpp"

#include "ledger/base/sha256.hpp"

#include <sodium.h>

#include <algorithm>
#include <cstdlib>
#include <optional>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view age_version_line = "age-encryption.org/v1\n";
constexpr std::size_t file_key_bytes = 16, payload_nonce_bytes = 16, stanza_columns = 64;
constexpr std::size_t chunk_bytes = std::size_t{64} * 1024;
constexpr std::size_t tag_bytes = crypto_aead_chacha20poly1305_ietf_ABYTES;

using Nonce = std::array<unsigned char, crypto_aead_chacha20poly1305_ietf_NPUBBYTES>;

std::string random_text(std::size_t size) {
    std::string bytes(size, '\0');
    randombytes_buf(bytes.data(), size);
    return bytes;
}

// HKDF (RFC 5869) with one block of output.
Digest derived_key(std::string_view secret, const std::string& salt, const std::string& purpose) {
    return hmac_sha256(view_of(hmac_sha256(salt, secret)), purpose + '\x01');
}

std::string to_unpadded(std::string_view bytes) {
    const std::string text = to_base64(bytes);
    return text.substr(0, text.find('='));
}

std::optional<std::string> from_unpadded(std::string_view text) {
    if (text.find('=') != text.npos) return {};
    return from_base64(std::string(text).append((4 - text.size() % 4) % 4, '='));
}

std::optional<Digest> unpadded_key(std::string_view text) {
    return digest_from_bytes(from_unpadded(text).value_or(""));
}

unsigned char* extend(std::string& out, std::size_t bytes) {
    out.resize(out.size() + bytes);
    return reinterpret_cast<unsigned char*>(out.data() + out.size() - bytes);
}

void append_sealed(std::string& out, std::string_view plain, const Digest& key,
                   const Nonce& nonce) {
    crypto_aead_chacha20poly1305_ietf_encrypt(extend(out, plain.size() + tag_bytes), nullptr,
                                              reinterpret_cast<const unsigned char*>(plain.data()),
                                              plain.size(), nullptr, 0, nullptr, nonce.data(),
                                              key.data());
}

bool append_opened(std::string& out, std::string_view sealed, const Digest& key,
                   const Nonce& nonce) {
    return sealed.size() >= tag_bytes &&
           crypto_aead_chacha20poly1305_ietf_decrypt(
               extend(out, sealed.size() - tag_bytes), nullptr, nullptr,
               reinterpret_cast<const unsigned char*>(sealed.data()), sealed.size(), nullptr, 0,
               nonce.data(), key.data()) == 0;
}

Nonce chunk_nonce(std::uint64_t number, bool is_last) {
    Nonce nonce{};
    nonce.back() = is_last ? 1 : 0;
    for (std::size_t i = 0; i < sizeof number; ++i)
        nonce[nonce.size() - 2 - i] = static_cast<unsigned char>(number >> 8 * i);
    return nonce;
}

std::string_view take_front(std::string_view& text, std::size_t bytes_max) {
    const std::string_view front = text.substr(0, bytes_max);
    text.remove_prefix(front.size());
    return front;
}

Digest wrapping_key(const X25519Key& shared, const X25519Key& share, const AgeRecipient& to) {
    return derived_key(view_of(shared), std::string(view_of(share)).append(view_of(to.key)),
                       "age-encryption.org/v1/X25519");
}

Digest header_mac(std::string_view file_key, std::string_view header) {
    return hmac_sha256(view_of(derived_key(file_key, "", "header")), header);
}

std::string stanza_for(const AgeRecipient& recipient, std::string_view file_key) {
    AgeIdentity ephemeral;
    randombytes_buf(ephemeral.secret.data(), ephemeral.secret.size());
    const X25519Key share = ephemeral.recipient().key;
    X25519Key shared{};
    // parse_age_recipient refuses the keys for which this fails.
    if (crypto_scalarmult(shared.data(), ephemeral.secret.data(), recipient.key.data()) != 0)
        std::abort();
    std::string wrapped;
    append_sealed(wrapped, file_key, wrapping_key(shared, share, recipient), {});
    return "-> X25519 " + to_unpadded(view_of(share)) + "\n" + to_unpadded(wrapped) + "\n";
}

struct AgeStanza {
    X25519Key share;
    std::string wrapped;
};

struct AgeHeader {
    std::vector<AgeStanza> stanzas;  // only those of X25519
    std::string_view authenticated;
    Digest mac{};
    std::string_view payload;
};

std::optional<std::string_view> take_line(std::string_view& text) {
    const std::size_t end = text.find('\n');
    if (end == text.npos) return {};
    return take_front(text, end + 1).substr(0, end);
}

std::optional<std::string> take_stanza_body(std::string_view& text) {
    std::string body;
    while (const auto line = take_line(text)) {
        if (line->size() > stanza_columns) break;
        body += *line;
        if (line->size() < stanza_columns) return from_unpadded(body);
    }
    return {};
}

bool is_argument_line(std::string_view line) {
    return line.starts_with("-> ") && !line.ends_with(' ') && line.find("  ") == line.npos &&
           std::ranges::all_of(line, [](char c) { return c >= ' ' && c <= '~'; });
}

std::optional<AgeHeader> parse_age_header(std::string_view file) {
    AgeHeader header;
    std::string_view rest = file.substr(age_version_line.size());
    do {
        auto line = take_line(rest);
        const auto body = take_stanza_body(rest);
        if (!line || !is_argument_line(*line) || !body || *line == "-> X25519") return {};
        constexpr std::string_view x25519 = "-> X25519 ";
        if (take_front(*line, x25519.size()) != x25519) continue;
        const auto share = unpadded_key(*line);
        if (!share || body->size() != file_key_bytes + tag_bytes) return {};
        if (header.stanzas.size() == age_recipients_max) return {};
        header.stanzas.push_back({*share, *body});
    } while (!rest.starts_with("--- "));
    rest.remove_prefix(4);
    header.authenticated = file.substr(0, file.size() - rest.size() - 1);
    const auto mac = unpadded_key(take_line(rest).value_or(""));
    if (!mac) return {};
    header.mac = *mac;
    header.payload = rest;
    return header;
}

Failure damaged(const std::string& how) {
    return {"is damaged: " + how, ExitCode::integrity};
}

Result<std::string, Failure> open_payload(const AgeHeader& header, std::string_view file_key) {
    const Digest mac = header_mac(file_key, header.authenticated);
    if (crypto_verify_32(mac.data(), header.mac.data()) != 0)
        return damaged("its age header was changed");
    std::string_view rest = header.payload;
    const Digest key =
        derived_key(file_key, std::string(take_front(rest, payload_nonce_bytes)), "payload");
    std::string plain;
    plain.reserve(rest.size());
    for (std::uint64_t number = 0; number == 0 || !rest.empty(); ++number) {
        const std::string_view chunk = take_front(rest, chunk_bytes + tag_bytes);
        const bool is_needless = number > 0 && chunk.size() == tag_bytes;
        if (is_needless || !append_opened(plain, chunk, key, chunk_nonce(number, rest.empty())))
            return damaged("its encrypted content was changed or cut short");
    }
    return plain;
}

}  // namespace

std::string age_encrypt(std::string_view plain, std::span<const AgeRecipient> recipients) {
    if (sodium_init() < 0 || recipients.empty() || recipients.size() > age_recipients_max)
        std::abort();
    const std::string file_key = random_text(file_key_bytes);
    const std::string nonce = random_text(payload_nonce_bytes);
    std::string file(age_version_line);
    for (const AgeRecipient& recipient : recipients) file += stanza_for(recipient, file_key);
    file += "---";
    file += " " + to_unpadded(view_of(header_mac(file_key, file))) + "\n" + nonce;
    file.reserve(file.size() + plain.size() + (plain.size() / chunk_bytes + 1) * tag_bytes);
    const Digest key = derived_key(file_key, nonce, "payload");
    for (std::uint64_t number = 0; number == 0 || !plain.empty(); ++number) {
        const std::string_view chunk = take_front(plain, chunk_bytes);
        append_sealed(file, chunk, key, chunk_nonce(number, plain.empty()));
    }
    return file;
}

Result<std::string, Failure> age_decrypt(std::string_view file,
                                         std::span<const AgeIdentity> identities) {
    if (!file.starts_with(age_version_line)) return damaged("it is not a binary age file");
    const auto header = parse_age_header(file);
    if (!header) return damaged("its age header is invalid");
    for (const AgeIdentity& identity : identities) {
        const AgeRecipient recipient = identity.recipient();
        for (const AgeStanza& stanza : header->stanzas) {
            X25519Key shared{};
            if (crypto_scalarmult(shared.data(), identity.secret.data(), stanza.share.data()) != 0)
                return damaged("its age header is invalid");
            const Digest key = wrapping_key(shared, stanza.share, recipient);
            std::string file_key;
            if (append_opened(file_key, stanza.wrapped, key, {}))
                return open_payload(*header, file_key);
        }
    }
    return Failure{"is not encrypted to any of the given identities", ExitCode::usage};
}

}}  // namespace keyledger::tools
