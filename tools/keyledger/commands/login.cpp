#include "tools/keyledger/commands/login.hpp"

#include "ledger/base/clock.hpp"
#include "tools/keyledger/api/own_key.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/sign_in_prompt.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <cstdlib>

namespace keyledger { inline namespace tools {

namespace {

HttpAnswer ask_with_token(Api& api, HttpCall call, const std::string& token) {
    call.headers.push_back({"Authorization", "Bearer " + token});
    return api.client().call(call);
}

HttpAnswer end_saved_session(Api& api, const SavedSession& session) {
    return ask_with_token(api, api.call("DELETE", "/v1/session"), session.token);
}

std::string read_login_code(Api& api) {
    if (api.line().has("token-file")) return api.credential().token();
    // A person may be behind a pipe too, as with `ssh HOST keyledger login` or `docker exec -i`.
    const bool has_terminal = is_terminal(STDIN_FILENO);
    const ServerUrl& url = api.client().url();
    if (url.scheme == UrlScheme::unix_socket) {
        print_error("Open /console/#/cli at this server's web address, and sign in.");
    } else {
        const std::string page = base_url(url) + "/console/#/cli";
        print_error("Open " + page + " and sign in.");
        if (has_terminal && !api.line().has("no-browser")) open_in_browser(page);
    }
    if (has_terminal) return trimmed_token(ask_for_secret("Paste the code (it is not shown): "));
    print_error("Reading the code from standard input. If you paste it, press Enter and Ctrl-D.");
    return read_token_file("-").text;
}

// Reduces a link from `keyledger console` to its code.
Result<void, std::string> check_login_code(std::string& code, const ServerUrl& server) {
    constexpr std::string_view link_path = "/console/#/link/";
    if (const std::size_t at = code.find(link_path); at != code.npos) {
        const std::optional<ServerUrl> linked = parse_api_url(code.substr(0, at));
        if (!linked || server_name(*linked) != server_name(server))
            return "the link is not for " + server_name(server) + "; name its server with --url";
        code.erase(0, at + link_path.size());
    }
    if (!code.empty() && may_be_token(code)) return {};
    return "expected the code that the server's page /console/#/cli shows, and nothing else";
}

ExitCode save_login(Api& api, const LoginFile& file, const JsonValue& opened) {
    const auto from = time_at(opened, "createdAt"), until = time_at(opened, "expiresAt");
    const std::string token = text_at(opened, "token");
    if (!from || !until || token.empty() || !may_be_token(token))
        return api.fail("the server's response does not contain a valid session", ExitCode::error);
    const SavedSession session{token, system_clock().now() + (*until - *from)};
    // An earlier session is left to expire: if it made the code, ending it would end this one.
    if (const auto saved = file.write(session); !saved) {
        end_saved_session(api, session);
        return api.fail("the session can't be saved: " + saved.error(), ExitCode::error);
    }
    for (const std::string name : {"KEYLEDGER_TOKEN", "KEYLEDGER_WORKLOAD"})
        if (std::getenv(name.c_str()))
            api.fail("warning: commands ignore this session until you unset " + name,
                     ExitCode::success);
    const bool is_printed =
        print_all("Signed in to " + server_name(api.client().url()) + " as " +
                  cell_text(opened.find("person")) + " until " + to_rfc3339(*until) + ".\n");
    return is_printed ? ExitCode::success : ExitCode::error;
}

}  // namespace

ExitCode log_in(Api& api) {
    // A code works only once, so these two failures must come before it is used.
    const LoginFile file(api.client().url());
    if (const auto made = file.make_directory(); !made)
        return api.fail("a session can't be saved: " + made.error(), ExitCode::error);
    const HttpAnswer sso = api.client().call(api.call("GET", "/v1/sso"));
    if (sso.status == 404)
        return api.fail("the server has no /v1/sso; it may be a light edge", ExitCode::not_found);
    TRY(api.understand(sso, {"enabled"}));

    std::string code = read_login_code(api);
    if (const auto checked = check_login_code(code, api.client().url()); !checked)
        return api.fail(checked.error(), ExitCode::usage);
    const HttpAnswer answer =
        ask_with_token(api, api.call("POST", "/v1/sessions", R"({"bearer": true})"), code);
    if (answer.status == 401)
        return api.fail("the code was refused; it works once, for 10 minutes, and on one server",
                        ExitCode::not_authorised);
    const auto opened = api.understand(answer, {"token"});
    return opened ? save_login(api, file, *opened) : opened.error();
}

ExitCode log_out(Api& api) {
    const std::string server = server_name(api.client().url());
    Result<void, std::string> removed;
    SavedSession session;
    if (const std::optional<Workload>& workload = api.credential().workload()) {
        session = workload->take_saved_session();
    } else {
        const LoginFile file(api.client().url());
        const auto saved = file.read();
        if (saved) session = *saved;
        removed = saved ? file.remove() : saved.error();
    }
    if (!session.token.empty()) {
        const HttpAnswer answer = end_saved_session(api, session);
        if (answer.status != 204 && answer.status != 401) {
            const ExitCode code = api.fail(answer);
            if (!removed) api.fail(removed.error(), code);
            return api.fail("the server did not end the session, so a copy works until it expires",
                            code == ExitCode::success ? ExitCode::error : code);
        }
    }
    if (!removed) return api.fail(removed.error(), ExitCode::error);
    const std::string result =
        session.token.empty() ? "No session is saved for " : "Signed out of ";
    return print_all(result + server + ".\n") ? ExitCode::success : ExitCode::error;
}

ExitCode show_own_identity(Api& api) {
    const HttpCall call = api.call("GET", "/v1/me");
    if (api.prints_curl()) return api.print_curl(call);
    const OwnKey own = TRY(read_own_key(api, api.ask(call)));
    const JsonValue* const kind = member_at(own.session, "identity.kind");
    const JsonValue* const signed_in = own.session.find("key");
    JsonValue who = json_object();
    add_member(who, "kind", kind ? *kind : json_text("key"));
    copy_members(who, signed_in ? *signed_in : own.key, {"id", "name"});
    add_member(who, "workspace", json_text_or_null(own.bound_to.value_or("")));
    copy_members(who, own.key, {"scopes", "expiresAt"});
    add_member(who, "session", json_text_or_null(text_at(own.session, "id")));
    add_member(who, "url", json_text(server_name(api.client().url())));
    add_member(who, "source", json_text(std::string(api.credential().source())));
    return api.show(who);
}

}}  // namespace keyledger::tools
