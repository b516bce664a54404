#include "http/api/plans/plan_body.hpp"

#include "http/requests/field_reader.hpp"
#include "http/requests/read_only.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace http {
namespace {

constexpr std::array<ReadOnlyMember, 5> fixed_plan_members{{
    {"slug", FieldProblem::fixed_at_creation},
    {"workspace", FieldProblem::fixed_at_creation},
    {"seq"},
    {"createdAt"},
    {"changedAt"},
}};

void read_plan(const JsonValue& json, FaultNotes& notes, PlanBody& into) {
    const Place root;
    const Members members(json, root, notes,
                          {"slug", "name", "rateLimit", "quota", "reason", "force"});
    if (const JsonValue* slug = members.required("slug")) {
        into.slug = read_shaped(*slug, members.at("slug"), notes, is_slug, FieldProblem::not_a_slug)
                        .value_or("");
    }
    PlanTerms& terms = into.terms;
    terms.name = into.slug;
    if (const JsonValue* name = members.optional("name"))
        terms.name = read_text(*name, members.at("name"), notes, name_characters_max).value_or("");
    if (const JsonValue* rate = members.optional("rateLimit"))
        terms.rate_limit = read_rate_limit(*rate, members.at("rateLimit"), notes);
    if (const JsonValue* quota = members.optional("quota"))
        terms.quota = read_quota(*quota, members.at("quota"), notes);
    read_remarks(members, notes, into.remarks);
}

void read_plan_patch(JsonValue patch, const JsonValue& current, FaultNotes& notes, PlanBody& into) {
    const Place root;
    into.revision = take_revision(patch, root, notes);
    // If the plan has moved on, the answer says that, whatever else differs.
    const bool is_stale =
        into.revision && into.revision != parse_whole_number(current.find("revision")->text);
    FaultNotes dropped;
    take_read_only(patch, current, fixed_plan_members, root, is_stale ? dropped : notes);
    std::erase_if(patch.items, [](const JsonValue& item) { return item.name == "usedBy"; });
    for (const std::string_view name : {"slug", "name", "rateLimit", "quota"}) {
        const JsonValue& old = *current.find(name);
        const auto given = std::ranges::find(patch.items, name, &JsonValue::name);
        if (given == patch.items.end()) {
            patch.items.push_back(old);
        } else if (given->kind == JsonKind::object) {
            JsonValue merged = old;
            merge_patch(merged, *given);
            if (name == "quota") drop_unused_calendar_parts(merged, *given, old);
            *given = std::move(merged);
        }
    }
    read_plan(patch, notes, into);
}

}  // namespace

Parsed<PlanBody> parse_plan(std::string_view body) {
    return read_body<PlanBody>(body, read_plan);
}

Parsed<PlanBody> parse_plan_patch(std::string_view body, std::string_view current) {
    return read_body<PlanBody>(body, [&](const JsonValue& json, FaultNotes& notes, PlanBody& into) {
        if (json.kind != JsonKind::object) notes.add({}, FieldProblem::not_an_object);
        const std::optional<JsonValue> plan = parse_json(current, notes.list);
        if (plan && notes.list.empty()) read_plan_patch(json, *plan, notes, into);
    });
}

}}  // namespace keyledger::http
