#include "http/requests/key_settings.hpp"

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
    if (const JsonValue* owner = members.optional("owner")) {
        settings.owner = read_owner(*owner, members.at("owner"), notes).value_or("");
    }
    if (const JsonValue* metadata = members.optional("metadata")) {
        settings.metadata = read_metadata(*metadata, members.at("metadata"), notes);
    }
    if (const JsonValue* expires_at = members.optional("expiresAt")) {
        settings.expires_at =
            read_time(*expires_at, members.at("expiresAt"), notes, now, TimeRole::future);
    }
    if (const JsonValue* rate_limit = members.optional("rateLimit")) {
        settings.rate_limit = read_rate_limit(*rate_limit, members.at("rateLimit"), notes);
    }
    if (const JsonValue* quota = members.optional("quota")) {
        settings.quota = read_quota(*quota, members.at("quota"), notes);
    }
    if (const JsonValue* allowed_ips = members.optional("allowedIps")) {
        settings.allowed_ranges = read_ranges(*allowed_ips, members.at("allowedIps"), notes);
    }
    if (const JsonValue* resource = members.optional("resource")) {
        settings.resource = read_resource(*resource, members.at("resource"), notes);
    }
    if (const JsonValue* not_before = members.optional("notBefore")) {
        settings.not_before =
            read_time(*not_before, members.at("notBefore"), notes, now, TimeRole::future);
    }
    if (const JsonValue* account = members.optional("account")) {
        settings.account = parse_key_id(account->kind == JsonKind::string ? account->text : "");
        if (!settings.account) notes.add(members.at("account"), FieldProblem::not_a_key_id);
    }
    if (const JsonValue* origins = members.optional("allowedOrigins")) {
        settings.allowed_origins =
            read_allowed_origins(*origins, members.at("allowedOrigins"), notes);
    }
}

}}  // namespace keyledger::http
