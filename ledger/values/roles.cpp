#include "ledger/values/roles.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {

const std::vector<AdminRole>& admin_roles() {
    static const std::vector<AdminRole> roles{
        {"administrator", {"*"}},
        {"operator", {"cluster:read", "events:read", "keys:*", "workspaces:read"}},
        {"support", {"events:read", "keys:read", "keys:write", "workspaces:read"}},
        {"reviewer",
         {"events:read", "keys:read", "keys:write", "reviews:write", "workspaces:read"}},
        {"auditor", {"events:read", "keys:read", "workspaces:read"}},
        {"gateway", {"keys:verify"}},
        {"portal", {"portal:write"}},
        {"checker", {"keys:check"}},
    };
    return roles;
}

const AdminRole* role_named(std::string_view name) {
    const auto found = std::ranges::find(admin_roles(), name, &AdminRole::name);
    return found == admin_roles().end() ? nullptr : &*found;
}

const AdminRole* role_with_scopes(const std::vector<std::string>& scopes) {
    const auto found = std::ranges::find(admin_roles(), scopes, &AdminRole::scopes);
    return found == admin_roles().end() ? nullptr : &*found;
}

}}  // namespace keyledger::ledger
