#include "http/api/audit/audit_handlers.hpp"

#include "http/api/audit/event_progress.hpp"
#include "http/api/audit/event_query.hpp"
#include "http/api/audit/recorded_requests.hpp"
#include "http/door/paging.hpp"
#include "http/wire/body_stream.hpp"
#include "http/wire/media_type.hpp"
#include "ledger/base/json_writer.hpp"
#include "replication/commit/applied_signal.hpp"

#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

enum class EventFraming : std::uint8_t { ndjson, server_sent };

struct EventStreamSettings {
    EventFraming framing = EventFraming::ndjson;
    bool follow = false;  // goes on when new events come
    std::size_t limit = std::numeric_limits<std::size_t>::max();
    bool reports_progress = false;
};

// Lives on the session's thread; what it was made of outlives it.
class EventStream final : public BodyStream {
public:
    EventStream(const AdminDoor& door, AppliedSignal& signal, EventSearch search,
                EventStreamSettings settings, Authority reader)
        : door_(door),
          signal_(signal),
          search_(std::move(search)),
          settings_(settings),
          reader_(std::move(reader)) {}

    boost::asio::awaitable<std::string> next() override;
    // Its reader may read no more, or an event can't be read.
    bool is_cut() const override { return is_cut_; }

private:
    bool gather(std::uint64_t newest, std::string& piece);

    const AdminDoor& door_;
    AppliedSignal& signal_;
    EventSearch search_;
    EventStreamSettings settings_;
    Authority reader_;  // whose stream it is: it ends when that credential may read no more
    EventProgress progress_;
    bool is_cut_ = false;
};

constexpr std::size_t piece_bytes = 64 * 1024;
constexpr std::chrono::seconds heartbeat{10};
// What was decided before `until` is committed so much later at most.
constexpr std::chrono::seconds commit_grace{2};

void append_framed(std::string& piece, EventFraming framing, std::uint64_t seq,
                   std::string_view json) {
    if (framing == EventFraming::ndjson) {
        piece.append(json).append("\n");
        return;
    }
    piece.append("id: ").append(std::to_string(seq)).append("\ndata: ").append(json).append("\n\n");
}

// Appends what a slice of looking finds. Returns false when there is nothing more up to `newest`.
bool EventStream::gather(std::uint64_t newest, std::string& piece) {
    while (piece.size() < piece_bytes && settings_.limit > 0) {
        std::string json;
        const EventSearch::Step step = search_.step(newest, json);
        if (!step.seq) return !step.at_end;
        append_framed(piece, settings_.framing, *step.seq, json);
        --settings_.limit;
    }
    return true;
}

asio::awaitable<std::string> EventStream::next() {
    std::string piece;
    // So that a client that has gone is noticed.
    const std::string_view sign = settings_.framing == EventFraming::ndjson ? "\n" : ":\n\n";
    const auto quiet_until = std::chrono::steady_clock::now() + heartbeat;
    while (settings_.limit > 0) {
        // In this order: the reader sees nothing that came after it was revoked.
        const std::uint64_t newest = door_.tables().applied();
        is_cut_ = !door_.authenticator().still_holds(reader_, "events:read");
        if (is_cut_) co_return std::string();
        bool more = false;
        const auto look_on = [&] {
            const std::uint64_t begin = std::min(search_.next(), newest + 1);
            more = gather(newest, piece);
            if (!settings_.reports_progress) return;
            const SearchedSlice slice{.begin = begin,
                                      .end = std::min(search_.next(), newest + 1),
                                      .details_from = search_.whole_from(),
                                      .is_caught_up = !more,
                                      .is_past_until = search_.is_over()};
            progress_.add_lines(piece, slice, door_.history());
        };
        co_await door_.history_thread().once(look_on);
        if (!piece.empty()) co_return piece;
        is_cut_ = search_.has_failed();
        if (is_cut_) co_return std::string();
        if (more) {
            // A search that finds nothing says so now and then: its client may have gone.
            if (std::chrono::steady_clock::now() >= quiet_until) co_return std::string(sign);
            continue;
        }
        if (!settings_.follow || search_.is_over()) co_return piece;
        auto wait = std::chrono::duration_cast<std::chrono::milliseconds>(
            quiet_until - std::chrono::steady_clock::now());
        if (wait.count() <= 0) co_return std::string(sign);
        if (const auto& until = search_.until()) {
            const Duration left = *until + commit_grace - door_.now();
            if (left.count() <= 0) co_return piece;
            wait = std::min(wait, std::chrono::ceil<std::chrono::milliseconds>(left));
        }
        wait = std::min(wait, progress_.longest_wait());
        const bool came = co_await signal_.wait(search_.next(), wait);
        if (!came && signal_.stopped()) co_return std::string();
    }
    co_return piece;
}

enum class Format : std::uint8_t { page, ndjson, server_sent };

