#include "tools/keyledger/api/api_failure.hpp"

#include "http/text/key_members.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

namespace {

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
    if (place == "/quota/overdraft" && line.has("overdraft")) return "--overdraft";
    if (place == "/quota/overage" && line.has("overage")) return "--overage";
    if (name == "quota" && !line.has("quota")) flag = line.has("anchor") ? "anchor" : "time-zone";
    if (name == "quota" && !line.has(flag)) flag = "overdraft";
    if (name == "quota" && !line.has(flag)) flag = "overage";
    if (name == "quota" && !line.has(flag)) flag = "quota-lease";
    if (!line.has(flag)) return std::string(place);
    return "--" + flag + (name == bare ? "" : " (" + std::string(place) + ")");
}

std::string source_of_member(const CommandLine& line, std::string_view place) {
    const CommandRow& row = *line.command;
    if (!row.words.ends_with(" create") || line.has("file") || !place.starts_with('/'))
        return std::string(place);
    if (place == "/slug") return "SLUG";
    const std::string flag = place == "/environments" ? "environment" : flag_name(place.substr(1));
    const bool is_own = std::ranges::count(row.flags, flag, &CommandFlag::name) > 0;
    return is_own ? "--" + flag : std::string(place);
}

std::string said_by_flags(const CommandLine& line, std::string text) {
    constexpr std::string_view member = "\"force\": true";
    const std::size_t at = text.find(member);
    const bool has_flag = takes_flag(*line.command, "force");
    if (at != text.npos && has_flag) text.replace(at, member.size(), "--force");
    constexpr std::string_view choice = R"("keys": "revoke" or "keep")";
    if (const std::size_t found = text.find(choice); found != text.npos)
        text.replace(found, choice.size(), "--revoke or --keep");
    // Only the server knows whether there is a quota already.
    for (const std::string flag : {"--overdraft", "--overage"}) {
        const std::size_t lacking = text.find(flag + " (/quota/limit)");
        if (lacking != text.npos && !line.has("file"))
            text.replace(lacking, text.npos, flag + ": needs a quota, such as --quota 10000/month");
    }
    return text;
}

ExitCode exit_code_of(FailureKind kind) {
    switch (kind) {
        case FailureKind::usage:
            return ExitCode::usage;
        case FailureKind::not_found:
            return ExitCode::not_found;
        case FailureKind::not_authorised:
            return ExitCode::not_authorised;
        case FailureKind::conflict:
            return ExitCode::conflict;
        case FailureKind::integrity:
            return ExitCode::integrity;
        case FailureKind::unavailable:
            return ExitCode::unavailable;
        case FailureKind::error:
            break;
    }
    return ExitCode::error;
}

ExitCode exit_code_of(int status) {
    return status / 100 == 2 ? ExitCode::success : exit_code_of(failure_kind_of(status));
}

}}  // namespace keyledger::tools
