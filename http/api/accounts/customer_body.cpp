#include "http/api/accounts/customer_body.hpp"

#include "http/api/keys/key_settings.hpp"
#include "http/requests/meter_fields.hpp"
#include "http/requests/read_only.hpp"

#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view by_customer_action =
    "POST .../customers/{owner}:suspend, :resume or :close";

constexpr ReadOnlyMember fixed_customer_members[] = {
    {"id"},
    {"owner"},
    {"nextPlanAt"},
    {"createdAt"},
    {"status", FieldProblem::changed_elsewhere, by_customer_action},
    {"suspendedAt", FieldProblem::changed_elsewhere, by_customer_action},
    {"closedAt", FieldProblem::changed_elsewhere, by_customer_action},
};

// Returns whether the result depends on `shown`.
bool merge_customer_objects(JsonValue& patch, const JsonValue& shown) {
    bool is_merged = false;
    for (JsonValue& member : patch.items) {
        if (member.kind != JsonKind::object) continue;
        is_merged = true;
        if (member.name == "quota") continue;  // its reader merges it
        const JsonValue* const old = shown.find(member.name);
        JsonValue target = old ? *old : JsonValue{};
        merge_patch(target, member);
        if (old && member.name == "namedLimits") drop_unused_limit_parts(target, member, *old);
        target.name = member.name;
        member = std::move(target);
    }
    return is_merged;
}

void read_customer_settings(Members& members, const KeyState& current, Timestamp now,
                            ChangeKey& change) {
    constexpr std::uint32_t by_type = bit_of(Setting::plan) | bit_of(Setting::billing_anchor) |
                                      bit_of(Setting::rate_limit) | bit_of(Setting::metadata) |
                                      bit_of(Setting::expires_at) | bit_of(Setting::named_limits) |
                                      bit_of(Setting::overage_caps);
    constexpr std::uint32_t by_name = by_type | bit_of(Setting::name) | bit_of(Setting::next_plan);
    KeySettings& settings = change.settings;
    change.changed = by_name & settings_where([&](const FieldFacts& field) {
                         return members.object()->find(field.name);
                     });
    settings.name = members.optional("name").text(name_characters_max);
    settings.next_plan = read_slug(members.optional("nextPlan"));
    read_chosen_settings(members, by_type, now, settings);
    if (const JsonField quota = members.given("quota")) {
        change.changed |= bit_of(Setting::quota_override);
        settings.quota_override = read_quota_override(quota, current.settings.quota_override);
    }
}

}  // namespace

Parsed<ChangeKeyBody> parse_customer_patch(std::string_view body, const KeyState& current,
                                           const JsonValue& shown, Timestamp now) {
    const auto read = [&](JsonValue& json, FaultList& faults, ChangeKeyBody& into) {
        if (!faults.empty()) return;  // a member that is named twice can't be merged
        into.revision = take_revision(json, faults);
        // Anywhere but in a record that is sent back, `limits` is an attempt to set them.
        if (json.find("id")) {
            std::erase_if(json.items, [](const JsonValue& item) {
                return item.name == "limits" || item.name == "period" || item.name == "health";
            });
        }
        // A stale revision is the answer, whatever else differs.
        const bool is_stale = into.revision && *into.revision != current.revision;
        FaultList dropped;
        take_read_only(json, shown, fixed_customer_members, {json, is_stale ? dropped : faults});
        into.merged = merge_customer_objects(json, shown);
        read_members({json, faults}, [&](Members& members) {
            read_customer_settings(members, current, now, into.command);
            read_remarks(members, into.remarks);
        });
    };
    return read_body_tree<ChangeKeyBody>(body.empty() ? "{}" : body, read);
}

}}  // namespace keyledger::http
