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

void read_texts(const JsonField& language, PortalSettings& portal) {
    for (const JsonField& entry : language.entries()) {
        const bool names_scope = entry.name() != "*" && is_scope(entry.name());
        if (!names_scope && std::ranges::count(portal_text_names, entry.name()) == 0)
            entry.refuse(FieldProblem::unknown_field);
        else if (!entry.is(JsonKind::null))
            portal.texts.emplace_back(language->name + "." + entry->name,
                                      entry.text(portal_text_characters_max));
    }
}

void read_portal_members(Members& members, PortalSettings& portal) {
    const auto read_origin = [](const JsonField& item) {
        return item.parsed(parse_frame_origin, FieldProblem::not_an_origin);
    };
    portal.origins =
        read_items<std::string>(members.optional("origins"), 0, portal_origins_max, read_origin);
    read_members(members.optional("texts"), [&](Members& languages) {
        read_texts(languages.optional("en"), portal);
        read_texts(languages.optional("es"), portal);
    });
    portal.max_grace = members.optional("maxGrace").duration({}, portal_grace_max);
    if (portal.max_grace == Duration{}) portal.max_grace.reset();
    if (const JsonField shown = members.optional("statements")) portal.statements = shown.boolean();
    portal.brand = read_brand(members.optional("brand"));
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

std::optional<PortalSettings> read_portal(const JsonField& field) {
    auto portal = read_object<PortalSettings>(field, read_portal_members);
    if (portal == PortalSettings{}) return {};
    return portal;
}

}}  // namespace keyledger::http
