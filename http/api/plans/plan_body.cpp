#include "http/api/plans/plan_body.hpp"

#include "http/requests/common_fields.hpp"
#include "http/requests/meter_fields.hpp"
#include "http/requests/read_only.hpp"
#include "ledger/values/scope.hpp"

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

void read_plan(Members& members, PlanBody& into) {
    into.slug = read_slug(members.required("slug"));
    into.terms.name = members.optional("name").text(name_characters_max);
    if (into.terms.name.empty()) into.terms.name = into.slug;
    into.terms.rate_limit = read_rate_limit(members.optional("rateLimit"));
    into.terms.key_rate_limit = read_rate_limit(members.optional("keyRateLimit"));
    into.terms.quota = read_quota(members.optional("quota"), QuotaOf::plan);
    into.terms.named_limits = read_named_limits(members.optional("namedLimits"));
    if (const JsonField scopes = members.optional("scopes"))
        into.terms.scopes = in_canonical_order(read_scopes(scopes));
    read_remarks(members, into.remarks);
}

void read_plan_patch(JsonValue& patch, const JsonValue& current, FaultList& faults,
                     PlanBody& into) {
    into.revision = take_revision(patch, faults);
    // If the plan has moved on, the answer says that, whatever else differs.
    const bool is_stale =
        into.revision && into.revision != parse_whole_number(current.find("revision")->text);
    FaultList dropped;
    take_read_only(patch, current, fixed_plan_members, {patch, is_stale ? dropped : faults});
    std::erase_if(patch.items, [](const JsonValue& item) { return item.name == "usedBy"; });
    for (const std::string_view name :
         {"slug", "name", "rateLimit", "keyRateLimit", "quota", "namedLimits", "scopes"}) {
        if (!current.find(name) && name != "namedLimits") continue;
        JsonValue old = current.find(name) ? *current.find(name) : JsonValue{};
        old.name = name;
        const auto given = std::ranges::find(patch.items, name, &JsonValue::name);
        if (given == patch.items.end()) {
            patch.items.push_back(old);
        } else if (given->kind == JsonKind::object) {
            JsonValue merged = old;
            merge_patch(merged, *given);
            if (name == "quota") drop_unused_calendar_parts(merged, *given, old);
            if (name == "namedLimits") drop_unused_limit_parts(merged, *given, old);
            *given = std::move(merged);
        }
    }
    read_members({patch, faults}, [&](Members& members) { read_plan(members, into); });
}

}  // namespace

Parsed<PlanBody> parse_plan(std::string_view body) {
    return read_body<PlanBody>(body, read_plan);
}

Parsed<PlanBody> parse_plan_patch(std::string_view body, std::string_view current) {
    return read_body_tree<PlanBody>(body, [&](JsonValue& json, FaultList& faults, PlanBody& into) {
        if (json.kind != JsonKind::object) faults.add("", FieldProblem::not_an_object);
        const std::optional<JsonValue> plan = parse_json(current, faults);
        if (plan && faults.empty()) read_plan_patch(json, *plan, faults, into);
    });
}

}}  // namespace keyledger::http
