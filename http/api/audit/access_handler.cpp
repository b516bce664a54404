#include "http/api/audit/access_handler.hpp"

#include "http/door/paging.hpp"
#include "http/door/private_query.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/values/scope.hpp"
#include "projections/export/event_json.hpp"
#include "projections/export/value_json.hpp"
#include "projections/history/access.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr AccessSearch::Budget turn_budget{.rows = 256, .events = 512};
// For one page; a search that is longer goes on by its cursor.
constexpr std::size_t turns_per_page_max = 64;
constexpr std::size_t access_cursor_bytes_max = 2048;
constexpr char moment_cursor_version = 3, range_cursor_version = 4;
constexpr std::size_t as_of_bytes = 16;

// A moment; or a range of time, with where it begins.
struct AskedTime {
    AsOf as_of;
    std::optional<AsOf> begin;
};

// Where the last page ended: all pages tell of the same time, whatever changes meanwhile.
//   version:u8 (seq:u64 at:u64){1 or 2} row
struct Cursor {
    AskedTime time;
    std::string row;
};

void append(std::string& bytes, const AsOf& as_of) {
    append_u64(bytes, as_of.seq);
    append_u64(bytes, static_cast<std::uint64_t>(as_of.at.time_since_epoch().count()));
}

AsOf load_as_of(std::string_view bytes, std::uint64_t applied) {
    const auto at = static_cast<std::int64_t>(load_u64(bytes.substr(8)));
    return {.seq = std::min(load_u64(bytes), applied), .at = Timestamp(Duration(at))};
}

std::string encode(const Cursor& cursor) {
    std::string bytes(1, cursor.time.begin ? range_cursor_version : moment_cursor_version);
    append(bytes, cursor.time.as_of);
    if (cursor.time.begin) append(bytes, *cursor.time.begin);
    return to_base64url(bytes + cursor.row);
}

// A fault is noted in the query.
std::optional<Cursor> read_cursor(QueryReader& query, std::uint64_t applied) {
    const std::optional<std::string> text = read_cursor_text(query, access_cursor_bytes_max);
    if (!text) return {};
    const std::string bytes = from_base64url(*text).value_or("");
    const bool is_range = bytes.starts_with(range_cursor_version);
    const std::size_t head = 1 + (is_range ? 2 : 1) * as_of_bytes;
    if (bytes.size() <= head || !(is_range || bytes.starts_with(moment_cursor_version))) {
        query.add_fault("cursor", FieldProblem::not_a_cursor);
        return {};
    }
    const std::string_view numbers = std::string_view(bytes).substr(1);
    Cursor cursor{{load_as_of(numbers, applied), {}}, bytes.substr(head)};
    if (is_range) cursor.time.begin = load_as_of(numbers.substr(as_of_bytes), applied);
    return cursor;
}

// What the query says of the time.
struct TimeQuestion {
    std::optional<AskedMoment> as_of;
    std::optional<Timestamp> since, until;
};

TimeQuestion read_time(QueryReader& query, Timestamp now) {
    TimeQuestion asked{.as_of = query.moment("asOf", now),
                       .since = query.time("since", now, TimeRole::past),
                       .until = query.time("until", now, TimeRole::range_end)};
    const bool is_range = query.has("since") || query.has("until");
    if (is_range && query.has("asOf")) {
        query.add_fault("asOf", FieldProblem::both_fields, {"asOf, since and until"});
    }
    return asked;
}

// Nothing where it is before the first event.
std::optional<AskedTime> settle(const AdminDoor& door, const TimeQuestion& asked) {
    if (!asked.since && !asked.until) {
        const std::optional<AsOf> as_of = door.past().as_of(asked.as_of);
        return as_of ? std::optional(AskedTime{*as_of, {}}) : std::nullopt;
    }
    // Without an end, the range includes the newest event, even if no time has passed since.
    const std::optional<AsOf> newest = door.past().as_of(AskedMoment(door.tables().applied()));
    if (!newest) return {};
    const Timestamp until = asked.until.value_or(std::max(door.now(), newest->at + Duration(1)));
    const std::optional<AsOf> last = door.past().as_of(AskedMoment(until - Duration(1)));
    if (!last) return {};
    const Timestamp since = asked.since.value_or(Timestamp{});
    const std::optional<AsOf> first = door.past().as_of(AskedMoment(since));
    return AskedTime{{.seq = last->seq, .at = until},
                     AsOf{.seq = first ? first->seq : 0, .at = since}};
}

void write_admin_members(JsonWriter& writer, const AccessItem& item) {
    writer.field("kind", item.kind);
    if (!item.bound_to.empty()) write_texts(writer.key("boundTo"), item.bound_to);
    if (item.doubt != Doubt::none) writer.field("unknown", to_text(item.doubt));
    if (!item.holder) return;
    writer.key("holder").begin_object().field("id", to_text(*item.holder));
    write_text_or_null(writer.key("name"), item.holder_name);
    writer.end_object();
}

