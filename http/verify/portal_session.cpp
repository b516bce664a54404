#include "http/verify/portal_session.hpp"

#include "http/requests/bodies.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/identifiers.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <array>
#include <limits>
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
constexpr std::array<Right, 4> rights{{{"create", &OwnerBounds::may_create},
                                       {"rotate", &OwnerBounds::may_rotate},
                                       {"revoke", &OwnerBounds::may_revoke},
                                       {"origins", &OwnerBounds::may_set_origins}}};

// Without any, the customer may only look.
void read_rights(const JsonValue& value, const Place& place, FaultNotes& notes,
                 OwnerBounds& bounds) {
    const auto* items = read_array(value, place, notes, 0, rights.size());
    if (!items) return;
    for (const Right& right : rights) bounds.*right.member = false;
    for (std::size_t i = 0; i < items->size(); ++i) {
        const auto word =
            read_word((*items)[i], {place, i}, notes,
                      {rights[0].name, rights[1].name, rights[2].name, rights[3].name});
        if (word) bounds.*rights[*word].member = true;
    }
}

void read_environments(const JsonValue& value, const Place& place, FaultNotes& notes,
                       std::vector<std::string>& environments) {
    const auto* items = read_array(value, place, notes, 1, environments_max);
    if (!items) return;
    for (std::size_t i = 0; i < items->size(); ++i) {
        auto name = read_shaped((*items)[i], {place, i}, notes, is_name, FieldProblem::not_a_name);
        if (name) environments.push_back(*std::move(name));
    }
}

// `null` stands for keys that are bound to nothing.
void read_resources(const JsonValue& value, const Place& place, FaultNotes& notes,
                    PortalSession& session) {
    const auto* items = read_array(value, place, notes, 1, resources_max);
    if (!items) return;
    for (std::size_t i = 0; i < items->size(); ++i) {
        const Place here(place, i);
        std::optional<Resource> resource;
        std::string label;
        if ((*items)[i].kind != JsonKind::null) {
            const Members members((*items)[i], here, notes, {"kind", "id", "label"});
            if (const JsonValue* text = members.optional("label"))
                label =
                    read_text(*text, members.at("label"), notes, name_characters_max).value_or("");
            JsonValue bare = (*items)[i];
            std::erase_if(bare.items, [](const JsonValue& item) { return item.name == "label"; });
            resource = read_resource(bare, here, notes);
            if (label.empty() && resource) label = resource->id;
        }
        session.bounds.resources.push_back(std::move(resource));
        session.labels.push_back(std::move(label));
    }
}

std::optional<KeyId> read_id(const JsonValue* value, const Place& place, FaultNotes& notes) {
    if (!value) return {};
    const auto id = parse_key_id(value->kind == JsonKind::string ? value->text : "");
    if (!id) notes.add(place, FieldProblem::not_a_key_id);
    return id;
}

// What the company says, and what the session keeps of it.
void read_session(const Members& members, FaultNotes& notes, PortalSession& session) {
    OwnerBounds& bounds = session.bounds;
    if (const JsonValue* owner = members.required("owner"))
        bounds.owner = read_owner(*owner, members.at("owner"), notes).value_or("");
    if (const JsonValue* person = members.optional("person"))
        session.person =
            read_text(*person, members.at("person"), notes, name_characters_max).value_or("");
    if (const JsonValue* given = members.optional("rights"))
        read_rights(*given, members.at("rights"), notes, bounds);
    if (const JsonValue* scopes = members.optional("scopes")) {
        bounds.scopes = read_scopes(*scopes, members.at("scopes"), notes);
        // It would set no bound, and look like the narrowest.
        if (scopes->kind == JsonKind::array && scopes->items.empty())
            notes.add(members.at("scopes"), FieldProblem::empty_list);
    }
    if (const JsonValue* environments = members.optional("environments"))
        read_environments(*environments, members.at("environments"), notes, bounds.environments);
    if (const JsonValue* resources = members.optional("resources"))
        read_resources(*resources, members.at("resources"), notes, session);
    if (const JsonValue* most = members.optional("keysMax"))
        bounds.keys_max =
            read_whole_number(*most, members.at("keysMax"), notes, 1, keys_max_greatest);
    bounds.account = read_id(members.optional("account"), members.at("account"), notes);
    if (const JsonValue* plan = members.optional("plan"))
        bounds.plan =
            read_shaped(*plan, members.at("plan"), notes, is_slug, FieldProblem::not_a_slug)
                .value_or("");
    if (const JsonValue* date = members.optional("billingAnchor"))
        bounds.billing_anchor = read_billing_anchor(*date, members.at("billingAnchor"), notes);
    if (const JsonValue* quota = members.optional("quota"))
        bounds.quota = read_quota(*quota, members.at("quota"), notes);
    if (const JsonValue* rate = members.optional("rateLimit"))
        bounds.rate_limit = read_rate_limit(*rate, members.at("rateLimit"), notes);
    if (const JsonValue* locale = members.optional("locale")) {
        const auto word = read_word(*locale, members.at("locale"), notes, {"en", "es"});
        session.locale = word == 1 ? "es" : "en";
    }
}

std::uint64_t whole_number_of(const JsonValue* value, const Place& place, FaultNotes& notes) {
    constexpr std::uint64_t most = std::numeric_limits<std::int64_t>::max();
    return value ? read_whole_number(*value, place, notes, 0, most).value_or(0) : 0;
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
    // Older nodes refuse a session with any of these, so each is left out where it says nothing.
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
    const auto read = [now](const JsonValue& json, FaultNotes& notes, PortalSession& session) {
        const Place root;
        const Members members(
            json, root, notes,
            {"owner", "person", "rights", "scopes", "environments", "resources", "keysMax",
             "account", "plan", "billingAnchor", "quota", "rateLimit", "locale", "expiresIn"});
        read_session(members, notes, session);
        Duration lasts = portal_session_lasts;
        if (const JsonValue* given = members.optional("expiresIn"))
            lasts = read_duration(*given, members.at("expiresIn"), notes, 1min,
                                  portal_session_lasts_max)
                        .value_or(lasts);
        session.ends = now + lasts;
    };
    return read_body<PortalSession>(body, read);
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
    const auto read = [](const JsonValue& value, FaultNotes& notes, PortalSession& session) {
        const Place root;
        const Members members(
            value, root, notes,
            {"workspace", "by", "revision", "ends", "owner", "person", "rights", "scopes",
             "environments", "resources", "keysMax", "account", "plan", "billingAnchor", "quota",
             "rateLimit", "erasures", "marks", "locale"});
        read_session(members, notes, session);
        if (const JsonValue* slug = members.required("workspace")) session.workspace = slug->text;
        session.by = read_id(members.required("by"), members.at("by"), notes).value_or(KeyId{});
        session.bounds.erasures_cleared =
            whole_number_of(members.optional("erasures"), members.at("erasures"), notes);
        if (const JsonValue* marks = members.optional("marks"))
            for (const JsonValue& mark : marks->items) session.bounds.marks.push_back(mark.text);
        session.revision =
            whole_number_of(members.required("revision"), members.at("revision"), notes);
        const std::uint64_t ends =
            whole_number_of(members.required("ends"), members.at("ends"), notes);
        session.ends = Timestamp(Duration(static_cast<std::int64_t>(ends)));
    };
    Parsed<PortalSession> session = read_body<PortalSession>(json, read);
    if (!session) return {};
    return std::move(*session);
}

}}  // namespace keyledger::http
