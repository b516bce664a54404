#pragma once
// A webhook as the API shows it.

#include "http/notices/webhook_status.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/log_keys.hpp"

#include <cstddef>

namespace keyledger { inline namespace http {

inline constexpr std::size_t given_up_shown_max = 100;

struct WebhookSources {
    const Tables& tables;
    const History& history;
    const WebhookStatuses& statuses;  // where it lacks one, the ledger's last statement is shown
    const HeldKeys& keys;
    Timestamp now;
};

// The members of its object. Reads an event for each message that has failed: not for an HTTP
// thread.
void write_shown_webhook(JsonWriter& writer, const Webhook& webhook, const WebhookSources& sources);

void write_attempt_members(JsonWriter& writer, const Attempt& attempt);

}}  // namespace keyledger::http
