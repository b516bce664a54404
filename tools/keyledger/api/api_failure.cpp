#include "tools/keyledger/api/api_failure.hpp"

#include "http/json/json_document.hpp"
#include "http/text/json_build.hpp"
#include "http/text/key_members.hpp"
#include "ledger/base/log_value.hpp"

namespace keyledger { inline namespace tools {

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

// "asOf" and "As-Of" -> "as-of".
std::string flag_name(std::string_view name) {
    std::string flag;
    for (const char character : name) {
        const bool is_upper = character >= 'A' && character <= 'Z';
        if (is_upper && !flag.empty() && flag.back() != '-') flag += '-';
        flag += is_upper ? static_cast<char>(character - 'A' + 'a') : character;
    }
    return flag;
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

std::string flag_at(const CommandLine& line, std::string_view place) {
    const bool is_pointer = place.starts_with('/');
    const std::string_view bare = is_pointer ? place.substr(1) : place;
    const std::string_view name = bare.substr(0, bare.find('/'));
    std::string flag = name == "q" ? "search" : flag_name(name);
    if (name == "url") flag = line.has("to-file") ? "to-file" : "to";  // --url is the server
    if (const KeyMember* const member = find_key_member(name)) flag = member->flag;
    if (place == "/quota/timeZone" && line.has("time-zone")) return "--time-zone";
    if (place == "/quota/anchor" && line.has("anchor")) return "--anchor";
    if (name == "quota" && !line.has("quota")) flag = line.has("anchor") ? "anchor" : "time-zone";
    if (!line.has(flag)) return std::string(place);
    return "--" + flag + (name == bare ? "" : " (" + std::string(place) + ")");
}

std::string said_by_flags(const CommandLine& line, std::string text) {
    constexpr std::string_view member = "\"force\": true";
    const std::size_t at = text.find(member);
    const bool has_flag = takes_flag(*line.command, "force");
    if (at != text.npos && has_flag) text.replace(at, member.size(), "--force");
    constexpr std::string_view choice = R"("keys": "revoke" or "keep")";
    if (const std::size_t found = text.find(choice); found != text.npos)
        text.replace(found, choice.size(), "--revoke or --keep");
    return text;
}

ExitCode exit_code_of(int status) {
    switch (status) {
        case 0:
        case 408:
        case 429:
        case 502:
        case 503:
        case 504:
        case 507:
            return ExitCode::unavailable;
        case 401:
        case 403:
            return ExitCode::not_authorised;
        case 404:
        case 410:
            return ExitCode::not_found;
        case 409:
        case 412:
        case 422:
            return ExitCode::conflict;
        default:
            return status / 100 == 2 ? ExitCode::success : ExitCode::error;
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

}}  // namespace keyledger::tools
