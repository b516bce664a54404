#include "http/api/webhooks/webhook_body.hpp"

#include "http/client/webhook_url.hpp"
#include "http/requests/field_reader.hpp"
#include "http/wire/allowed_characters.hpp"
#include "http/wire/message.hpp"

#include <algorithm>
#include <array>
#include <limits>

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

void add_own_header(std::vector<HttpHeader>& headers, HttpHeader header, const Place& place,
                    FaultNotes& notes) {
    const auto is_same = [&](std::string_view name) {
        return equal_ignoring_case(name, header.name);
    };
    if (header.name.empty() || !consists_of<is_token_character>(header.name) ||
        std::ranges::any_of(reserved_header_names, is_same))
        notes.add(place, FieldProblem::not_a_webhook_header);
    else if (std::ranges::any_of(headers, is_same, &HttpHeader::name))
        notes.add(place, FieldProblem::duplicate_item);
    else
        headers.push_back(std::move(header));
}

std::vector<HttpHeader> read_header_object(const JsonValue& value, const Place& place,
                                           FaultNotes& notes) {
    std::vector<HttpHeader> headers;
    if (value.kind != JsonKind::object) {
        notes.add(place, FieldProblem::not_an_object);
    } else if (value.items.size() > own_headers_max) {
        notes.add(place, FieldProblem::too_many_items, {std::to_string(own_headers_max)});
    } else {
        for (const JsonValue& member : value.items) {
            const Place at(place, member.name);
            if (const auto text = read_text(member, at, notes, own_headers_bytes_max))
                add_own_header(headers, {member.name, std::string(trimmed(*text))}, at, notes);
        }
    }
    return headers;
}

// Either part may be empty: some receivers take a token in one of them.
std::string read_basic_auth(const JsonValue& value, const Place& place, FaultNotes& notes) {
    const Members members(value, place, notes, {"username", "password"});
    const auto part = [&](std::string_view name) {
        const JsonValue* const text = members.required(name);
        if (!text || (text->kind == JsonKind::string && text->text.empty())) return std::string();
        return read_text(*text, members.at(name), notes, own_headers_bytes_max).value_or("");
    };
    const std::string user = part("username");
    if (user.find(':') != user.npos)
        notes.add(members.at("username"), FieldProblem::colon_in_user_name);
    return "Basic " + to_base64(user + ":" + part("password"));
}

// They are replaced as a whole. If they were merged, a caller could add a routing header that
// sends somebody else's credentials elsewhere.
std::optional<std::vector<HttpHeader>> read_own_headers(const Members& members, FaultNotes& notes) {
    if (!members.given("headers") && !members.given("basicAuth")) return {};
    std::vector<HttpHeader> headers;
    if (const JsonValue* object = members.optional("headers"))
        headers = read_header_object(*object, members.at("headers"), notes);
    if (const JsonValue* basic = members.optional("basicAuth")) {
        const Place place = members.at("basicAuth");
        add_own_header(headers, {"Authorization", read_basic_auth(*basic, place, notes)}, place,
                       notes);
    }
    std::size_t bytes = 0;
    for (const HttpHeader& header : headers) bytes += header.name.size() + header.value.size();
    if (bytes > own_headers_bytes_max)
        notes.add(members.at("headers"), FieldProblem::too_large,
                  {std::to_string(own_headers_bytes_max)});
    return headers;
}

std::optional<std::string> read_webhook_url(const JsonValue& value, const Place& place,
                                            FaultNotes& notes, PlainHttp plain) {
    std::optional<std::string> text = read_text(value, place, notes, webhook_url_bytes_max);
    if (!text) return {};
    const std::optional<WebhookUrl> url = parse_webhook_url(*text);
    if (!url)
        notes.add(place, FieldProblem::not_a_webhook_url);
    else if (!url->has_tls() && plain == PlainHttp::refused)
        notes.add(place, FieldProblem::webhook_needs_https);
    else if (!has_allowed_port(*url))
        notes.add(place, FieldProblem::webhook_port_refused);
    return text;
}

std::string all_type_names() {
    std::string all;
    for (const std::string& name : notice_type_names(all_notice_types))
        all += (all.empty() ? "" : ", ") + name;
    return all;
}

// Null is all of them.
NoticeTypes read_notice_types(const JsonValue& value, const Place& place, FaultNotes& notes) {
    if (value.kind == JsonKind::null) return key_notice_types;
    NoticeTypes types = 0;
    const auto* const items = read_array(value, place, notes, 1, listed_types_max);
    for (std::size_t i = 0; items && i < items->size(); ++i) {
        const JsonValue& item = (*items)[i];
        const auto type =
            item.kind == JsonKind::string ? parse_notice_type(item.text) : std::nullopt;
        if (type)
            types |= bit_of(*type);
        else
            notes.add({place, i}, FieldProblem::not_one_of, {all_type_names()});
    }
    return types;
}

