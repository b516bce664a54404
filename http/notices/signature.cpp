#include "http/notices/signature.hpp"

#include "ledger/base/sha256.hpp"
#include "ledger/base/text.hpp"

#include <chrono>

namespace keyledger { inline namespace http {

std::optional<WebhookSecret> secret_of(const Webhook& webhook, const HeldKeys& keys,
                                       Timestamp now) {
    if (!keys.signing) return {};
    const std::string label = "webhook:" + ledger::to_text(webhook.id);
    const auto& [current, previous] = *keys.signing;
    if (current.verifier().key_id() == webhook.log_key)
        return WebhookSecret{current.derive(label), {}};
    if (previous && previous->key.verifier().key_id() == webhook.log_key && now < previous->until)
        return WebhookSecret{previous->key.derive(label), previous->until};
    return {};
}

std::string to_text(const WebhookSecret& secret) {
    return "whsec_" + to_base64(ledger::view_of(secret.bytes));
}

std::vector<HttpHeader> signature_headers(std::string_view secret, std::string_view id,
                                          Timestamp sent_at, std::string_view body) {
    const std::string seconds = std::to_string(
        std::chrono::floor<std::chrono::seconds>(sent_at).time_since_epoch().count());
    std::string content;
    append_all(content, id, ".", seconds, ".", body);
    return {
        {"webhook-id", std::string(id)},
        {"webhook-timestamp", seconds},
        {"webhook-signature", "v1," + to_base64(ledger::view_of(hmac_sha256(secret, content)))}};
}

}}  // namespace keyledger::http
