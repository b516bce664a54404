#include "http/verify/portal_session.hpp"

#include "http/requests/common_fields.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/identifiers.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t resources_max = 100;
constexpr std::uint64_t keys_max_greatest = 100'000;

struct Right {
    std::string_view name;
    bool OwnerBounds::*member;
};
constexpr std::array<Right, 5> rights{{{"create", &OwnerBounds::may_create},
                                       {"rotate", &OwnerBounds::may_rotate},
                                       {"revoke", &OwnerBounds::may_revoke},
                                       {"origins", &OwnerBounds::may_set_origins},
                                       {"caps", &OwnerBounds::may_set_caps}}};

// Without any, the customer may only look.
void read_rights(const JsonField& field, OwnerBounds& bounds) {
    bounds.may_set_caps = true;
    if (!field) return;
    for (const Right& right : rights) bounds.*right.member = false;
    for (const JsonField& item : field.items(0, rights.size())) {
        const auto word = item.word(
            {rights[0].name, rights[1].name, rights[2].name, rights[3].name, rights[4].name});
        if (word) bounds.*rights[*word].member = true;
    }
}

// `null` stands for keys that are bound to nothing.
void read_resources(const JsonField& field, PortalSession& session) {
    for (const JsonField& item : field.items(1, resources_max)) {
        std::optional<Resource>& resource = session.bounds.resources.emplace_back();
        std::string& text = session.labels.emplace_back();
        read_members(item.unless_null(), [&](Members& members) {
            const JsonField label = members.optional("label");
            text = label.text(name_characters_max);
            members.ignore({"kind", "id"});
            JsonValue bare = *item;
            std::erase_if(bare.items,
                          [&](const JsonValue& one) { return one.name == label.name(); });
            resource = read_resource(item.with_value(&bare));
        });
        if (text.empty() && resource) text = resource->id;
    }
}

// What the company says, and what the session keeps of it.
void read_session(Members& members, PortalSession& session) {
    OwnerBounds& bounds = session.bounds;
    bounds.owner = read_owner(members.required("owner")).value_or("");
    session.person = members.optional("person").text(name_characters_max);
    read_rights(members.optional("rights"), bounds);
    // An empty list would set no bound, and look like the narrowest.
    bounds.scopes = read_scopes(members.optional("scopes"), 1);
    bounds.environments = read_items<std::string>(members.optional("environments"), 1,
                                                  environments_max, read_identifier);
    read_resources(members.optional("resources"), session);
    bounds.keys_max = members.optional("keysMax").whole_number(1, keys_max_greatest);
    bounds.account = read_key_id(members.optional("account"));
    bounds.plan = read_slug(members.optional("plan"));
    bounds.billing_anchor = read_billing_anchor(members.optional("billingAnchor"));
    bounds.quota = read_quota(members.optional("quota"));
    bounds.rate_limit = read_rate_limit(members.optional("rateLimit"));
    if (const auto word = members.optional("locale").word({"en", "es"}))
        session.locale = *word == 1 ? "es" : "en";
}

std::uint64_t whole_number_of(const JsonField& field) {
    return field.whole_number(0, INT64_MAX).value_or(0);
}

void write_bounds(JsonWriter& writer, const OwnerBounds& bounds) {
    writer.field("owner", bounds.owner).key("rights").begin_array();
    for (const Right& right : rights)
        if (bounds.*right.member) writer.value(right.name);
    writer.end_array();
    const auto write_names = [&](std::string_view name, const std::vector<std::string>& names) {
        if (names.empty()) return;
        writer.key(name).begin_array();
        for (const std::string& each : names) writer.value(each);
        writer.end_array();
    };
    write_names("scopes", bounds.scopes);
    write_names("environments", bounds.environments);
    if (bounds.keys_max) writer.field("keysMax", *bounds.keys_max);
    if (bounds.account) writer.field("account", std::string_view(to_text(*bounds.account)));
    if (!bounds.plan.empty()) writer.field("plan", bounds.plan);
    if (!bounds.billing_anchor.empty()) writer.field("billingAnchor", bounds.billing_anchor);
    if (bounds.quota) write_quota_limit(writer.key("quota"), bounds.quota);
    if (bounds.rate_limit) write_rate_limit(writer.key("rateLimit"), bounds.rate_limit);
    if (bounds.erasures_cleared > 0) writer.field("erasures", bounds.erasures_cleared);
    write_names("marks", bounds.marks);
}

}  // namespace

Parsed<PortalSession> parse_portal_session(std::string_view body, Timestamp now) {
    return read_body<PortalSession>(body, [now](Members& members, PortalSession& session) {
        read_session(members, session);
        const auto lasts = members.optional("expiresIn").duration(1min, portal_session_lasts_max);
        session.ends = now + lasts.value_or(portal_session_lasts);
    });
}

std::string to_json(const PortalSession& session) {
    std::string text;
    JsonWriter writer(text);
    writer.begin_object().field("workspace", session.workspace);
    writer.field("by", std::string_view(to_text(session.by)));
    writer.field("revision", session.revision);
    writer.field("ends", static_cast<std::uint64_t>(session.ends.time_since_epoch().count()));
    write_bounds(writer, session.bounds);
    if (!session.bounds.resources.empty()) {
        writer.key("resources").begin_array();
        for (std::size_t i = 0; i < session.bounds.resources.size(); ++i) {
            const auto& resource = session.bounds.resources[i];
            if (!resource) {
                writer.value(nullptr);
                continue;
            }
            writer.begin_object().field("kind", resource->kind).field("id", resource->id);
            writer.field("label", session.labels[i]).end_object();
        }
        writer.end_array();
    }
    if (!session.person.empty()) writer.field("person", session.person);
    if (!session.locale.empty()) writer.field("locale", session.locale);
    writer.end_object();
    return text;
}

std::optional<PortalSession> portal_session_in(std::string_view json) {
    const auto read = [](Members& members, PortalSession& session) {
        read_session(members, session);
        if (const JsonField slug = members.required("workspace")) session.workspace = slug->text;
        session.by = read_key_id(members.required("by")).value_or(KeyId{});
        session.bounds.erasures_cleared = whole_number_of(members.optional("erasures"));
        if (const JsonField marks = members.optional("marks"))
            for (const JsonValue& mark : marks->items) session.bounds.marks.push_back(mark.text);
        session.revision = whole_number_of(members.required("revision"));
        const std::uint64_t ends = whole_number_of(members.required("ends"));
        session.ends = Timestamp(Duration(static_cast<std::int64_t>(ends)));
    };
    Parsed<PortalSession> session = read_body<PortalSession>(json, read);
    if (!session) return {};
    return std::move(*session);
}

}}  // namespace keyledger::http
