#pragma once
// Secrets and signatures by Standard Webhooks 1.0.0.

#include "http/client/http_call.hpp"
#include "ledger/rules/webhook.hpp"
#include "replication/commit/log_keys.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

struct WebhookSecret {
    Digest bytes{};
    // If the log's key was rotated since the secret was made: when the older one is deleted.
    std::optional<Timestamp> expires_at;
};

// Derived from a signing key of the log, so that no secret is stored. Nothing if this node doesn't
// have that key.
std::optional<WebhookSecret> secret_of(const Webhook& webhook, const HeldKeys& keys, Timestamp now);

// The secret before the last rotation, as long as it signs. Its `expires_at` is always set.
std::optional<WebhookSecret> older_secret_of(const Webhook& webhook, const HeldKeys& keys,
                                             Timestamp now);

// What a webhook's requests are signed with, and the user's headers.
struct WebhookCredentials {
    std::vector<std::string> secrets{};  // the current one, and older ones in their grace periods
    std::vector<HttpHeader> headers{};
};
// Nothing if the current secret or the headers need a key that this node doesn't have.
std::optional<WebhookCredentials> credentials_for(const Webhook& webhook, const HeldKeys& keys,
                                                  Timestamp now);

// "whsec_" and base64, as receivers' libraries take it.
std::string to_text(const WebhookSecret& secret);

// webhook-id, webhook-timestamp and webhook-signature.
std::vector<HttpHeader> signature_headers(const std::vector<std::string>& secrets,
                                          std::string_view id, Timestamp sent_at,
                                          std::string_view body);

}}  // namespace keyledger::http
