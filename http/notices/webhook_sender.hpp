#pragma once
// Sends the notices of all webhooks while this node leads, on a thread of its own.

#include "http/notices/webhook_channel.hpp"
#include "ledger/base/shared_value.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

namespace keyledger { inline namespace http {

struct SenderSettings {
    CallRules rules;
    bool is_trial_copy = false;
    std::string authority;  // a PEM file, trusted beside the system's certificates; may be empty
    // Both are asked on the sender's thread. A leader whose lease has lapsed pauses.
    std::function<bool()> leads, is_current;
    std::function<void(const LogFault&)> on_fault;  // must not return
};

// All arguments outlive it.
class WebhookSender {
public:
    WebhookSender(const Tables& tables, const History& history, Sequencer& sequencer,
                  const LogKeys& keys, const Clock& clock, spdlog::logger& logger,
                  SenderSettings settings);

    // Empty, or what is wrong with the settings.
    std::string prepare();
    // After `prepare` has succeeded. `stop` must follow.
    void start();
    // Gives attempts under way a moment to end, and states how far each webhook has come, so that a
    // restart repeats nothing. Before this node hands over its leadership.
    void stop();

    // Empty unless this node leads. Any thread.
    std::shared_ptr<const WebhookStatuses> statuses() const { return statuses_.load(); }

    // Sends a ping now; if it gets through, what is aside is retried. Nothing if the sender has
    // stopped. Any thread; resumes on the caller's.
    boost::asio::awaitable<std::optional<Attempt>> test(Webhook webhook);

    const LogKeys& keys() const { return keys_; }
    bool has_allowed_networks() const { return !settings_.rules.allowed_networks.empty(); }

private:
    boost::asio::awaitable<void> run();
    boost::asio::awaitable<void> wind_down();
    boost::asio::awaitable<std::optional<Attempt>> ping(Webhook webhook);
    bool tend_channels();
    void follow_webhooks();
    void state(DeliveriesStated deliveries);

    const Tables& tables_;
    const History& history_;
    Sequencer& sequencer_;
    const LogKeys& keys_;
    const Clock& clock_;
    spdlog::logger& logger_;
    const SenderSettings settings_;
    SharedValue<WebhookStatuses> statuses_{std::make_shared<const WebhookStatuses>()};

    // The thread's own, once it runs.
    boost::asio::io_context context_{1};
    boost::asio::steady_timer pause_{context_};
    std::unique_ptr<Connector> connector_;
    std::unique_ptr<Courier> courier_;
    std::unique_ptr<NoticeFeed> feed_;
    std::unique_ptr<ChannelParts> parts_;
    std::map<WebhookId, std::shared_ptr<WebhookChannel>> channels_;
    std::map<WebhookId, Deliveries::Time> reopen_at_;  // of those whose progress can't be read
    // Shared with the sequencer's answers, which may come after the sender is gone.
    const std::shared_ptr<std::atomic<std::size_t>> statements_under_way_ =
        std::make_shared<std::atomic<std::size_t>>(0);
    bool is_ending_ = false;

    std::mutex mutex_;
    bool takes_tests_ = false;  // guarded by mutex_
    std::thread thread_;
};

}}  // namespace keyledger::http
