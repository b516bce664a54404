#include "http/notices/webhook_channel.hpp"

#include "http/notices/signature.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/random.hpp"
#include "projections/export/value_json.hpp"
#include "projections/indexes/notice_rows.hpp"
#include "replication/net/ledger_coroutines.hpp"

#include <boost/asio/co_spawn.hpp>
#include <spdlog/spdlog.h>

#include <chrono>
#include <exception>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

using std::chrono::steady_clock;

// A failover repeats the messages of at most so long.
constexpr std::chrono::seconds changes_stated_every{10};
// So that a new leader reads little again, and retention never removes the newest statement.
constexpr std::chrono::hours cursor_stated_every{1};

Deliveries deliveries_in_ledger(const History& history, const Webhook& webhook) {
    const DeliveriesStated stated = stated_deliveries(history.log(), webhook);
    std::map<std::uint64_t, Timestamp> aside;
    for (const std::uint64_t seq : stated.aside)
        if (const auto past = history.event(seq)) aside[seq] = past->event.envelope.time;
    return {stated.cursor, aside, steady_clock::now()};
}

}  // namespace

Parcel ping_for(const Webhook& webhook, const Digest& secret, Timestamp now) {
    Parcel ping{
        webhook.url, secret, "evt_" + ledger::to_text(mint_uuid7(now, system_random())), {}};
    JsonWriter writer(ping.body);
    writer.begin_object().field("type", "ping").field("timestamp", now).field("seq", nullptr);
    write_text_or_null(writer.key("workspace"), webhook.workspace);
    writer.key("data").begin_object().field("webhookId", ledger::to_text(webhook.id));
    writer.end_object().end_object();
    return ping;
}

WebhookChannel::WebhookChannel(const ChannelParts& parts, const Webhook& webhook)
    : parts_(parts), webhook_(webhook), deliveries_(deliveries_in_ledger(parts.history, webhook)) {}

void WebhookChannel::retry_now() {
    deliveries_.retry_now(steady_clock::now());
}

bool WebhookChannel::pump() {
    if (is_draining_ || !parts_.may_send()) return false;
    const auto all = parts_.tables.webhooks();
    const auto newest = all->find(webhook_.id);
    if (newest == all->end() || newest->second.start_seq != webhook_.start_seq) return false;
    if (newest->second.url != webhook_.url) retry_now();
    if (newest->second.revision != webhook_.revision) webhook_ = newest->second;

    const auto secret = secret_of(webhook_, *parts_.keys.load(), parts_.clock.now());
    if (!secret && !status_.lacks_secret)
        parts_.logger.error("webhook_secret_missing webhook={}", ledger::to_text(webhook_.id));
    status_.lacks_secret = !secret;
    if (secret) begin_retries(secret->bytes);
    return begin_new(secret ? std::optional(secret->bytes) : std::nullopt);
}

// Without a secret nothing is sent, since the receiver would refuse it; the cursor waits.
bool WebhookChannel::begin_new(const std::optional<Digest>& secret) {
    status_.oldest_undelivered.reset();
    while (deliveries_.takes_new()) {
        NoticeFeed::Step step = parts_.feed.next(webhook_, deliveries_.read());
        if (step.fault) parts_.on_fault(*step.fault);
        // Its settings have changed while the log was read: the next turn judges by the new ones.
        const auto all = parts_.tables.webhooks();
        const auto newest = all->find(webhook_.id);
        if (newest == all->end() || newest->second.revision != webhook_.revision) return false;
        if (!step.notice) {
            deliveries_.pass(step.read);
            return step.read < parts_.tables.applied() && !step.fault;
        }
        Notice& notice = *step.notice;
        if (!secret) {
            deliveries_.pass(notice.seq - 1);
            status_.oldest_undelivered = notice.time;
            return false;
        }
        deliveries_.begin(notice.seq, notice.time);
        send({webhook_.url, *secret, std::move(notice.id), std::move(notice.body)}, notice.seq);
    }
    return false;
}

void WebhookChannel::begin_retries(const Digest& secret) {
    while (const auto retry = deliveries_.take_retry(steady_clock::now())) {
        if (retry->is_ping) {
            send(ping_for(webhook_, secret, parts_.clock.now()), {});
        } else if (auto notice = notice_at(retry->seq, parts_.tables, parts_.history)) {
            send({webhook_.url, secret, std::move(notice->id), std::move(notice->body)},
                 retry->seq);
        } else {
            deliveries_.give_up(retry->seq);
        }
    }
    note_given_up();
}

void WebhookChannel::note_given_up() {
    for (const std::uint64_t seq : deliveries_.take_given_up()) {
        parts_.logger.warn("webhook_notice_given_up webhook={} seq={}",
                           ledger::to_text(webhook_.id), seq);
        unstated_given_up_.push_back(seq);
        status_.given_up += 1;
        has_changed_ = true;
    }
}

void WebhookChannel::send(Parcel parcel, std::optional<std::uint64_t> seq) {
    auto ended = [self = shared_from_this(), seq](const std::exception_ptr& thrown,
                                                  const Attempt& attempt) {
        rethrow(thrown);
        self->end(seq, attempt);
    };
    boost::asio::co_spawn(parts_.context, parts_.courier.send(std::move(parcel)), std::move(ended));
}

void WebhookChannel::end(std::optional<std::uint64_t> seq, const Attempt& attempt) {
    if (is_closed_) return;
    status_.last_attempt = attempt;
    if (seq) {
        const auto failed_before =
            deliveries_.undelivered().at(*seq).place != Deliveries::Message::Place::first_attempt;
        has_changed_ |= attempt.is_delivered() || !failed_before;
        deliveries_.end(*seq, attempt, steady_clock::now());
        ++(attempt.is_delivered() ? status_.delivered : status_.failures);
    } else {
        deliveries_.end_ping(attempt.is_delivered());
    }
    // Once when it begins, and once when it is over.
    if (!attempt.is_delivered() && !std::exchange(is_failing_, true))
        parts_.logger.warn("webhook_failing webhook={} error={} status={}",
                           ledger::to_text(webhook_.id), to_text(attempt.error), attempt.status);
    if (deliveries_.undelivered().empty() && std::exchange(is_failing_, false))
        parts_.logger.info("webhook_recovered webhook={}", ledger::to_text(webhook_.id));
    pump();
}

void WebhookChannel::state_progress(Urgency urgency) {
    const auto now = steady_clock::now();
    const bool may_repeat =
        urgency == Urgency::if_changed || !stated_at_ || now - *stated_at_ >= changes_stated_every;
    const bool is_old = now - stated_at_.value_or(opened_at_) >= cursor_stated_every;
    if (!(has_changed_ && may_repeat) && !is_old) return;
    DeliveriesStated stated{webhook_.id, webhook_.start_seq, deliveries_.cursor(),
                            deliveries_.aside(), std::exchange(unstated_given_up_, {})};
    has_changed_ = false;
    stated_at_ = now;
    parts_.state(std::move(stated));
}

WebhookStatus WebhookChannel::status() const {
    WebhookStatus status = status_;
    status.start_seq = webhook_.start_seq;
    status.cursor = deliveries_.cursor();
    status.is_blocked = deliveries_.is_blocked();
    const auto& undelivered = deliveries_.undelivered();
    if (!undelivered.empty()) status.oldest_undelivered = undelivered.begin()->second.happened_at;
    for (const auto& [seq, message] : undelivered)
        if (message.place != Deliveries::Message::Place::first_attempt)
            status.failed.push_back({seq, message.attempts, message.last});
    return status;
}

}}  // namespace keyledger::http
