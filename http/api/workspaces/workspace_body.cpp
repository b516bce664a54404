#include "http/api/workspaces/workspace_body.hpp"

#include "http/api/keys/own_names.hpp"
#include "http/api/portal/portal_settings.hpp"
#include "http/api/workspaces/token_from_body.hpp"
#include "http/api/workspaces/workspace_document.hpp"
#include "http/requests/common_fields.hpp"
#include "http/requests/meter_fields.hpp"
#include "http/requests/read_only.hpp"
#include "http/verify/error_dialect.hpp"
#include "http/wire/message.hpp"
#include "ledger/rules/overloaded.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/outcome.hpp"
#include "ledger/values/scope.hpp"
#include "projections/export/value_json.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view slug_field = "slug";

constexpr std::array<ReadOnlyMember, 4> read_only_members{
    {{slug_field}, {"seq"}, {"createdAt"}, {"changedAt"}}};

void read_environment(Members& members, Environment& environment) {
    environment.name = read_identifier(members.required("name"));
    environment.tag = members.required("tag").shaped(is_tag, FieldProblem::not_a_tag);
    environment.rate_limit = read_rate_limit(members.optional("rateLimit"));
    environment.is_free = members.optional("free").boolean();
}

// A change replaces the whole list, and a client that doesn't know `free` must not start to bill.
void keep_free_environments(const JsonValue& body, const WorkspaceDocument& before,
                            WorkspaceDocument& after) {
    const JsonValue* stated = body.find("environments");
    if (!stated || stated->items.size() != after.environments.size()) return;
    for (std::size_t i = 0; i < stated->items.size(); ++i) {
        Environment& environment = after.environments[i];
        const Environment* old = find_environment(before, environment.name);
        if (old && !stated->items[i].find("free")) environment.is_free = old->is_free;
    }
}

void read_scope_entry(Members& members, ScopeEntry& entry) {
    entry.name = read_scope(members.required("name"));
    entry.description =
        members.optional("description").unless_empty_text().text(scope_description_characters_max);
}

// An array of things whose names differ.
template <class T>
std::vector<T> read_named(const JsonField& field, std::size_t least, std::size_t greatest,
                          void (*read)(Members&, T&)) {
    std::set<std::string> names;
    return read_items<T>(field, least, greatest, [&](const JsonField& item) {
        std::optional<T> thing = read_object<T>(item, read);
        if (thing && !thing->name.empty() && !names.insert(thing->name).second)
            item.member("name").refuse(FieldProblem::duplicate_item);
        return thing;
    });
}

// A code that a denial can have, or the status of an error.
bool is_code_or_status(std::string_view text) {
    const bool status = text.size() == 3 && (text[0] == '4' || text[0] == '5') &&
                        text.find_first_not_of("0123456789") == std::string_view::npos;
    const std::optional<Outcome> outcome = parse_outcome(text);
    return status || (outcome && *outcome != Outcome::valid);
}

// Whether members of a key can have names there, too (http/api/keys/own_names.hpp).
enum class MemberNames : std::uint8_t { refused, allowed };

std::vector<std::pair<std::string, std::string>> read_dialect_texts(const JsonField& field,
                                                                    MemberNames member_names) {
    std::vector<std::pair<std::string, std::string>> texts;
    for (const JsonField& entry : field.entries(dialect_texts_max)) {
        std::string text;
        if (member_names == MemberNames::allowed && is_named_member(entry.name()))
            text = entry.shaped(is_free_name, FieldProblem::not_a_name);
        else if (is_code_or_status(entry.name()))
            text = entry.text(dialect_text_characters_max, Controls::line_breaks_and_tabs);
        else
            entry.refuse(FieldProblem::not_a_code_or_status);
        texts.emplace_back(entry.name(), std::move(text));
    }
    return texts;
}

std::string read_template(const JsonField& field) {
    if (!field) return {};
    std::string text = to_json(*field);
    if (text.size() > dialect_body_bytes_max)
        field.refuse(FieldProblem::too_large, {std::to_string(dialect_body_bytes_max)});
    else if (count_placeholders(*field) > placeholders_max)
        field.refuse(FieldProblem::too_many_placeholders, {std::to_string(placeholders_max)});
    return text;
}

