// The sealed form is the Base64 of a nonce and a libsodium secret box. The box holds one line
// "NAME:VALUE\n" for each header, and then blanks that hide the length of a password.

#include "http/notices/sealed_headers.hpp"

#include "ledger/base/text.hpp"

#include <sodium.h>

#include <cstddef>

namespace keyledger { inline namespace http {

namespace {

constexpr std::size_t box_nonce_bytes = crypto_secretbox_NONCEBYTES;
constexpr std::size_t box_overhead_bytes = box_nonce_bytes + crypto_secretbox_MACBYTES;
constexpr std::size_t box_padded_to = 128;

unsigned char* box_bytes(std::string& text) {
    return reinterpret_cast<unsigned char*>(text.data());
}

Digest box_key(const SignerKey& key, const WebhookId& id, std::string_view url) {
    return key.derive("webhook headers:" + ledger::to_text(id) + ":" + std::string(url));
}

std::vector<HttpHeader> headers_in_box(std::string_view lines) {
    std::vector<HttpHeader> headers;
    for (std::size_t end = lines.find('\n'); end != lines.npos; end = lines.find('\n')) {
        const std::string line(lines.substr(0, end));
        const std::size_t colon = line.find(':');
        headers.push_back({line.substr(0, colon), line.substr(colon + 1)});
        lines.remove_prefix(end + 1);
    }
    return headers;
}

}  // namespace

std::string url_with_headers(const WebhookId& id, std::string_view url,
                             const std::vector<HttpHeader>& headers, const SignerKey& key,
                             Random& random) {
    if (headers.empty()) return std::string(url);
    std::string lines;
    for (const HttpHeader& header : headers)
        append_all(lines, header.name, ":", header.value, "\n");
    lines.append(box_padded_to - lines.size() % box_padded_to, ' ');
    std::string box(box_overhead_bytes + lines.size(), '\0');
    random.fill({box_bytes(box), box_nonce_bytes});
    crypto_secretbox_easy(box_bytes(box) + box_nonce_bytes, box_bytes(lines), lines.size(),
                          box_bytes(box), box_key(key, id, url).data());
    return std::string(url) + "#" + to_base64(box);
}

std::optional<std::vector<HttpHeader>> opened_headers(const Webhook& webhook,
                                                      const HeldKeys& keys) {
    const std::string_view sealed = sealed_headers_in(webhook.url);
    if (sealed.empty()) return std::vector<HttpHeader>{};
    std::string box = from_base64(sealed).value_or("");
    if (!keys.signing || box.size() < box_overhead_bytes) return {};
    std::string lines(box.size() - box_overhead_bytes, '\0');
    const auto opens = [&](const SignerKey& signer) {
        const Digest key = box_key(signer, webhook.id, without_headers(webhook.url));
        return crypto_secretbox_open_easy(box_bytes(lines), box_bytes(box) + box_nonce_bytes,
                                          box.size() - box_nonce_bytes, box_bytes(box),
                                          key.data()) == 0;
    };
    const auto& previous = keys.signing->previous;
    if (!opens(keys.signing->current) && !(previous && opens(previous->key))) return {};
    return headers_in_box(lines);
}

}}  // namespace keyledger::http
