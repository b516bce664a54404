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
constexpr std::uint32_t workload_settings =
    bit_of(Setting::trust) | bit_of(Setting::owner) | bit_of(Setting::metadata) |
    bit_of(Setting::expires_at) | bit_of(Setting::not_before) | bit_of(Setting::rate_limit) |
    bit_of(Setting::allowed_ranges);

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

// Reads `workspace`, and either `role` or `scopes`.
RoleRule read_grant(Members& members) {
    RoleRule grant;
    grant.workspace = read_slug(members.optional("workspace"));
    const JsonField role = members.optional("role"), scopes = members.optional("scopes");
    if (!members.has_one_of(role, scopes)) return grant;
    if (scopes) {
        grant.scopes = in_canonical_order(read_scopes(scopes, 1));
    } else if (const AdminRole* known = role_named(role->text)) {
        grant.role = known->name;
        grant.scopes = known->scopes;
    } else {
        std::string names;
        for (const AdminRole& one : admin_roles())
            names.append(names.empty() ? "" : ", ").append(one.name);
        role.refuse(FieldProblem::not_one_of, {names});
    }
    return grant;
}

ClaimRules read_impersonal_claims(const JsonField& field, std::string_view subject_claim) {
    ClaimRules rules = read_claim_rules(field);
    for (const ClaimRule& rule : rules) {
        if (is_profile_claim(rule.name) ||
            is_among(bare_claim_name(rule.name), {"sub", "oid", bare_claim_name(subject_claim)}))
            field.member(rule.name).refuse(FieldProblem::personal_claim);
    }
    return rules;
}

std::optional<RoleRule> read_role(const JsonField& field, std::string_view subject_claim) {
    return read_object<RoleRule>(field, [&](Members& members, RoleRule& rule) {
        rule = read_grant(members);
        const JsonField claims = members.required("claims");
        rule.claims = read_impersonal_claims(claims, subject_claim);
        if (claims && rule.claims.empty()) claims.refuse(FieldProblem::needs_claims);
    });
}

// `is_fetched` is false if the issuer is only compared, so that it needn't be a URL.
std::string read_issuer(const JsonField& field, bool is_fetched) {
    std::string issuer = field.text(claim_characters_max);
    if (issuer.empty()) return issuer;
    if (is_fetched && (!is_secure_url(issuer) || issuer.find("/.well-known/") != issuer.npos))
        field.refuse(FieldProblem::not_an_issuer);
    if (issuer.starts_with("https://login.microsoftonline.")) {
        const std::string path = issuer.substr(origin_of_url(issuer).size());
        if (!path.ends_with("/v2.0") ||
            is_among(path, {"/common/v2.0", "/organizations/v2.0", "/consumers/v2.0"}))
            field.refuse(FieldProblem::needs_tenant);
    }
    return issuer;
}

std::vector<std::string> read_provider_scopes(const JsonField& field) {
    if (!field) return {"openid", "email", "profile"};
    auto scopes = read_items<std::string>(field, 0, list_items_max, [](const JsonField& item) {
        return item.shaped(is_printable_word, FieldProblem::not_openid_scopes);
    });
    if (std::ranges::count(scopes, "openid") == 0) field.refuse(FieldProblem::not_openid_scopes);
    return scopes;
}

void read_sso(Members& members, SsoSettings& sso) {
    sso.issuer = read_issuer(members.required("issuer"), true);
    sso.client_id = members.required("clientId").text(claim_characters_max);
    sso.label = members.optional("label").text(claim_characters_max);
    sso.scopes = read_provider_scopes(members.optional("scopes"));
    const JsonField subject = members.optional("subjectClaim");
    sso.subject_claim = subject ? subject.text(claim_characters_max) : "sub";
    if (is_profile_claim(sso.subject_claim)) subject.refuse(FieldProblem::unstable_subject);
    const JsonField require = members.optional("require");
    sso.require = read_impersonal_claims(require, sso.subject_claim);
    const auto is_domain = [](const ClaimRule& rule) { return bare_claim_name(rule.name) == "hd"; };
    if (origin_of_url(sso.issuer) == "https://accounts.google.com" &&
        std::ranges::none_of(sso.require, is_domain))
        require.refuse(FieldProblem::shared_issuer, {"hd"});
    sso.session_lifetime = read_session_lifetime(members, session_lasts_default, session_lasts_max);
    const auto read = [&](const JsonField& item) { return read_role(item, sso.subject_claim); };
    sso.roles = read_items<RoleRule>(members.optional("roles"), 0, list_items_max, read);
}

