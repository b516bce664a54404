#include "http/requests/common_fields.hpp"

#include "ledger/base/characters.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/rules/key_state.hpp"
#include "ledger/values/anchor.hpp"
#include "ledger/values/calendar.hpp"
#include "ledger/values/scope.hpp"

#include <cctype>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::string_view force_member = "force";

// A window is counted, and told to clients, in whole seconds.
std::optional<Duration> read_window(const JsonField& field) {
    const auto window = field.duration(window_min, window_max);
    if (!window || *window % std::chrono::seconds(1) == Duration::zero()) return window;
    field.refuse(FieldProblem::not_whole_seconds);
    return std::nullopt;
}

}  // namespace

bool read_quota_window(const JsonField& field, QuotaLimit& quota) {
    // The same as null, for clients whose types can't tell null from a missing member.
    if (field.is(JsonKind::string) && field->text == "never") return true;
    const bool is_word = field.is(JsonKind::string) && !field->text.empty() &&
                         std::isalpha(static_cast<unsigned char>(field->text.front()));
    if (!is_word) return (quota.window = read_window(field)).has_value();
    quota.unit = parse_calendar_unit(field->text).value_or(CalendarUnit::none);
    if (!quota.is_calendar()) field.refuse(FieldProblem::not_a_quota_window);
    return quota.is_calendar();
}

void read_time_zone(const JsonField& field, QuotaLimit& quota) {
    const auto is_zone = [](std::string_view name) { return is_known_zone(std::string(name)); };
    if (quota.is_calendar()) {
        quota.time_zone = field.shaped(is_zone, FieldProblem::not_a_time_zone);
        if (quota.time_zone.empty()) quota.time_zone = utc_zone;
    } else if (field) {
        field.refuse(FieldProblem::time_zone_needs_calendar);
    }
}

void read_quota_anchor(const JsonField& field, QuotaLimit& quota) {
    if (!field) return;
    std::string text = field.is(JsonKind::string) ? field->text : "";
    if (field.is(JsonKind::number))
        text = std::to_string(parse_whole_number(field->text).value_or(0));
    if (const std::optional<Anchor> anchor = parse_anchor(quota.unit, text, quota.time_zone))
        quota.anchor = *anchor;
    else if (quota.unit < CalendarUnit::week)
        field.refuse(FieldProblem::anchor_needs_calendar);
    else
        field.refuse(FieldProblem::not_an_anchor);
}

std::uint64_t read_overage(const JsonField& field) {
    if (!field) return 0;
    if (field.is(JsonKind::number)) return field.whole_number(0, quota_limit_max).value_or(0);
    if (field->text != "unlimited") field.refuse(FieldProblem::not_an_overage);
    return unlimited_overage;
}

namespace {

void read_own_window(const JsonField& field, QuotaOverride& own) {
    QuotaLimit& quota = own.values;
    const CalendarUnit before = std::exchange(quota.unit, CalendarUnit::none);
    quota.window.reset();
    read_quota_window(field.unless_null(), quota);
    own.set(QuotaPart::window);
    if (quota.unit != before) {
        quota.anchor = 0;
        own.set(QuotaPart::anchor, false);
    }
    if (quota.is_calendar()) return;
    quota.time_zone.clear();
    own.set(QuotaPart::time_zone, false);
}

void read_override_members(Members& members, QuotaOverride& own) {
    QuotaLimit& quota = own.values;
    const auto part = [&](std::string_view name, QuotaPart which) {
        const JsonField field = members.given(name);
        if (field) own.set(which, !field.is(JsonKind::null));
        return field;
    };
    if (const JsonField limit = part("limit", QuotaPart::limit))
        quota.limit = limit.unless_null().whole_number(0, quota_limit_max).value_or(0);
    if (const JsonField window = members.given("window")) read_own_window(window, own);
    if (const JsonField zone = part("timeZone", QuotaPart::time_zone)) {
        QuotaLimit zoned;
        zoned.unit = own.has(QuotaPart::window) ? quota.unit : CalendarUnit::month;
        if (zone.unless_null()) read_time_zone(zone, zoned);
        quota.time_zone = zoned.time_zone;
    }
    if (const JsonField anchor = part("anchor", QuotaPart::anchor)) {
        quota.anchor = 0;
        read_quota_anchor(anchor.unless_null(), quota);
    }
    if (const JsonField overage = part("overage", QuotaPart::overage))
        quota.overage = read_overage(overage.unless_null());
    if (const JsonField lease = part("lease", QuotaPart::lease))
        quota.lease = lease.unless_null().boolean();
    const JsonField overdraft = part("overdraft", QuotaPart::overdraft);
    if (overdraft)
        quota.overdraft = overdraft.unless_null().whole_number(0, overdraft_max).value_or(0);
    if (quota.lease && quota.overdraft != 0) overdraft.refuse(FieldProblem::overdraft_with_lease);
}

}  // namespace

