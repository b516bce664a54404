#include "http/api/webhooks/webhook_handlers.hpp"

#include "http/api/webhooks/webhook_body.hpp"
#include "http/client/webhook_url.hpp"
#include "http/door/paging.hpp"
#include "http/notices/sealed_headers.hpp"
#include "http/notices/signature.hpp"
#include "http/notices/webhook_sender.hpp"
#include "http/notices/webhook_status.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/export/value_json.hpp"
#include "projections/history/history.hpp"
#include "projections/indexes/notice_rows.hpp"
#include "projections/notices/notice.hpp"
#include "projections/tables/tables.hpp"
#include "replication/commit/log_keys.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::size_t tests_per_minute = 10;
// Comparisons could be used to guess a receiver's password.
constexpr std::size_t mismatches_per_minute = 30;

constexpr std::size_t given_up_shown_max = 100;

struct WebhookSources {
    const Tables& tables;
    const History& history;
    const WebhookStatuses& statuses;  // where it lacks one, the ledger's last statement is shown
    const HeldKeys& keys;
    Timestamp now;
};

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

void write_attempt_members(JsonWriter& writer, const Attempt& attempt) {
    writer.field("delivered", attempt.is_delivered())
        .field("status", attempt.status != 0 ? std::optional(attempt.status) : std::nullopt);
    write_text_or_null(writer.key("error"), to_text(attempt.error));
    write_text_or_null(writer.key("cause"), attempt.cause);
    writer.field("ms", attempt.took.count()).field("time", attempt.time);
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

// The members of its object. Reads an event for each message that has failed: not for an HTTP
// thread.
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

// Fails with 429 if `id` has used up its limit of the last minute.
OrProblem<void> admit_this_minute(auto& recent, const auto& id, std::size_t limit, bool counts) {
    const auto now = std::chrono::steady_clock::now();
    const auto counted_from = now - std::chrono::minutes(1);
    std::erase_if(recent, [&](const auto& one) {
        return one.second.empty() || one.second.back() <= counted_from;
    });
    auto& times = recent[id];
    while (!times.empty() && times.front() <= counted_from) times.pop_front();
    if (times.size() < limit) {
        if (counts) times.push_back(now);
        return {};
    }
    const auto wait = std::chrono::ceil<std::chrono::seconds>(times.front() - counted_from);
    return RetryLater{ApiError::too_many_requests, wait};
}

// The digest is keyed, so the time that a comparison takes reveals no part of a secret. It ignores
// how the URL's origin is spelled, and the order of the headers.
Digest receiver_digest(const SignerKey& key, std::string_view url,
                       const std::vector<HttpHeader>& headers = {}) {
    const WebhookUrl parts = parse_webhook_url(url).value_or(WebhookUrl{});
    std::set<std::string> lines;
    for (const HttpHeader& header : headers) lines.insert(header.name + ":" + header.value);
    std::string text = std::string(parts.has_tls() ? "https " : "http ") + parts.server.host + " " +
                       std::to_string(parts.port) + parts.target;
    for (const std::string& line : lines) text += "\n" + line;
    return key.derive("webhook receiver:" + text);
}

PlainHttp plain_http_for(const WebhookSender& sender) {
    return sender.has_allowed_networks() ? PlainHttp::allowed : PlainHttp::refused;
}

std::uint64_t new_secret_id(Random& random) {
    Digest bytes{};
    random.fill(bytes);
    return load_u64(ledger::view_of(bytes)) | 1U;  // 0 is the first secret's
}

}  // namespace

OrProblem<void> WebhookHandlers::has_sender() const {
    if (!sender_) return ApiError::unavailable;
    return {};
}

Result<std::shared_ptr<const HeldKeys>, ApiError> WebhookHandlers::signing_keys() const {
    auto keys = sender_->keys().load();
    if (!keys->signing) return ApiError::unavailable;
    return keys;
}

Result<Webhook> WebhookHandlers::webhook_in_path(const Exchange& exchange,
                                                 const Caller& caller) const {
    const std::optional<WebhookId> id = parse_webhook_id(exchange.captures.front());
    const auto all = door_.tables().webhooks();
    const auto found = id ? all->find(*id) : all->end();
    if (found != all->end() && !is_bound_elsewhere(caller, found->second.workspace))
        return found->second;
    return Rejection{Refusal::webhook_not_found};
}

OrProblem<void> WebhookHandlers::can_change(const Exchange& exchange, const Caller& caller) const {
    TRY(has_sender());
    TRY(webhook_in_path(exchange, caller));
    return {};
}