// The first of the three that Accept names; a page for whoever takes anything.
Format format_of(const Request& request) {
    std::string_view accept = header(request, "Accept").value_or("");
    while (!accept.empty()) {
        const std::size_t comma = accept.find(',');
        const std::string_view type = media_type(accept.substr(0, comma));
        if (equal_ignoring_case(type, "application/x-ndjson")) return Format::ndjson;
        if (equal_ignoring_case(type, "text/event-stream")) return Format::server_sent;
        if (equal_ignoring_case(type, json_content_type)) return Format::page;
        accept = comma == std::string_view::npos ? "" : accept.substr(comma + 1);
    }
    return Format::page;
}

// A server-sent stream goes on behind the event that the client saw last. False if that is no seq.
bool go_on_behind_last_event(const Request& request, std::uint64_t& begin) {
    const auto field = header(request, "Last-Event-ID");
    if (!field || field->empty()) return true;
    std::uint64_t seq = 0;
    const char* end = field->data() + field->size();
    const auto [stop, error] = std::from_chars(field->data(), end, seq);
    if (error != std::errc{} || stop != end) return false;
    begin = seq == std::numeric_limits<std::uint64_t>::max() ? seq : seq + 1;
    return true;
}

// What is asked of the ledger's events.
struct EventQuestion {
    Page page;
    EventRange range;
    std::optional<bool> follow;
    bool progress = false;
    EventFilter filter;
};

// From an event on, which newest first is the last one that is shown.
EventRange range_of(QueryReader& query, std::uint64_t from, const Page& page) {
    EventRange range{.order = read_event_order(query), .begin = from, .end = {}};
    if (range.order == EventOrder::oldest)
        range.begin = std::max(from, page.position);
    else if (page.position > 0)  // no cursor names an end at 0, since nothing is left there
        range.end = page.position;
    return range;
}

EventQuestion read_question(QueryReader& query, const Caller& caller, Timestamp now) {
    EventQuestion question;
    question.page = read_page(query);
    const std::uint64_t from =
        query.whole_number("from", 0, std::numeric_limits<std::int64_t>::max()).value_or(0);
    question.range = range_of(query, from, question.page);
    question.follow = query.boolean("follow");
    if (question.range.order == EventOrder::newest && question.follow.value_or(false))
        query.add_fault("follow", FieldProblem::both_fields, {"order=newest, follow"});
    question.filter = read_event_filter(query, now);
    question.filter.format = read_event_format(query);
    question.progress = query.boolean("progress").value_or(false);
    question.filter.bound_workspace = caller.authority.bound_workspace;
    return question;
}

// As long as the filter lasts.
HistoryView noted_view(const EventFilter& filter, std::uint64_t begin, std::uint64_t newest) {
    HistoryView view{.route = "/v1/events", .from = begin, .until = newest};
    if (filter.key) view.of_key = *filter.key;
    if (filter.workspace) view.of_workspace = *filter.workspace;
    return view;
}

// Of uses the key's own rows. False if the event can't be read.
bool append_key_event(JsonWriter& writer, const AdminDoor& door, const KeyId& key,
                      std::uint64_t seq) {
    std::optional<PastEvent> past = door.history().event(seq);
    if (!past) return false;
    name_actor(past->event.envelope.actor, door.tables());
    if (holds_alternative<EventRemoved>(past->event.body)) return true;
    std::string event;
    append_event(event, past->event, past->leaf, [&](const UseRow& row) { return row.key == key; });
    writer.raw(event);
    return true;
}

// A page of what a search finds up to `newest`. It may be short, or empty, and still say where the
// next one begins.
struct EventPage {
    std::size_t limit;
    std::uint64_t newest;
    std::string body{};
    ListWriter list{};
    std::size_t shown = 0, looked = 0;

    // One turn on the history thread; returns whether another is needed.
    bool fill(EventSearch& search) {
        bool at_end = false;
        std::string event;
        for (std::size_t found = 0; found < events_per_slice && shown < limit; ++found) {
            event.clear();
            const EventSearch::Step step = search.step(newest, event);
            at_end = step.at_end || search.is_at_end(newest);
            if (!step.seq) break;
            list.items().raw(event);
            ++shown;
        }
        looked += events_per_slice;
        if (!at_end && shown < limit && looked < events_per_page_max) return true;
        body = list.finish_page(at_end ? std::nullopt : std::optional(search.next()));
        return false;
    }
};

}  // namespace

