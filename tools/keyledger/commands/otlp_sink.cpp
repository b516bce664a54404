#include "tools/keyledger/commands/otlp_sink.hpp"

#include "http/text/json_build.hpp"
#include "http/wire/allowed_characters.hpp"
#include "http/wire/message.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/random.hpp"
#include "ledger/rules/authority.hpp"
#include "ledger/values/trace_context.hpp"
#include "tools/keyledger/commands/webhook_headers.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view otlp_logs_path = "/v1/logs";
constexpr std::string_view otlp_before_records =
    R"({"resourceLogs":[{"resource":{"attributes":[)"
    R"({"key":"service.name","value":{"stringValue":"keyledger"}}]},)"
    R"("scopeLogs":[{"scope":{"name":"keyledger"},"logRecords":[)";
constexpr std::string_view otlp_after_records = "]}]}]}";
constexpr CallLimits otlp_call_limits{.body_bytes = std::size_t{4} * 1024 * 1024,
                                      .time = std::chrono::seconds(30)};
constexpr std::chrono::milliseconds otlp_first_pause{100}, otlp_longest_pause{30'000};
constexpr std::chrono::hours otlp_retry_after_max{1};
constexpr std::size_t otlp_rejected_in_a_row_max = 100;
constexpr int otlp_repeats_after_500 = 10;
constexpr int otlp_severity_info = 9, otlp_severity_warn = 13, otlp_severity_error = 17;

Result<void, std::string> add_otlp_headers(const std::string& path,
                                           std::vector<HttpHeader>& headers) {
    const auto lines = TRY(read_colon_lines(path, "NAME: VALUE"));
    for (const HttpHeader& line : lines) {
        const std::string_view name = trimmed(line.name), value = trimmed(line.value);
        if (name.empty() || !consists_of<is_token_character>(name))
            return "has an invalid header name";
        if (!consists_of<is_value_character>(value) || value.find('\t') != std::string_view::npos)
            return "has a value with a control character";
        for (const std::string_view own : {"Connection", "Content-Encoding", "Content-Length",
                                           "Content-Type", "Host", "Transfer-Encoding"}) {
            if (equal_ignoring_case(name, own)) return "can't set " + std::string(own);
        }
        headers.push_back({std::string(name), std::string(value)});
    }
    return {};
}

void write_otlp_attribute(JsonWriter& writer, std::string_view key, std::string_view type,
                          const std::string& value) {
    writer.begin_object().field("key", key);
    writer.key("value").begin_object().field(type, value).end_object().end_object();
}

bool is_otlp_retryable(int status) {
    return status == 0 || status == 429 || status == 502 || status == 503 || status == 504;
}

// The OpenTelemetry Collector answers 400 to a body that is too large, and 500 to data that its
// pipeline refuses for good. A 500 without one of gRPC's error codes comes from a proxy.
bool may_be_fault_of_records(const HttpAnswer& answer) {
    if (answer.status != 500)
        return answer.status == 400 || answer.status == 413 || answer.status == 422;
    const JsonValue body = parse_answer(answer.body).value_or(JsonValue{});
    const JsonValue* const code = body.find("code");
    const std::uint64_t number = code ? decimal_number(code->text).value_or(0) : 0;
    return number >= 1 && number <= 16;
}

// Tells the SIEM what it lacks, as an OCSF base event. It has neither the time nor the content of
// the rejected records, so whatever was wrong with them doesn't apply to it.
SinkRecord otlp_gap_record(std::span<const SinkRecord> records, std::uint64_t rejected,
                           const std::string& message) {
    const std::int64_t milliseconds = system_clock().now().time_since_epoch().count();
    std::string body;
    JsonWriter document(body);
    document.begin_object().field("category_uid", 0).field("class_uid", 0).field("activity_id", 0);
    document.field("type_uid", 0).field("severity_id", 4).field("time", milliseconds);
    document.field("message", message).key("metadata").begin_object().field("version", "1.8.0");
    document.key("product").begin_object().field("name", "keyledger").end_object().end_object();
    document.key("unmapped").begin_object().field("rejected", rejected);
    document.field("first", records.front().seq).field("last", records.back().seq);
    document.end_object().end_object();
    std::string text;
    JsonWriter writer(text);
    writer.begin_object()
        .field("timeUnixNano", std::to_string(milliseconds * 1'000'000))
        .field("eventName", "keyledger.RecordsRejected")
        .field("severityNumber", otlp_severity_error);
    writer.key("body").begin_object().field("stringValue", body).end_object().end_object();
    return {.text = text + ','};
}

// Up to a quarter is added at random, so that forwarders don't all return at the same moment.
std::chrono::milliseconds otlp_pause(const HttpAnswer& answer, std::chrono::milliseconds least) {
    std::array<std::uint8_t, 1> jitter{};
    system_random().fill(jitter);
    return retry_pause(answer, least + least * jitter[0] / 1024, otlp_retry_after_max);
}

std::string otlp_status(const HttpAnswer& answer) {
    const std::string message = text_at(parse_answer(answer.body).value_or(JsonValue{}), "message");
    return "status " + std::to_string(answer.status) + (message.empty() ? "" : ": " + message);
}

std::string otlp_problem(const HttpAnswer& answer) {
    if (answer.status == 0) return "the collector did not answer: " + answer.problem;
    return "the collector returned " + otlp_status(answer);
}

// Protobuf's JSON has two spellings of each name, and null means that a member is absent.
const JsonValue* protobuf_member(const JsonValue& object, std::string_view camel_case,
                                 std::string_view snake_case) {
    const JsonValue* member = object.find(camel_case);
    if (!member) member = object.find(snake_case);
    return member && member->kind != JsonKind::null ? member : nullptr;
}

}  // namespace

