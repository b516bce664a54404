#include "http/verify/check_reader.hpp"

#include "http/requests/query.hpp"
#include "http/verify/check_headers.hpp"
#include "http/verify/credential.hpp"
#include "http/verify/token_places.hpp"
#include "http/verify/use_committer.hpp"
#include "http/verify/verify_batch_body.hpp"
#include "http/verify/verify_body.hpp"
#include "http/wire/idempotency_key.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/result.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/limits.hpp"
#include "ledger/values/scope.hpp"
#include "replication/cluster/cluster.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

// Which header of the client holds its key, where the other one is the application's.
constexpr std::string_view key_header = "X-Keyledger-Key-Header";

// Workspace, scopes, and a resource's kind and id.
using PathParts = std::array<std::string_view, 4>;

// Returns the number of parts, or 0 if there are too many, or one is empty or malformed. Only parts
// that may need decoding are copied, into `decoded`.
std::size_t split_path(std::string_view path, PathParts& parts, std::vector<std::string>& decoded) {
    static constexpr CharacterSet plain = letters_digits_and("-._:,");
    std::size_t count = 0;
    for (; !path.empty(); ++count) {
        path.remove_prefix(1);
        const std::string_view part = path.substr(0, path.find('/'));
        if (part.empty() || count == parts.size()) return 0;
        path.remove_prefix(part.size());
        parts[count] = part;
        if (are_all_in(plain, part)) continue;
        std::optional<std::string> text = decoded_segment(part);
        if (!text) return 0;
        decoded.resize(parts.size());  // growing later would move the earlier parts
        decoded[count] = std::move(*text);
        parts[count] = decoded[count];
    }
    return count;
}

// Removes `prefix` and the rest of its segment from the start of the path, and returns that rest.
std::optional<std::string_view> take_route_option(std::string_view& path, std::string_view prefix) {
    if (!path.starts_with(prefix)) return {};
    path.remove_prefix(prefix.size());
    const std::string_view value = path.substr(0, path.find('/'));
    path.remove_prefix(value.size());
    return value;
}

// Removes a leading "/cost=N" and "/environment=NAME", in either order. Clients can't write this
// place: gateways append their path and query, and pass on their headers. An unknown or repeated
// option stays, and is refused as the name of a workspace.
Result<void, FieldFault> take_route_options(std::string_view& path, CheckRequest& out) {
    auto& environment = out.question.environment;
    auto cost = take_route_option(path, "/cost=");
    environment = take_route_option(path, "/environment=");
    if (environment && !is_name(*environment))
        return FieldFault{"environment", FieldProblem::not_a_name, {}, FaultPlace::query};
    if (!cost) cost = take_route_option(path, "/cost=");
    if (!cost) return {};
    const auto [end, error] = std::from_chars(cost->begin(), cost->end(), out.cost);
    if (error == std::errc() && end == cost->end() && out.cost <= cost_max) return {};
    return FieldFault{
        "cost", FieldProblem::out_of_range, {"0", std::to_string(cost_max)}, FaultPlace::query};
}

// Comma-separated, or "-" for none.
Result<void, FieldFault> split_scopes(std::string_view list,
                                      std::span<const std::string_view>& out) {
    thread_local std::array<std::string_view, scopes_per_key_max> scopes;
    if (list == "-") return {};
    for (std::size_t count = 0;;) {
        const std::size_t comma = list.find(',');
        const std::string_view scope = list.substr(0, comma);
        if (!is_scope(scope))
            return FieldFault{"scopes", FieldProblem::not_a_scope, {}, FaultPlace::query};
        if (count == scopes.size()) {
            return FieldFault{
                "scopes", FieldProblem::too_many_items, {std::to_string(count)}, FaultPlace::query};
        }
        scopes[count++] = scope;
        out = std::span(scopes).first(count);
        if (comma == std::string_view::npos) return {};
        list.remove_prefix(comma + 1);
    }
}