void write_item(JsonWriter& writer, const AccessItem& item, AccessSearch& search,
                const Tables& tables) {
    const Envelope& grant = search.envelope(item.since_seq);
    Actor actor = grant.actor;
    name_actor(actor, tables);
    writer.begin_object();
    if (item.other_id.empty()) {
        writer.field("keyId", to_text(item.key));
        write_text_or_null(writer.key("name"), item.name);
        write_text_or_null(writer.key("owner"), item.owner);
        write_text_or_null(writer.key("hint"), item.hint);
    } else {
        writer.field("id", item.other_id).field("name", item.name);
    }
    write_text_or_null(writer.key("scope"), item.scope);
    if (!item.limited_to.empty()) write_texts(writer.key("limitedTo"), item.limited_to);
    writer.field("sinceSeq", item.since_seq).field("since", grant.time);
    write_actor(writer.key("actor"), actor);
    write_text_or_null(writer.key("reason"), grant.reason.value);
    if (grant.request_id.starts_with(portal_request_prefix)) writer.field("inPortal", true);
    if (item.not_before) writer.field("notBefore", *item.not_before);
    if (item.period) writer.field("from", item.period->from).field("to", item.period->to);
    if (!item.kind.empty())
        write_admin_members(writer, item);
    else if (!item.resource.empty())
        writer.field("resource", item.resource);
    if (item.changed_seq > item.since_seq) {
        const Actor& by = search.envelope(item.changed_seq).actor;
        writer.field("changedSeq", item.changed_seq);
        if (by.kind == ActorKind::admin_key)
            writer.field("changedBy", to_text(by.identity ? by.identity->id : by.id));
    }
    writer.end_object();
}

void write_other_ways(JsonWriter& writer, AccessSearch& search, const Tables& tables) {
    const std::vector<AccessItem> ways = search.other_ways();
    if (ways.empty()) return;
    writer.key("otherWays").begin_array();
    for (const AccessItem& way : ways) write_item(writer, way, search, tables);
    writer.end_array();
}

// All that the caller may see, or the one that is asked for.
std::vector<std::string> workspaces(const AdminDoor& door, const Caller& caller,
                                    const std::optional<std::string>& asked) {
    std::vector<std::string> slugs;
    const ReadGuard reading = door.tables().read();
    const auto& all = door.tables().workspaces();
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (is_bound_elsewhere(caller, all[i].slug)) continue;
        if (!asked || all[i].slug == *asked) slugs.push_back(all[i].slug);
    }
    return slugs;
}

void begin_search(std::optional<AccessSearch>& search, const AdminDoor& door,
                  const std::optional<AskedTime>& time, AccessQuestion question,
                  std::string cursor) {
    if (time) {
        question.as_of = time->as_of.seq;
        question.at = time->as_of.at;
        if (time->begin) question.begin = AccessQuestion::Begin{time->begin->seq, time->begin->at};
    } else {
        question.workspaces.clear();  // there was nothing yet
    }
    search.emplace(door.history(), door.tables(), std::move(question), std::move(cursor));
}

}  // namespace

asio::awaitable<Handled> list_access(AdminDoor& door, Exchange& exchange, const Caller& caller) {
    QueryReader query(query_of_url_or_header(exchange),
                      {"workspace", "asOf", "since", "until", "scope", "resource", "wildcards",
                       "includePending", "includeInstants", "limit", "cursor"});
    const std::size_t limit =
        query.whole_number("limit", 1, page_limit_max).value_or(page_limit_default);
    const std::optional<Cursor> cursor = read_cursor(query, door.tables().applied());
    const std::optional<std::string> workspace = query.text("workspace", scope_bytes_max);
    AccessQuestion question;
    question.scope = query.text("scope", scope_bytes_max);
    if (question.scope && !is_scope(*question.scope)) {
        query.add_fault("scope", FieldProblem::not_a_scope);
    }
    question.resource = query.resource("resource");
    question.only_wildcards = query.boolean("wildcards").value_or(false);
    if (question.only_wildcards && question.scope)
        query.add_fault("wildcards", FieldProblem::both_fields, {"scope, wildcards"});
    const TimeQuestion asked = read_time(query, door.now());
    question.with_pending = query.boolean("includePending").value_or(false);
    if (question.with_pending && (asked.since || asked.until)) {
        query.add_fault("includePending", FieldProblem::both_fields,
                        {"includePending, since and until"});
    }
    question.with_instants = query.boolean("includeInstants").value_or(false);
    if (query.has_faults()) co_return query.faults();
    question.workspaces = workspaces(door, caller, workspace);
    if (workspace && question.workspaces.empty()) co_return no_such_workspace(*workspace);
    std::optional<AskedTime> time;
    std::optional<AccessSearch> search;
    ListWriter list;
    std::size_t shown = 0;
    std::size_t turns = 0;
    // A bound caller may read neither the identity document nor edge groups.
    bool owes_ways = !cursor && !caller.authority.bound_workspace;
    const auto search_more = [&] {
        if (!search) {
            time = cursor ? cursor->time : settle(door, asked);
            begin_search(search, door, time, std::move(question), cursor ? cursor->row : "");
        }
        if (search->prepare()) return true;
        if (std::exchange(owes_ways, false)) write_other_ways(list.head(), *search, door.tables());
        for (const AccessItem& item : search->step(turn_budget, limit - shown)) {
            write_item(list.items(), item, *search, door.tables());
            ++shown;
        }
        if (search->is_within_key()) return true;  // no cursor leads back there
        return !search->at_end() && shown < limit && ++turns < turns_per_page_max;
    };
    co_await door.history_thread().run(search_more);
    if (search->has_failed()) co_return ApiError::internal;
    std::optional<std::string> next;
    if (!search->at_end()) next = encode({*time, search->cursor()});
    list.members().field("nextCursor", next);
    door.note_read(caller, query,
                   {.route = "/v1/access",
                    .from = time && time->begin ? time->begin->seq : 0,
                    .until = time ? time->as_of.seq : 0,
                    .of_workspace = workspace.value_or("")});
    co_return answer_json(exchange, 200, list.finish());
}

}}  // namespace keyledger::http
