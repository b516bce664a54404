// `keyledger console`: a link that signs in to the web console once.

#include "http/text/json_build.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <string>

namespace keyledger { inline namespace tools {
namespace {

// Browsers keep no session of an unencrypted page, but for those of their own machine.
bool keeps_session(const ServerUrl& url) {
    return url.scheme == UrlScheme::https || url.host == "localhost" || url.host == "::1" ||
           url.host.ends_with(".localhost") || url.host.starts_with("127.");
}

Result<void, ExitCode> require_console(Api& api) {
    const HttpAnswer page =
        api.stream(api.call("GET", "/console/"), [](std::string_view) { return false; });
    if (page.status == 200) return {};
    if (page.status != 404) return api.fail(page);
    return api.fail("this server has no web console: it was turned off (console = false)",
                    ExitCode::not_found);
}

}  // namespace

ExitCode print_console_link(Api& api) {
    const ServerUrl& url = api.client().url();
    if (url.scheme == UrlScheme::unix_socket)
        return api.fail(
            "browsers can't open a unix socket; use --url with an http:// or https:// address of "
            "the server",
            ExitCode::usage);
    TRY(require_console(api));
    const HttpCall call = api.call("POST", "/v1/sessions", R"({"link": true})");
    const JsonValue made = TRY(api.understand(api.ask(call), {"path"}));
    const std::string path = text_at(made, "path");
    if (!path.starts_with("/console/") || !may_be_token(path))
        return api.fail("the server's response does not contain a valid link", ExitCode::error);
    if (!print_all(base_url(url) + path + "\n")) return ExitCode::error;
    if (!keeps_session(url))
        api.fail(
            "warning: browsers can't sign in over http:// to another machine; open the link at the "
            "server's https:// address",
            ExitCode::success);
    if (is_terminal(STDOUT_FILENO)) print_error("It signs you in once, within 10 minutes.");
    return ExitCode::success;
}

}}  // namespace keyledger::tools
