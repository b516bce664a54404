#pragma once
// Who wrote the sign-on rules and edge groups that a review of `system` covers.

#include "ledger/rules/edges.hpp"
#include "ledger/rules/identity.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

bool role_grants_more(const RoleRule& rule, const RoleRule& other);

// Follows each rule separately, because every edit of the identity document restates all of it.
class RuleAuthors {
public:
    // Takes events in their order, and ignores those that set no rule.
    void add(const Event& event);

    // The events that added or widened a rule that is still in force.
    std::vector<std::uint64_t> edits() const;
    // The same for one entry of `sso.roles`.
    const std::set<std::uint64_t>& edits_of_role(std::size_t place) const {
        return roles_.at(place);
    }

private:
    using Edits = std::set<std::uint64_t>;

    void set_provider(std::uint64_t seq, const SsoSettings& after);
    void set_roles(std::uint64_t seq, const std::vector<RoleRule>& after);
    void set_issuers(std::uint64_t seq, const IdentityDocument& after);

    IdentityDocument document_;
    SsoSettings sso_;  // empty while single sign-on is off
    Edges edges_;
    Edits provider_;
    std::vector<Edits> roles_;  // one for each of `sso_.roles`
    std::map<std::string, std::uint64_t> issuers_;
    std::map<EdgeGroupId, Edits> groups_;
};

}}  // namespace keyledger::ledger
