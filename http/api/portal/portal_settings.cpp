#include "http/api/portal/portal_settings.hpp"

#include "http/api/portal/portal_brand.hpp"
#include "ledger/values/scope.hpp"
#include "ledger/values/web_origin.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

std::string in_small_letters(std::string_view text) {
    std::string small(text);
    std::ranges::transform(small, small.begin(), [](char c) {
        return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    });
    return small;
}

bool is_this_machine(std::string_view host) {
    return host == "localhost" || host.ends_with(".localhost") ||
           (host.starts_with("127.") && host.find_first_not_of("0123456789.") == host.npos);
}

void read_texts(const JsonValue& value, const Place& place, FaultNotes& notes,
                std::string_view language, PortalSettings& portal) {
    if (value.kind != JsonKind::object) return notes.add(place, FieldProblem::not_an_object);
    for (const JsonValue& member : value.items) {
        const Place here(place, member.name);
        const bool names_scope = member.name != "*" && is_scope(member.name);
        if (!names_scope &&
            std::ranges::find(portal_text_names, member.name) == portal_text_names.end()) {
            notes.add(here, FieldProblem::unknown_field);
            continue;
        }
        if (member.kind == JsonKind::null) continue;
        auto text = read_text(member, here, notes, portal_text_characters_max);
        if (text)
            portal.texts.emplace_back(std::string(language) + "." + member.name, *std::move(text));
    }
}

}  // namespace

std::optional<std::string> parse_frame_origin(std::string_view text) {
    if (!parse_origin_pattern(text)) return {};
    // As an address bar has it.
    if (text.ends_with('/')) text.remove_suffix(1);
    std::string origin = in_small_letters(text);
    std::string_view host = std::string_view(origin).substr(origin.rfind('/') + 1);
    host = host.substr(0, host.find(':'));
    // A content security policy can't name these hosts, and "*" would let every app frame the page.
    if (host.find_first_of("[_") != host.npos || host == "." || host == "*") return {};
    if (origin.starts_with("http://") && !is_this_machine(host)) return {};
    return origin;
}

std::optional<PortalSettings> read_portal(const JsonValue& value, const Place& place,
                                          FaultNotes& notes) {
    const Members members(value, place, notes, {"origins", "texts", "maxGrace", "brand"});
    PortalSettings portal;
    if (const JsonValue* origins = members.optional("origins")) {
        const Place list = members.at("origins");
        const auto* items = read_array(*origins, list, notes, 0, portal_origins_max);
        for (std::size_t i = 0; items && i < items->size(); ++i) {
            const JsonValue& item = (*items)[i];
            auto origin =
                item.kind == JsonKind::string ? parse_frame_origin(item.text) : std::nullopt;
            if (origin)
                portal.origins.push_back(*std::move(origin));
            else
                notes.add({list, i}, FieldProblem::not_an_origin);
        }
    }
    if (const JsonValue* texts = members.optional("texts")) {
        const Place list = members.at("texts");
        const Members languages(*texts, list, notes, {"en", "es"});
        for (const std::string_view language : {"en", "es"})
            if (const JsonValue* of_language = languages.optional(language))
                read_texts(*of_language, languages.at(language), notes, language, portal);
    }
    if (const JsonValue* grace = members.optional("maxGrace")) {
        portal.max_grace =
            read_duration(*grace, members.at("maxGrace"), notes, Duration{}, portal_grace_max);
        if (portal.max_grace == Duration{}) portal.max_grace.reset();
    }
    if (const JsonValue* brand = members.optional("brand"))
        portal.brand = read_brand(*brand, members.at("brand"), notes);
    if (portal == PortalSettings{}) return {};
    return portal;
}

}}  // namespace keyledger::http
