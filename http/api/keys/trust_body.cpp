#include "http/api/keys/trust_body.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t claim_rules_max = 20;

// Every token of the issuer has these, or can be requested with them.
bool tells_workloads_apart(const ClaimRule& rule) {
    const std::string_view name = bare_claim_name(rule.name);
    return name != "iss" && name != "aud";
}

// Names of repositories and organizations can be taken over by somebody else.
bool pins_github_owner(const ClaimRule& rule) {
    const std::string_view name = bare_claim_name(rule.name);
    return (name == "repository_id" || name == "repository_owner_id") && !rule.value.ends_with('*');
}

}  // namespace

ClaimRules read_claim_rules(const JsonValue& value, const Place& place, FaultNotes& notes) {
    if (value.kind != JsonKind::object) {
        notes.add(place, FieldProblem::not_an_object);
        return {};
    }
    if (value.items.size() > claim_rules_max) {
        notes.add(place, FieldProblem::too_many_items, {std::to_string(claim_rules_max)});
        return {};
    }
    ClaimRules rules;
    for (const JsonValue& member : value.items) {
        const Place here(place, member.name);
        const auto checked = [&](std::string text) {
            JsonValue string;
            string.kind = JsonKind::string;
            string.text = std::move(text);
            return read_text(string, here, notes, claim_characters_max).value_or("");
        };
        const bool is_literal = member.kind == JsonKind::boolean || member.kind == JsonKind::number;
        if (is_literal || member.kind == JsonKind::string)
            rules.push_back({.name = checked(member.name),
                             .value = checked(is_literal ? to_json(member) : member.text),
                             .is_literal = is_literal});
        else
            notes.add(here, FieldProblem::not_a_string);
    }
    std::ranges::sort(rules, {}, &ClaimRule::name);
    return rules;
}

std::string_view bare_claim_name(std::string_view name) {
    return name.substr(name.starts_with('/') ? 1 : 0);
}

std::string read_required_text(const Members& members, std::string_view name, FaultNotes& notes) {
    const JsonValue* value = members.required(name);
    if (!value) return {};
    return read_text(*value, members.at(name), notes, claim_characters_max).value_or("");
}

Duration read_session_lifetime(const Members& members, FaultNotes& notes, Duration usual,
                               Duration longest) {
    const JsonValue* value = members.optional("sessionLifetime");
    if (!value) return usual;
    return read_duration(*value, members.at("sessionLifetime"), notes, std::chrono::minutes(1),
                         longest)
        .value_or(usual);
}

WorkloadTrust read_trust(const JsonValue& value, const Place& place, FaultNotes& notes) {
    const Members members(value, place, notes, {"issuer", "audience", "claims", "sessionLifetime"});
    WorkloadTrust trust;
    trust.issuer = read_required_text(members, "issuer", notes);
    trust.audience = read_required_text(members, "audience", notes);
    trust.session_lifetime =
        read_session_lifetime(members, notes, workload_session_default, workload_session_max);
    const JsonValue* claims = members.required("claims");
    if (!claims) return trust;
    const Place here = members.at("claims");
    trust.claims = read_claim_rules(*claims, here, notes);
    for (const ClaimRule& rule : trust.claims)
        if (rule.value == "*" || rule.value.find('*') < rule.value.size() - 1)
            notes.add({here, rule.name}, FieldProblem::misplaced_wildcard);
    if (std::ranges::none_of(trust.claims, tells_workloads_apart))
        notes.add(here, FieldProblem::needs_claims);
    else if (trust.issuer.starts_with("https://token.actions.githubusercontent.com") &&
             std::ranges::none_of(trust.claims, pins_github_owner))
        notes.add(here, FieldProblem::shared_issuer, {"repository_id, repository_owner_id"});
    return trust;
}

}}  // namespace keyledger::http
