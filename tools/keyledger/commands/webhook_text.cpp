#include "tools/keyledger/commands/webhook_text.hpp"

#include "http/notices/attempt.hpp"
#include "http/reports/event_detail.hpp"
#include "http/text/json_build.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace tools {

namespace {

struct KnownFault {
    std::string_view error, what, advice;
};

constexpr KnownFault known_delivery_faults[] = {
    {"address_not_allowed", "the server may not call the receiver's address",
     "add a private network to the setting notices.allowed_networks on every voter, and restart "
     "it; http:// needs that for public addresses too. Link-local and cloud metadata addresses, "
     "and the cluster's own ports, are always refused"},
    {"name_not_resolved", "the server can't resolve the receiver's host name",
     "check the spelling of the URL, and DNS on the server's machine"},
    {"connection_failed", "the server can't connect to the receiver, or the connection broke",
     "check that the receiver is running on that port, and that firewalls let every voter reach "
     "it"},
    {"tls_failed", "the TLS handshake with the receiver failed",
     "check that the port speaks HTTPS, and that the certificate is valid for the host name and "
     "comes with its chain; for a private CA, set notices.ca"},
    {"timeout", "the receiver did not accept the connection within 5 s, or answer within 15 s",
     "check the firewalls in between; a receiver should answer first, and do slow work afterwards"},
    {"invalid_response", "the receiver's answer is not valid HTTP",
     "check the scheme and port of the URL"},
    {"secret_missing", "the leader lacks the signing key that the webhook's secret is derived from",
     "run `keyledger webhooks rotate`, give the receiver the new secret, and set the headers again "
     "if it had any. After `restore --trial` or `--origin` this is intended"},
    {"proxy_failed", "the server can't reach the receiver through the proxy",
     "check notices.proxy; 407 means wrong notices.proxy_credentials, and a proxy that allows only "
     "certain names needs notices.proxy_by_name"},
};

std::string status_advice(std::uint64_t status) {
    if (status / 100 == 3)
        return "redirects are not followed: set the final URL with `keyledger webhooks update "
               "--to`";
    if (status == 400 || status == 401 || status == 403)
        return "check that the receiver has this webhook's secret, verifies the raw body, and has "
               "the right time; and whether it needs headers or Basic credentials";
    if (status == 410)
        return "410 makes the server back off; any 2xx or a new URL resumes delivery";
    if (status == 429)
        return "the receiver limits its rate; notices wait as long as it asks, up to an hour";
    if (status == 404 || status == 405)
        return "check the path of the URL, and that it accepts POST";
    return "only 2xx counts as delivered: see the receiver's log";
}

std::string cause_suffix(const JsonValue& attempt) {
    return text_at(attempt, "cause").empty() ? "" : ": " + cell_text(attempt.find("cause"));
}

std::string behind_cell(const JsonValue& webhook) {
    const std::chrono::seconds behind = behind_of(webhook);
    return behind.count() == 0 ? "-" : length_text(behind);
}

std::string aside_cell(const JsonValue& webhook) {
    return std::to_string(items_at(webhook, "aside").size());
}

std::string workspace_cell(const JsonValue& webhook) {
    const std::string workspace = text_at(webhook, "workspace");
    return workspace.empty() ? "(all)" : workspace;
}

std::string last_attempt_cell(const JsonValue& value) {
    const JsonValue* const attempt = last_attempt_of(value);
    return attempt ? text_at(*attempt, "time") + " " + attempt_text(*attempt) : "-";
}

constexpr Column listed_webhook_columns[] = {
    {"ID", "id"},
    {"STATE", "state"},
    {"BEHIND", "behindSeconds", behind_cell},
    {"ASIDE", "aside", aside_cell},
    {"WORKSPACE", "workspace", workspace_cell},
    {"URL", "url"},
    {"NAME", "name"},
    {"TYPES", "types", notice_types_text},
};
constexpr Column aside_columns[] = {
    {"SEQ", "seq"},
    {"TYPE", "type"},
    {"KEY", "keyId"},
    {"ATTEMPTS", "attempts"},
    {"LAST ATTEMPT", "lastAttempt", last_attempt_cell},
};
constexpr Column given_up_columns[] = {{"SEQ", "seq"}, {"TYPE", "type"}, {"KEY", "keyId"}};

std::string failed_notices_text(const std::string& title, const std::vector<JsonValue>& notices,
                                std::span<const Column> columns) {
    if (notices.empty()) return {};
    Table table{titles_of(columns), {}};
    for (const JsonValue& notice : notices) table.rows.push_back(row_of(notice, columns));
    return "\n" + title + ":\n" + table_text(table, 0);
}

}  // namespace

