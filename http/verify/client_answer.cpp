// POST /v1/verify with "answer": true: the verdict, and the response that middleware sends to its
// client (declared in data_plane.hpp).

#include "http/verify/data_plane.hpp"
#include "http/verify/limit_headers.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/export/value_json.hpp"

#include <string>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

const WorkspaceEntry& dialect_workspace(const Tables& tables, const Check& check) {
    const auto& named = check.question.workspace;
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

void DataPlane::write_client_answer(Exchange& exchange, const Check& check) {
    // The denial is written by the code that authorize uses, so the two can't differ.
    Response client;
    std::swap(client, exchange.response);
    if (check.outcome == Outcome::valid)
        append_limit_headers(exchange.response.headers, check);
    else
        write_denied(exchange, dialect_workspace(checker_.tables(), check), check);
    std::swap(client, exchange.response);

    std::string more;
    JsonWriter writer(more);
    writer.begin_object();
    // A caller that is bound to one workspace learns nothing about the keys of others.
    if (check.state &&
        check.question.workspace.value_or(check.state->workspace) == check.state->workspace) {
        write_text_or_null(writer.key("name"), check.state->settings.name);
        writer.field("expiresAt", check.state->settings.expires_at);
    }
    writer.key("answer").begin_object().field("status", client.status);
    write_header_object(writer.key("headers"), client.headers);
    writer.field("body", client.body).end_object().end_object();

    answer_verify(exchange, check);
    exchange.response.body.back() = ',';
    exchange.response.body.append(more, 1);
}

}}  // namespace keyledger::http
