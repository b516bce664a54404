#pragma once
// The JSON bodies that create and change webhooks. Pure.

#include "http/client/http_call.hpp"
#include "http/json/field_fault.hpp"
#include "http/requests/bodies.hpp"
#include "ledger/rules/webhook.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

enum class PlainHttp : std::uint8_t { refused, allowed };

struct WebhookBody {
    std::optional<std::string> url, workspace;
    std::optional<std::string> name;  // empty for null
    std::optional<NoticeTypes> types;
    std::optional<std::vector<HttpHeader>> headers;  // all of them, Basic credentials included
    std::optional<std::uint64_t> after;              // in a patch
    std::optional<std::uint64_t> revision;           // that the client has read
    Remarks remarks;
};

Parsed<WebhookBody> parse_new_webhook(std::string_view body, PlainHttp plain);

// A client may send back what it has read: the URL as it is shown means no change. `newest` is the
// ledger's newest event.
Parsed<WebhookBody> parse_webhook_patch(std::string_view body, const Webhook& current,
                                        std::uint64_t newest, PlainHttp plain);

Parsed<RotateBody> parse_webhook_rotation(std::string_view body);

}}  // namespace keyledger::http