Result<OtlpEndpoint, Failure> read_otlp_endpoint(const CommandLine& line) {
    std::optional<ServerUrl> server = parse_prefixed_url(line.value("otlp").value_or(""));
    if (!server || server->scheme == UrlScheme::unix_socket) {
        return Failure{
            "--otlp: must be http[s]://HOST[:PORT][/PATH]; put any credentials into "
            "--header-file",
            ExitCode::usage};
    }
    std::string path;
    path.swap(server->prefix);
    if (!path.ends_with(otlp_logs_path)) path += otlp_logs_path;
    HttpCall call{"POST", std::move(path), {{"Content-Type", "application/json"}}, {}};
    if (const auto file = line.value("header-file")) {
        const auto added = add_otlp_headers(*file, call.headers);
        if (!added) return Failure{"--header-file: " + added.error(), ExitCode::usage};
    }
    return OtlpEndpoint{*server, std::move(call)};
}

OtlpSink::OtlpSink(const Api& api, OtlpEndpoint endpoint)
    : api_(api), client_(std::move(endpoint.server), {}), call_(std::move(endpoint.call)) {
    client_.stop_on_interrupt();
}

std::optional<std::string> OtlpSink::encode(const JsonValue& document,
                                            const JsonValue& event) const {
    const auto milliseconds = number_at(document, "time");
    const auto seq = number_at(event, "seq");
    if (!milliseconds || !seq) return {};
    const bool is_failure = text_at(document, "status") == "Failure";
    std::string record;
    JsonWriter writer(record);
    writer.begin_object()
        .field("timeUnixNano", std::to_string(*milliseconds * 1'000'000))
        .field("eventName", "keyledger." + text_at(event, "type"))
        .field("severityNumber", is_failure ? otlp_severity_warn : otlp_severity_info);
    std::string request = text_at(event, "requestId");
    for (const std::string_view prefix : {portal_request_prefix, leak_request_prefix})
        if (request.starts_with(prefix)) request.erase(0, prefix.size());
    // OTLP writes this in hexadecimal, although Protobuf's JSON has base64 for other bytes.
    if (is_trace_id(request)) writer.field("traceId", request);
    // A map of OTLP values would be much larger, and can't hold every number of a key's metadata.
    writer.key("body").begin_object().field("stringValue", to_json(document)).end_object();
    writer.key("attributes").begin_array();
    write_otlp_attribute(writer, "log.record.uid", "stringValue", text_at(event, "id"));
    write_otlp_attribute(writer, "keyledger.seq", "intValue", std::to_string(*seq));
    write_otlp_attribute(writer, "keyledger.workspace", "stringValue", text_at(event, "workspace"));
    writer.end_array().end_object();
    record += ',';
    return record;
}