// Auditors get the log, so a private key that was pasted by mistake must not reach it.
bool is_public_key(const JsonValue& key) {
    return key.find("kty") && std::ranges::none_of(key.items, [](const JsonValue& member) {
               return is_among(member.name, {"d", "p", "q", "dp", "dq", "qi", "oth", "k", "priv"});
           });
}

void read_trusted_issuer(Members& members, TrustedIssuer& trusted) {
    const JsonField jwks = members.optional("jwks");
    trusted.issuer = read_issuer(members.required("issuer"), !jwks);
    if (!jwks) return;
    const JsonField keys = jwks.member("keys");
    if (!keys.is(JsonKind::array) || keys->items.empty() ||
        !std::ranges::all_of(keys->items, is_public_key))
        jwks.refuse(FieldProblem::not_public_keys);
    trusted.jwks = to_json(*jwks);
}

void read_trusted_issuers(const JsonField& field, IdentityDocument& document) {
    const std::vector<JsonField> items = field.items(0, list_items_max);
    for (const JsonField& item : items)
        document.issuers.push_back(*read_object<TrustedIssuer>(item, read_trusted_issuer));
    for (std::size_t i = 0; i < items.size(); ++i)
        if (document.find_issuer(document.issuers[i].issuer) != &document.issuers[i])
            items[i].refuse(FieldProblem::duplicate_item);
}

void read_document(Members& members, IdentityDocument& document) {
    const JsonField sso = members.optional("sso");
    document.url = members.required_if(static_cast<bool>(sso), "url")
                       .shaped(is_service_url, FieldProblem::not_a_service_url);
    while (document.url.ends_with('/')) document.url.pop_back();
    document.sso = read_object<SsoSettings>(sso, read_sso);
    read_trusted_issuers(members.optional("issuers"), document);
    document.break_glass =
        read_items<KeyId>(members.optional("breakGlass"), 0, list_items_max, read_key_id);
}

// Reads the members that invitations and workloads share.
void read_new_identity(Members& members, Origin origin, Timestamp now, CreateKeyBody& into) {
    const bool is_workload = origin == Origin::workload;
    into.command.origin = origin;
    KeySettings& settings = into.command.settings;
    const JsonField name = members.required_if(is_workload, "name");
    read_settings(members, is_workload ? workload_settings : bit_of(Setting::expires_at), now,
                  settings);
    settings.name = name.text(name_characters_max);
    const RoleRule grant = read_grant(members);
    into.command.scopes = grant.scopes;
    settings.resource = workspace_binding(grant.workspace);
    read_unforced_remarks(members, into.remarks);
}

}}  // namespace identity_reading

Parsed<IdentityBody> parse_identity(std::string_view body) {
    const auto read = [](JsonValue& json, FaultList& faults, IdentityBody& into) {
        into.revision = take_revision(json, faults);
        read_members({json, faults}, [&](Members& members) {
            read_unforced_remarks(members, into.remarks);
            identity_reading::read_document(members, into.document);
        });
    };
    return read_body_tree<IdentityBody>(body, read);
}

Parsed<CreateKeyBody> parse_invitation(std::string_view body, Timestamp now) {
    return read_body<CreateKeyBody>(body, [now](Members& members, CreateKeyBody& into) {
        identity_reading::read_new_identity(members, Origin::person, now, into);
        const JsonField email = members.required("email");
        const std::optional<std::string> address = read_owner(email);
        if (!address) return;
        if (!identity_reading::is_email(*address)) email.refuse(FieldProblem::not_an_email);
        KeySettings& settings = into.command.settings;
        settings.owner = person_address(*address);
        settings.metadata = invitation_metadata;
        if (settings.name.empty()) settings.name = settings.owner;
    });
}

Parsed<CreateKeyBody> parse_workload(std::string_view body, Timestamp now) {
    return read_body<CreateKeyBody>(body, [now](Members& members, CreateKeyBody& into) {
        identity_reading::read_new_identity(members, Origin::workload, now, into);
        const JsonField trust = members.optional("trust");
        if (!trust) trust.refuse(FieldProblem::missing_field);
    });
}

}}  // namespace keyledger::http
