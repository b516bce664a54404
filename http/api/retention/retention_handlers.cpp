#include "http/api/retention/retention_handlers.hpp"

#include "http/api/retention/retention_body.hpp"
#include "http/requests/merging.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/export/value_json.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <chrono>
#include <string>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

void write_kept(JsonWriter& writer, Duration kept) {
    write_text_or_null(writer, kept == Duration{} ? std::string() : ledger::to_text(kept));
}

void write_removal(JsonWriter& writer, const RemovedRange& removal) {
    if (removal.until == 0) {
        writer.value(nullptr);
        return;
    }
    writer.begin_object()
        .field("before", removal.before)
        .field("until", removal.until)
        .field("seq", removal.seq)
        .end_object();
}

void answer_retention(Exchange& exchange, const Tables& tables) {
    const auto state = tables.retention();
    std::string body;
    JsonWriter writer(body);
    writer.begin_object();
    write_kept(writer.key("details"), state->rule.uses);
    write_kept(writer.key("reads"), state->rule.reads);
    writer.field("archive", state->rule.needs_archive ? "required" : "optional")
        .field("revision", state->revision)
        .field("changedAt", state->revision > 0 ? std::optional(state->set_at) : std::nullopt)
        .key("removed")
        .begin_object();
    write_removal(writer.key("details"), state->removal(Details::uses));
    write_removal(writer.key("reads"), state->removal(Details::reads));
    writer.end_object().key("summary");
    if (const auto& summary = state->newest_summary)
        writer.begin_object()
            .field("time", summary->ended)
            .field("seq", summary->last_seq)
            .end_object();
    else
        writer.value(nullptr);
    writer.field("archivedUntil", state->archived_until).end_object();
    append_header(exchange.response.headers, "ETag", etag_of(state->revision));
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    answer_json(exchange, 200, std::move(body));
}

}  // namespace

void show_retention(AdminDoor& door, Exchange& exchange) {
    if (has_no_query(exchange)) answer_retention(exchange, door.tables());
}

// Unlike most PUTs, this one keeps what the body omits. A client that doesn't know `archive` must
// not turn it off, because removed details don't come back.
asio::awaitable<void> change_retention(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!has_no_query(exchange) || !door.has_type(exchange, BodyType::json)) co_return;
    const auto merged_until = std::chrono::steady_clock::now() + merging_max;
    for (;;) {
        const auto current = door.tables().retention();
        Parsed<RetentionBody> body = parse_retention(exchange.request.body, *current);
        if (answer_faults(exchange, body)) co_return;
        const bool is_conditional =
            body->revision || header(exchange.request, "If-Match").value_or("*") != "*";
        // What was merged holds for the revision that it was merged with.
        const bool merges_again = body->is_merged && !is_conditional;
        if (merges_again) body->revision = current->revision;
        Command command = SetRetention{body->rule};
        const auto outcome = co_await door.try_submit(exchange, caller, std::move(command),
                                                      std::move(body->remarks), body->revision);
        const auto* rejection = std::get_if<Rejection>(&outcome);
        const bool is_stale = rejection && rejection->refusal == Refusal::stale_revision;
        if (is_stale && merges_again && std::chrono::steady_clock::now() < merged_until) continue;
        if (rejection) answer_problem(exchange, *rejection);
        if (std::holds_alternative<Receipt>(outcome)) answer_retention(exchange, door.tables());
        co_return;
    }
}

asio::awaitable<void> record_archive(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    if (!has_no_query(exchange) || !door.has_type(exchange, BodyType::json)) co_return;
    Parsed<ArchiveBody> body = parse_archive(exchange.request.body, door.tables().applied() + 1);
    if (answer_faults(exchange, body)) co_return;
    Command command = ConfirmArchive{std::move(body->archived)};
    const auto receipt =
        co_await door.submit(exchange, caller, std::move(command), std::move(body->remarks));
    if (receipt) answer_retention(exchange, door.tables());
}

}}  // namespace keyledger::http