FollowEnd OtlpSink::deliver(std::span<const SinkRecord> records) {
    Receipt receipt = post(records);
    // Behind a load balancer, a 500 may come from only some of the collectors.
    for (int i = 0; i < otlp_repeats_after_500 && receipt.status == 500 && records.size() == 1;
         ++i) {
        client_.pause(otlp_first_pause);
        receipt = post(records);
    }
    if (receipt.end) return receipt.end;
    if (receipt.rejected < records.size()) rejected_in_a_row_ = 0;
    if (receipt.rejected == 0) return {};
    // A partial success doesn't say which records it kept, and OTLP forbids repeating it.
    if (receipt.status / 100 == 2 || records.size() == 1) return report_rejection(records, receipt);
    const std::size_t half = records.size() / 2;
    if (const FollowEnd end = deliver(records.first(half))) return end;
    return deliver(records.subspan(half));
}

FollowEnd OtlpSink::report_rejection(std::span<const SinkRecord> records, const Receipt& receipt) {
    const std::string first = std::to_string(records.front().seq);
    const std::string which = records.size() == 1
                                  ? "event " + first
                                  : std::to_string(receipt.rejected) + " of the events " + first +
                                        " to " + std::to_string(records.back().seq);
    const std::string what = "the collector rejected " + which, problem = what + receipt.reason;
    const bool took_none = receipt.rejected == records.size();
    if (took_none) rejected_in_a_row_ += records.size();
    if (rejected_in_a_row_ > otlp_rejected_in_a_row_max)
        return stop(problem + "; that makes " + std::to_string(rejected_in_a_row_) + " in a row");
    const SinkRecord gap = otlp_gap_record(records, receipt.rejected, what);
    const Receipt told = post({&gap, 1});
    if (told.end) return told.end;
    if (took_none && told.rejected > 0)
        return stop(problem + "; it also rejects the report of that");
    // A 500 may instead have been an outage that just ended, which must not cost an event.
    if (receipt.status == 500) {
        const Receipt again = post(records);
        if (again.rejected == 0) {
            rejected_in_a_row_ = 0;
            return again.end;
        }
    }
    api_.fail("warning: " + problem + "; continuing", ExitCode::success);
    return {};
}

ExitCode OtlpSink::stop(const std::string& problem) const {
    return api_.fail(problem + "; the next run sends this batch again", ExitCode::error);
}

OtlpSink::Receipt OtlpSink::post(std::span<const SinkRecord> records) {
    call_.body = otlp_before_records;
    for (const SinkRecord& record : records) call_.body += record.text;
    call_.body.pop_back();  // the last record's comma
    call_.body += otlp_after_records;
    std::string reported;
    for (auto pause = otlp_first_pause;; pause = std::min(2 * pause, otlp_longest_pause)) {
        const HttpAnswer answer = client_.call(call_, otlp_call_limits);
        if (!is_otlp_retryable(answer.status)) {
            if (!reported.empty()) api_.fail("the collector is back", ExitCode::success);
            return read_receipt(answer, records.size());
        }
        if (client_.interrupted()) return {.end = ExitCode::success};
        const std::string problem = otlp_problem(answer);
        if (problem != reported) api_.fail(problem + "; retrying", ExitCode::success);
        reported = problem;
        client_.pause(otlp_pause(answer, pause));
    }
}

OtlpSink::Receipt OtlpSink::read_receipt(const HttpAnswer& answer, std::size_t sent) const {
    if (may_be_fault_of_records(answer)) return {answer.status, sent, ": " + otlp_status(answer)};
    if (answer.status / 100 != 2) return {.end = stop(otlp_problem(answer))};
    if (answer.body.empty()) return {};
    const std::string not_otlp = "the collector's response is not OTLP in JSON";
    const std::optional<JsonValue> body = parse_answer(answer.body);
    if (!body || body->kind != JsonKind::object) return {.end = stop(not_otlp)};
    const JsonValue* const partial = protobuf_member(*body, "partialSuccess", "partial_success");
    if (!partial) return {};
    const auto* count = protobuf_member(*partial, "rejectedLogRecords", "rejected_log_records");
    const auto rejected = decimal_number(count ? count->text : "0");
    if (partial->kind != JsonKind::object || !rejected) return {.end = stop(not_otlp)};
    const auto* message = protobuf_member(*partial, "errorMessage", "error_message");
    const std::string why = message && !message->text.empty() ? ": " + message->text : "";
    if (*rejected > 0) return {answer.status, std::min<std::size_t>(*rejected, sent), why};
    if (!why.empty()) api_.fail("warning from the collector" + why, ExitCode::success);
    return {};
}

}}  // namespace keyledger::tools
