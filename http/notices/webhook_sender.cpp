#include "http/notices/webhook_sender.hpp"

#include "http/notices/signature.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/log/read_watch.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/run_on.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// The log is polled, so that no commit has to wake this thread.
constexpr Duration polled_every{50}, idle_polled_every{200};
constexpr Duration drained_for{2000}, last_statement_wait{1000}, drain_polled_every{5};

}  // namespace

WebhookSender::WebhookSender(const Tables& tables, const History& history, Sequencer& sequencer,
                             const LogKeys& keys, const Clock& clock, spdlog::logger& logger,
                             SenderSettings settings)
    : tables_(tables),
      history_(history),
      sequencer_(sequencer),
      keys_(keys),
      clock_(clock),
      logger_(logger),
      settings_(std::move(settings)) {}

std::string WebhookSender::prepare() {
    auto connector = make_system_connector({"notices.ca", settings_.authority});
    if (!connector) return connector.error();
    connector_ = std::move(*connector);
    courier_ =
        std::make_unique<Courier>(*connector_, clock_, settings_.rules, settings_.is_trial_copy);
    feed_ = std::make_unique<NoticeFeed>(tables_, history_);
    parts_ = std::make_unique<ChannelParts>(
        ChannelParts{.context = context_,
                     .tables = tables_,
                     .history = history_,
                     .feed = *feed_,
                     .courier = *courier_,
                     .keys = keys_,
                     .clock = clock_,
                     .logger = logger_,
                     .may_send = [this] { return settings_.leads() && settings_.is_current(); },
                     .state = [this](DeliveriesStated stated) { state(std::move(stated)); },
                     .on_fault = settings_.on_fault});
    return {};
}

void WebhookSender::start() {
    asio::co_spawn(context_, run(), rethrow);
    thread_ = std::thread([this] {
        begin_thread("webhooks", Pace::busy);
        try {
            context_.run();
        } catch (const std::exception& error) {
            settings_.on_fault({std::string("the webhooks thread: ") + error.what()});
        }
    });
    const std::scoped_lock lock(mutex_);
    takes_tests_ = true;
}

void WebhookSender::stop() {
    if (!thread_.joinable()) return;
    {
        const std::scoped_lock lock(mutex_);
        takes_tests_ = false;
    }
    asio::post(context_, [this] {
        is_ending_ = true;
        pause_.cancel();
    });
    thread_.join();
}

asio::awaitable<void> WebhookSender::run() {
    while (!is_ending_) {
        const bool has_more = tend_channels();
        const Duration pause = channels_.empty() ? idle_polled_every : polled_every;
        pause_.expires_after(has_more ? Duration{} : pause);
        co_await pause_.async_wait(as_tuple);
    }
    co_await wind_down();
}

bool WebhookSender::tend_channels() {
    follow_webhooks();
    bool has_more = false;
    auto statuses = std::make_shared<WebhookStatuses>();
    for (const auto& [id, channel] : channels_) {
        has_more |= channel->pump();
        if (parts_->may_send()) channel->state_progress(WebhookChannel::Urgency::if_due);
        (*statuses)[id] = channel->status();
    }
    statuses_.store(std::move(statuses));
    return has_more;
}

void WebhookSender::follow_webhooks() {
    const bool leads = settings_.leads();
    // With its lease, a new leader has applied the last statements of the one before.
    const bool may_open = leads && settings_.is_current();
    const auto webhooks = tables_.webhooks();
    std::erase_if(channels_, [&](const auto& open) {
        const auto found = webhooks->find(open.first);
        const bool stays = leads && found != webhooks->end() &&
                           found->second.start_seq == open.second->webhook().start_seq;
        if (!stays) open.second->close();
        return !stays;
    });
    if (!may_open) return;
    const auto now = std::chrono::steady_clock::now();
    std::erase_if(reopen_at_, [now](const auto& one) { return one.second <= now; });
    for (const auto& [id, webhook] : *webhooks) {
        if (channels_.contains(id) || reopen_at_.contains(id)) continue;
        const ReadWatch reads;
        auto channel = std::make_shared<WebhookChannel>(*parts_, webhook);
        // Its next statement would drop the messages that were set aside, or rewind the cursor.
        if (reads.has_failed())
            reopen_at_[id] = now + webhook_reread_after;
        else
            channels_[id] = std::move(channel);
    }
}

asio::awaitable<void> WebhookSender::wind_down() {
    for (const auto& open : channels_) open.second->drain();
    const auto is_idle = [](const auto& open) { return open.second->is_idle(); };
    auto deadline = std::chrono::steady_clock::now() + drained_for;
    while (!std::ranges::all_of(channels_, is_idle) &&
           std::chrono::steady_clock::now() < deadline) {
        pause_.expires_after(drain_polled_every);
        co_await pause_.async_wait(as_tuple);
    }
    for (const auto& open : channels_) {
        open.second->state_progress(WebhookChannel::Urgency::if_changed);
        open.second->close();
    }
    courier_->cancel();
    deadline = std::chrono::steady_clock::now() + last_statement_wait;
    while (statements_under_way_->load() > 0 && std::chrono::steady_clock::now() < deadline) {
        pause_.expires_after(drain_polled_every);
        co_await pause_.async_wait(as_tuple);
    }
    channels_.clear();
    statuses_.store(std::make_shared<const WebhookStatuses>());
}

// Refused if this node no longer leads: it must not overwrite what the next leader states.
void WebhookSender::state(DeliveriesStated deliveries) {
    Submission submission;
    submission.command = StateDeliveries{std::move(deliveries)};
    statements_under_way_->fetch_add(1);
    sequencer_.submit_for_other(
        std::move(submission),
        [count = statements_under_way_](const Submitted&) { count->fetch_sub(1); });
}

asio::awaitable<std::optional<Attempt>> WebhookSender::test(Webhook webhook) {
    using Tested = std::optional<Attempt>;
    return await_reply<Tested>([this, webhook = std::move(webhook)](Reply<Tested> reply) mutable {
        const std::scoped_lock lock(mutex_);
        if (!takes_tests_) return reply(std::nullopt);
        spawn_for_reply(context_.get_executor(), ping(std::move(webhook)), std::move(reply));
    });
}

asio::awaitable<std::optional<Attempt>> WebhookSender::ping(Webhook webhook) {
    const Timestamp now = clock_.now();
    const auto credentials = credentials_for(webhook, *keys_.load(), now);
    Attempt attempt{SendError::secret_missing, 0, now, {}};
    if (!credentials) co_return attempt;
    Parcel parcel = ping_for(webhook, *credentials, now);
    attempt = co_await courier_->send(std::move(parcel));
    // A node that has just begun to lead may not have opened the channel yet.
    if (!is_ending_) follow_webhooks();
    const auto open = channels_.find(webhook.id);
    if (attempt.is_delivered() && open != channels_.end()) open->second->retry_now();
    co_return attempt;
}

}}  // namespace keyledger::http
