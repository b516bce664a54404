#include "http/api/identity/identity_bodies.hpp"

#include "http/api/keys/key_settings.hpp"
#include "http/api/keys/trust_body.hpp"
#include "http/client/server_url.hpp"
#include "http/requests/read_only.hpp"
#include "http/verify/session_cookie.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/rules/webhook.hpp"
#include "ledger/values/roles.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

// The namespace keeps these names apart from other files in a unity batch.
namespace identity_reading { namespace {

constexpr std::size_t list_items_max = 200;

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::count(words, word) > 0;
}

// RFC 6749 allows these characters in a scope.
bool is_printable_word(std::string_view text) {
    const auto is_allowed = [](char c) { return c > ' ' && c < '\x7f' && c != '"' && c != '\\'; };
    return !text.empty() && text.size() <= claim_characters_max &&
           std::ranges::all_of(text, is_allowed);
}

bool is_secure_url(std::string_view text) {
    if (!is_printable_word(text) || text.find_first_of("?#") != text.npos) return false;
    const std::optional<ServerUrl> url = parse_server_url(origin_of_url(text));
    return url && (url->scheme == UrlScheme::https ||
                   (url->scheme == UrlScheme::http && is_loopback_host(host_header(*url))));
}

bool is_service_url(std::string_view text) {
    return is_secure_url(text) && parse_api_url(text);
}

bool is_email(std::string_view text) {
    const std::size_t at = text.find('@');
    return at != 0 && at < text.size() - 1 && at == text.rfind('@') &&
           text.find_first_of(" ,;<>") == text.npos;
}

// Users can often change these claims themselves.
bool is_profile_claim(std::string_view name) {
    return is_among(bare_claim_name(name), {"email", "name", "preferred_username", "upn"});
}

template <class Read>
auto read_list(const Members& members, std::string_view name, FaultNotes& notes, Read read) {
    const JsonValue* value = members.optional(name);
    const Place place = members.at(name);
    std::vector<decltype(read(*value, place))> list;
    const auto* items = value ? read_array(*value, place, notes, 0, list_items_max) : nullptr;
    for (std::size_t i = 0; items && i < items->size(); ++i)
        list.push_back(read((*items)[i], Place(place, i)));
    return list;
}

// Reads `workspace`, and either `role` or `scopes`.
RoleRule read_grant(const Members& members, const Place& place, FaultNotes& notes) {
    RoleRule grant;
    if (const JsonValue* slug = members.optional("workspace"))
        grant.workspace =
            read_shaped(*slug, members.at("workspace"), notes, is_slug, FieldProblem::not_a_slug)
                .value_or("");
    const JsonValue *role = members.optional("role"), *scopes = members.optional("scopes");
    if (!role == !scopes) {
        notes.add(place, role ? FieldProblem::both_fields : FieldProblem::neither_field,
                  {"role, scopes"});
    } else if (scopes) {
        grant.scopes = in_canonical_order(read_scopes(*scopes, members.at("scopes"), notes));
        if (scopes->kind == JsonKind::array && scopes->items.empty())
            notes.add(members.at("scopes"), FieldProblem::empty_list);
    } else if (const AdminRole* known = role_named(role->text)) {
        grant.role = known->name;
        grant.scopes = known->scopes;
    } else {
        std::string names;
        for (const AdminRole& one : admin_roles())
            names.append(names.empty() ? "" : ", ").append(one.name);
        notes.add(members.at("role"), FieldProblem::not_one_of, {names});
    }
    return grant;
}

ClaimRules read_impersonal_claims(const JsonValue& value, const Place& place, FaultNotes& notes,
                                  std::string_view subject_claim) {
    ClaimRules rules = read_claim_rules(value, place, notes);
    for (const ClaimRule& rule : rules) {
        if (is_profile_claim(rule.name) ||
            is_among(bare_claim_name(rule.name), {"sub", "oid", bare_claim_name(subject_claim)}))
            notes.add({place, rule.name}, FieldProblem::personal_claim);
    }
    return rules;
}

RoleRule read_role(const JsonValue& value, const Place& place, FaultNotes& notes,
                   std::string_view subject_claim) {
    const Members members(value, place, notes, {"claims", "role", "scopes", "workspace"});
    RoleRule rule = read_grant(members, place, notes);
    if (const JsonValue* claims = members.required("claims")) {
        rule.claims = read_impersonal_claims(*claims, members.at("claims"), notes, subject_claim);
        if (rule.claims.empty()) notes.add(members.at("claims"), FieldProblem::needs_claims);
    }
    return rule;
}

// `is_fetched` is false if the issuer is only compared, so that it needn't be a URL.
std::string read_issuer(const Members& members, FaultNotes& notes, bool is_fetched) {
    std::string issuer = read_required_text(members, "issuer", notes);
    if (issuer.empty()) return issuer;
    if (is_fetched && (!is_secure_url(issuer) || issuer.find("/.well-known/") != issuer.npos))
        notes.add(members.at("issuer"), FieldProblem::not_an_issuer);
    if (issuer.starts_with("https://login.microsoftonline.")) {
        const std::string path = issuer.substr(origin_of_url(issuer).size());
        if (!path.ends_with("/v2.0") ||
            is_among(path, {"/common/v2.0", "/organizations/v2.0", "/consumers/v2.0"}))
            notes.add(members.at("issuer"), FieldProblem::needs_tenant);
    }
    return issuer;
}

std::vector<std::string> read_provider_scopes(const Members& members, FaultNotes& notes) {
    if (!members.optional("scopes")) return {"openid", "email", "profile"};
    auto scopes = read_list(members, "scopes", notes, [&](const JsonValue& item, const Place& at) {
        return read_shaped(item, at, notes, is_printable_word, FieldProblem::not_openid_scopes)
            .value_or("");
    });
    if (std::ranges::count(scopes, "openid") == 0)
        notes.add(members.at("scopes"), FieldProblem::not_openid_scopes);
    return scopes;
}

SsoSettings read_sso(const JsonValue& value, const Place& place, FaultNotes& notes) {
    const Members members(value, place, notes,
                          {"issuer", "clientId", "label", "scopes", "subjectClaim", "require",
                           "sessionLifetime", "roles"});
    SsoSettings sso;
    sso.issuer = read_issuer(members, notes, true);
    sso.client_id = read_required_text(members, "clientId", notes);
    if (members.optional("label")) sso.label = read_required_text(members, "label", notes);
    sso.scopes = read_provider_scopes(members, notes);
    sso.subject_claim = "sub";
    if (members.optional("subjectClaim"))
        sso.subject_claim = read_required_text(members, "subjectClaim", notes);
    if (is_profile_claim(sso.subject_claim))
        notes.add(members.at("subjectClaim"), FieldProblem::unstable_subject);
    if (const JsonValue* require = members.optional("require"))
        sso.require =
            read_impersonal_claims(*require, members.at("require"), notes, sso.subject_claim);
    const auto is_domain = [](const ClaimRule& rule) { return bare_claim_name(rule.name) == "hd"; };
    if (origin_of_url(sso.issuer) == "https://accounts.google.com" &&
        std::ranges::none_of(sso.require, is_domain))
        notes.add(members.at("require"), FieldProblem::shared_issuer, {"hd"});
    sso.session_lifetime =
        read_session_lifetime(members, notes, session_lasts_default, session_lasts_max);
    sso.roles = read_list(members, "roles", notes, [&](const JsonValue& item, const Place& at) {
        return read_role(item, at, notes, sso.subject_claim);
    });
    return sso;
}

// Auditors get the log, so a private key that was pasted by mistake must not reach it.
bool is_public_key(const JsonValue& key) {
    return key.find("kty") && std::ranges::none_of(key.items, [](const JsonValue& member) {
               return is_among(member.name, {"d", "p", "q", "dp", "dq", "qi", "oth", "k", "priv"});
           });
}

TrustedIssuer read_trusted_issuer(const JsonValue& value, const Place& place, FaultNotes& notes) {
    const Members members(value, place, notes, {"issuer", "jwks"});
    const JsonValue* jwks = members.optional("jwks");
    TrustedIssuer trusted{.issuer = read_issuer(members, notes, !jwks), .jwks = {}};
    if (!jwks) return trusted;
    const JsonValue* keys = jwks->find("keys");
    if (!keys || keys->kind != JsonKind::array || keys->items.empty() ||
        !std::ranges::all_of(keys->items, is_public_key))
        notes.add(members.at("jwks"), FieldProblem::not_public_keys);
    trusted.jwks = to_json(*jwks);
    return trusted;
}

void read_document(const JsonValue& json, FaultNotes& notes, IdentityBody& into) {
    const Place root;
    JsonValue asked = json;
    into.revision = take_revision(asked, root, notes);
    const Members members(asked, root, notes, {"url", "sso", "issuers", "breakGlass", "reason"});
    read_remarks(members, notes, into.remarks);
    IdentityDocument& document = into.document;
    const JsonValue* sso = members.optional("sso");
    if (const JsonValue* url = sso ? members.required("url") : members.optional("url"))
        document.url = read_shaped(*url, members.at("url"), notes, is_service_url,
                                   FieldProblem::not_a_service_url)
                           .value_or("");
    while (document.url.ends_with('/')) document.url.pop_back();
    if (sso) document.sso = read_sso(*sso, members.at("sso"), notes);
    document.issuers =
        read_list(members, "issuers", notes, [&](const JsonValue& item, const Place& at) {
            return read_trusted_issuer(item, at, notes);
        });
    for (std::size_t i = 0; i < document.issuers.size(); ++i)
        if (document.find_issuer(document.issuers[i].issuer) != &document.issuers[i])
            notes.add({members.at("issuers"), i}, FieldProblem::duplicate_item);
    document.break_glass =
        read_list(members, "breakGlass", notes, [&](const JsonValue& item, const Place& at) {
            const std::optional<KeyId> id = parse_key_id(item.text);
            if (!id) notes.add(at, FieldProblem::not_a_key_id);
            return id.value_or(KeyId{});
        });
}

// Reads the members that invitations and workloads share.
void read_new_identity(const Members& members, const JsonValue* name, FaultNotes& notes,
                       Timestamp now, CreateKeyBody& into) {
    KeySettings& settings = into.command.settings;
    read_settings(members, notes, now, settings);
    if (name)
        settings.name =
            read_text(*name, members.at("name"), notes, name_characters_max).value_or("");
    const RoleRule grant = read_grant(members, {}, notes);
    into.command.scopes = grant.scopes;
    settings.resource = workspace_binding(grant.workspace);
    read_remarks(members, notes, into.remarks);
}

}}  // namespace identity_reading