// What the quick reader refused is refused, whatever the slow one makes of it: half of a question
// must not be judged as the whole.
void answer_faulty_body(Exchange& exchange, const std::vector<FieldFault>& faults) {
    if (faults.empty()) {
        answer_problem(exchange, ApiError::invalid_request);
    } else {
        answer_problem(exchange, faults);
    }
}

// If nothing is wrong with the batch, this node has only just learned of its caller's key.
void answer_refused_batch(Exchange& exchange) {
    const Request& request = exchange.request;
    if (split_verify_batch(request.body).empty())
        return answer_faulty_body(exchange, explain_verify_batch(request.body));
    const auto key = header(request, idempotency_key_header);
    if (key && (!parse_idempotency_key(*key) || header_count(request, idempotency_key_header) > 1))
        return answer_bad_header(exchange, idempotency_key_header, FieldProblem::malformed_header);
    if (CheckRequest any; !read_requirement(request, any))
        return answer_bad_header(exchange, require_header, FieldProblem::malformed_header);
    answer_unavailable(exchange, ApiError::unavailable);
}

}  // namespace

// False if it can't be read, or may not be asked by this caller: that is answered.
bool CheckReader::read(DataRoute route, std::string_view rest, const Admitted& caller,
                       Exchange& exchange, CheckRequest& out) const {
    out.counts_scopes = true;
    bool is_read = true;
    switch (route) {
        case DataRoute::verify:
            is_read = read_verify(exchange, out);
            break;
        case DataRoute::verify_batch:
            answer_refused_batch(exchange);
            return false;
        case DataRoute::introspect:
            is_read = read_form(exchange, out);
            break;
        case DataRoute::me:
            read_client(exchange.request, caller, out);
            // Who asks about itself means what it is bound to.
            out.of_own_resource = true;
            out.spends = false;
            break;
        default:
            is_read = read_path(route, rest, caller, exchange, out);
            break;
    }
    if (!is_read) return false;
    if (!read_requirement(exchange.request, out)) {
        answer_bad_header(exchange, require_header, FieldProblem::malformed_header);
        return false;
    }
    if (!caller.workspace) return true;
    // A caller that is bound to a workspace asks about that one alone.
    if (out.question.workspace && *out.question.workspace != *caller.workspace) {
        answer_problem(exchange, ApiError::forbidden);
        return false;
    }
    out.question.workspace = *caller.workspace;
    return true;
}

bool CheckReader::read_verify(Exchange& exchange, CheckRequest& out) const {
    if (!parse_verify_body(exchange.request.body, out)) {
        answer_faulty_body(exchange, explain_verify_body(exchange.request.body));
        return false;
    }
    if (const std::string_view bad = read_check_headers(exchange.request, out); !bad.empty()) {
        answer_bad_header(exchange, bad, FieldProblem::malformed_header);
        return false;
    }
    if (!out.wants_answer) return true;
    // Middleware passes on a request without a credential as an empty token.
    if (out.token.empty()) out.token_fault = Outcome::missing;
    return !out.question.workspace || has_workspace(*out.question.workspace, exchange);
}

bool CheckReader::has_workspace(std::string_view slug, Exchange& exchange) const {
    if (tables_.find_workspace(slug)) return true;
    // It may have been made since.
    if (exchange.read_leases && !exchange.read_leases->is_current()) {
        answer_unavailable(exchange, ApiError::stale);
    } else {
        answer_problem(exchange, no_such_workspace(std::string(slug)));
    }
    return false;
}

