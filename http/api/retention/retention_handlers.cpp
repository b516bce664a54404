#include "http/api/retention/retention_handlers.hpp"

#include "http/api/retention/retention_body.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/export/value_json.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <chrono>
#include <string>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {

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

}  // namespace

Handled show_retention(AdminDoor& door, Exchange& exchange) {
    const auto state = door.tables().retention();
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
    return answer_json(exchange, 200, std::move(body));
}

// Unlike most PUTs, this one keeps what the body omits. A client that doesn't know `archive` must
// not turn it off, because removed details don't come back.
ChangeOrProblem change_retention(AdminDoor& door, Exchange& exchange) {
    const auto current = door.tables().retention();
    RetentionBody body = TRY(parse_retention(exchange.request.body, *current));
    // What was merged holds for the revision that it was merged with.
    const bool merges_again = body.is_merged && !is_conditional(exchange.request, body.revision);
    if (merges_again) body.revision = current->revision;
    return AdminChange{
        .command = SetRetention{body.rule},
        .remarks = std::move(body.remarks),
        .revision = body.revision,
        .if_stale = merges_again ? IfStale::merge_again_then_refuse : IfStale::refuse,
        .answer = [&door, &exchange](const Receipt&) { return show_retention(door, exchange); }};
}

ChangeOrProblem record_archive(AdminDoor& door, Exchange& exchange) {
    ArchiveBody body = TRY(parse_archive(exchange.request.body, door.tables().applied() + 1));
    return AdminChange{
        .command = ConfirmArchive{std::move(body.archived)},
        .remarks = std::move(body.remarks),
        .answer = [&door, &exchange](const Receipt&) { return show_retention(door, exchange); }};
}

}}  // namespace keyledger::http
