#pragma once
// Sends the notices of one webhook, and records in the ledger how far it has come.

#include "http/notices/courier.hpp"
#include "http/notices/deliveries.hpp"
#include "http/notices/webhook_status.hpp"
#include "projections/notices/notice_feed.hpp"
#include "replication/commit/log_keys.hpp"

#include <boost/asio/io_context.hpp>
#include <spdlog/fwd.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

// How long a webhook waits before it reads a damaged block again. Each try logs an error.
inline constexpr Duration webhook_reread_after{10'000};

// What all channels of a node use. All of it outlives them.
struct ChannelParts {
    boost::asio::io_context& context;
    const Tables& tables;
    const History& history;
    NoticeFeed& feed;
    Courier& courier;
    const LogKeys& keys;
    const Clock& clock;
    spdlog::logger& logger;
    // Whether this node leads and holds its lease. Asked before each attempt.
    std::function<bool()> may_send;
    // Proposes the event. Nobody waits for it: a statement that is lost only causes repeats.
    std::function<void(DeliveriesStated)> state;
    std::function<void(const LogFault&)> on_fault;
};

// Lives on the sender's thread, from where the ledger says that the webhook stands until this node
// stops leading or the webhook is restarted. Attempts that are under way keep it alive.
class WebhookChannel : public std::enable_shared_from_this<WebhookChannel> {
public:
    WebhookChannel(const ChannelParts& parts, const Webhook& webhook);

    const Webhook& webhook() const { return webhook_; }

    // Begins what is due. True if it has more of the log to read at once.
    bool pump();
    void retry_now();

    // Nothing more is begun; what is under way still counts.
    void drain() { is_draining_ = true; }
    bool is_idle() const { return deliveries_.under_way() == 0; }
    // What comes of attempts under way is ignored.
    void close() { is_draining_ = is_closed_ = true; }

    enum class Urgency : std::uint8_t { if_due, if_changed };
    void state_progress(Urgency urgency);
    WebhookStatus status() const;

private:
    // Takes on the webhook's newest settings. False if it was removed or restarted.
    bool follow_settings();
    // Looks for the lane's next notice, unless one is waiting. True if there is more to read.
    bool read_ahead(NoticeLane lane);
    void begin_new(const WebhookCredentials& credentials);
    void begin_retries(const WebhookCredentials& credentials);
    // Without a seq it is a ping.
    void send(Parcel parcel, std::optional<std::uint64_t> seq);
    void end(std::optional<std::uint64_t> seq, const Attempt& attempt);
    void note_given_up();

    const ChannelParts& parts_;
    Webhook webhook_;
    Deliveries deliveries_;
    PerLane<std::optional<Notice>> waiting_;
    PerLane<Deliveries::Time> reread_at_{};  // after a read has failed
    WebhookStatus status_;                   // what `deliveries_` doesn't know
    bool is_draining_ = false, is_closed_ = false;
    bool is_failing_ = false;  // and the log has said so

    std::optional<Deliveries::Time> stated_at_;
    Deliveries::Time opened_at_ = std::chrono::steady_clock::now();
    bool has_changed_ = false;
    bool is_stated_gone_ = deliveries_.is_gone();
    std::vector<std::uint64_t> unstated_given_up_;
};

// A message of type `ping`, with a new id.
Parcel ping_for(const Webhook& webhook, const WebhookCredentials& credentials, Timestamp now);

}}  // namespace keyledger::http
