#pragma once
// Webhooks over HTTP.

#include "http/door/admin_door.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/webhook.hpp"
#include "replication/commit/log_keys.hpp"

#include <chrono>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

class WebhookSender;

// One for all HTTP threads.
class WebhookHandlers {
public:
    explicit WebhookHandlers(AdminDoor& door) : door_(door) {}

    // Before the server starts; it outlives the server's threads. Without one, as in quarantine,
    // webhooks can only be read.
    void set_sender(WebhookSender& sender) { sender_ = &sender; }

    boost::asio::awaitable<void> create(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<void> list(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<void> show(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<void> change(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<void> rotate(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<void> remove(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<void> test(Exchange& exchange, const Caller& caller);
    // Says whether the webhook of a name has the given URL and headers, which are never shown.
    void compare(Exchange& exchange, const Caller& caller);

private:
    // Answers 503 if there is none.
    bool has_sender(Exchange& exchange) const;
    // Nothing, and 404 is answered, if the caller can't see it.
    std::optional<Webhook> webhook_in_path(Exchange& exchange, const Caller& caller) const;
    // Null, and 503 is answered, if this node has no signing key.
    std::shared_ptr<const HeldKeys> signing_keys(Exchange& exchange) const;
    // With `issued`, the response has the secret that this event set.
    boost::asio::awaitable<void> answer_webhook(Exchange& exchange, int status, WebhookId id,
                                                const WebhookSet* issued = nullptr);
    boost::asio::awaitable<void> answer_with_secret(Exchange& exchange, int status,
                                                    std::uint64_t seq);
    void write_members(JsonWriter& writer, const Webhook& webhook) const;

    AdminDoor& door_;
    WebhookSender* sender_ = nullptr;

    std::mutex mutex_;
    // Both are guarded by mutex_, and hold the times of the last minute.
    std::map<KeyId, std::deque<std::chrono::steady_clock::time_point>> tests_;
    std::map<WebhookId, std::deque<std::chrono::steady_clock::time_point>> mismatches_;
};

}}  // namespace keyledger::http