std::optional<std::string> read_webhook_name(const Members& members, FaultNotes& notes) {
    const JsonValue* const name = members.given("name");
    if (!name) return {};
    if (name->kind == JsonKind::null) return "";
    return read_shaped(*name, members.at("name"), notes, is_name, FieldProblem::not_a_name);
}

bool says(const JsonValue& value, std::string_view text) {
    return value.kind == JsonKind::string ? value.text == text
                                          : value.kind == JsonKind::null && text.empty();
}

}  // namespace

Parsed<WebhookBody> parse_new_webhook(std::string_view body, PlainHttp plain) {
    return read_body<WebhookBody>(
        body, [&](const JsonValue& json, FaultNotes& notes, WebhookBody& into) {
            const Place root;
            const Members members(
                json, root, notes,
                {"name", "url", "workspace", "types", "headers", "basicAuth", "reason", "force"});
            if (const JsonValue* url = members.required("url"))
                into.url = read_webhook_url(*url, members.at("url"), notes, plain);
            if (const JsonValue* slug = members.optional("workspace"))
                into.workspace = read_shaped(*slug, members.at("workspace"), notes, is_slug,
                                             FieldProblem::not_a_slug);
            if (const JsonValue* types = members.optional("types"))
                into.types = read_notice_types(*types, members.at("types"), notes);
            into.name = read_webhook_name(members, notes);
            into.headers = read_own_headers(members, notes);
            read_remarks(members, notes, into.remarks);
        });
}

Parsed<WebhookBody> parse_webhook_patch(std::string_view body, const Webhook& current,
                                        std::uint64_t newest, PlainHttp plain) {
    return read_body<WebhookBody>(
        body, [&](const JsonValue& json, FaultNotes& notes, WebhookBody& into) {
            const Place root;
            // From `id` on they are read-only.
            const Members members(json, root, notes,
                                  {"name",
                                   "url",
                                   "workspace",
                                   "types",
                                   "headers",
                                   "basicAuth",
                                   "after",
                                   "revision",
                                   "reason",
                                   "force",
                                   "id",
                                   "secret",
                                   "createdAt",
                                   "changedAt",
                                   "state",
                                   "cursor",
                                   "behindSeconds",
                                   "secretExpiresAt",
                                   "lastAttempt",
                                   "aside",
                                   "givenUp",
                                   "headerNames",
                                   "secretId",
                                   "olderSecretValidUntil",
                                   "pausedUntil"});
            const JsonValue* const url = members.given("url");
            if (url && url->kind == JsonKind::null)
                notes.add(members.at("url"), FieldProblem::cannot_be_null);
            else if (url && !says(*url, origin_of_url(current.url)))
                into.url = read_webhook_url(*url, members.at("url"), notes, plain);
            into.name = read_webhook_name(members, notes);
            into.headers = read_own_headers(members, notes);
            if (into.url && !into.headers && !sealed_headers_in(current.url).empty()) {
                if (*into.url != without_headers(current.url))
                    notes.add(members.at("headers"), FieldProblem::webhook_needs_headers);
                into.url.reset();
            }
            if (const JsonValue* slug = members.given("workspace"))
                if (!says(*slug, current.workspace))
                    notes.add(members.at("workspace"), FieldProblem::fixed_at_creation);
            if (const JsonValue* types = members.given("types"))
                into.types = read_notice_types(*types, members.at("types"), notes);
            if (const JsonValue* after = members.optional("after"))
                into.after = read_whole_number(*after, members.at("after"), notes, 0, newest);
            if (const JsonValue* revision = members.optional("revision"))
                into.revision = read_whole_number(*revision, members.at("revision"), notes, 0,
                                                  std::numeric_limits<std::uint64_t>::max());
            read_remarks(members, notes, into.remarks);
        });
}

Parsed<RotateBody> parse_webhook_rotation(std::string_view body) {
    const auto read = [](const JsonValue& json, FaultNotes& notes, RotateBody& into) {
        const Place root;
        const Members members(json, root, notes, {"grace", "reason", "force"});
        into.grace = secret_grace_default;
        if (const JsonValue* grace = members.given("grace"))
            into.grace = read_duration(*grace, members.at("grace"), notes, {}, secret_grace_max)
                             .value_or(into.grace);
        read_remarks(members, notes, into.remarks);
    };
    return read_body<RotateBody>(body.empty() ? "{}" : body, read);
}

}}  // namespace keyledger::http
