// `keyledger events list` and `forward`: pages of the past, or a stream that goes on.

#include "http/reports/event_detail.hpp"
#include "http/text/text_width.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/moment.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/event_delivery.hpp"
#include "tools/keyledger/commands/otlp_sink.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <limits>

namespace keyledger { inline namespace tools {

namespace {

// The record of a request doesn't say whether its key is an admin's or a customer's.
std::string event_actor_cell(const JsonValue& event) {
    const std::string actor = cell_text(event.find("actor"));
    const bool is_request = text_at(event, "type") == "RequestAnswered";
    return is_request && actor.starts_with("admin_key/") ? actor.substr(actor.find("key/")) : actor;
}

std::vector<Column> event_columns(const CommandLine& line) {
    return {
        {"SEQ", "seq"},
        {"TIME", "time"},
        {"TYPE", "type"},
        {"WORKSPACE", "workspace"},
        {"ACTOR", "actor", event_actor_cell},
        {"STREAM", "stream"},
        {"REASON", "reason"},
        {"DETAIL", "data", line.has("address") ? event_detail_by_address : event_detail},
    };
}

constexpr std::size_t event_bytes_max = 64u * 1024 * 1024;
constexpr std::chrono::milliseconds first_pause{200}, longest_pause{5000};
// Past --until by this machine's clock; the server's may be behind it, and says a date in seconds.
constexpr std::chrono::seconds until_grace{2};
// How often a server that has gone is asked again for what came before --until: about 20 s.
constexpr int attempts_after_until_max = 8;
// Nobody knows how wide later lines will be: columns that fit what is usual.
constexpr std::size_t followed_widths[] = {8, 24, 16, 12, 40, 30};

// `format` is empty for keyledger's own.
Parameters event_parameters(const CommandLine& line, const std::string& format, bool is_personal) {
    Parameters parameters = parameters_of(line, {{"from", "from"},
                                                 {"type", "type"},
                                                 {"order", "order"},
                                                 {"key", "key"},
                                                 {"workspace", "workspace"},
                                                 {"actor", "actor"},
                                                 {"address", "address"},
                                                 {"since", "since"},
                                                 {"until", "until"},
                                                 {"checks", "checks"}});
    if (line.has("refused")) parameters.emplace_back("refused", "true");
    if (!format.empty()) parameters.emplace_back("format", format);
    if (!is_personal) parameters.emplace_back("personal", "false");
    return parameters;
}

// Nothing where it is no seq, or one that has no successor.
std::optional<std::uint64_t> seq_of(std::string_view text) {
    const std::optional<std::uint64_t> seq = decimal_number(text);
    return seq == std::numeric_limits<std::uint64_t>::max() ? std::nullopt : seq;
}

// Cells as wide as is usual; a seq stands to the right.
TableRow padded(TableRow row) {
    for (std::size_t i = 0; i < std::size(followed_widths); ++i) {
        const std::size_t width = text_width(row[i]);
        const std::size_t missing = followed_widths[i] - std::min(width, followed_widths[i]);
        row[i].insert(i == 0 ? 0 : row[i].size(), missing, ' ');
    }
    return row;
}

class EventPrinter final : public EventSink {
public:
    explicit EventPrinter(const Api& api) : api_(api) {}

    std::optional<std::string> encode(const JsonValue& document,
                                      const JsonValue& event) const override {
        if (api_.list_format() != OutputFormat::table) return to_json(document) + "\n";
        const std::vector<Column> columns = event_columns(api_.line());
        return table_text({{}, {padded(row_of(event, columns))}},
                          columns_for(columns, terminal_columns()));
    }

    FollowEnd deliver(std::span<const SinkRecord> records) override {
        std::string text;
        for (const SinkRecord& record : records) text += record.text;
        if (!print_all(text)) return is_reader_gone() ? ExitCode::success : ExitCode::error;
        // After a power loss, the state must not be ahead of an output file. Pipes give EINVAL.
        if (api_.line().has("state") && ::fdatasync(STDOUT_FILENO) != 0 && errno != EINVAL)
            return api_.fail("standard output can't be written to disk", ExitCode::error);
        return {};
    }

