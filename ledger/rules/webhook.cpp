#include "ledger/rules/webhook.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace ledger {

namespace {

constexpr std::string_view webhook_id_prefix = "wh_", borrowed_id_prefix = "key_";

// In the order of NoticeType.
constexpr std::array<std::string_view, notice_types_count> notice_names{
    "api_key.created",           "api_key.updated",       "api_key.rotated",
    "api_key.suspended",         "api_key.resumed",       "api_key.revoked",
    "api_key.expiring",          "api_key.quota_reached", "api_key.used_after_end",
    "identity.break_glass_used", "review.overdue",        "api_key.unused",
};

}  // namespace

std::string to_text(const WebhookId& id) {
    return to_text(KeyId{id.uuid}).replace(0, borrowed_id_prefix.size(), webhook_id_prefix);
}

std::optional<WebhookId> parse_webhook_id(std::string_view text) {
    if (!text.starts_with(webhook_id_prefix)) return {};
    const auto id =
        parse_key_id(std::string(text).replace(0, webhook_id_prefix.size(), borrowed_id_prefix));
    return id ? std::optional(WebhookId{id->uuid}) : std::nullopt;
}

std::string_view to_text(NoticeType type) {
    return notice_names.at(static_cast<std::size_t>(type));
}

std::optional<NoticeType> parse_notice_type(std::string_view text) {
    const auto* const found = std::ranges::find(notice_names, text);
    if (found == notice_names.end()) return {};
    return static_cast<NoticeType>(found - notice_names.begin());
}

std::vector<std::string> notice_type_names(NoticeTypes types) {
    std::vector<std::string> listed;
    for (std::size_t i = 0; i < notice_types_count; ++i)
        if ((types >> i) & 1U) listed.emplace_back(notice_names[i]);
    return listed;
}

std::string_view to_text(KeyEnd end) {
    switch (end) {
        case KeyEnd::revoked:
            return "revoked";
        case KeyEnd::expired:
            return "expired";
        case KeyEnd::secret_ended:
            return "secret_ended";
    }
    return "";
}

std::string_view origin_of_url(std::string_view url) {
    constexpr std::string_view behind_scheme = "://";
    const std::size_t scheme_end = url.find(behind_scheme);
    if (scheme_end == url.npos) return {};
    return url.substr(0, url.find_first_of("/?#", scheme_end + behind_scheme.size()));
}

std::string_view without_headers(std::string_view url) {
    return url.substr(0, url.find('#'));
}

std::string_view sealed_headers_in(std::string_view url) {
    return url.substr(std::min(without_headers(url).size() + 1, url.size()));
}

const Webhook* webhook_named(const Webhooks& webhooks, std::string_view name) {
    for (const auto& [id, webhook] : webhooks)
        if (!name.empty() && webhook.name == name) return &webhook;
    return nullptr;
}

namespace {

// As with a key's tokens, a rotation ends every replaced secret with its grace period at the
// latest.
void keep_earlier_secrets(Webhook& webhook, const WebhookSet& rotation, Timestamp time) {
    constexpr std::size_t earlier_secrets_max = 30;  // each adds 48 bytes to a header
    auto& earlier = webhook.earlier_secrets;
    if (webhook.older_secret) earlier.push_back(*webhook.older_secret);
    const Timestamp end = rotation.older_secret ? rotation.older_secret->valid_until : time;
    for (OlderWebhookSecret& secret : earlier)
        secret.valid_until = std::min(secret.valid_until, end);
    std::erase_if(earlier, [&](const auto& secret) { return secret.valid_until <= time; });
    if (earlier.size() > earlier_secrets_max) earlier.erase(earlier.begin());
}

}  // namespace

void evolve(Webhooks& webhooks, const Envelope& envelope, const WebhookSet& set) {
    if (set.types == 0) {
        webhooks.erase(set.webhook);
        return;
    }
    Webhook& webhook = webhooks[set.webhook];
    if (webhook.revision == 0) {
        webhook.created_seq = envelope.seq;
        webhook.created_at = envelope.time;
    }
    if (set.secret_id != webhook.secret_id) keep_earlier_secrets(webhook, set, envelope.time);
    webhook.id = set.webhook;
    webhook.workspace = set.of_workspace;
    webhook.url = set.url.value;
    webhook.types = set.types;
    webhook.log_key = set.log_key;
    webhook.secret_id = set.secret_id;
    webhook.older_secret = set.older_secret;
    webhook.name = set.name;
    webhook.revision += 1;
    webhook.changed_at = envelope.time;
    if (!set.after) return;
    webhook.start_seq = envelope.seq;
    webhook.after = *set.after;
}

}}  // namespace keyledger::ledger