void read_dialect(Members& members, ErrorDialect& dialect) {
    const JsonField type = members.optional("contentType");
    dialect.content_type =
        type ? type.shaped(is_json_type, FieldProblem::not_a_json_type) : "application/json";
    dialect.body = read_template(members.required("body"));
    dialect.messages = read_dialect_texts(members.optional("messages"), MemberNames::refused);
    dialect.names = read_dialect_texts(members.optional("names"), MemberNames::allowed);
}

// Reads a value of each type that a workspace's field can have.
struct WorkspaceReader {
    const JsonField& json;
    const WorkspaceField::Allowed& allowed;

    void read(std::string& text) const {
        using enum WorkspaceField::TextForm;
        if (allowed.text == prose) text = json.text(workspace_name_characters_max);
        if (allowed.text == slug) text = read_slug(json);
        if (allowed.text == tag) text = json.shaped(is_tag, FieldProblem::not_a_tag);
    }
    void read(std::optional<bool>& truth) const {
        truth = json ? std::optional(json.boolean()) : std::nullopt;
    }
    template <OneOf<EmptyScopes, OnStale, Locale> Word>
    void read(Word& word) const {
        word = static_cast<Word>(json.word({allowed.words[0], allowed.words[1]}).value_or(0));
    }
    void read(std::optional<Duration>& length) const {
        const auto read_length = [&](const JsonField& field) {
            length = field.duration(allowed.least, allowed.greatest);
        };
        if (allowed.inner.empty()) return read_length(json);
        read_members(json, [&](Members& members) { read_length(members.required(allowed.inner)); });
    }
    void read(std::vector<Environment>& environments) const {
        environments = read_named(json, 1, environments_max, read_environment);
    }
    void read(std::vector<ScopeEntry>& scopes) const {
        scopes = read_named(json, 0, catalogue_max, read_scope_entry);
    }
    void read(std::optional<ErrorDialect>& dialect) const {
        dialect = read_object<ErrorDialect>(json, read_dialect);
    }
    // Refuses an empty list, which could mean no scope or no limit.
    void read(std::vector<ResourceScopes>& limits) const {
        for (const JsonField& kind : json.entries(resource_kinds_max)) {
            if (!is_name(kind.name())) kind.refuse(FieldProblem::not_a_name);
            limits.push_back({std::string(kind.name()), in_canonical_order(read_scopes(kind, 1))});
        }
        std::ranges::sort(limits, {}, &ResourceScopes::kind);
    }
    void read(std::vector<TokenPlace>& places) const { places = read_token_from(json); }
    void read(std::vector<Meter>& meters) const { meters = read_meters(json); }
    void read(std::optional<PortalSettings>& portal) const { portal = read_portal(json); }
};

void read_workspace(const JsonValue& json, FaultList& faults, WorkspaceBody& body) {
    // Faults are listed in this order.
    static const auto rows = workspace_table_from(
        {"slug", "name", "prefix", "environments", "scopes", "emptyScopes", "resourceScopes",
         "onStale", "staleFor", "locale", "errors", "portal", "maxKeyLifetime",
         "suspendUnusedAfter", "defaultPlan", "requireCustomer", "meters"});
    read_members({json, faults}, [&](Members& members) {
        for (const WorkspaceField& row : rows) {
            const JsonField field =
                members.required_if(row.presence == WorkspaceField::Presence::required, row.name);
            const WorkspaceReader reader{field, row.allowed};
            std::visit([&](auto member) { reader.read(body.document.*member); }, row.member);
        }
        read_remarks(members, body.remarks);
    });
    // `system` has no customers, and doesn't show the field.
    if (body.document.slug == system_slug && !body.document.require_customer)
        body.document.require_customer = false;
}

std::string text_of(const WorkspaceDocument& document) {
    std::string text;
    JsonWriter writer(text);
    writer.begin_object();
    write_workspace_members(writer, document);
    writer.end_object();
    return text;
}

