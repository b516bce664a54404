#include "http/requests/portal_settings.hpp"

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

bool is_domain_name(std::string_view text) {
    constexpr std::size_t bytes_max = 253;
    const auto fits = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.';
    };
    return !text.empty() && text.size() <= bytes_max && std::ranges::all_of(text, fits) &&
           !text.starts_with('.') && !text.ends_with('.') && text.find("..") == text.npos;
}

bool is_this_machine(std::string_view host) {
    return host == "localhost" || host.ends_with(".localhost") || host.starts_with("127.");
}

void read_texts(const JsonValue& value, const Place& place, FaultNotes& notes,
                std::string_view language, PortalSettings& portal) {
    if (value.kind != JsonKind::object) return notes.add(place, FieldProblem::not_an_object);
    for (const JsonValue& member : value.items) {
        const Place here(place, member.name);
        if (std::ranges::find(portal_text_names, member.name) == portal_text_names.end()) {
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
    constexpr std::string_view https = "https://", http = "http://", any = "*.";
    // As an address bar has it.
    if (text.ends_with('/')) text.remove_suffix(1);
    std::string origin = in_small_letters(text);
    std::string_view rest = origin;
    const bool is_plain = rest.starts_with(http);
    if (!is_plain && !rest.starts_with(https)) return {};
    rest.remove_prefix(is_plain ? http.size() : https.size());
    if (const std::size_t colon = rest.find(':'); colon != rest.npos) {
        const std::string_view port = rest.substr(colon + 1);
        const auto number = parse_whole_number(port);
        const bool has_digits =
            std::ranges::all_of(port, [](char c) { return '0' <= c && c <= '9'; });
        if (!number || !has_digits || port.size() > 5 || *number == 0 || *number > 65'535)
            return {};
        rest = rest.substr(0, colon);
    }
    const bool is_of_any = rest.starts_with(any);
    if (is_of_any) rest.remove_prefix(any.size());
    // "*.com" would let in half the world.
    if (!is_domain_name(rest) || (is_of_any && rest.find('.') == rest.npos)) return {};
    if (is_plain && !is_this_machine(rest)) return {};
    return origin;
}

std::optional<PortalSettings> read_portal(const JsonValue& value, const Place& place,
                                          FaultNotes& notes) {
    const Members members(value, place, notes, {"origins", "texts"});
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
    if (portal == PortalSettings{}) return {};
    return portal;
}

}}  // namespace keyledger::http
