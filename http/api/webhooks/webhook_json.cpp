#include "http/api/webhooks/webhook_json.hpp"

#include "http/notices/sealed_headers.hpp"
#include "http/notices/signature.hpp"
#include "projections/export/value_json.hpp"
#include "projections/indexes/notice_rows.hpp"
#include "projections/notices/notice.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

namespace keyledger { inline namespace http {

namespace {

WebhookStatus known_status(const Webhook& webhook, const WebhookSources& sources) {
    const auto live = sources.statuses.find(webhook.id);
    if (live != sources.statuses.end() && live->second.start_seq == webhook.start_seq)
        return live->second;
    const DeliveriesStated stated = stated_deliveries(sources.history.log(), webhook);
    WebhookStatus status;
    status.cursor = stated.cursor;
    status.is_gone = stated.is_gone;
    for (const std::uint64_t seq : stated.aside) status.failed.push_back({.seq = seq});
    if (stated.aside.empty()) return status;
    if (const auto oldest = sources.history.event(stated.aside.front()))
        status.oldest_undelivered = oldest->event.envelope.time;
    return status;
}

std::string_view state_name(const WebhookStatus& status) {
    if (status.lacks_secret) return "secret_missing";
    if (status.is_gone) return "gone";
    if (status.is_blocked) return "blocked";
    return status.failed.empty() ? "ok" : "retrying";
}

void write_attempt(JsonWriter& writer, const std::optional<Attempt>& attempt) {
    if (!attempt) {
        writer.value(nullptr);
        return;
    }
    write_attempt_members(writer.begin_object(), *attempt);
    writer.end_object();
}

void write_header_names(JsonWriter& writer, const Webhook& webhook, const HeldKeys& keys) {
    const auto headers = opened_headers(webhook, keys);
    if (!headers) {
        writer.value(nullptr);
        return;
    }
    writer.begin_array();
    for (const HttpHeader& header : *headers) writer.value(header.name);
    writer.end_array();
}

// The last three are null if a retention rule has removed the event.
void write_message_members(JsonWriter& writer, std::uint64_t seq, const WebhookSources& sources) {
    const std::optional<Notice> notice = notice_at(seq, sources.tables, sources.history);
    writer.field("seq", seq);
    write_text_or_null(writer.key("id"), notice ? notice->id : "");
    write_text_or_null(writer.key("type"), notice ? ledger::to_text(notice->type) : "");
    const bool has_key = notice && notice->key != KeyId{};
    write_text_or_null(writer.key("keyId"), has_key ? ledger::to_text(notice->key) : "");
}

}  // namespace

void write_shown_webhook(JsonWriter& writer, const Webhook& webhook,
                         const WebhookSources& sources) {
    const WebhookStatus status = known_status(webhook, sources);
    const auto secret = secret_of(webhook, sources.keys, sources.now);
    const auto older = older_secret_of(webhook, sources.keys, sources.now);
    const auto behind = std::chrono::floor<std::chrono::seconds>(
        sources.now - status.oldest_undelivered.value_or(sources.now));
    writer.field("id", ledger::to_text(webhook.id)).field("url", origin_of_url(webhook.url));
    if (!webhook.name.empty()) writer.field("name", webhook.name);
    write_text_or_null(writer.key("workspace"), webhook.workspace);
    write_texts(writer.key("types"), notice_type_names(webhook.types));
    write_header_names(writer.key("headerNames"), webhook, sources.keys);
    if (webhook.secret_id != 0) writer.field("secretId", std::to_string(webhook.secret_id));
    writer.field("revision", webhook.revision)
        .field("createdAt", webhook.created_at)
        .field("changedAt", webhook.changed_at)
        .field("secretExpiresAt", secret ? secret->expires_at : std::nullopt)
        .field("olderSecretValidUntil", older ? older->expires_at : std::nullopt)
        .field("state", state_name(status))
        .field("pausedUntil", status.paused_until)
        .field("cursor", status.cursor)
        .field("behindSeconds", std::max<std::int64_t>(behind.count(), 0));
    write_attempt(writer.key("lastAttempt"), status.last_attempt);
    writer.key("aside").begin_array();
    for (const FailedMessage& failed : status.failed) {
        write_message_members(writer.begin_object(), failed.seq, sources);
        writer.field("attempts", failed.attempts);
        write_attempt(writer.key("lastAttempt"), failed.last);
        writer.end_object();
    }
    writer.end_array().key("givenUp").begin_array();
    for (const auto seq : given_up_notices(sources.history.log(), webhook, given_up_shown_max)) {
        write_message_members(writer.begin_object(), seq, sources);
        writer.end_object();
    }
    writer.end_array();
}

void write_attempt_members(JsonWriter& writer, const Attempt& attempt) {
    writer.field("delivered", attempt.is_delivered())
        .field("status", attempt.status != 0 ? std::optional(attempt.status) : std::nullopt);
    write_text_or_null(writer.key("error"), to_text(attempt.error));
    write_text_or_null(writer.key("cause"), attempt.cause);
    writer.field("ms", attempt.took.count()).field("time", attempt.time);
}

}}  // namespace keyledger::http
