#include "http/api/keys/key_settings.hpp"

#include "http/api/keys/trust_body.hpp"
#include "http/requests/meter_fields.hpp"
#include "ledger/values/web_origin.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// An object, kept as its text without white space.
std::string read_metadata(const JsonField& field) {
    if (!field.as_object()) return {};
    std::string text = to_json(*field);
    if (text.size() <= metadata_bytes_max) return text;
    field.refuse(FieldProblem::too_large, {std::to_string(metadata_bytes_max)});
    return {};
}

std::vector<AddressRange> read_ranges(const JsonField& field) {
    return read_items<AddressRange>(field, 0, ranges_per_key_max, [](const JsonField& item) {
        return item.as_string().parsed(parse_range, FieldProblem::not_an_address_range);
    });
}

std::vector<std::string> read_allowed_origins(const JsonField& field) {
    std::vector<std::string> origins;
    for (const JsonField& item : field.items(0, origins_per_key_max)) {
        auto origin = item.parsed(parse_origin_pattern, FieldProblem::not_a_page_origin);
        if (origin && std::ranges::find(origins, *origin) == origins.end())
            origins.push_back(*std::move(origin));
    }
    return origins;
}

// Reads a value of each type that a key's field can have.
struct SettingReader {
    const FieldFacts& field;
    const JsonField& value;
    Timestamp now;

    void read(std::string& text) {
        if (field.is_json)
            text = read_metadata(value);
        else if (field.setting == Setting::plan)
            text = read_slug(value);
        else if (field.setting == Setting::billing_anchor)
            text = read_billing_anchor(value);
        else if (field.setting == Setting::owner)
            text = read_owner(value).value_or("");
        else
            text = value.text(name_characters_max);
    }
    void read(std::optional<Timestamp>& time) { time = value.time(now, TimeRole::future); }
    void read(std::optional<RateLimit>& rate) { rate = read_rate_limit(value); }
    void read(std::optional<QuotaLimit>& quota) { quota = read_quota(value); }
    void read(std::optional<QuotaOverride>& own) { own = read_quota_override(value); }
    void read(std::vector<OwnLimit>& limits) { limits = read_own_limits(value); }
    void read(MeterAmounts& caps) { caps = read_overage_caps(value); }
    void read(std::optional<Resource>& resource) { resource = read_resource(value); }
    void read(std::vector<AddressRange>& ranges) { ranges = read_ranges(value); }
    void read(std::optional<WorkloadTrust>& trust) { trust = read_trust(value); }
    void read(std::optional<KeyId>& id) { id = read_key_id(value); }
    void read(std::vector<std::string>& origins) {
        constexpr std::uint32_t lists = settings_where([]<class Field>(const Field&) {
            return std::is_same_v<typename Field::Value, std::vector<std::string>>;
        });
        static_assert(lists == bit_of(Setting::allowed_origins), "say how to read the new list");
        origins = read_allowed_origins(value);
    }
};

}  // namespace

void read_name_and_environment(Members& members, CreateKey& command) {
    command.settings.name = members.required("name").text(name_characters_max);
    command.environment = read_identifier(members.required("environment"));
}

void keep_default_anchor(const JsonField& quota, KeySettings& settings) {
    if (settings.quota && settings.quota->anchor == 0 && quota.member("anchor"))
        settings.quota_override = override_of(*settings.quota);
}

void read_settings(Members& members, std::uint32_t allowed, Timestamp now, KeySettings& settings) {
    for_each_field<Setting::owner>([&](const auto& field) {
        // A customer's `quota` is an override, which the caller reads.
        const bool is_override = field.setting == Setting::quota && !field.is_in(allowed) &&
                                 (allowed & bit_of(Setting::quota_override)) != 0;
        if (field.is_managed || is_override) return;
        const JsonField value =
            field.is_in(allowed) ? members.given(field.name) : members.object().member(field.name);
        if (value.unless_null()) SettingReader{field, value, now}.read(field.of(settings));
    });
    // The ledger completes such a quota from the plan.
    const JsonField quota = members.object().member("quota");
    if (settings.quota && !settings.plan.empty() && quota.faults().empty() &&
        !quota->find("window"))
        settings.quota_override = read_quota_override(quota);
    if (!settings.billing_anchor.empty() && quota.member("anchor").unless_null())
        keep_default_anchor(quota, settings);
}

void read_chosen_settings(Members& members, std::uint32_t chosen, Timestamp now,
                          KeySettings& settings) {
    for_each_field<Setting::owner>([&](const auto& field) {
        if (!field.is_in(chosen)) return;
        if (const JsonField value = members.optional(field.name))
            SettingReader{field, value, now}.read(field.of(settings));
    });
}

}}  // namespace keyledger::http
