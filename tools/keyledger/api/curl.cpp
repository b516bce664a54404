#include "tools/keyledger/api/curl.hpp"

namespace keyledger { inline namespace tools {

namespace {

void replace_placeholder(std::string& text, std::string_view placeholder,
                         std::string_view variable) {
    for (std::size_t at = 0; (at = text.find(placeholder, at)) != std::string::npos;) {
        text.replace(at, placeholder.size(), variable);
        at += variable.size();
    }
}

// Quoted, with the shell's variables where placeholders stand.
std::string quoted_body(std::string_view body) {
    std::string out = shell_quoted(body);
    replace_placeholder(out, token_placeholder, "'\"$TOKEN\"'");
    replace_placeholder(out, webhook_url_placeholder, "'\"$WEBHOOK_URL\"'");
    return out;
}

}  // namespace

std::string curl_text(const CurlCall& given) {
    std::string out(given.before);
    if (!out.empty()) out += " | ";
    out += given.streams ? "curl -sSN" : "curl -sS";
    if (given.url.scheme == UrlScheme::unix_socket) {
        out += " --unix-socket " + shell_quoted(given.url.path);
    }
    if (!given.authority.empty()) out += " --cacert " + shell_quoted(given.authority);
    const std::string_view usual =
        given.call.body.empty() && given.body_file.empty() ? "GET" : "POST";
    if (given.call.method != usual) out += " -X " + given.call.method;
    out += " " + shell_quoted(base_url(given.url) + given.call.target);
    if (given.has_token) out += " -H \"Authorization: Bearer $KEYLEDGER_TOKEN\"";
    for (const HttpHeader& header : given.call.headers) {
        out += " -H " + shell_quoted(header.name + ": " + header.value);
    }
    if (!given.body_file.empty()) {
        out += " --data-binary " + shell_quoted("@" + std::string(given.body_file));
    } else if (!given.call.body.empty()) {
        out += " --data-binary " + quoted_body(given.call.body);
    }
    return out + "\n";
}

}}  // namespace keyledger::tools
