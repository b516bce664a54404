#include "http/calls/call_failure.hpp"

#include "http/text/json_build.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/log_value.hpp"

#include <utility>

namespace keyledger { inline namespace http {

namespace {

// Where a fault is: in the body, a parameter or a header; empty for the body as a whole.
std::string place_of(const JsonValue& fault, const PlaceNames& names) {
    for (const std::string_view name : {"parameter", "header"}) {
        const std::string place = text_at(fault, name);
        if (!place.empty()) return (names ? names(place) : place) + ": ";
    }
    const std::string pointer = text_at(fault, "pointer");
    const std::string place = names ? names(pointer) : pointer;
    return place.empty() ? "" : place + ": ";
}

std::string whole_line(const HttpAnswer& answer, const JsonValue& problem) {
    std::string line = text_at(problem, "detail");
    if (line.empty()) line = "the server returned status " + std::to_string(answer.status);
    const std::string code = text_at(problem, "code");
    std::string remark = code;
    if (answer.status >= 500) {
        remark += (code.empty() ? "request " : ", request ") + text_at(problem, "requestId");
    }
    return remark.empty() ? line : line + " (" + remark + ")";
}

}  // namespace

CallFailure call_failure(std::string what, FailureKind kind) {
    return {.kind = kind, .lines = {std::move(what)}};
}

Called<> check_written(bool is_written) {
    if (!is_written) return CallFailure{};
    return {};
}

std::string failure_text(const CallFailure& failure) {
    return joined({joined(failure.places, "\n"), joined(failure.lines, "\n")}, "\n");
}

FailureKind failure_kind_of(int status) {
    switch (status) {
        case 0:
        case 408:
        case 429:
        case 502:
        case 503:
        case 504:
        case 507:
            return FailureKind::unavailable;
        case 401:
        case 403:
            return FailureKind::not_authorised;
        case 404:
        case 410:
            return FailureKind::not_found;
        case 409:
        case 412:
        case 422:
            return FailureKind::conflict;
        default:
            return FailureKind::error;
    }
}

std::vector<std::string> failure_lines(const HttpAnswer& answer, const PlaceNames& names) {
    if (answer.status == 0) return {escape_controls(answer.problem)};
    const JsonValue problem = parse_answer(answer.body).value_or(JsonValue{});
    std::vector<std::string> lines;
    const JsonValue* const errors = problem.find("errors");
    if (errors && errors->kind == JsonKind::array) {
        for (const JsonValue& fault : errors->items) {
            lines.push_back(escape_controls(place_of(fault, names) + text_at(fault, "detail")));
        }
        // The server lists no more of them.
        if (lines.size() >= faults_max) lines.push_back("there may be more errors than these");
    }
    if (lines.empty()) lines.push_back(escape_controls(whole_line(answer, problem)));
    return lines;
}

}}  // namespace keyledger::http
