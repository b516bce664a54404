#include "http/api/keys/key_settings.hpp"

#include "http/api/keys/trust_body.hpp"
#include "http/requests/bodies.hpp"
#include "ledger/values/web_origin.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// An object, kept as its text without white space.
std::string read_metadata(const JsonValue& value, const Place& place, FaultNotes& notes) {
    if (value.kind != JsonKind::object) {
        notes.add(place, FieldProblem::not_an_object);
        return {};
    }
    std::string text = to_json(value);
    if (text.size() <= metadata_bytes_max) return text;
    notes.add(place, FieldProblem::too_large, {std::to_string(metadata_bytes_max)});
    return {};
}

std::vector<std::string> read_allowed_origins(const JsonValue& value, const Place& place,
                                              FaultNotes& notes) {
    std::vector<std::string> origins;
    const auto* items = read_array(value, place, notes, 0, origins_per_key_max);
    for (std::size_t i = 0; items && i < items->size(); ++i) {
        const JsonValue& item = (*items)[i];
        auto origin = parse_origin_pattern(item.kind == JsonKind::string ? item.text : "");
        if (!origin)
            notes.add({place, i}, FieldProblem::not_a_page_origin);
        else if (std::ranges::find(origins, *origin) == origins.end())
            origins.push_back(*std::move(origin));
    }
    return origins;
}

// Reads a value of each type that a key's field can have.
struct SettingReader {
    const FieldFacts& field;
    const JsonValue& value;
    Place place;
    FaultNotes& notes;
    Timestamp now;

    void read(std::string& text) {
        if (field.is_json)
            text = read_metadata(value, place, notes);
        else if (field.setting == Setting::plan)
            text = read_shaped(value, place, notes, is_slug, FieldProblem::not_a_slug).value_or("");
        else if (field.setting == Setting::billing_anchor)
            text = read_billing_anchor(value, place, notes);
        else if (field.setting == Setting::owner)
            text = read_owner(value, place, notes).value_or("");
        else
            text = read_text(value, place, notes, name_characters_max).value_or("");
    }
    void read(std::optional<Timestamp>& time) {
        time = read_time(value, place, notes, now, TimeRole::future);
    }
    void read(std::optional<RateLimit>& rate) { rate = read_rate_limit(value, place, notes); }
    void read(std::optional<QuotaLimit>& quota) { quota = read_quota(value, place, notes); }
    void read(std::optional<Resource>& resource) { resource = read_resource(value, place, notes); }
    void read(std::vector<AddressRange>& ranges) { ranges = read_ranges(value, place, notes); }
    void read(std::optional<WorkloadTrust>& trust) { trust = read_trust(value, place, notes); }
    void read(std::optional<KeyId>& id) {
        id = parse_key_id(value.kind == JsonKind::string ? value.text : "");
        if (!id) notes.add(place, FieldProblem::not_a_key_id);
    }
    void read(std::vector<std::string>& origins) {
        constexpr std::uint32_t lists = settings_where([]<class Field>(const Field&) {
            return std::is_same_v<typename Field::Value, std::vector<std::string>>;
        });
        static_assert(lists == bit_of(Setting::allowed_origins), "say how to read the new list");
        origins = read_allowed_origins(value, place, notes);
    }
};

}  // namespace

void read_name_and_environment(const Members& members, FaultNotes& notes, CreateKey& command) {
    if (const JsonValue* name = members.required("name")) {
        command.settings.name =
            read_text(*name, members.at("name"), notes, name_characters_max).value_or("");
    }
    if (const JsonValue* environment = members.required("environment")) {
        command.environment = read_shaped(*environment, members.at("environment"), notes, is_name,
                                          FieldProblem::not_a_name)
                                  .value_or("");
    }
}

void read_settings(const Members& members, FaultNotes& notes, Timestamp now,
                   KeySettings& settings) {
    for_each_field<Setting::owner>([&](const auto& field) {
        const JsonValue* value = members.optional(field.name);
        if (!value) return;
        SettingReader{field, *value, members.at(field.name), notes, now}.read(field.of(settings));
    });
}

}}  // namespace keyledger::http