Parsed<IdentityBody> parse_identity(std::string_view body) {
    return read_body<IdentityBody>(body, identity_reading::read_document);
}

Parsed<CreateKeyBody> parse_invitation(std::string_view body, Timestamp now) {
    const auto read = [now](const JsonValue& json, FaultNotes& notes, CreateKeyBody& into) {
        const Place root;
        const Members members(
            json, root, notes,
            {"email", "name", "role", "scopes", "workspace", "expiresAt", "reason"});
        identity_reading::read_new_identity(members, members.optional("name"), notes, now, into);
        into.command.origin = Origin::person;
        const JsonValue* email = members.required("email");
        const auto address = email ? read_owner(*email, members.at("email"), notes) : std::nullopt;
        if (!address) return;
        if (!identity_reading::is_email(*address))
            notes.add(members.at("email"), FieldProblem::not_an_email);
        KeySettings& settings = into.command.settings;
        settings.owner = person_address(*address);
        settings.metadata = invitation_metadata;
        if (settings.name.empty()) settings.name = settings.owner;
    };
    return read_body<CreateKeyBody>(body, read);
}

Parsed<CreateKeyBody> parse_workload(std::string_view body, Timestamp now) {
    const auto read = [now](const JsonValue& json, FaultNotes& notes, CreateKeyBody& into) {
        const Place root;
        const Members members(json, root, notes,
                              {"name", "role", "scopes", "workspace", "trust", "owner", "metadata",
                               "expiresAt", "notBefore", "rateLimit", "allowedIps", "reason"});
        identity_reading::read_new_identity(members, members.required("name"), notes, now, into);
        into.command.origin = Origin::workload;
        if (!members.optional("trust")) notes.add(members.at("trust"), FieldProblem::missing_field);
    };
    return read_body<CreateKeyBody>(body, read);
}

}}  // namespace keyledger::http
