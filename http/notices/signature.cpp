#include "http/notices/signature.hpp"

#include "http/notices/sealed_headers.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/base/text.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {

std::optional<WebhookSecret> secret_of(const Webhook& webhook, const HeldKeys& keys,
                                       Timestamp now) {
    if (!keys.signing) return {};
    std::string label = "webhook:" + ledger::to_text(webhook.id);
    if (webhook.secret_id != 0) append_all(label, ":", Digits(webhook.secret_id));
    const auto& [current, previous] = *keys.signing;
    if (current.verifier().key_id() == webhook.log_key)
        return WebhookSecret{current.derive(label), {}};
    if (previous && previous->key.verifier().key_id() == webhook.log_key && now < previous->until)
        return WebhookSecret{previous->key.derive(label), previous->until};
    return {};
}

namespace {

std::optional<WebhookSecret> replaced_secret(const Webhook& webhook,
                                             const OlderWebhookSecret& older, const HeldKeys& keys,
                                             Timestamp now) {
    if (now >= older.valid_until) return {};
    Webhook before;
    before.id = webhook.id;
    before.log_key = older.log_key;
    before.secret_id = older.secret_id;
    std::optional<WebhookSecret> secret = secret_of(before, keys, now);
    if (secret)
        secret->expires_at =
            std::min(secret->expires_at.value_or(Timestamp::max()), older.valid_until);
    return secret;
}

}  // namespace

std::optional<WebhookSecret> older_secret_of(const Webhook& webhook, const HeldKeys& keys,
                                             Timestamp now) {
    if (!webhook.older_secret) return {};
    return replaced_secret(webhook, *webhook.older_secret, keys, now);
}

std::optional<WebhookCredentials> credentials_for(const Webhook& webhook, const HeldKeys& keys,
                                                  Timestamp now) {
    const auto secret = secret_of(webhook, keys, now);
    auto headers = opened_headers(webhook, keys);
    if (!secret || !headers) return {};
    WebhookCredentials credentials{.headers = std::move(*headers)};
    credentials.secrets.emplace_back(ledger::view_of(secret->bytes));
    if (const auto older = older_secret_of(webhook, keys, now))
        credentials.secrets.emplace_back(ledger::view_of(older->bytes));
    for (const OlderWebhookSecret& earlier : webhook.earlier_secrets)
        if (const auto one = replaced_secret(webhook, earlier, keys, now))
            credentials.secrets.emplace_back(ledger::view_of(one->bytes));
    return credentials;
}

std::string to_text(const WebhookSecret& secret) {
    return "whsec_" + to_base64(ledger::view_of(secret.bytes));
}

std::vector<HttpHeader> signature_headers(const std::vector<std::string>& secrets,
                                          std::string_view id, Timestamp sent_at,
                                          std::string_view body) {
    const std::string seconds = std::to_string(
        std::chrono::floor<std::chrono::seconds>(sent_at).time_since_epoch().count());
    std::string content;
    append_all(content, id, ".", seconds, ".", body);
    std::string signatures;
    for (const std::string& secret : secrets) {
        if (!signatures.empty()) signatures += ' ';
        append_all(signatures, "v1,", to_base64(ledger::view_of(hmac_sha256(secret, content))));
    }
    return {{"webhook-id", std::string(id)},
            {"webhook-timestamp", seconds},
            {"webhook-signature", signatures}};
}

}}  // namespace keyledger::http