void WebhookHandlers::write_members(JsonWriter& writer, const Webhook& webhook) const {
    const auto statuses = sender_ ? sender_->statuses() : std::make_shared<const WebhookStatuses>();
    const auto keys = sender_ ? sender_->keys().load() : std::make_shared<const HeldKeys>();
    write_shown_webhook(writer, webhook,
                        {door_.tables(), door_.history(), *statuses, *keys, door_.now()});
}

asio::awaitable<Handled> WebhookHandlers::answer_webhook(Exchange& exchange, int status,
                                                         WebhookId id, const WebhookSet* issued) {
    const auto all = door_.tables().webhooks();
    const auto found = all->find(id);
    if (found == all->end()) co_return Rejection{Refusal::webhook_not_found};
    const Webhook& webhook = found->second;
    std::string body;
    JsonWriter writer(body);
    const auto write = [&] { write_members(writer.begin_object(), webhook); };
    co_await door_.history_thread().once(write);
    if (issued) {
        const auto derived = secret_of(webhook, *sender_->keys().load(), door_.now());
        // A repeated request must not reveal a secret that has replaced its own.
        const bool is_shown = derived && issued->secret_id == webhook.secret_id;
        writer.field("secret", is_shown ? std::optional(to_text(*derived)) : std::nullopt);
    }
    if (status == 201)
        append_header(exchange.response.headers, "Location", "/v1/webhooks/" + ledger::to_text(id));
    writer.end_object();
    append_header(exchange.response.headers, "ETag", etag_of(webhook.revision));
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    co_return answer_json(exchange, status, std::move(body));
}

ChangeOrProblem WebhookHandlers::create(Exchange& exchange, const Caller& caller) {
    WebhookBody body = TRY(parse_new_webhook(exchange.request.body, plain_http_for(*sender_)));
    const auto keys = TRY(signing_keys());
    WebhookSet set;
    set.webhook.uuid = mint_uuid7(door_.now(), door_.random());
    set.of_workspace = body.workspace.value_or(caller.authority.bound_workspace.value_or(""));
    set.url = url_with_headers(set.webhook, body.url.value_or(""),
                               body.headers.value_or(std::vector<HttpHeader>()),
                               keys->signing->current, door_.random());
    set.name = body.name.value_or("");
    set.types = body.types.value_or(key_notice_types);
    set.log_key = keys->signing->current.verifier().key_id();
    const auto answer = [this, &exchange](const Receipt& receipt) {
        return answer_with_secret(exchange, 201, receipt.first_seq);
    };
    return AdminChange{.command = CreateWebhook{std::move(set)},
                       .remarks = std::move(body.remarks),
                       .answer = answer};
}

asio::awaitable<Handled> WebhookHandlers::answer_with_secret(Exchange& exchange, int status,
                                                             std::uint64_t seq) {
    // The event has the id, of a repeated request too.
    const std::optional<PastEvent> made = door_.history().event(seq);
    const auto* const stated = made ? get_if<WebhookSet>(&made->event.body) : nullptr;
    if (!stated) co_return ApiError::internal;
    co_return co_await answer_webhook(exchange, status, stated->webhook, stated);
}

asio::awaitable<Handled> WebhookHandlers::list(Exchange& exchange, const Caller& caller) {
    const auto all = door_.tables().webhooks();
    ListWriter list;
    auto next = all->begin();
    const auto write_next = [&] {
        if (next == all->end()) return false;
        const Webhook& webhook = next++->second;
        if (is_bound_elsewhere(caller, webhook.workspace)) return true;
        write_members(list.items().begin_object(), webhook);
        list.items().end_object();
        return true;
    };
    co_await door_.history_thread().run(write_next);
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    co_return answer_json(exchange, 200, list.finish());
}

asio::awaitable<Handled> WebhookHandlers::show(Exchange& exchange, const Caller& caller) {
    const Result<Webhook> webhook = webhook_in_path(exchange, caller);
    if (!webhook) co_return webhook.error();
    co_return co_await answer_webhook(exchange, 200, webhook->id);
}

