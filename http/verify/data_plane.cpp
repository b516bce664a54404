#include "http/verify/data_plane.hpp"

#include "http/forward/leader.hpp"
#include "http/requests/query.hpp"
#include "http/verify/browser.hpp"
#include "http/verify/credential.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::string_view verify_scope = "keys:verify";

}  // namespace

bool DataPlane::may_send_body(const Request& request) const {
    if (trust_.is_trusted(request)) return true;
    std::string decoded;
    const Credential credential = caller_credential(DataRoute::introspect, request, decoded);
    return credential.kind == CredentialKind::one &&
           authenticator_.is_known_admin(credential.token);
}

asio::awaitable<void> DataPlane::answer(DataRoute route, std::string_view rest, Exchange& exchange,
                                        std::optional<UseKey>& use) {
    Admitted caller;
    if (!use) {
        const bool may_ask = co_await admit(route, rest, exchange, caller);
        if (!may_ask) {
            // Each way that was open to the caller is named (RFC 6749, 5.2).
            if (route == DataRoute::introspect && exchange.response.status == 401)
                append_header(exchange.response.headers, "WWW-Authenticate",
                              "Basic realm=\"keyledger\"");
            co_return;
        }
        use = answer_check(route, rest, caller, exchange);
        if (!use) co_return;
    }
    const Digest digest = use->digest;
    const Submitted submitted = co_await submit_use(sequencer_, exchange, std::move(*use));
    if (const auto* refused = std::get_if<Rejection>(&submitted)) {
        answer_problem(exchange, *refused);
        co_return;
    }
    const auto* receipt = std::get_if<Receipt>(&submitted);
    if (!receipt) {
        const auto* why = std::get_if<Unavailable>(&submitted);
        answer_unavailable(exchange, why ? *why : Unavailable::not_leading);
        co_return;
    }
    exchange.seq = std::max(exchange.seq, receipt->seq);
    answer_committed(route, rest, caller, digest, receipt->use, exchange);
    if (receipt->replayed) append_header(exchange.response.headers, "Idempotent-Replayed", "true");
}

// The request is read again: what a Check looks at was lost while the commit was awaited.
void DataPlane::answer_committed(DataRoute route, std::string_view rest, const Admitted& caller,
                                 const Digest& digest, const UseVerdict& verdict,
                                 Exchange& exchange) {
    const ReadGuard reading = checker_.tables().read();
    Check check;
    if (!read_check(route, rest, caller, exchange, check)) return;
    check.digest = digest;
    checker_.decide_committed(check, verdict, exchange.thread);
    write_answer(route, exchange, check);
}

// Whether the workspace that is asked about wants an old answer rather than none. Nothing: the
// question can't be read, and that is answered.
std::optional<bool> DataPlane::answers_stale(DataRoute route, std::string_view rest,
                                             const Admitted& caller, Exchange& exchange) const {
    const ReadGuard reading = checker_.tables().read();
    Check check;
    if (!read_check(route, rest, caller, exchange, check)) return {};
    return checker_.is_answered_stale(check);
}

// False if the caller may not ask, and was told so.
asio::awaitable<bool> DataPlane::admit(DataRoute route, std::string_view rest, Exchange& exchange,
                                       Admitted& admitted) {
    std::string decoded;
    const Credential credential = caller_credential(route, exchange.request, decoded);
    if (credential.kind == CredentialKind::differing) {
        const FieldFault fault{
            "Authorization", FieldProblem::credentials_differ, {}, FaultPlace::header};
        answer_problem(exchange, std::span<const FieldFault>(&fault, 1));
        co_return false;
    }
    if (credential.kind == CredentialKind::one) {
        // Who names a key is held to it, wherever it comes from.
        // What a gateway forwards is the address of its client, not its own.
        const Presented presented{credential.token,
                                  is_gateway_route(route)
                                      ? exchange.request.peer.address
                                      : trust_.client_address(exchange.request, CallerKey::none)};
        Caller caller = co_await authenticator_.caller(presented, verify_scope, exchange);
        if (caller.is_good_by_stale_word) {
            const Admitted asking{CallerKey::shown, caller.authority.bound_workspace};
            const std::optional<bool> is_answered = answers_stale(route, rest, asking, exchange);
            if (!is_answered) co_return false;
            if (*is_answered)
                caller = co_await authenticator_.caller(presented, verify_scope, exchange,
                                                        StaleCaller::accepted);
        }
        if (caller.outcome != Outcome::valid || !caller.is_admin) {
            answer_refused_caller(exchange, caller, verify_scope);
            co_return false;
        }
        admitted = {CallerKey::shown, caller.authority.bound_workspace};
    } else if (!is_trusted(route, exchange)) {
        answer_unauthenticated(exchange);
        co_return false;
    }
    co_return true;
}

// What a denial with that code looks like there; counts nothing.
void DataPlane::answer_errors(std::string_view rest, Exchange& exchange) {
    const std::vector<std::string_view> segments = segments_of(rest);
    const ReadGuard reading = checker_.tables().read();
    const WorkspaceEntry* entry =
        segments.size() == 2
            ? checker_.tables().find_workspace(decoded_segment(segments[0]).value_or(""))
            : nullptr;
    const auto outcome = segments.size() == 2 ? parse_outcome(segments[1]) : std::nullopt;
    if (!entry || !outcome || *outcome == Outcome::valid) {
        answer_problem(exchange, ApiError::not_found);
        return;
    }
    Check check;
    check.outcome = *outcome;
    check.client = &exchange.request;
    write_denied(exchange, *entry, check);
}

void DataPlane::write_denied(Exchange& exchange, const WorkspaceEntry& entry, const Check& check) {
    const WorkspaceState& workspace = *entry.state.load();
    const CompiledDialect& dialect =
        dialects_.of(workspace.document, workspace.revision, exchange.thread);
    answer_denied(exchange, check, workspace.document.slug, dialect);
    const OriginIndex& origins = checker_.tables().origins();
    if (origins.is_empty()) return;
    const std::string_view origin =
        check.client ? origin_of_request(*check.client) : check.question.origin;
    if (origins.allows(entry.slug, origin)) append_cors_headers(exchange.response.headers, origin);
}

}}  // namespace keyledger::http
