#include "http/api/identity/verified_sign_in.hpp"

#include "http/api/identity/session_handlers.hpp"
#include "http/api/keys/owned_keys.hpp"
#include "http/api/keys/shared_issuers.hpp"
#include "http/verify/session_cookie.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <map>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// All zeros if the ledger doesn't know the person.
KeyId person_signing_in(const AdminDoor& door, const OrProblem<Receipt>& receipt) {
    if (receipt) {
        const auto first = door.checker().stored_keys().envelope(receipt->first_seq);
        return first ? first->actor.id : KeyId{};
    }
    const RequestProblem problem = receipt.error();
    const auto* rejection = std::get_if<Rejection>(&problem);
    if (!rejection || rejection->arguments.empty()) return {};
    return parse_key_id(rejection->arguments.back()).value_or(KeyId{});
}

}  // namespace

asio::awaitable<Handled> sign_in_person(AdminDoor& door, Exchange& exchange,
                                        const IdentityState& identity, const JsonValue& claims,
                                        Userinfo userinfo) {
    Result<SignInPerson> person = person_of_claims(identity.document.sso.value(), claims, userinfo);
    if (!person) co_return person.error();
    const MintedSession minted = mint_session(door);
    const auto cookie = session_cookie(exchange.request, minted.secret.token.text());
    if (!cookie) co_return header_problem("Origin", FieldProblem::needs_https);
    person->identity_revision = identity.revision;
    person->session = minted.command;
    person->new_person = KeyId{mint_uuid7(door.now(), door.random())};
    door.random().fill(person->new_digest);
    co_await index_owners(door, system_slug);
    Command command = *std::move(person);
    const auto receipt = co_await door.submit_sign_in(exchange, std::move(command));
    exchange.trail.caller = person_signing_in(door, receipt);
    if (!receipt) co_return receipt.error();
    if (!door.past().key_at(minted.command.key, receipt->seq))
        co_return Rejection{Refusal::no_role};
    append_header(exchange.response.headers, "Set-Cookie", *cookie);
    co_return answer_session(door, exchange, 201, minted.command.key);
}

std::optional<KeyState> find_workload(const Tables& tables, std::string_view id) {
    const ReadGuard reading = tables.read();
    const std::optional<KeyId> parsed = parse_key_id(id);
    const KeyEntry* entry = parsed ? tables.find_key(*parsed) : nullptr;
    if (!entry) return {};
    KeyState key = entry->state();
    if (key.origin != Origin::workload || !key.settings.trust) return {};
    return key;
}

std::optional<std::string> stored_trust_problem(const KeyState& workload) {
    const auto missing = missing_tenant_claims(workload.settings.trust.value());
    if (!missing) return {};
    return "The workload " + to_text(workload.id) +
           " can't sign in, because its trust admits other customers of the issuer. Require an "
           "exact value for one of these claims: " +
           *missing;
}

std::vector<std::string> stored_trust_warnings(const std::vector<KeyState>& workloads) {
    std::map<std::string, std::vector<KeyId>> by_issuer;
    for (const KeyState& workload : workloads) {
        const WorkloadTrust& trust = workload.settings.trust.value();
        if (may_admit_other_tenants(trust)) by_issuer[trust.issuer].push_back(workload.id);
    }
    constexpr std::size_t named_max = 10;
    std::vector<std::string> warnings;
    for (const auto& [issuer, ids] : by_issuer) {
        std::string names;
        for (std::size_t i = 0; i < ids.size() && i < named_max; ++i)
            names.append(names.empty() ? "" : ", ").append(to_text(ids[i]));
        if (ids.size() > named_max)
            names.append(" and ").append(std::to_string(ids.size() - named_max)).append(" more");
        warnings.push_back(unknown_issuer_warning(issuer, names));
    }
    return warnings;
}

asio::awaitable<OrProblem<WorkloadSession>> sign_in_workload(AdminDoor& door, Exchange& exchange,
                                                             const IdentityState& identity,
                                                             const KeyState& workload,
                                                             const JsonValue& claims,
                                                             bool is_repeat) {
    const Result<std::string> metadata = match_workload(workload.settings.trust.value(), claims);
    if (!metadata) co_return metadata.error();
    exchange.trail.caller = workload.id;
    const MintedSession minted = mint_session(door);
    Command command = SignInWorkload{.identity_revision = identity.revision,
                                     .workload = workload.id,
                                     .workload_revision = workload.revision,
                                     .metadata = *metadata,
                                     .session = minted.command,
                                     .is_repeat = is_repeat};
    const auto receipt = co_await door.submit_sign_in(exchange, std::move(command));
    if (!receipt) co_return receipt.error();
    WorkloadSession session{.token = std::string(minted.secret.token.text()),
                            .lasts = workload.settings.trust->session_lifetime};
    if (const std::optional<Timestamp>& end = workload.settings.expires_at)
        session.lasts = std::min(session.lasts, *end - receipt->time);
    co_return session;
}

}}  // namespace keyledger::http
