#include "http/api/webhooks/webhook_body.hpp"

#include "http/client/webhook_url.hpp"
#include "http/requests/common_fields.hpp"
#include "http/wire/allowed_characters.hpp"
#include "http/wire/message.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace http {

namespace {

constexpr std::size_t listed_types_max = 100;
constexpr std::size_t own_headers_max = 20, own_headers_bytes_max = 8192;
constexpr Duration secret_grace_default = std::chrono::days(1),
                   secret_grace_max = std::chrono::days(30);

// These would change where a request goes, where it ends, or how it is verified.
constexpr auto reserved_header_names = std::to_array<std::string_view>(
    {"Connection", "Content-Encoding", "Content-Length", "Content-Type", "Expect", "Host",
     "Keep-Alive", "Proxy-Authorization", "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding",
     "Upgrade", "User-Agent", "webhook-id", "webhook-signature", "webhook-timestamp"});

void add_own_header(std::vector<HttpHeader>& headers, HttpHeader header, const JsonField& field) {
    const auto is_same = [&](std::string_view name) {
        return equal_ignoring_case(name, header.name);
    };
    if (header.name.empty() || !consists_of<is_token_character>(header.name) ||
        std::ranges::any_of(reserved_header_names, is_same))
        field.refuse(FieldProblem::not_a_webhook_header);
    else if (std::ranges::any_of(headers, is_same, &HttpHeader::name))
        field.refuse(FieldProblem::duplicate_item);
    else
        headers.push_back(std::move(header));
}

// Either part may be empty: some receivers take a token in one of them.
void read_basic_auth(Members& members, std::string& credentials) {
    const JsonField user = members.required("username").unless_empty_text();
    credentials = user.text(own_headers_bytes_max);
    if (credentials.find(':') != credentials.npos) user.refuse(FieldProblem::colon_in_user_name);
    credentials += ':';
    credentials += members.required("password").unless_empty_text().text(own_headers_bytes_max);
}

// They are replaced as a whole. If they were merged, a caller could add a routing header that
// sends somebody else's credentials elsewhere.
std::optional<std::vector<HttpHeader>> read_own_headers(const JsonField& named,
                                                        const JsonField& basic) {
    if (!named && !basic) return {};
    std::vector<HttpHeader> headers;
    const JsonField object = named.unless_null();
    for (const JsonField& entry : object.entries(own_headers_max)) {
        const std::string text = entry.text(own_headers_bytes_max);
        if (!text.empty())
            add_own_header(headers, {entry->name, std::string(trimmed(text))}, entry);
    }
    if (const auto credentials = read_object<std::string>(basic.unless_null(), read_basic_auth))
        add_own_header(headers, {"Authorization", "Basic " + to_base64(*credentials)}, basic);
    std::size_t bytes = 0;
    for (const HttpHeader& header : headers) bytes += header.name.size() + header.value.size();
    if (bytes > own_headers_bytes_max)
        named.refuse(FieldProblem::too_large, {std::to_string(own_headers_bytes_max)});
    return headers;
}

std::optional<std::string> read_webhook_url(const JsonField& field, PlainHttp plain) {
    std::string text = field.text(webhook_url_bytes_max);
    if (text.empty()) return {};
    const std::optional<WebhookUrl> url = parse_webhook_url(text);
    if (!url)
        field.refuse(FieldProblem::not_a_webhook_url);
    else if (!url->has_tls() && plain == PlainHttp::refused)
        field.refuse(FieldProblem::webhook_needs_https);
    else if (!has_allowed_port(*url))
        field.refuse(FieldProblem::webhook_port_refused);
    return text;
}

std::string all_type_names() {
    std::string all;
    for (const std::string& name : notice_type_names(all_notice_types))
        all += (all.empty() ? "" : ", ") + name;
    return all;
}

// Null is all of them.
std::optional<NoticeTypes> read_notice_types(const JsonField& field) {
    if (!field) return {};
    if (field.is(JsonKind::null)) return key_notice_types;
    NoticeTypes types = 0;
    for (const JsonField& item : field.items(1, listed_types_max)) {
        const auto type = item.is(JsonKind::string) ? parse_notice_type(item->text) : std::nullopt;
        if (type)
            types |= bit_of(*type);
        else
            item.refuse(FieldProblem::not_one_of, {all_type_names()});
    }
    return types;
}

std::optional<std::string> read_webhook_name(const JsonField& field) {
    if (!field) return {};
    return read_identifier(field.unless_null());
}

bool says(const JsonValue& value, std::string_view text) {
    return value.kind == JsonKind::string ? value.text == text
                                          : value.kind == JsonKind::null && text.empty();
}

}  // namespace

Parsed<WebhookBody> parse_new_webhook(std::string_view body, PlainHttp plain) {
    return read_body<WebhookBody>(body, [&](Members& members, WebhookBody& into) {
        into.url = read_webhook_url(members.required("url"), plain);
        if (const JsonField slug = members.optional("workspace")) into.workspace = read_slug(slug);
        into.types = read_notice_types(members.optional("types"));
        into.name = read_webhook_name(members.given("name"));
        into.headers = read_own_headers(members.given("headers"), members.given("basicAuth"));
        read_remarks(members, into.remarks);
    });
}

Parsed<WebhookBody> parse_webhook_patch(std::string_view body, const Webhook& current,
                                        std::uint64_t newest, PlainHttp plain) {
    return read_body<WebhookBody>(body, [&](Members& members, WebhookBody& into) {
        // These are read-only.
        members.ignore({"id", "secret", "createdAt", "changedAt", "state", "cursor",
                        "behindSeconds", "secretExpiresAt", "lastAttempt", "aside", "givenUp",
                        "headerNames", "secretId", "olderSecretValidUntil", "pausedUntil"});
        const JsonField url = members.given("url"), headers = members.given("headers");
        if (url.is(JsonKind::null))
            url.refuse(FieldProblem::cannot_be_null);
        else if (url && !says(*url, origin_of_url(current.url)))
            into.url = read_webhook_url(url, plain);
        into.name = read_webhook_name(members.given("name"));
        into.headers = read_own_headers(headers, members.given("basicAuth"));
        if (into.url && !into.headers && !sealed_headers_in(current.url).empty()) {
            if (*into.url != without_headers(current.url))
                headers.refuse(FieldProblem::webhook_needs_headers);
            into.url.reset();
        }
        const JsonField slug = members.given("workspace");
        if (slug && !says(*slug, current.workspace)) slug.refuse(FieldProblem::fixed_at_creation);
        into.types = read_notice_types(members.given("types"));
        into.after = members.optional("after").whole_number(0, newest);
        into.revision = read_revision(members);
        read_remarks(members, into.remarks);
    });
}

Parsed<RotateBody> parse_webhook_rotation(std::string_view body) {
    return parse_rotation(body, secret_grace_default, secret_grace_max);
}

}}  // namespace keyledger::http