asio::awaitable<Handled> AuditHandlers::events(Exchange& exchange, const Caller& caller) {
    QueryReader query(exchange.request.query,
                      {"from", "limit", "cursor", "type", "key", "workspace", "actor", "since",
                       "until", "follow", "order", "format", "checks", "personal", "progress",
                       "address", "refused"});
    EventQuestion question = read_question(query, caller, door_.now());
    if (query.has_faults()) co_return query.faults();
    const Format format = format_of(exchange.request);
    append_header(exchange.response.headers, "Vary", "Accept");
    const bool newest_first = question.range.order == EventOrder::newest;
    if (format == Format::server_sent && !newest_first &&
        !go_on_behind_last_event(exchange.request, question.range.begin))
        co_return header_problem("Last-Event-ID", FieldProblem::malformed_header);
    const std::uint64_t newest = door_.tables().applied();
    std::optional<EventSearch> begun;
    EventPage page{.limit = question.page.limit, .newest = newest};
    std::string requests_since;
    const auto search_on = [&] {
        if (!begun && question.filter.format.identify_ledger(door_.history())) {
            begun.emplace(door_, question.filter, question.range);
            requests_since = requests_since_text(door_, question.filter, question.range.begin);
        }
        return begun && format == Format::page && page.fill(*begun);
    };
    co_await door_.history_thread().run(search_on);
    if (!begun || begun->has_failed()) co_return ApiError::unavailable;
    EventSearch& search = *begun;
    const std::uint64_t whole_from = search.whole_from();
    std::uint64_t shown_from = search.begin();
    HistoryView view = noted_view(question.filter, search.begin(), newest);
    if (format == Format::page) {
        view.events = page.shown;
        if (newest_first) shown_from = search.next();
        answer_json(exchange, 200, std::move(page.body));
    } else {
        EventStreamSettings settings;
        const bool is_ndjson = format == Format::ndjson;
        settings.framing = is_ndjson ? EventFraming::ndjson : EventFraming::server_sent;
        settings.follow = question.follow.value_or(!is_ndjson && !newest_first);
        settings.reports_progress = question.progress && is_ndjson && !newest_first;
        if (query.has("limit")) settings.limit = question.page.limit;
        Response& response = exchange.response;
        response.content_type = is_ndjson ? "application/x-ndjson" : "text/event-stream";
        append_header(response.headers, "Cache-Control", "no-store");
        response.stream = std::make_shared<EventStream>(door_, signal_, std::move(search), settings,
                                                        caller.authority);
    }
    tell_removed_details(exchange, shown_from, whole_from);
    if (!requests_since.empty())
        append_header(exchange.response.headers, "X-Ledger-Requests-Since", requests_since);
    door_.note_read(caller, query, view);
    co_return Responded{};
}

asio::awaitable<Handled> AuditHandlers::key_events(Exchange& exchange, const Caller& caller) {
    const Result<KeyId> key = door_.key_in_path(exchange, caller);
    if (!key) co_return key.error();
    QueryReader query(exchange.request.query,
                      {"limit", "cursor", "uses", "proof", "order", "covers"});
    const Page page = read_page(query);
    const bool newest_first = read_event_order(query) == EventOrder::newest;
    const KeyEvents which =
        query.boolean("uses").value_or(false) ? KeyEvents::with_leases : KeyEvents::life_cycle;
    // Only a customer's route gets here with true.
    if (query.boolean("proof").value_or(false))
        query.add_fault("proof", FieldProblem::unknown_parameter);
    query.whole_number("covers", 0, door_.tables().applied());  // as each list does
    if (query.has_faults()) co_return query.faults();
    std::vector<std::uint64_t> seqs;
    ListWriter list;
    // Later ones may have rows already, and are not there to be shown yet.
    const std::uint64_t newest = door_.tables().applied();
    const auto find = [&] {
        if (newest_first) {
            const std::uint64_t end = page.position > 0 ? page.position : newest + 1;
            seqs = door_.history().newest_key_events(*key, end, page.limit + 1, which);
            std::ranges::reverse(seqs);
        } else {
            seqs = door_.history().key_events(*key, page.position, page.limit + 1, which);
        }
        std::erase_if(seqs, [newest](std::uint64_t seq) { return seq > newest; });
    };
    co_await door_.history_thread().once(find);
    const std::size_t shown = std::min(seqs.size(), page.limit);
    if (which == KeyEvents::with_leases) {
        // Newest first, a page that is full ends with the last event that it shows.
        const bool reaches_begin = seqs.size() <= page.limit;
        const std::uint64_t oldest =
            newest_first ? (reaches_begin ? 0 : seqs[shown - 1]) : page.position;
        tell_removed_details(exchange, oldest,
                             door_.tables().retention()->removal(Details::uses).until);
    }
    std::size_t place = 0;
    const auto show_more = [&] {
        const std::size_t end = std::min(shown, place + events_per_slice);
        for (; place < end; ++place)
            if (!append_key_event(list.items(), door_, *key, seqs[place])) return false;
        return place < shown;
    };
    co_await door_.history_thread().run(show_more);
    if (place < shown) co_return ApiError::unavailable;
    // Newest first it names the end of what is left, which is behind its last event.
    std::optional<std::uint64_t> next;
    if (seqs.size() > page.limit) next = seqs[page.limit] + (newest_first ? 1 : 0);
    door_.note_read(caller, query,
                    {.route = "/v1/keys/{id}/events",
                     .from = newest_first ? 0 : page.position,
                     .until = newest,
                     .of_key = *key,
                     .events = shown});
    co_return answer_json(exchange, 200, list.finish_page(next));
}

}}  // namespace keyledger::http
