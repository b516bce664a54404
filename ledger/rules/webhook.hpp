#pragma once
// Webhooks as their events have made them, and the names of notices.

#include "ledger/rules/event.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

inline constexpr std::size_t webhooks_max = 50;
inline constexpr std::size_t webhook_url_bytes_max = 2000;

// "wh_" and 26 characters, spelled like the id of a key.
std::string to_text(const WebhookId& id);
std::optional<WebhookId> parse_webhook_id(std::string_view text);

// "api_key.created"
std::string_view to_text(NoticeType type);
std::optional<NoticeType> parse_notice_type(std::string_view text);
std::vector<std::string> notice_type_names(NoticeTypes types);

std::string_view to_text(KeyEnd end);

// Scheme, host and port: all of a webhook's URL that is ever shown.
std::string_view origin_of_url(std::string_view url);

// The two parts of WebhookSet::url. The second is empty if there are no headers.
std::string_view without_headers(std::string_view url);
std::string_view sealed_headers_in(std::string_view url);

// The workspace that a webhook's events belong to. One for all workspaces gets the notices of
// `system` too.
inline std::string_view workspace_of_webhook(std::string_view workspace) {
    return workspace.empty() ? system_slug : workspace;
}

struct Webhook {
    WebhookId id;
    std::string workspace;  // empty: all
    std::string url;        // as in WebhookSet
    NoticeTypes types = 0;
    std::uint32_t log_key = 0;
    std::uint64_t revision = 0;
    std::uint64_t created_seq = 0;
    Timestamp created_at{}, changed_at{};
    // The event that last said where delivery begins, and the event that it begins behind.
    std::uint64_t start_seq = 0, after = 0;
    std::uint64_t secret_id = 0;
    std::optional<OlderWebhookSecret> older_secret{};
    std::string name{};
    // Replaced before `older_secret`, and oldest first. None ends later than that one.
    std::vector<OlderWebhookSecret> earlier_secrets{};

    // The stored defaults lack `unused`, which came later than they did.
    NoticeTypes wanted_types() const {
        const bool has_defaults = (types & key_notice_types) == key_notice_types;
        return has_defaults ? types | bit_of(NoticeType::unused) : types;
    }
    bool wants(NoticeType type, std::string_view of_workspace) const {
        return (wanted_types() & bit_of(type)) != 0 &&
               (workspace.empty() || workspace == of_workspace);
    }
    friend bool operator==(const Webhook&, const Webhook&) = default;
};

using Webhooks = std::map<WebhookId, Webhook>;

// Returns null if no webhook has the name, or if it is empty.
const Webhook* webhook_named(const Webhooks& webhooks, std::string_view name);

void evolve(Webhooks& webhooks, const Envelope& envelope, const WebhookSet& set);

}}  // namespace keyledger::ledger