    bool is_closed() const override { return is_reader_gone(); }

private:
    const Api& api_;
};

// Follows the ledger over any number of connections: each begins behind the last event that was
// shown, so that none is lost and none comes twice. What --until names is past at some time; from
// then on what is left is asked for as a list, whose end is the end.
class Follower {
public:
    Follower(Api& api, Parameters parameters, EventSink& sink, std::string_view format)
        : api_(api), parameters_(std::move(parameters)), sink_(sink), delivery_(api, sink, format) {
        // A time from now would be another one after each connection that is lost.
        for (auto& [name, value] : parameters_) {
            if (name != "since" && name != "until") continue;
            const bool is_end = name == "until";
            const auto time = parse_time(value, system_clock().now(),
                                         is_end ? TimeRole::range_end : TimeRole::past);
            if (!time) continue;  // for the server to refuse
            value = to_rfc3339(*time);
            (is_end ? until_ : since_) = time;
        }
    }

    ExitCode run() {
        // A saved position replaces --since, which is only right if that time has passed.
        if (api_.line().has("state") && since_ && *since_ > system_clock().now())
            return api_.fail("--since can't be in the future with --state", ExitCode::usage);
        if (const FollowEnd end = delivery_.open()) return *end;
        if (const FollowEnd end = choose_begin()) return *end;
        return api_.prints_curl() ? api_.print_curl_stream(next_call()) : follow();
    }

private:
    // Where nobody said from where on, behind the newest event. Returns something where the server
    // can't be asked for that.
    std::optional<ExitCode> choose_begin() {
        if (delivery_.has_state() || api_.line().has("from") || api_.line().has("since"))
            return std::nullopt;
        HttpCall call;
        call.target = "/livez";
        const HttpAnswer answer = api_.ask(call);
        const std::optional<std::uint64_t> newest = seq_of(answer.header("X-Ledger-Seq"));
        if (newest) parameters_.emplace_back("from", std::to_string(*newest + 1));
        if (newest || answer.interrupted) return std::nullopt;
        if (answer.status == 0) return api_.fail(answer);
        return api_.fail("the server does not report its newest event; use --from SEQ",
                         ExitCode::error);
    }

    ExitCode follow() {
        api_.client().stop_on_interrupt();
        std::chrono::milliseconds wait = first_pause;
        while (true) {
            const auto next_before = delivery_.next();
            begin_connection();
            const HttpAnswer answer =
                api_.stream(next_call(), [this](std::string_view piece) { return take(piece); });
            // Half a line is of an event that will come again.
            pending_.clear();
            if (end_) return *end_;
            if (api_.client().interrupted() || sink_.is_closed()) return ExitCode::success;
            if (const FollowEnd end = delivery_.flush()) return *end;
            if (const auto end = ends_with(answer)) return *end;
            was_connected_ = was_connected_ || answer.status == 200;
            if (left_at_until_) continue;
            // Past --until each question makes an event itself, if only of its own use.
            if (delivery_.next() != next_before && !is_past_until()) wait = first_pause;
            say_once(answer);
            api_.client().pause(retry_pause(answer, wait));
            wait = std::min(2 * wait, longest_pause);
        }
    }

    HttpCall next_call() const {
        Parameters parameters = parameters_;
        if (const auto next = delivery_.next()) {
            std::erase_if(parameters, [](const auto& entry) {
                return entry.first == "from" || entry.first == "since";
            });
            parameters.emplace_back("from", std::to_string(*next));
        }
        if (delivery_.has_state()) parameters.emplace_back("progress", "true");
        if (!lists_the_rest_) parameters.emplace_back("follow", "true");
        HttpCall call = api_.call("GET", "/v1/events" + query_text(parameters));
        call.headers.push_back({"Accept", "application/x-ndjson"});
        // Otherwise a node that lags would look like one with a shorter history.
        if (delivery_.has_state()) call.headers.push_back({"X-Ledger-At-Least", "latest"});
        return call;
    }

    bool is_past_until() const {
        return until_ && std::chrono::system_clock::now() >= *until_ + until_grace;
    }

    void begin_connection() {
        delivery_.begin_connection();
        lists_the_rest_ = lists_the_rest_ || is_past_until();
        if (lists_the_rest_) ++attempts_after_until_;
        left_at_until_ = false;
    }

    // The first connection must work, and a refusal is for good: only what may pass is waited for.
    std::optional<ExitCode> ends_with(const HttpAnswer& answer) {
        if (answer.status == 200) {
            const auto date = answer.date();
            const bool is_over = until_ && (!date || *date >= *until_);
            if (lists_the_rest_ && is_over) return ExitCode::success;
            // By the server's clock: a stream that it ended has no more than a list has.
            lists_the_rest_ = until_ && date && is_over;
            attempts_after_until_ = 0;
            return std::nullopt;
        }
        const bool may_pass = answer.status == 0 || answer.status >= 500 || answer.status == 429;
        const bool may_wait = was_connected_ && attempts_after_until_ < attempts_after_until_max;
        if (may_pass && may_wait) return std::nullopt;
        return api_.fail(answer);
    }

