#include "http/api/identity/claims.hpp"

#include "http/api/keys/trust_body.hpp"
#include "http/requests/bodies.hpp"
#include "ledger/base/json_writer.hpp"

#include <algorithm>
#include <map>
#include <span>

namespace keyledger { inline namespace http {

// The namespace keeps these names apart from other files in a unity batch.
namespace claim_matching { namespace {

// Follows a JSON Pointer (RFC 6901).
const JsonValue* follow(const JsonValue& value, std::string_view pointer) {
    if (pointer.empty()) return &value;
    const std::string_view step = pointer.substr(0, pointer.find('/', 1));
    for (std::size_t i = 0; i < value.items.size(); ++i) {
        std::string own;
        append_pointer(own,
                       value.kind == JsonKind::array ? std::to_string(i) : value.items[i].name);
        if (own == step) return follow(value.items[i], pointer.substr(step.size()));
    }
    return nullptr;
}

const JsonValue* find(const JsonValue& claims, std::string_view name) {
    return name.starts_with('/') ? follow(claims, name) : claims.find(name);
}

// Providers differ in whether they quote numbers and booleans, so these are compared as text.
std::string scalar_text(const JsonValue* value) {
    if (!value) return {};
    return value->kind == JsonKind::boolean ? to_json(*value) : value->text;
}

// Empty unless the claim is fit to be stored and shown.
std::string storable(const JsonValue* value, std::size_t characters_max) {
    if (!value) return {};
    JsonValue text;
    text.kind = JsonKind::string;
    text.text = scalar_text(value);
    FaultList ignored;
    return JsonField(text, ignored).text(characters_max);
}

enum class Wildcards : std::uint8_t { literal, expanded };

// The claim, or the item of its list, that matches; null if there is none.
const JsonValue* match(const JsonValue& claims, const ClaimRule& rule, Wildcards wildcards) {
    const JsonValue* claim = find(claims, rule.name);
    if (!claim) return nullptr;
    std::string_view wanted = rule.value;
    const bool is_prefix = wildcards == Wildcards::expanded && wanted.ends_with('*');
    if (is_prefix) wanted.remove_suffix(1);
    const auto values =
        claim->kind == JsonKind::array ? std::span(claim->items) : std::span(claim, 1);
    for (const JsonValue& value : values) {
        const std::string text = scalar_text(&value);
        if (is_prefix ? text.starts_with(wanted) : text == wanted) return &value;
    }
    return nullptr;
}

enum class Verdict : std::uint8_t { matches, differs, unknown };

// Entra ID replaces a long list of groups with `_claim_names` or `hasgroups`.
Verdict judge_claims(const JsonValue& claims, const ClaimRules& rules) {
    Verdict verdict = Verdict::matches;
    const JsonValue* elsewhere = claims.find("_claim_names");
    for (const ClaimRule& rule : rules) {
        if (match(claims, rule, Wildcards::literal)) continue;
        const bool is_left_out =
            (elsewhere && find(*elsewhere, rule.name)) ||
            (bare_claim_name(rule.name) == "groups" && claims.find("hasgroups"));
        if (!is_left_out || find(claims, rule.name)) return Verdict::differs;
        verdict = Verdict::unknown;
    }
    return verdict;
}

}}  // namespace claim_matching

bool lacks_claims(const SsoSettings& sso, const JsonValue& claims) {
    const auto lacks = [&](std::string_view name) { return !claim_matching::find(claims, name); };
    const auto lacks_any = [&](const ClaimRules& rules) {
        return std::ranges::any_of(rules, lacks, &ClaimRule::name);
    };
    return lacks(sso.subject_claim) || lacks("email") || lacks("email_verified") ||
           lacks_any(sso.require) || std::ranges::any_of(sso.roles, lacks_any, &RoleRule::claims);
}

Result<SignInPerson> person_of_claims(const SsoSettings& sso, const JsonValue& claims) {
    using claim_matching::storable, claim_matching::Verdict;
    SignInPerson person;
    person.subject =
        storable(claim_matching::find(claims, sso.subject_claim), claim_characters_max);
    if (person.subject.empty()) return Rejection{Refusal::claim_mismatch, "", {sso.subject_claim}};
    person.email = person_address(storable(claims.find("email"), name_characters_max));
    person.is_email_verified = claim_matching::scalar_text(claims.find("email_verified")) == "true";
    for (const char* claim : {"name", "preferred_username"})
        if (person.name.empty()) person.name = storable(claims.find(claim), name_characters_max);
    Verdict verdict = claim_matching::judge_claims(claims, sso.require);
    if (verdict == Verdict::unknown) return Rejection{Refusal::groups_overage};
    person.is_admitted = verdict == Verdict::matches;
    // An entry that can't be judged ends the search, because it might have been the first match.
    for (std::size_t i = 0; person.is_admitted && i < sso.roles.size(); ++i) {
        verdict = claim_matching::judge_claims(claims, sso.roles[i].claims);
        if (verdict == Verdict::matches) person.role = i;
        if (verdict != Verdict::differs) break;
    }
    person.has_overage = verdict == Verdict::unknown;
    return person;
}

std::string describe_claims(const SsoSettings& sso, const JsonValue& claims) {
    std::string text;
    const auto describe = [&](std::string_view part, const ClaimRules& rules) {
        std::map<std::string_view, bool> matched;
        for (const ClaimRule& rule : rules)
            matched[rule.name] |=
                claim_matching::match(claims, rule, claim_matching::Wildcards::literal) != nullptr;
        for (const auto& [name, matches] : matched) {
            const char* fault = claim_matching::find(claims, name) ? " differs" : " is missing";
            if (!text.empty()) text += "; ";
            text.append(part).append(": ").append(name).append(matches ? " matches" : fault);
        }
    };
    describe("require", sso.require);
    ClaimRules of_roles;
    for (const RoleRule& role : sso.roles)
        of_roles.insert(of_roles.end(), role.claims.begin(), role.claims.end());
    describe("roles", of_roles);
    ClaimRule verified;
    verified.name = "email_verified";
    verified.value = "true";
    describe("invitations", {verified});
    return text;
}

Result<std::string> match_workload(const WorkloadTrust& trust, const JsonValue& claims) {
    std::map<std::string_view, std::string> recorded;
    // Escaping at most doubles a text without control characters.
    std::size_t room = metadata_bytes_max / 2;
    const auto record = [&](std::string_view name, const JsonValue* value) {
        constexpr std::size_t punctuation = 6;
        std::string text = claim_matching::storable(value, claim_characters_max);
        const std::size_t bytes = name.size() + text.size() + punctuation;
        if (text.empty() || bytes > room) return;
        room -= bytes;
        recorded[name] = std::move(text);
    };
    for (const char* name : {"sub", "jti", "run_id", "sha"}) record(name, claims.find(name));
    for (const ClaimRule& rule : trust.claims) {
        const JsonValue* matched =
            claim_matching::match(claims, rule, claim_matching::Wildcards::expanded);
        if (!matched) return Rejection{Refusal::claim_mismatch, "", {rule.name}};
        record(rule.name, matched);
    }
    std::string json;
    JsonWriter writer(json);
    writer.begin_object();
    for (const auto& [name, text] : recorded) writer.field(name, text);
    writer.end_object();
    return json;
}

}}  // namespace keyledger::http
