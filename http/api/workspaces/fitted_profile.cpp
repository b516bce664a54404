#include "http/api/workspaces/fitted_profile.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// This list is closed: a script that uses a profile must not find its ledger moved by an upgrade.
bool may_move_format(std::string_view profile, std::string_view field) {
    if (profile == "horneross") return field == "portal" || field == "resourceScopes";
    return profile == "hostreach" && field == "portal";
}

}  // namespace

FittedProfile fit_profile(WorkspaceDocument profile, std::uint32_t current,
                          std::uint32_t readable) {
    FittedProfile fitted{std::move(profile)};
    fitted.omitted = remove_fields(fitted.document, [&](const LaterField& field) {
        const bool may_move = may_move_format(fitted.document.slug, field.name);
        return field.format > (may_move ? std::max(current, readable) : current);
    });
    return fitted;
}

std::string omission_warning(std::string_view profile, const LaterField& field) {
    return "the profile " + std::string(profile) + " is used without its " +
           std::string(field.name) + ", which needs ledger format " + std::to_string(field.format);
}

}}  // namespace keyledger::http
