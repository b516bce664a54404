#include "http/requests/meter_fields.hpp"

#include "http/requests/common_fields.hpp"
#include "ledger/values/calendar.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

std::vector<JsonField> entries_by_meter_name(const JsonField& field, std::size_t greatest) {
    std::vector<JsonField> entries = field.entries(greatest);
    for (const JsonField& entry : entries)
        if (!is_meter_name(entry.name())) entry.refuse(FieldProblem::not_a_meter_name);
    std::ranges::sort(entries, {}, &JsonField::name);
    return entries;
}

MeterAmounts read_amounts(const JsonField& field, std::size_t count_max, std::uint64_t units_max) {
    MeterAmounts amounts;
    for (const JsonField& entry : entries_by_meter_name(field, count_max))
        amounts.push_back({entry->name, entry.whole_number(0, units_max).value_or(0)});
    return amounts;
}

void refuse_built_in_meters(const JsonField& field) {
    for (const std::string_view name : {checks_meter, cost_meter})
        if (const JsonField entry = field.member(name)) entry.refuse(FieldProblem::built_in_meter);
}

void read_limit_parts(Members& members, OwnLimit& own) {
    const auto part = [&](std::string_view name, LimitPart which) {
        const JsonField field = members.optional(name);
        if (field) own.parts |= static_cast<std::uint16_t>(which);
        return field;
    };
    NamedLimit& limit = own.values;
    limit.name = members.object().name();
    if (part("kind", LimitPart::kind).word({"rate", "quota"}) == 1) limit.kind = LimitKind::quota;
    limit.meter = read_meter_name(part("meter", LimitPart::meter));

    QuotaLimit& size = limit.allowance;
    size.limit = part("limit", LimitPart::limit).whole_number(0, quota_limit_max).value_or(0);
    const JsonField window = part("window", LimitPart::window);
    const JsonField zone = part("timeZone", LimitPart::time_zone);
    const JsonField anchor = part("anchor", LimitPart::anchor);
    if (!window || read_quota_window(window, size)) {
        QuotaLimit zoned;
        zoned.unit = window ? size.unit : CalendarUnit::month;  // the plan's may be a calendar
        if (zone) read_time_zone(zone, zoned);
        size.time_zone = zoned.time_zone;
        read_quota_anchor(anchor, size);
    }
    size.overdraft =
        part("overdraft", LimitPart::overdraft).whole_number(0, overdraft_max).value_or(0);

    limit.is_per_key = part("per", LimitPart::per).word({"customer", "key"}) == 1;
    limit.except = in_canonical_order(read_items<std::string>(
        part("except", LimitPart::except), 0, meters_of_check_max, read_meter_name));
    limit.overage = read_overage(part("overage", LimitPart::overage));
}

void read_whole_limit(Members& members, NamedLimit& limit) {
    for (const std::string_view name : {"kind", "meter", "limit", "window"})
        if (const JsonField field = members.required(name); field.is(JsonKind::null))
            field.refuse(FieldProblem::cannot_be_null);
    OwnLimit read;
    read_limit_parts(members, read);
    limit = std::move(read.values);
    if (limit.allowance.is_calendar() && limit.allowance.time_zone.empty())
        limit.allowance.time_zone = utc_zone;
}

}  // namespace

std::string read_meter_name(const JsonField& field) {
    return field.shaped(is_meter_name, FieldProblem::not_a_meter_name);
}

std::vector<Meter> read_meters(const JsonField& field) {
    refuse_built_in_meters(field);
    std::vector<Meter> meters;
    for (const JsonField& entry : entries_by_meter_name(field, meters_max)) {
        read_members(entry, [&](Members& members) {
            std::vector<std::string> scopes = read_scopes(members.optional("scopes"));
            meters.push_back({entry->name, in_canonical_order(std::move(scopes))});
        });
    }
    return meters;
}

MeterAmounts read_meter_units(const JsonField& field) {
    refuse_built_in_meters(field);
    return read_amounts(field, meters_of_check_max, cost_max);
}

MeterAmounts read_overage_caps(const JsonField& field) {
    return read_amounts(field, meters_max, quota_limit_max);
}

std::vector<NamedLimit> read_named_limits(const JsonField& field) {
    std::vector<NamedLimit> limits;
    for (const JsonField& entry : entries_by_meter_name(field, named_limits_max))
        limits.push_back(*read_object<NamedLimit>(entry, read_whole_limit));
    return limits;
}

std::vector<OwnLimit> read_own_limits(const JsonField& field) {
    std::vector<OwnLimit> limits;
    for (const JsonField& entry : entries_by_meter_name(field, named_limits_max)) {
        std::optional<OwnLimit> own = read_object<OwnLimit>(entry, read_limit_parts);
        if (own && own->parts != 0) limits.push_back(*std::move(own));
    }
    return limits;
}

void drop_unused_limit_parts(JsonValue& merged, const JsonValue& patch, const JsonValue& old) {
    for (JsonValue& limit : merged.items) {
        const JsonValue* const before = old.find(limit.name);
        const JsonValue* const stated = before ? patch.find(limit.name) : nullptr;
        if (!stated) continue;
        if (limit.find("window"))
            drop_unused_calendar_parts(limit, *stated, *before);
        else if (!stated->find("anchor"))  // a customer's time zone also suits the plan's window
            std::erase_if(limit.items, [](const JsonValue& item) { return item.name == "anchor"; });
    }
}

}}  // namespace keyledger::http
