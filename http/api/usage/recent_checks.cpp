#include "http/api/usage/recent_checks.hpp"

#include "http/api/usage/usage_request.hpp"
#include "http/door/paging.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/rules/typed_row.hpp"
#include "projections/export/value_json.hpp"
#include "projections/usage/check_search.hpp"
#include "replication/async/poll_until.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {
namespace {

// A cursor has the event in its upper bits, and in these the rows of it that were already shown.
constexpr unsigned check_cursor_row_bits = 24;

CheckPosition check_position_of(std::uint64_t cursor, std::uint64_t newest) {
    const std::uint64_t seq = cursor >> check_cursor_row_bits;
    if (cursor == 0 || seq > newest) return {.seq = newest};
    return {.seq = seq, .skipped = cursor - (seq << check_cursor_row_bits)};
}

std::optional<std::uint64_t> check_cursor_of(const std::optional<CheckPosition>& position) {
    if (!position) return {};
    return (position->seq << check_cursor_row_bits) + position->skipped;
}

std::string_view check_kind_of(const UseRow& row) {
    if (row.count > 0) return "check";
    return row_as<RefundRow>(row) ? "refund" : "charge";
}

void write_found_check(JsonWriter& writer, const FoundCheck& check, const Tables& tables) {
    const UseRow& row = check.row;
    writer.begin_object().field("time", row.last).field("firstAt", row.first);
    writer.field("kind", check_kind_of(row)).field("keyId", to_text(row.key));
    write_text_or_null(writer.key("keyName"), present_key(tables, row.key).state.settings.name);
    write_text_or_null(writer.key("outcome"), row.count > 0 ? to_text(row.outcome) : "");
    writer.field("count", row.count).field("cost", row.cost).field("refunded", row.refunded);
    writer.key("meters").begin_object();
    for (const MeterUse& use : row.meters->uses)
        if (use.units != 0) writer.field(use.meter, use.units);
    writer.end_object();
    write_text_or_null(writer.key("scope"), row.scope);
    write_text_or_null(writer.key("resource"), row.resource);
    write_text_or_null(writer.key("address"), row.address.value);
    write_text_or_null(writer.key("exceeded"), row.meters->exceeded);
    writer.field("secretVersion", row.secret_version).field("derived", row.derived);
    write_text_or_null(writer.key("node"), check.node == 0 ? "" : std::to_string(check.node));
    writer.field("seq", check.seq).field("recordedAt", check.recorded_at).end_object();
}

std::string check_page_text(const CheckSearch& search, const Tables& tables) {
    ListWriter list;
    for (const FoundCheck& check : search.checks()) write_found_check(list.items(), check, tables);
    JsonWriter& writer = list.members();
    writer.field("detailsFrom", search.details_from()).key("gaps").begin_array();
    for (const UsageGap& gap : search.gaps())
        writer.begin_object().field("from", gap.from).field("until", gap.until).end_object();
    writer.end_array();
    if (const std::optional<Timestamp>& time = search.stopped_at())
        writer.field("stoppedAt", *time);
    return list.finish_page(check_cursor_of(search.next()));
}

}  // namespace

boost::asio::awaitable<Handled> list_recent_checks(AdminDoor& door, Exchange& exchange,
                                                   const Caller& caller, KeyId key) {
    QueryReader query(exchange.request.query, {"limit", "cursor", "denied", "since"});
    const Page page = read_page(query);
    CheckQuestion question{.limit = page.limit,
                           .since = query.time("since", door.now(), TimeRole::past),
                           .only_denied = query.boolean("denied").value_or(false)};
    if (query.has_faults()) co_return query.faults();
    if (page.position == 0) {
        // Checks are recorded in batches. Record the pending batch now, so that the first page
        // includes a check that this node answered a moment ago.
        const std::function<bool()> is_recorded = door.sequencer().hurry_uses();
        co_await poll_until(is_recorded, std::chrono::seconds(1));
    }
    question.start = check_position_of(page.position, door.tables().applied());
    const KeyEntry* subject = nullptr;
    bool is_account = false;
    {
        const ReadGuard reading = door.tables().read();
        subject = door.tables().find_key(key);
        is_account = subject && subject->record().is_account();
    }
    if (!subject) co_return Rejection{Refusal::key_not_found};
    if (is_account) {
        const UsageIndex* const index = co_await current_usage_index(door);
        if (!index) co_return ApiError::unavailable;
    }
    CheckSearch search(door.history(), door.tables(), *subject, question);
    std::string body;
    const auto go_on = [&] {
        if (search.go_on()) return true;
        body = check_page_text(search, door.tables());
        return false;
    };
    co_await door.history_thread().run(go_on);
    if (search.has_failed()) co_return ApiError::unavailable;
    door.note_read(caller, query,
                   {.route = "/v1/keys/{id}/checks",
                    .until = question.start.seq,
                    .of_key = key,
                    .events = search.checks().size()});
    co_return answer_json(exchange, 200, std::move(body));
}

}}  // namespace keyledger::http
