#include "ledger/policy/rule_removal.hpp"

#include <catch2/catch.hpp>

namespace keyledger { namespace {

constexpr Timestamp rules_removed_at{std::chrono::hours(1)};

RoleRule rule_giving(const std::string& scope, const std::string& workspace = "") {
    return {{{"groups", scope + workspace}}, "", {scope}, workspace};
}

KeyState invitation_giving(const std::string& scope) {
    KeyState key;
    key.origin = Origin::person;
    key.settings.metadata = std::string(invitation_metadata);
    key.scopes = {scope};
    return key;
}

bool first_rule_goes(const std::vector<RoleRule>& rules, const std::vector<KeyState>& people = {}) {
    return rules_without(rules, {rules.front()}, people, rules_removed_at).size() < rules.size();
}

TEST_CASE("a sign-on rule stays while a later one would give more") {
    const RoleRule all = rule_giving("*"), reader = rule_giving("keys:read");
    CHECK(first_rule_goes({all, reader}));
    CHECK_FALSE(first_rule_goes({reader, all}));
    CHECK_FALSE(first_rule_goes({rule_giving("*", "shop"), reader}));
    CHECK(rules_without({reader, all}, {reader, all}, {}, rules_removed_at).empty());
}

TEST_CASE("a sign-on rule stays while it may outrank an invitation to other scopes") {
    const RoleRule keys = rule_giving("keys:*");
    CHECK(first_rule_goes({keys}, {invitation_giving("*"), invitation_giving("keys:read")}));
    CHECK_FALSE(first_rule_goes({keys}, {invitation_giving("events:read")}));
}

TEST_CASE("a sign-on rule stays while an expired invitation blocks only because of it") {
    KeyState expired = invitation_giving("keys:read");
    expired.settings.expires_at = rules_removed_at;
    CHECK(first_rule_goes({rule_giving("*"), rule_giving("keys:*")}, {expired}));
    CHECK_FALSE(first_rule_goes({rule_giving("*"), rule_giving("keys:read")}, {expired}));
}

TEST_CASE("a sign-on rule stays while a revoked invitation blocks only because of it") {
    KeyState revoked = invitation_giving("keys:read");
    revoked.revoked_at = rules_removed_at;
    CHECK(first_rule_goes({rule_giving("*"), rule_giving("keys:*")}, {revoked}));
    CHECK_FALSE(first_rule_goes({rule_giving("*"), rule_giving("keys:read")}, {revoked}));
}

}}  // namespace keyledger
