#include "tools/keyledger/apply/identity_kind.hpp"

#include "http/api/identity/identity_bodies.hpp"
#include "projections/export/identity_json.hpp"
#include "tools/keyledger/apply/field_changes.hpp"
#include "tools/keyledger/apply/planner.hpp"

namespace keyledger { inline namespace tools {

JsonValue normalized_identity(const IdentityDocument& document) {
    std::string text;
    JsonWriter writer(text);
    write_identity_members(writer.begin_object(), document);
    writer.end_object();
    return parse_answer(text).value_or(JsonValue{});
}

namespace {

std::optional<JsonValue> identity_entry(const JsonValue& shown) {
    if (!parse_identity(to_json(shown))) return {};
    return without_fields(shown, {"revision"});
}

std::string why_identity_needs_yes(const IdentityDocument& before, const IdentityDocument& after) {
    if (before.sso && !after.sso) return "the new identity document turns single sign-on off";
    if (before.sso && (before.sso->issuer != after.sso->issuer ||
                       before.sso->subject_claim != after.sso->subject_claim))
        return "a new issuer or subjectClaim makes everybody a new person, even blocked people";
    for (const TrustedIssuer& trusted : before.issuers)
        if (!after.find_issuer(trusted.issuer))
            return "the workloads of " + trusted.issuer + " could no longer sign in";
    return {};
}

void plan_identity(ConfigPlanner& planner, ConfigChange& change) {
    const Parsed<IdentityBody> stated = parse_identity(to_json(change.stated()));
    if (!stated) return planner.refuse(stated.faults());
    // A PUT would drop the fields that only a newer server knows.
    const Parsed<IdentityBody> shown = parse_identity(to_json(change.shown.value_or(JsonValue{})));
    if (!shown)
        return planner.refuse("", "This version can't read the server's identity document.",
                              ExitCode::error);
    const IdentityDocument& document = stated->document;
    for (std::size_t i = 0; document.sso && i < document.sso->roles.size(); ++i)
        if (const std::string& slug = document.sso->roles[i].workspace; !slug.empty())
            planner.require_workspace(slug, "/sso/roles/" + std::to_string(i) + "/workspace");
    const JsonValue after = normalized_identity(document);
    change.compare(normalized_identity(shown->document), after);
    change.method = "PUT";
    change.body = after;
    change.needs_yes = why_identity_needs_yes(shown->document, document);
}

}  // namespace

const ConfigKind identity_kind{
    .section = "identity",
    .noun = "identity document",
    .path = "/v1/identity",
    .write_scope = "*",
    .plan = plan_identity,
    .entry_of = identity_entry,
};

}}  // namespace keyledger::tools
