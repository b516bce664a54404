#include "http/calls/api_calls.hpp"

#include "http/calls/page_fetcher.hpp"
#include "http/client/reply_reader.hpp"
#include "http/wire/message.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/values/format_move.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

constexpr const char* not_ours = "; check that the URL is that of a keyledger server";
constexpr std::chrono::seconds first_wait{1}, longest_wait{15};

std::chrono::milliseconds wait_after(const HttpAnswer& answer, int attempt) {
    const Duration usual = first_wait * (1 << std::min(attempt, 4));
    return std::min<Duration>(retry_after_of(answer, system_clock().now()).value_or(usual),
                              longest_wait);
}

constexpr std::uint64_t page_items_max = 1000;

// The cursors of one list, each of which may come once.
class Cursors {
public:
    bool is_new(const std::string& cursor) { return seen_.insert(cursor).second; }

    // The cursor that will probably be followed after this response.
    std::optional<std::string> expected_after(const HttpAnswer& answer) const {
        if (answer.status != 200) return std::nullopt;
        const std::optional<std::string> cursor = peek_next_cursor(answer.body);
        return cursor && !seen_.contains(*cursor) ? cursor : std::nullopt;
    }

private:
    std::set<std::string> seen_;
};

constexpr const char* without_end =
    "the server's list never ends: it returned the same nextCursor twice";

}  // namespace

HttpCall ApiCalls::get_call(std::string target) const {
    return {"GET", std::move(target), {}, {}};
}

CallFailure ApiCalls::explain(const HttpAnswer& answer, const PlaceNames& names) const {
    return {failure_kind_of(answer.status), failure_lines(answer, names), answer.status};
}

HttpAnswer ApiCalls::ask(const HttpCall& call) {
    HttpAnswer answer = send(call);
    if (const auto format = decimal_number(answer.header(format_moved_header)))
        warn(format_moved_text(*format));
    for (const auto& [name, value] : answer.headers) {
        if (!equal_ignoring_case(name, "X-Keyledger-Warning")) continue;
        const std::string text = value.substr(value.find(' ') + 1);  // without the code
        if (said_.insert(text).second) warn("warning: " + text);
    }
    if (const auto since = answer.header("X-Ledger-Requests-Since"); !since.empty())
        requests_since_ = since;
    return answer;
}

HttpAnswer ApiCalls::ask_patiently(const HttpCall& call) {
    HttpAnswer answer = ask(call);
    for (int attempt = 0; attempt + 1 < patience_.attempts; ++attempt) {
        const bool may_pass = answer.status == 0 || answer.status == 429 || answer.status == 503;
        if (!may_pass || answer.interrupted) break;
        if (wait_after(answer, attempt) > patience_.wait_max) break;
        // A single lost answer needs no message, but a wrong address must not look like a hang.
        if (attempt == 1 && answer.status == 0) warn(answer.problem + "; trying again");
        pause(wait_after(answer, attempt));
        answer = ask(call);
    }
    return answer;
}

Called<JsonValue> ApiCalls::object_in(const HttpAnswer& answer, Promised promised,
                                      const PlaceNames& names, const TakeItem& take) const {
    if (answer.status / 100 != 2) return refusal(answer, names);
    const auto refuse = [](const std::string& what) {
        return call_failure("the server's response " + what + not_ours);
    };
    if (answer.body.empty()) return refuse("is empty (" + std::to_string(answer.status) + ")");
    std::optional<JsonValue> value = parse_answer(answer.body, take);
    if (!value) return refuse("is not JSON");
    if (value->kind != JsonKind::object) return refuse("is not a JSON object");
    for (const std::string_view member : promised) {
        if (!value->find(member)) return refuse("has no `" + std::string(member) + "`");
    }
    say_stale_nodes(*value);
    return std::move(*value);
}

// The change stands, and some nodes may not know it for a while: whoever ended a key must hear
// that.
void ApiCalls::say_stale_nodes(const JsonValue& answer) const {
    for (const JsonValue& node : items_at(answer, "staleNodes")) {
        const JsonValue* const edge = node.find("edge");
        const std::string until = text_at(node, "until"), api = text_at(node, "api");
        const std::string where = (edge && edge->truth ? "edge " : "node ") + text_at(node, "id") +
                                  (api.empty() ? "" : " at " + api);
        const std::string warning =
            "warning: " + where +
            " could not be reached, and may still accept what you just disabled, until " +
            (until.empty() ? "it is reached again or stopped" : until);
        if (said_.insert(where).second) warn(warning);
    }
}

Called<> ApiCalls::check_list(const JsonValue& page) {
    const JsonValue* const items = page.find("items");
    const auto is_object = [](const JsonValue& item) { return item.kind == JsonKind::object; };
    const bool is_list = items && items->kind == JsonKind::array &&
                         std::all_of(items->items.begin(), items->items.end(), is_object);
    if (is_list) return {};
    return call_failure("the server's response is not a list" + std::string(not_ours));
}

void ApiCalls::note_removed_details(const HttpAnswer& answer) {
    const auto seq = decimal_number(answer.header("X-Ledger-Details-From"));
    if (!seq) return;
    details_from_ = std::max(details_from_, *seq);
    const std::string warning = "details from before event " + std::to_string(*seq) +
                                " were removed by the retention rule, and are missing here";
    if (said_.insert(warning).second) warn(warning);
}

HttpCall ApiCalls::page_call(const std::string& path, Parameters parameters, std::uint64_t wanted,
                             const std::string& cursor) const {
    parameters.emplace_back("limit", std::to_string(std::min(wanted, page_items_max)));
    if (!cursor.empty()) parameters.emplace_back("cursor", cursor);
    return get_call(path + query_text(parameters));
}

Called<> ApiCalls::walk_list(const std::string& path, const Parameters& parameters,
                             const ListWalk& walk) {
    std::uint64_t left = walk.limit;
    TakeItem take;
    if (walk.on_item) {
        take = [&](const JsonValue& item) {
            if (left > 0) --left;
            walk.on_item(item);
        };
    }
    PageFetcher fetcher(
        [&](const HttpCall& page) { return walk.is_patient ? ask_patiently(page) : ask(page); },
        [this] { interrupt(); });
    Cursors cursors;
    details_from_ = 0;
    for (std::string cursor; cursors.is_new(cursor);) {
        const HttpAnswer said = fetcher.fetch(page_call(path, parameters, left, cursor));
        // Near the limit, the size of the next page depends on the number of items in this one.
        const std::optional<std::string> expected = cursors.expected_after(said);
        if (expected && take && left >= 2 * page_items_max)
            fetcher.prefetch(page_call(path, parameters, left, *expected));
        const JsonValue page = TRY(object_in(said, {"items", "nextCursor"}, {}, take));
        note_removed_details(said);
        TRY(check_list(page));
        if (walk.on_members) walk.on_members(page);
        const ListStep step = TRY(walk.on_page(items_at(page, "items")));
        const JsonValue* const next = page.find("nextCursor");
        if (step == ListStep::stop || next->kind != JsonKind::string || left == 0) return {};
        cursor = next->text;
    }
    return call_failure(without_end);
}

}}  // namespace keyledger::http
