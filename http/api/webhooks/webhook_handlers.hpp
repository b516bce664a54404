#pragma once
// Webhooks over HTTP.

#include "http/door/admin_change.hpp"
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

    ChangeOrProblem create(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<Handled> list(Exchange& exchange, const Caller& caller);
    boost::asio::awaitable<Handled> show(Exchange& exchange, const Caller& caller);
    ChangeOrProblem change(Exchange& exchange, const Caller& caller);
    ChangeOrProblem rotate(Exchange& exchange, const Caller& caller);
    ChangeOrProblem remove(Exchange& exchange);
    boost::asio::awaitable<Handled> test(Exchange& exchange, const Caller& caller);
    // Says whether the webhook of a name has the given URL and headers, which are never shown.
    Handled compare(Exchange& exchange, const Caller& caller);

    // Guards of routes. Both return 503 without a sender, and the second 404 without the webhook.
    OrProblem<void> has_sender() const;
    OrProblem<void> can_change(const Exchange& exchange, const Caller& caller) const;

private:
    Result<Webhook> webhook_in_path(const Exchange& exchange, const Caller& caller) const;
    // Fails if this node has no signing key.
    Result<std::shared_ptr<const HeldKeys>, ApiError> signing_keys() const;
    // With `issued`, the response has the secret that this event set.
    boost::asio::awaitable<Handled> answer_webhook(Exchange& exchange, int status, WebhookId id,
                                                   const WebhookSet* issued = nullptr);
    boost::asio::awaitable<Handled> answer_with_secret(Exchange& exchange, int status,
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
