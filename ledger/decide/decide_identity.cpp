#include "ledger/decide/decide_identity.hpp"

#include "ledger/policy/admission.hpp"
#include "ledger/rules/admin_grants.hpp"
#include "ledger/rules/sign_in.hpp"

#include <algorithm>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t identity_bytes_max = std::size_t{60} * 1024;

// An upper bound on what a document takes in its leaf.
struct IdentityBytes {
    std::size_t sum = 0;

    void add(const std::string& text) {
        constexpr std::size_t pointer_and_padding = 16;
        sum += text.size() + pointer_and_padding;
    }
    void add(const KeyId& id) { sum += id.uuid.size(); }
    void add(const ClaimRule& rule) { add_all(rule.name, rule.value); }
    void add(const RoleRule& rule) { add_all(rule.claims, rule.role, rule.scopes, rule.workspace); }
    void add(const TrustedIssuer& issuer) { add_all(issuer.issuer, issuer.jwks); }
    void add(const std::optional<SsoSettings>& sso) {
        if (!sso) return;
        add_all(sso->issuer, sso->client_id, sso->label, sso->scopes, sso->subject_claim,
                sso->require, sso->roles);
    }
    template <class Item>
    void add(const std::vector<Item>& items) {
        sum += (2 + items.size()) * sizeof(std::uint64_t);
        for (const Item& item : items) add(item);
    }
    void add_all(const auto&... parts) { (add(parts), ...); }
};

Result<void> require_known_roles(const Circumstances& given, const SsoSettings& sso) {
    const WorkspaceDocument* system = TRY(workspace_of(given, std::string(system_slug)));
    for (std::size_t i = 0; i < sso.roles.size(); ++i) {
        const RoleRule& rule = sso.roles[i];
        const std::string place = "/sso/roles/" + std::to_string(i);
        if (!rule.workspace.empty() && !given.state.workspace(rule.workspace))
            return Rejection{Refusal::workspace_not_found, place + "/workspace", {rule.workspace}};
        for (const std::string& scope : rule.scopes)
            if (!in_catalogue(*system, scope))
                return Rejection{Refusal::scope_not_in_catalogue, place + "/scopes", {scope}};
    }
    return {};
}

// Apart from the first root key, only `init --recover` creates admin keys without a caller.
bool is_recovered_root(const Circumstances& given, const KeyState& key) {
    // In a ledger that was created in format 5 or later, FormatRaised comes before it.
    const std::uint64_t first_root_seq = given.state.formats().requests_since.seq == 1 ? 3 : 2;
    if (key.created_seq <= first_root_seq) return false;
    const std::optional<Envelope> created = given.state.envelope(key.created_seq);
    return created && created->actor.kind == ActorKind::system;
}

// A recovery alone raises no notices: somebody must have set up identities, or asked for them.
bool watches_break_glass(const LedgerView& state) {
    return state.identity().revision > 0 ||
           std::ranges::any_of(*state.ledger_state().webhooks, [](const auto& webhook) {
               return (webhook.second.types & bit_of(NoticeType::break_glass_used)) != 0;
           });
}

}  // namespace

Result<Decision> decision_on(const Circumstances& given, const SetIdentity& command) {
    const IdentityState& current = given.state.identity();
    const IdentityDocument& document = command.document;
    if (given.submission.if_match.value_or(current.revision) != current.revision)
        return Rejection{Refusal::stale_revision};
    if (document == current.document) return Decision{};
    IdentityBytes bytes;
    bytes.add_all(document.url, document.sso, document.issuers, document.break_glass);
    if (bytes.sum > identity_bytes_max) {
        return Rejection{Refusal::document_too_large,
                         "",
                         {std::to_string(bytes.sum) + " > " + std::to_string(identity_bytes_max)}};
    }
    if (document.sso) TRY(require_known_roles(given, *document.sso));
    for (std::size_t i = 0; i < document.break_glass.size(); ++i) {
        const KeyState* key = given.state.key(document.break_glass[i]);
        if (!key || key->workspace != system_slug || !key->has_token() || is_sign_in(*key))
            return Rejection{Refusal::not_an_admin_key, "/breakGlass/" + std::to_string(i)};
    }
    Decision decision;
    decision.events.push_back(on_ledger_stream(IdentitySet{document}));
    return decision;
}

Result<void> require_fitting_trust(const Circumstances& given, Origin origin,
                                   const std::optional<WorkloadTrust>& trust) {
    if (trust.has_value() != (origin == Origin::workload))
        return Rejection{trust ? Refusal::not_a_workload : Refusal::is_identity, "/trust"};
    if (!trust) return {};
    return check_trust(given.state.identity().document, *trust);
}

Result<void> require_new_identity(const Circumstances& given, const CreateKey& command) {
    const std::optional<Resource>& bound = command.settings.resource;
    if (bound && !given.state.workspace(bound->id))
        return Rejection{Refusal::workspace_not_found, "/workspace", {bound->id}};
    if (command.origin != Origin::person) return {};
    const std::optional<SsoSettings>& sso = given.state.identity().document.sso;
    std::vector<KeyState> namesakes;
    given.state.each_key_of_owner(system_slug, command.settings.owner, [&](const KeyState& key) {
        if (key.origin != Origin::person) return;
        if (is_unclaimed_invitation(key) || (sso && is_of_provider(key, *sso)))
            namesakes.push_back(key);
    });
    const KeyState* replaced = replaced_person(given, command.settings.owner);
    for (const KeyState& person : namesakes) {
        if (replaced && replaced->id == person.id) continue;
        if (!has_ended(person, given.now))
            return Rejection{Refusal::person_exists, "/email", {to_text(person.id)}};
        TRY(require_right_to_readmit(given, person, "/email"));
    }
    return {};
}

std::optional<NoticeRaised> break_glass_notice(const Circumstances& given,
                                               const Decision& decision) {
    const bool changes = std::ranges::any_of(
        decision.events, [](const Draft& event) { return event.stream.kind != StreamKind::uses; });
    if (!changes || !watches_break_glass(given.state)) return {};
    const KeyState* admin = given.state.key(given.authority->admin_key());
    if (!admin || admin->is_identity()) return {};
    const bool is_listed =
        std::ranges::count(given.state.identity().document.break_glass, admin->id) > 0;
    if (!is_listed && !is_recovered_root(given, *admin)) return {};
    return NoticeRaised{
        .type = NoticeType::break_glass_used,
        .of_key = admin->id,
        .subject = {
            .moment = given.now, .level = given.state.next_seq(), .limit = decision.events.size()}};
}

}}  // namespace keyledger::ledger