std::span<const Column> webhook_columns() {
    return listed_webhook_columns;
}

std::string webhook_text(const JsonValue& webhook) {
    Table table;
    table.rows = {
        {"id", cell_text(webhook.find("id"))},
        {"url", cell_text(webhook.find("url"))},
        {"workspace", workspace_cell(webhook)},
        {"types", notice_types_text(webhook)},
        {"state", cell_text(webhook.find("state"))},
        {"cursor", cell_text(webhook.find("cursor"))},
        {"behind", behind_cell(webhook)},
        {"last attempt", last_attempt_cell(webhook)},
        {"secret expires", cell_text(webhook.find("secretExpiresAt"))},
        {"created", cell_text(webhook.find("createdAt"))},
        {"changed", cell_text(webhook.find("changedAt"))},
        {"revision", cell_text(webhook.find("revision"))},
    };
    if (const JsonValue* name = webhook.find("name"))
        table.rows.insert(table.rows.begin() + 1, {"name", cell_text(name)});
    if (!items_at(webhook, "headerNames").empty())
        table.rows.push_back({"headers", cell_text(webhook.find("headerNames"))});
    for (const auto& [title, member] :
         {std::pair("paused until", "pausedUntil"), {"old secret ends", "olderSecretValidUntil"}})
        if (!text_at(webhook, member).empty())
            table.rows.push_back({title, cell_text(webhook.find(member))});
    return table_text(table, 0) +
           failed_notices_text("Set aside, and still retried", items_at(webhook, "aside"),
                               aside_columns) +
           failed_notices_text("Given up", items_at(webhook, "givenUp"), given_up_columns);
}

std::string attempt_text(const JsonValue& attempt) {
    const std::string error = text_at(attempt, "error");
    std::string text = error.empty() ? "delivered" : error;
    if (const auto status = number_at(attempt, "status"))
        text += ", status " + std::to_string(*status);
    return text + ", " + cell_text(attempt.find("ms")) + " ms" + cause_suffix(attempt);
}

DeliveryFault delivery_fault(const JsonValue& attempt) {
    const std::string error = text_at(attempt, "error");
    if (const auto status = number_at(attempt, "status"); status && error == "bad_status")
        return {"the receiver answered with status " + std::to_string(*status),
                status_advice(*status)};
    if (const std::string cause = text_at(attempt, "cause"); cause == trial_copy_cause)
        return {cause, "test webhooks on the real ledger"};
    for (const KnownFault& known : known_delivery_faults)
        if (known.error == error)
            return {std::string(known.what) + cause_suffix(attempt), std::string(known.advice)};
    return {"the attempt failed", "see the server's log"};
}

std::chrono::seconds behind_of(const JsonValue& webhook) {
    constexpr std::uint64_t seconds_max = std::uint64_t{1} << 40;  // fits milliseconds too
    const std::uint64_t seconds = number_at(webhook, "behindSeconds").value_or(0);
    return std::chrono::seconds(static_cast<std::int64_t>(std::min(seconds, seconds_max)));
}

const JsonValue* last_attempt_of(const JsonValue& value) {
    const JsonValue* const attempt = value.find("lastAttempt");
    return attempt && attempt->kind == JsonKind::object ? attempt : nullptr;
}

}}  // namespace keyledger::tools