std::string read_slug(const JsonField& field) {
    return field.shaped(is_slug, FieldProblem::not_a_slug);
}

std::string read_identifier(const JsonField& field) {
    return field.shaped(is_name, FieldProblem::not_a_name);
}

std::string read_scope(const JsonField& field) {
    return field.shaped(is_scope, FieldProblem::not_a_scope);
}

std::vector<std::string> read_scopes(const JsonField& field, std::size_t least) {
    return read_items<std::string>(field, least, scopes_per_key_max, read_scope);
}

std::optional<KeyId> read_key_id(const JsonField& field) {
    return field.parsed(parse_key_id, FieldProblem::not_a_key_id);
}

std::optional<std::string> read_owner(const JsonField& field) {
    const std::string owner = field.text(owner_characters_max);
    if (owner.empty()) return std::nullopt;
    std::string tidy = tidied(owner);
    if (tidy.empty()) field.refuse(FieldProblem::empty_text);
    if (characters_in(tidy) > owner_characters_max)  // a few letters are longer in this form
        field.refuse(FieldProblem::too_long, {std::to_string(owner_characters_max)});
    return tidy;
}

std::string read_billing_anchor(const JsonField& field) {
    const auto date = field.parsed(parse_anchor_date, FieldProblem::not_a_date);
    if (!date) return {};
    if (date->year() >= std::chrono::year(1)) return field->text;
    field.refuse(FieldProblem::not_a_date);
    return {};
}

std::optional<Resource> read_resource(const JsonField& field) {
    return read_object<Resource>(field, [](Members& members, Resource& resource) {
        const JsonField kind = members.required("kind"), id = members.required("id");
        resource.kind = read_identifier(kind);
        resource.id = id.text(resource_id_characters_max);
    });
}

std::optional<RateLimit> read_rate_limit(const JsonField& field) {
    return read_object<RateLimit>(field, [](Members& members, RateLimit& rate) {
        const JsonField limit = members.required("limit"), window = members.required("window");
        rate.limit = static_cast<std::uint32_t>(limit.whole_number(1, rate_limit_max).value_or(0));
        rate.window = read_window(window).value_or(Duration{});
    });
}

std::optional<QuotaLimit> read_quota(const JsonField& field, QuotaOf whose) {
    return read_object<QuotaLimit>(field, [whose](Members& members, QuotaLimit& quota) {
        const JsonField limit = members.required("limit"), window = members.optional("window");
        const JsonField zone = members.optional("timeZone"), anchor = members.optional("anchor");
        quota.lease = members.optional("lease").boolean();
        const std::uint64_t least = quota.lease ? quota_lease_limit_min : 0;
        quota.limit = limit.whole_number(least, quota_limit_max).value_or(0);
        const JsonField overdraft = members.optional("overdraft");
        quota.overdraft = overdraft.whole_number(0, overdraft_max).value_or(0);
        if (quota.lease && quota.overdraft != 0)
            overdraft.refuse(FieldProblem::overdraft_with_lease);
        const JsonField overage = members.optional("overage");
        quota.overage = read_overage(overage);
        if (quota.overage != 0 && whose != QuotaOf::plan)
            overage.refuse(FieldProblem::overage_needs_customer);
        if (window && !read_quota_window(window, quota)) return;
        read_time_zone(zone, quota);
        read_quota_anchor(anchor, quota);
    });
}

std::optional<QuotaOverride> read_quota_override(const JsonField& field,
                                                 const std::optional<QuotaOverride>& current) {
    if (!field.unless_null()) return {};
    QuotaOverride own = current.value_or(QuotaOverride{});
    read_members(field, [&](Members& members) { read_override_members(members, own); });
    return own.parts == 0 ? std::nullopt : std::optional(own);
}

void drop_unused_calendar_parts(JsonValue& merged, const JsonValue& patch, const JsonValue& old) {
    const auto unit_of = [](const JsonValue& quota) {
        const JsonValue* window = quota.find("window");
        return window ? parse_calendar_unit(window->text) : std::nullopt;
    };
    const std::optional<CalendarUnit> unit = unit_of(merged), old_unit = unit_of(old);
    std::erase_if(merged.items, [&](const JsonValue& item) {
        if (patch.find(item.name)) return false;
        return (item.name == "timeZone" && !unit) || (item.name == "anchor" && unit != old_unit);
    });
}

std::optional<std::uint64_t> read_revision(Members& members) {
    return members.optional("revision").whole_number(0, UINT64_MAX);
}

void read_remarks(Members& members, Remarks& remarks) {
    members.ignore({force_member});
    remarks.refuses_warnings = members.optional("refuseWarnings").boolean();
    read_unforced_remarks(members, remarks);
}

void read_unforced_remarks(Members& members, Remarks& remarks) {
    remarks.reason =
        members.optional("reason").text(reason_characters_max, Controls::line_breaks_and_tabs);
    remarks.force = members.object().member(force_member).unless_null().boolean();
}

}}  // namespace keyledger::http
