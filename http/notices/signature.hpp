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
    // If the log's key was rotated since the webhook was created: when the older one is deleted.
    std::optional<Timestamp> expires_at;
};

// Derived from a signing key of the log, so that no secret is stored. Nothing if this node doesn't
// have that key.
std::optional<WebhookSecret> secret_of(const Webhook& webhook, const HeldKeys& keys, Timestamp now);

// "whsec_" and base64, as receivers' libraries take it.
std::string to_text(const WebhookSecret& secret);

// webhook-id, webhook-timestamp and webhook-signature.
std::vector<HttpHeader> signature_headers(std::string_view secret, std::string_view id,
                                          Timestamp sent_at, std::string_view body);

}}  // namespace keyledger::http
