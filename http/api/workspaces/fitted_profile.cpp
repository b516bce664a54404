#include "http/api/workspaces/fitted_profile.hpp"

#include "ledger/rules/node_formats.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

struct LaterField {
    const char* name;
    std::uint32_t format;
    void (*remove)(WorkspaceDocument& document);
};

template <auto Member>
void remove_later_field(WorkspaceDocument& document) {
    document.*Member = WorkspaceDocument{}.*Member;
}

void remove_portal_options(WorkspaceDocument& document) {
    if (!document.portal) return;
    document.portal->brand.clear();
    document.portal->max_grace.reset();
    std::erase_if(document.portal->texts,
                  [](const auto& text) { return text.first.find(':') != std::string::npos; });
}

void remove_free_marks(WorkspaceDocument& document) {
    for (Environment& environment : document.environments) environment.is_free = false;
}

// Every field of a workspace that the oldest format lacks.
constexpr auto later_fields = std::to_array<LaterField>({
    {"free environments", free_environments_format, remove_free_marks},
    {"tokenFrom", token_from_format, remove_later_field<&WorkspaceDocument::token_from>},
    {"resourceScopes", resource_scopes_format,
     remove_later_field<&WorkspaceDocument::resource_scopes>},
    {"defaultPlan", membership_format, remove_later_field<&WorkspaceDocument::default_plan>},
    {"requireCustomer", membership_format,
     remove_later_field<&WorkspaceDocument::require_customer>},
    {"staleFor", stale_for_format, remove_later_field<&WorkspaceDocument::stale_for>},
    {"suspendUnusedAfter", unused_keys_format,
     remove_later_field<&WorkspaceDocument::suspend_unused_after>},
    {"derivedTokens", TokenKeySet::event_kind.format,
     remove_later_field<&WorkspaceDocument::max_token_lifetime>},
    {"maxKeyLifetime", limits_format, remove_later_field<&WorkspaceDocument::max_key_lifetime>},
    {"portal options", portal_options_format, remove_portal_options},
    {"portal", portals_format, remove_later_field<&WorkspaceDocument::portal>},
});

// This list is closed: a script that uses a profile must not find its ledger moved by an upgrade.
bool may_move_format(std::string_view profile, std::string_view field) {
    if (profile == "horneross") return field == "portal" || field == "resourceScopes";
    return profile == "hostreach" && field == "portal";
}

}  // namespace

FittedProfile fit_profile(WorkspaceDocument profile, std::uint32_t current,
                          std::uint32_t readable) {
    FittedProfile fitted{std::move(profile)};
    for (const LaterField& field : later_fields) {
        const bool may_move = may_move_format(fitted.document.slug, field.name);
        if (field.format <= (may_move ? std::max(current, readable) : current)) continue;
        const WorkspaceDocument before = fitted.document;
        field.remove(fitted.document);
        if (fitted.document != before) fitted.omitted.push_back({field.name, field.format});
    }
    return fitted;
}

std::string omission_warning(std::string_view profile, const OmittedField& field) {
    return "the profile " + std::string(profile) + " is used without its " + field.name +
           ", which needs ledger format " + std::to_string(field.format);
}

}}  // namespace keyledger::http