// Leaves what can be changed in `body`. Returns the revision that it is for.
std::optional<std::uint64_t> take_what_was_read(JsonValue& body, const WorkspaceState& current,
                                                FaultList& faults) {
    std::string text;
    append_workspace(text, current);
    const std::optional<JsonValue> document = parse_json(text, faults);
    if (!document) return std::nullopt;
    const auto revision = take_revision(body, faults);
    // Counts change with the keys, not with the workspace.
    std::erase_if(body.items, [](const JsonValue& member) { return member.name == "keyCounts"; });
    // Where the workspace has moved on, the answer is that, whatever else differs.
    FaultList dropped;
    const bool is_stale = revision && *revision != current.revision;
    take_read_only(body, *document, read_only_members, {body, is_stale ? dropped : faults});
    return revision;
}

// A client that doesn't know `portal.statements` must not reveal statements that are hidden.
void keep_statements_choice(const JsonValue* portal, const WorkspaceDocument& before,
                            WorkspaceDocument& after) {
    if (!portal || portal->kind != JsonKind::object || portal->find("statements")) return;
    if (!before.portal || !before.portal->statements.has_value()) return;
    if (!after.portal) after.portal = PortalSettings{};
    after.portal->statements = before.portal->statements;
}

bool is_token(std::string_view text) {
    const auto fits = [](char c) {
        const bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
        const bool digit = c >= '0' && c <= '9';
        return letter || digit ||
               std::string_view("!#$%&'*+-.^_`|~").find(c) != std::string_view::npos;
    };
    return !text.empty() && std::ranges::all_of(text, fits);
}

}  // namespace

Parsed<WorkspaceBody> parse_workspace(std::string_view body) {
    return read_body_tree<WorkspaceBody>(body, read_workspace);
}

Parsed<WorkspaceBody> parse_workspace_patch(std::string_view body, const WorkspaceState& current) {
    return read_body_tree<WorkspaceBody>(
        body, [&](JsonValue& patch, FaultList& faults, WorkspaceBody& into) {
            if (!faults.empty()) return;  // what names a member twice can't be merged
            if (!JsonField(patch, faults).as_object()) return;
            into.revision = take_what_was_read(patch, current, faults);
            std::optional<JsonValue> document = parse_json(text_of(current.document), faults);
            if (!document) return;
            merge_patch(*document, patch);
            read_workspace(*document, faults, into);
            keep_free_environments(patch, current.document, into.document);
        });
}

Parsed<WorkspaceBody> parse_workspace_replacement(std::string_view body,
                                                  const WorkspaceState& current) {
    return read_body_tree<WorkspaceBody>(
        body, [&](const JsonValue& json, FaultList& faults, WorkspaceBody& into) {
            JsonValue document = json;
            into.revision = take_what_was_read(document, current, faults);
            if (const JsonValue* slug = json.find(slug_field)) document.items.push_back(*slug);
            read_workspace(document, faults, into);
            into.document.slug = current.document.slug;
            // A client that doesn't know `meters` must not make the checks fail that name them.
            if (!json.find("meters")) into.document.meters = current.document.meters;
            // Workspaces from before the default have `false`, although no file of theirs says so.
            if (!json.find("requireCustomer") && current.document.require_customer == false)
                into.document.require_customer = false;
            keep_statements_choice(json.find("portal"), current.document, into.document);
            keep_free_environments(document, current.document, into.document);
        });
}

bool is_json_type(std::string_view text) {
    if (text.size() > content_type_bytes_max) return false;
    const std::size_t semicolon = text.find(';');
    if (semicolon != std::string_view::npos) {
        std::string_view parameter = text.substr(semicolon + 1);
        if (parameter.starts_with(' ')) parameter.remove_prefix(1);
        if (!equal_ignoring_case(parameter, "charset=utf-8")) return false;
        text = text.substr(0, semicolon);
    }
    const std::size_t slash = text.find('/');
    if (slash == std::string_view::npos) return false;
    const std::string_view type = text.substr(0, slash);
    const std::string_view subtype = text.substr(slash + 1);
    if (!is_token(type) || !is_token(subtype)) return false;
    if (equal_ignoring_case(subtype, "json")) return true;
    constexpr std::string_view suffix = "+json";
    return subtype.size() > suffix.size() &&
           equal_ignoring_case(subtype.substr(subtype.size() - suffix.size()), suffix);
}

}}  // namespace keyledger::http