ChangeOrProblem WebhookHandlers::change(Exchange& exchange, const Caller& caller) {
    const Webhook webhook = TRY(webhook_in_path(exchange, caller));
    WebhookBody body = TRY(parse_webhook_patch(exchange.request.body, webhook,
                                               door_.tables().applied(), plain_http_for(*sender_)));
    ChangeWebhook changes{webhook.id, body.url, body.types, body.after};
    changes.name = body.name;
    if (body.headers) {
        const auto keys = TRY(signing_keys());
        const std::string url = body.url.value_or(std::string(without_headers(webhook.url)));
        changes.url = url_with_headers(webhook.id, url, *body.headers, keys->signing->current,
                                       door_.random());
        if (!body.url) changes.url_before = webhook.url;
    }
    const auto answer = [this, &exchange, id = webhook.id](const Receipt&) {
        return answer_webhook(exchange, 200, id);
    };
    return AdminChange{.command = std::move(changes),
                       .remarks = std::move(body.remarks),
                       .revision = body.revision,
                       .current_revision = webhook.revision,
                       .answer = answer};
}

ChangeOrProblem WebhookHandlers::rotate(Exchange& exchange, const Caller& caller) {
    const Webhook webhook = TRY(webhook_in_path(exchange, caller));
    RotateBody body = TRY(parse_webhook_rotation(exchange.request.body));
    const auto keys = TRY(signing_keys());
    const SignerKey& key = keys->signing->current;
    ChangeWebhook changes;
    changes.webhook = webhook.id;
    changes.secret = {key.verifier().key_id(), new_secret_id(door_.random()), body.grace};
    // The headers move to a new signing key together with the secret.
    const auto headers = opened_headers(webhook, *keys);
    if (headers && webhook.log_key != key.verifier().key_id()) {
        changes.url = url_with_headers(webhook.id, without_headers(webhook.url), *headers, key,
                                       door_.random());
        changes.url_before = webhook.url;
    }
    const auto answer = [this, &exchange](const Receipt& receipt) {
        return answer_with_secret(exchange, 200, receipt.first_seq);
    };
    return AdminChange{.command = std::move(changes),
                       .remarks = std::move(body.remarks),
                       .current_revision = webhook.revision,
                       .answer = answer};
}

// Whether it exists is left to the ledger: a repeated request is answered like the first.
ChangeOrProblem WebhookHandlers::remove(Exchange& exchange) {
    Remarks remarks = TRY(parse_remarks(exchange.request.body));
    const WebhookId id = parse_webhook_id(exchange.captures.front()).value_or(WebhookId{});
    AdminChange change{.command = RemoveWebhook{id}, .remarks = std::move(remarks)};
    const auto all = door_.tables().webhooks();
    if (all->contains(id)) change.current_revision = all->at(id).revision;
    return change;
}

asio::awaitable<Handled> WebhookHandlers::test(Exchange& exchange, const Caller& caller) {
    Result<Webhook> webhook = webhook_in_path(exchange, caller);
    if (!webhook) co_return webhook.error();
    {
        const std::scoped_lock lock(mutex_);
        const auto admitted =
            admit_this_minute(tests_, caller.authority.admin_key(), tests_per_minute, true);
        if (!admitted) co_return admitted.error();
    }
    Webhook tested = std::move(*webhook);
    const std::optional<Attempt> attempt = co_await sender_->test(std::move(tested));
    if (!attempt) co_return ApiError::unavailable;
    std::string body;
    JsonWriter writer(body);
    write_attempt_members(writer.begin_object(), *attempt);
    writer.end_object();
    co_return answer_json(exchange, 200, std::move(body));
}

Handled WebhookHandlers::compare(Exchange& exchange, const Caller& caller) {
    const WebhookBody body =
        TRY(parse_new_webhook(exchange.request.body, plain_http_for(*sender_)));
    const auto keys = TRY(signing_keys());
    const auto all = door_.tables().webhooks();
    const Webhook* const webhook = webhook_named(*all, body.name.value_or(""));
    bool is_same_url = false, is_same = false;
    if (webhook) {
        if (is_bound_elsewhere(caller, webhook->workspace))
            return Rejection{Refusal::webhook_name_taken, "/name", {webhook->name}};
        const SignerKey& key = keys->signing->current;
        const std::string_view url = without_headers(webhook->url);
        const auto stored = opened_headers(*webhook, *keys);
        is_same_url = receiver_digest(key, url) == receiver_digest(key, *body.url);
        is_same = is_same_url;
        if (body.headers)
            is_same = stored && receiver_digest(key, url, *stored) ==
                                    receiver_digest(key, *body.url, *body.headers);
        const std::scoped_lock lock(mutex_);
        TRY(admit_this_minute(mismatches_, webhook->id, mismatches_per_minute, !is_same));
    }
    std::string answer;
    JsonWriter writer(answer);
    writer.begin_object().field("sameUrl", is_same_url).field("same", is_same).end_object();
    return answer_json(exchange, 200, std::move(answer));
}

}}  // namespace keyledger::http