    void say_once(const HttpAnswer& answer) {
        if (answer.status == 200) return;
        if (said_) return;
        said_ = true;
        api_.fail("connection lost; reconnecting", ExitCode::success);
    }

    bool take(std::string_view piece) {
        was_connected_ = true;
        said_ = false;
        pending_.append(piece);
        std::size_t begin = 0;
        for (std::size_t end; (end = pending_.find('\n', begin)) != std::string::npos;) {
            const std::string_view line(pending_.data() + begin, end - begin);
            begin = end + 1;
            if (!line.empty()) end_ = delivery_.take(line);
            if (end_ || sink_.is_closed()) return false;
            // An empty line says that nothing came for a while.
            left_at_until_ = line.empty() && !lists_the_rest_ && is_past_until();
            if (left_at_until_) return false;
        }
        pending_.erase(0, begin);
        if (pending_.size() <= event_bytes_max) return true;
        end_ = api_.fail("an event is too long", ExitCode::error);
        return false;
    }

    Api& api_;
    Parameters parameters_;
    const EventSink& sink_;
    EventDelivery delivery_;
    std::string pending_;
    std::optional<Timestamp> since_, until_;
    int attempts_after_until_ = 0;
    FollowEnd end_;
    bool was_connected_ = false;
    bool said_ = false;
    bool lists_the_rest_ = false;  // --until is past: what is left is no stream any more
    bool left_at_until_ = false;   // this connection was ended for that
};

void warn_of_unrecorded_requests(const Api& api) {
    const std::string& since = api.requests_since();
    if (since.empty()) return;
    const std::string records = "admin requests, refused sign-ins or the nodes' settings";
    api.fail(since == "never"
                 ? "warning: below format 5, this ledger doesn't record " + records +
                       "; to record them from now on, run `keyledger ledger upgrade`"
                 : "warning: before " + since + ", this ledger didn't record " + records,
             ExitCode::success);
}

// A stream's headers are known only when it ends, so this asks for a page first.
void warn_before_following(Api& api, Parameters parameters) {
    const std::string types = api.line().value("type").value_or("");
    const bool asks = api.line().has("refused") || types.find("RequestAnswered") != types.npos ||
                      types.find("SettingsStated") != types.npos;
    if (!asks || api.prints_curl()) return;
    parameters.emplace_back("limit", "1");
    api.ask(api.call("GET", "/v1/events" + query_text(parameters)));
    if (api.requests_since() == "never" || api.line().has("from") || api.line().has("since"))
        warn_of_unrecorded_requests(api);
}

}  // namespace

ExitCode show_events(Api& api) {
    const std::string output = api.line().value("output").value_or("");
    const std::string format = output == "ocsf" || output == "cloudevents" ? output : "";
    Parameters parameters = event_parameters(api.line(), format, !api.line().has("no-personal"));
    if (api.line().has("accept-gap") && !api.line().has("state"))
        return api.fail("--accept-gap needs --state", ExitCode::usage);
    if (!api.line().has("follow")) {
        if (api.line().has("state")) return api.fail("--state needs --follow", ExitCode::usage);
        const ExitCode listed = api.list("/v1/events", parameters, event_columns(api.line()));
        warn_of_unrecorded_requests(api);
        return listed;
    }
    if (api.line().has("limit")) {
        return api.fail("--follow and --limit can't be combined", ExitCode::usage);
    }
    if (output == "json") {
        return api.fail("--follow can't print json, because the list never ends; use -o ndjson",
                        ExitCode::usage);
    }
    if (output == "csv")
        return api.fail("--follow and -o csv can't be combined; use -o ndjson", ExitCode::usage);
    warn_before_following(api, parameters);
    EventPrinter printer(api);
    return Follower(api, std::move(parameters), printer, format).run();
}

ExitCode forward_events(Api& api) {
    auto endpoint = read_otlp_endpoint(api.line());
    if (!endpoint) return api.fail(endpoint.error().what, endpoint.error().exit_code);
    OtlpSink collector(api, std::move(*endpoint));
    Parameters parameters = event_parameters(api.line(), "ocsf", api.line().has("personal"));
    if (!api.line().has("checks")) parameters.emplace_back("checks", "denied");
    return Follower(api, std::move(parameters), collector, "ocsf").run();
}

}}  // namespace keyledger::tools
