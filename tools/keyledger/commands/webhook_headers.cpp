#include "tools/keyledger/commands/webhook_headers.hpp"

#include "http/wire/allowed_characters.hpp"
#include "ledger/base/filled_lines.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/values/token_text.hpp"
#include "tools/keyledger/input/placeholder.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t headers_file_bytes_max = 64 * 1024;

}  // namespace

Result<std::vector<HttpHeader>, std::string> read_colon_lines(const std::string& path,
                                                              const std::string& form) {
    const FileText file = path == "-" ? read_descriptor(STDIN_FILENO, headers_file_bytes_max)
                                      : read_file(path, headers_file_bytes_max);
    if (!file.problem.empty()) return "can't be read: " + file.problem;
    if (has_placeholder(file.text)) return placeholder_refusal;
    std::vector<HttpHeader> lines;
    for (const auto& [number, text] : numbered_lines(file.text)) {
        const std::string line(text);
        const std::size_t colon = line.find(':');
        if (colon == line.npos) return "line " + std::to_string(number) + " is not " + form;
        lines.push_back({line.substr(0, colon), line.substr(colon + 1)});
    }
    if (lines.empty()) return "is empty";
    return lines;
}

bool lacks_bearer_token(std::string_view header_value) {
    const std::string_view value = trimmed(header_value);
    const std::string_view scheme = value.substr(0, value.find(' '));
    return case_folded(scheme) == "bearer" && !can_be_token(trimmed(value.substr(scheme.size())));
}

Result<JsonValue, std::string> read_headers_file(const std::string& path) {
    const auto lines = TRY(read_colon_lines(path, "NAME: VALUE"));
    JsonValue headers = json_object();
    for (const HttpHeader& line : lines) {
        const std::string name(trimmed(line.name));
        if (headers.find(name)) return "names a header twice";
        if (lacks_bearer_token(line.value)) return "has no token after Bearer";
        add_member(headers, name, json_text(std::string(trimmed(line.value))));
    }
    return headers;
}

Result<JsonValue, std::string> read_basic_auth_file(const std::string& path) {
    const auto lines = TRY(read_colon_lines(path, "USER:PASSWORD"));
    if (lines.size() > 1) return "has more than one line";
    JsonValue basic = json_object();
    add_member(basic, "username", json_text(lines.front().name));
    add_member(basic, "password", json_text(lines.front().value));
    return basic;
}

Result<void, std::string> add_webhook_headers(const Api& api, RequestBody& body) {
    const auto headers_file = api.line().value("headers-file");
    const auto basic_file = api.line().value("basic-auth-file");
    if (api.line().has("no-headers")) {
        if (headers_file || basic_file)
            return "--no-headers excludes --headers-file and --basic-auth-file";
        body.set("headers", JsonValue{});
    }
    if ((headers_file || basic_file) && api.prints_curl())
        return "--curl would print the credentials; add `headers` or `basicAuth` to its body "
               "yourself";
    if (headers_file) {
        auto headers = read_headers_file(*headers_file);
        if (!headers) return "--headers-file: " + headers.error();
        body.set("headers", std::move(*headers));
    }
    if (basic_file) {
        auto basic = read_basic_auth_file(*basic_file);
        if (!basic) return "--basic-auth-file: " + basic.error();
        body.set("basicAuth", std::move(*basic));
    }
    return {};
}

}}  // namespace keyledger::tools
