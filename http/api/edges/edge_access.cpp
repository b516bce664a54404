#include "http/api/edges/edge_access.hpp"

#include "http/verify/credential.hpp"
#include "ledger/values/secret.hpp"

#include <utility>

namespace keyledger { inline namespace http {

std::optional<GroupCaller> find_edge_group(const Tables& tables, const Request& request,
                                           Timestamp now) {
    const Credential credential = credential_of(request);
    if (credential.kind != CredentialKind::one) return {};
    const Digest token = digest_of_token(credential.token);
    const auto edges = tables.edges();
    for (const auto& [id, group] : edges->groups)
        if (group.accepts(token, now)) return GroupCaller{edges, &group, token};
    return {};
}

std::optional<GroupCaller> require_edge_group(const Tables& tables, Exchange& exchange,
                                              Timestamp now) {
    std::optional<GroupCaller> caller = find_edge_group(tables, exchange.request, now);
    if (caller) return caller;
    const bool has_token = credential_of(exchange.request).kind != CredentialKind::none;
    answer_unauthenticated(exchange, has_token ? "invalid_token" : "");
    return {};
}

std::optional<EdgeCaller> require_edge(const Tables& tables, Exchange& exchange, Timestamp now) {
    std::optional<GroupCaller> member = require_edge_group(tables, exchange, now);
    if (!member) return {};
    const Request& request = exchange.request;
    const auto signer =
        signer_of_request(header(request, edge_header).value_or(""), {.token = member->token,
                                                                      .method = request.method_text,
                                                                      .target = request.target,
                                                                      .body = request.body});
    const std::uint64_t edge = signer ? edge_number(signer->public_key) : 0;
    // An edge's number is too short to rule out another key with the same number.
    const EdgeRun* known = member->edges->newest_run(edge);
    if (!signer || (known && known->public_key != signer->public_key)) {
        answer_unauthenticated(exchange, "invalid_request");
        return {};
    }
    const EdgeRun* run = member->edges->find_running({edge, signer->boot});
    if (run && run->group != member->group->id) run = nullptr;
    return EdgeCaller{std::move(*member), edge, signer->boot, signer->public_key, run};
}

bool is_still_admitted(const Tables& tables, const GroupCaller& caller, Timestamp now) {
    const auto edges = tables.edges();
    const EdgeGroup* group = edges->find_group(caller.group->id);
    return group && group->accepts(caller.token, now);
}

}}  // namespace keyledger::http