bool CheckReader::read_form(Exchange& exchange, CheckRequest& out) const {
    if (!has_body_type(exchange.request, "application/x-www-form-urlencoded")) {
        answer_problem(exchange, ApiError::unsupported_media_type);
        return false;
    }
    // Clients of OAuth send more, such as their client_id (RFC 6749, 3.1: it is ignored).
    QueryReader form(exchange.request.body, {"token"}, QueryReader::Unknown::ignored);
    const std::optional<std::string> token = form.text("token", exchange.request.body.size());
    if (!token) form.add_fault("token", FieldProblem::missing_field);
    if (!form.faults().empty()) {
        answer_problem(exchange, form.faults());
        return false;
    }
    exchange.captures = {*token};
    out.token = exchange.captures.front();
    return true;
}

// [/{options}]/{workspace}[/{scopes}[/{kind}/{id}]], and behind /_/ in ext-authz the path that
// the client asked for.
bool CheckReader::read_path(DataRoute route, std::string_view rest, const Admitted& caller,
                            Exchange& exchange, CheckRequest& out) const {
    if (const auto taken = take_route_options(rest, out); !taken) {
        const FieldFault fault = taken.error();
        answer_problem(exchange, std::span(&fault, 1));
        return false;
    }
    if (route == DataRoute::ext_authz) {
        const std::size_t end = rest.find("/_/");
        if (end == std::string_view::npos) {
            answer_problem(exchange, ApiError::not_found);
            return false;
        }
        rest = rest.substr(0, end);
    }
    PathParts parts;
    const std::size_t count = split_path(rest, parts, exchange.captures);
    const bool fits =
        route == DataRoute::ext_authz ? count == 2 : count == 1 || count == 2 || count == 4;
    // Options at the end of the path must not pass for a resource, and be ignored.
    if (!fits || parts[2].find('=') != std::string_view::npos) {
        answer_problem(exchange, ApiError::not_found);
        return false;
    }
    const std::string_view workspace = parts[0];
    if (const auto split = split_scopes(count > 1 ? parts[1] : "-", out.question.scopes); !split) {
        const FieldFault fault = split.error();
        answer_problem(exchange, std::span(&fault, 1));
        return false;
    }
    if (count == 4) out.question.resource = {parts[2], parts[3]};
    const WorkspaceEntry* entry = tables_.find_workspace(workspace);
    if (!entry) {
        if (!has_workspace(workspace, exchange)) return false;
        entry = tables_.find_workspace(workspace);  // it has just been created
    }
    out.question.workspace = workspace;
    read_client(exchange.request, caller, out, entry->state.load()->document.token_from);
    return true;
}

void CheckReader::read_client(const Request& request, const Admitted& caller, CheckRequest& out,
                              std::span<const TokenPlace> places) const {
    const std::string_view named = header(request, key_header).value_or("");
    const Credential credential = !places.empty() ? credential_in_places(request, named, places)
                                  : named.empty() ? credential_of(request)
                                                  : credential_in(request, named);
    out.question.address = trust_.client_address(request, caller.key);
    out.token = credential.token;
    out.client = &request;
    // nginx makes 500 of any 400, so that a pair of credentials that differ is 401 here.
    if (credential.kind == CredentialKind::differing) out.token_fault = Outcome::malformed;
    if (credential.kind == CredentialKind::none ||
        credential.kind == CredentialKind::other_scheme) {
        out.token_fault = Outcome::missing;
    }
}

// Whoever asks, and whichever node: the same token and Idempotency-Key are the same check. What is
// paid from a lease has no event by which it could be known again, and never comes here.
bool CheckReader::read_idempotency(Exchange& exchange, UseKey& use) const {
    const Request& request = exchange.request;
    const auto field = header(request, idempotency_key_header);
    if (!field) return true;
    const std::optional<std::string> key = parse_idempotency_key(*field);
    if (!key || header_count(request, idempotency_key_header) > 1) {
        answer_bad_header(exchange, idempotency_key_header, FieldProblem::malformed_header);
        return false;
    }
    use.repeat_name = std::string(ledger::view_of(use.digest)) + *key;
    use.idempotency =
        Idempotency{.slot = check_slot(use.repeat_name), .request = sha256(request.body)};
    return true;
}

}}  // namespace keyledger::http
