#include "http/verify/check_writer.hpp"

#include "http/requests/query.hpp"
#include "http/verify/browser.hpp"
#include "http/verify/check_cause.hpp"
#include "http/verify/derived_lookup.hpp"
#include "http/verify/limit_headers.hpp"
#include "http/verify/verify_batch_body.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/export/value_json.hpp"

#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

// The libraries send batches only to a node that has said this.
constexpr std::string_view batch_offer = "X-Keyledger-Batch: 256\r\n";
static_assert(verify_items_max == 256);

const WorkspaceEntry& dialect_workspace(const Tables& tables, const Check& check) {
    const auto& named = check.question->workspace;
    if (const WorkspaceEntry* entry = named ? tables.find_workspace(*named) : nullptr)
        return *entry;
    return check.key ? check.key->workspace : *tables.find_workspace(system_slug);
}

// `lines` are "Name: value\r\n", each name once.
void write_header_object(JsonWriter& writer, std::string_view lines) {
    writer.begin_object();
    while (!lines.empty()) {
        const std::size_t colon = lines.find(": "), end = lines.find("\r\n");
        writer.field(lines.substr(0, colon), lines.substr(colon + 2, end - colon - 2));
        lines.remove_prefix(end + 2);
    }
    writer.end_object();
}

}  // namespace

void CheckWriter::write_answer(DataRoute route, Exchange& exchange, const Check& check) {
    switch (route) {
        case DataRoute::verify:
            if (check.asked.wants_answer) [[unlikely]]
                write_client_answer(exchange, check);
            else
                answer_verify(exchange, check);
            exchange.response.headers += batch_offer;
            return;
        case DataRoute::introspect:
            answer_introspect(exchange, check);
            return;
        case DataRoute::me:
            if (check.outcome == Outcome::valid || !write_denied_holder(exchange, check))
                answer_me(exchange, check, tables_);
            return;
        default:
            break;
    }
    if (check.outcome == Outcome::valid) {
        answer_allowed(exchange, check);
    } else {
        write_denied(route, exchange, *tables_.find_workspace(*check.question->workspace), check);
    }
}

// What a denial with that code looks like there; counts nothing.
void CheckWriter::answer_errors(std::string_view rest, Exchange& exchange) {
    const std::vector<std::string_view> segments = segments_of(rest);
    const ReadGuard reading = tables_.read();
    const WorkspaceEntry* entry =
        segments.size() == 2 ? tables_.find_workspace(decoded_segment(segments[0]).value_or(""))
                             : nullptr;
    const auto outcome = segments.size() == 2 ? parse_outcome(segments[1]) : std::nullopt;
    if (!entry || !outcome || *outcome == Outcome::valid) {
        answer_problem(exchange, ApiError::not_found);
        return;
    }
    CheckRequest asked;
    asked.client = &exchange.request;
    Check check(asked);
    check.outcome = *outcome;
    write_denied(DataRoute::errors, exchange, *entry, check);
}

void CheckWriter::write_denied(DataRoute route, Exchange& exchange, const WorkspaceEntry& entry,
                               const Check& check) {
    const WorkspaceState& workspace = *entry.state.load();
    const CompiledDialect& dialect =
        dialects_.of(workspace.document, workspace.revision, exchange.thread);
    // By default, Envoy gives its client all headers of a denial.
    exchange.hides_ledger_headers = route == DataRoute::ext_authz && !dialect.shows_code();
    std::optional<DenialCause> cause;
    if (dialect.names_cause(check.outcome))
        cause = route == DataRoute::errors
                    ? parse_denial_cause(header(exchange.request, cause_header).value_or(""),
                                         check.outcome)
                    : cause_of_denial(check);
    answer_denied(exchange, check, workspace.document.slug, dialect, cause ? &*cause : nullptr);
    if (cause && route == DataRoute::authorize && header(exchange.request, want_cause_header))
        append_header(exchange.response.headers, cause_header, header_value_of(*cause));
    // A page must be able to see that its derived token has expired.
    const std::string_view page = check.question->origin;
    if (check.derived && !page.empty() && page == check.derived->claims->origin)
        return append_cors_headers(exchange.response.headers, page);
    const OriginIndex& origins = tables_.origins();
    if (origins.is_empty()) return;
    const std::string_view origin =
        check.asked.client ? origin_of_request(*check.asked.client) : check.question->origin;
    if (origins.allows(entry.slug, origin)) append_cors_headers(exchange.response.headers, origin);
}

// The route has keyledger's own errors, but says no more than the workspace's denials would.
bool CheckWriter::write_denied_holder(Exchange& exchange, const Check& check) {
    std::optional<DenialCause> cause = usual_cause(check.outcome);
    if (!cause || !check.key || check.state->workspace == system_slug) return false;
    const WorkspaceState& workspace = *check.key->workspace.state.load();
    const CompiledDialect& dialect =
        dialects_.of(workspace.document, workspace.revision, exchange.thread);
    if (!dialect.names_cause(check.outcome)) return false;
    if (std::optional<DenialCause> found = cause_of_denial(check)) cause = std::move(found);
    const std::string detail = text_of(exchange.locale(), *cause);
    answer_problem(
        exchange,
        ExplainedError{.error = ApiError::unauthenticated, .cause = detail, .replaces_text = true});
    exchange.trail.cause = to_text(check.outcome);
    return true;
}

void CheckWriter::write_client_answer(Exchange& exchange, const Check& check) {
    // The denial is written by the code that authorize uses, so the two can't differ.
    thread_local Response client;
    client.clear();
    std::swap(client, exchange.response);
    if (check.outcome == Outcome::valid)
        append_limit_headers(exchange.response.headers, check);
    else
        write_denied(DataRoute::verify, exchange, dialect_workspace(tables_, check), check);
    std::swap(client, exchange.response);

    answer_verify(exchange, check);
    exchange.response.body.back() = ',';
    JsonWriter writer(exchange.response.body);
    // A caller that is bound to one workspace learns nothing about the keys of others.
    if (check.state &&
        check.question->workspace.value_or(check.state->workspace) == check.state->workspace) {
        write_text_or_null(writer.key("name"), check.state->settings.name);
        writer.field("expiresAt", check.state->settings.expires_at);
    }
    if (check.outcome == Outcome::wrong_environment && check.question->environment &&
        !find_environment(*check.workspace, *check.question->environment))
        writer.field("unknownEnvironment", true);
    writer.key("answer").begin_object().field("status", client.status);
    write_header_object(writer.key("headers"), client.headers);
    writer.field("body", client.body).end_object().end_object();
}

}}  // namespace keyledger::http
