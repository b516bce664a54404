#include "http/notices/webhook_body.hpp"

#include "http/notices/webhook_url.hpp"
#include "http/requests/field_reader.hpp"

#include <limits>

namespace keyledger { inline namespace http {

namespace {

constexpr std::size_t listed_types_max = 100;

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
    if (value.kind == JsonKind::null) return all_notice_types;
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

bool says(const JsonValue& value, std::string_view text) {
    return value.kind == JsonKind::string ? value.text == text
                                          : value.kind == JsonKind::null && text.empty();
}

}  // namespace

Parsed<WebhookBody> parse_new_webhook(std::string_view body, PlainHttp plain) {
    return read_body<WebhookBody>(body, [&](const JsonValue& json, FaultNotes& notes,
                                            WebhookBody& into) {
        const Place root;
        const Members members(json, root, notes, {"url", "workspace", "types", "reason", "force"});
        if (const JsonValue* url = members.required("url"))
            into.url = read_webhook_url(*url, members.at("url"), notes, plain);
        if (const JsonValue* slug = members.optional("workspace"))
            into.workspace = read_shaped(*slug, members.at("workspace"), notes, is_slug,
                                         FieldProblem::not_a_slug);
        if (const JsonValue* types = members.optional("types"))
            into.types = read_notice_types(*types, members.at("types"), notes);
        read_remarks(members, notes, into.remarks);
    });
}

Parsed<WebhookBody> parse_webhook_patch(std::string_view body, const Webhook& current,
                                        std::uint64_t newest, PlainHttp plain) {
    return read_body<WebhookBody>(
        body, [&](const JsonValue& json, FaultNotes& notes, WebhookBody& into) {
            const Place root;
            // From `id` on they are read-only.
            const Members members(
                json, root, notes,
                {"url", "workspace", "types", "after", "revision", "reason", "force", "id",
                 "secret", "createdAt", "changedAt", "state", "cursor", "behindSeconds",
                 "secretExpiresAt", "lastAttempt", "aside", "givenUp"});
            const JsonValue* const url = members.given("url");
            if (url && url->kind == JsonKind::null)
                notes.add(members.at("url"), FieldProblem::cannot_be_null);
            else if (url && !says(*url, origin_of_url(current.url)))
                into.url = read_webhook_url(*url, members.at("url"), notes, plain);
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

}}  // namespace keyledger::http
