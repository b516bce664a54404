#pragma once
// How a webhook is doing, for the API and the metrics.

#include "http/notices/attempt.hpp"
#include "ledger/rules/webhook.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace keyledger { inline namespace http {

struct FailedMessage {
    std::uint64_t seq = 0;
    std::uint32_t attempts = 0;  // by this leader
    std::optional<Attempt> last{};
};

struct WebhookStatus {
    std::uint64_t start_seq = 0;  // as in Webhook
    std::uint64_t cursor = 0;
    std::vector<FailedMessage> failed;  // and still being retried, oldest first
    std::optional<Timestamp> oldest_undelivered;
    std::optional<Attempt> last_attempt;
    bool is_blocked = false;
    bool lacks_secret = false;
    bool is_gone = false;
    std::optional<Timestamp> paused_until;
    // Since this node began to lead.
    std::uint64_t delivered = 0, failures = 0, given_up = 0;
};

using WebhookStatuses = std::map<WebhookId, WebhookStatus>;

}}  // namespace keyledger::http
