#pragma once
// Encrypts the user's headers for the log, with a key that is derived from the log's signing key.

#include "http/client/http_call.hpp"
#include "ledger/base/random.hpp"
#include "ledger/rules/webhook.hpp"
#include "replication/commit/log_keys.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// The value for WebhookSet::url. The headers can be opened only for this webhook and this URL.
std::string url_with_headers(const WebhookId& id, std::string_view url,
                             const std::vector<HttpHeader>& headers, const SignerKey& key,
                             Random& random);

// Nothing if it has headers, and this node lacks the key that opens them.
std::optional<std::vector<HttpHeader>> opened_headers(const Webhook& webhook, const HeldKeys& keys);

}}  // namespace keyledger::http
