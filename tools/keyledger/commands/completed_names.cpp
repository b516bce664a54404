#include "tools/keyledger/commands/completed_names.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/characters.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/input/read_file.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t typed_line_bytes_max = 64 * 1024;
constexpr std::chrono::seconds completion_time_max{1};

// The line is unfinished, so the real parser would refuse it.
CommandLine with_typed_flags(CommandLine line, const std::string& typed) {
    std::istringstream stream(typed);
    const std::vector<std::string> words(std::istream_iterator<std::string>(stream), {});
    for (std::size_t at = 0; at < words.size(); ++at) {
        const bool has_next = at + 1 < words.size();
        for (const std::string flag : {"url", "ca", "token-file", "workspace"}) {
            if (words[at] == "--" + flag && has_next) line.flags[flag] = {words[at + 1]};
            if (words[at].starts_with("--" + flag + "="))
                line.flags[flag] = {words[at].substr(flag.size() + 3)};
        }
        if (at > 0 && has_next && words[at - 1] == "workspaces" && words[at] == "update")
            line.flags["workspace"] = {words[at + 1]};
    }
    for (auto& [flag, values] : line.flags)
        std::erase_if(values.back(), [](char c) { return c == '"' || c == '\''; });
    return line;
}

// A shell expands what it is offered, so nothing but a slug may reach it.
bool is_safe_to_offer(std::string_view name) {
    static constexpr CharacterSet plain = letters_digits_and("-_.");
    return !name.empty() && are_all_in(plain, name);
}

std::string fetch_completed_names(const ApiAccess& access, const std::string& path) {
    using Steady = std::chrono::steady_clock;
    const Steady::time_point deadline = Steady::now() + completion_time_max;
    HttpClient client(access.url, access.authority);
    std::string names;
    for (Parameters page_query{{"limit", "1000"}}; Steady::now() < deadline;) {
        const HttpCall call{"GET",
                            path + query_text(page_query),
                            {{"Authorization", "Bearer " + access.credential.token()}},
                            {}};
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Steady::now());
        const HttpAnswer answer = client.call(call, {.time = left});
        const std::optional<JsonValue> page = parse_answer(answer.body);
        if (answer.status != 200 || !page) break;
        for (const JsonValue& item : items_at(*page, "items"))
            if (const std::string slug = text_at(item, "slug"); is_safe_to_offer(slug))
                names += slug + "\n";
        const std::string cursor = text_at(*page, "nextCursor");
        if (cursor.empty()) break;
        page_query.resize(1);
        page_query.emplace_back("cursor", cursor);
    }
    return names;
}

}  // namespace

ExitCode print_completed_names(const CommandLine& line) {
    const std::string kind = line.value("names").value_or("");
    if (kind != "workspaces" && kind != "plans")
        return say(line, "--names: must be workspaces or plans", ExitCode::usage);
    const CommandLine typed =
        with_typed_flags(line, read_descriptor(STDIN_FILENO, typed_line_bytes_max).text);
    const auto access = api_access(typed);
    // A workload has no token yet. It would have to sign in, which a key press must not cause.
    if (!access || access->credential.token().empty()) return ExitCode::success;
    if (kind == "workspaces") return show(fetch_completed_names(*access, "/v1/workspaces"));
    const std::string workspace =
        typed.value("workspace").value_or(variable_text("KEYLEDGER_WORKSPACE"));
    if (!is_safe_to_offer(workspace)) return ExitCode::success;
    return show(fetch_completed_names(*access, "/v1/workspaces/" + workspace + "/plans"));
}

}}  // namespace keyledger::tools
