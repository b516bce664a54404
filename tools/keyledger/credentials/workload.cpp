#include "tools/keyledger/credentials/workload.hpp"

#include "http/text/json_build.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/trust.hpp"
#include "tools/keyledger/input/command_proxy.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cctype>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t platform_token_bytes_max = std::size_t{256} * 1024;
constexpr CallLimits exchange_limits{.body_bytes = platform_token_bytes_max,
                                     .time = std::chrono::seconds(30)};

bool is_passing_failure(const HttpAnswer& answer) {
    return answer.status == 0 || answer.status == 408 || answer.status == 429 ||
           answer.status >= 500;
}

HttpAnswer exchange_refusal(const std::string& why) {
    HttpAnswer answer;
    answer.status = 401;
    answer.problem = "the workload can't sign in: " + why;
    JsonValue problem = json_object();
    add_member(problem, "detail", json_text(answer.problem));
    answer.body = to_json(problem);
    return answer;
}

// The status is replaced, or a command would take a 404 for the answer to its own request.
HttpAnswer exchange_failure(HttpAnswer cause, const std::string& why) {
    if (!is_passing_failure(cause)) return exchange_refusal(why);
    cause.status = 0;
    cause.problem = "the workload can't sign in: " + why;
    cause.body.clear();
    return cause;
}

std::string exchange_status_text(const HttpAnswer& answer) {
    if (answer.status == 0) return answer.problem;
    return "status " + std::to_string(answer.status) + ", and no token";
}

// A wrong path must not send some other secret to the server.
bool has_jwt_shape(std::string_view text) {
    return std::ranges::count(text, '.') == 2 && std::ranges::all_of(text, [](unsigned char c) {
               return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_' || c == '=';
           });
}

// Commands that start together take turns, so that only the first makes an exchange. The wait is
// limited because the lock's holder may be stopped.
void wait_for_exchange_turn(const Descriptor& directory, HttpClient& server) {
    const auto deadline = std::chrono::steady_clock::now() + *exchange_limits.time;
    while (::flock(directory.number(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK &&
           !server.interrupted() && std::chrono::steady_clock::now() < deadline)
        server.pause(std::chrono::milliseconds(20));
}

// Renews a little early, but not more often than the default limit of 60 exchanges an hour.
Duration time_until_renewal(std::uint64_t seconds) {
    const auto longest = static_cast<std::uint64_t>(workload_session_max / std::chrono::seconds(1));
    const Duration lasts = std::chrono::seconds(std::min(seconds, longest));
    return std::max<Duration>(lasts - lasts / 10, std::chrono::minutes(1));
}

}  // namespace

Workload::Workload(const ServerUrl& server)
    : id_(trimmed_token(variable_text("KEYLEDGER_WORKLOAD"))),
      server_(server_name(server)),
      token_file_(variable_text("KEYLEDGER_IDENTITY_TOKEN_FILE")) {}

Result<Workload, std::string> Workload::from_environment(const ServerUrl& server) {
    Workload workload(server);
    if (!parse_key_id(workload.id_))
        return "KEYLEDGER_WORKLOAD: must be an ID from `keyledger workloads list`";
    if (workload.token_file_.empty()) TRY(workload.read_github_variables());
    return workload;
}

Result<void, std::string> Workload::read_github_variables() {
    const std::string url = variable_text("ACTIONS_ID_TOKEN_REQUEST_URL");
    github_token_ = variable_text("ACTIONS_ID_TOKEN_REQUEST_TOKEN");
    if (url.empty() || github_token_.empty())
        return "KEYLEDGER_WORKLOAD needs KEYLEDGER_IDENTITY_TOKEN_FILE, or in GitHub Actions the "
               "permission `id-token: write`";
    const std::size_t path = url.find('/', std::string_view("https://").size());
    github_ = parse_server_url(url.substr(0, path)).value_or(ServerUrl{});
    const bool is_local = github_.host == "127.0.0.1" || github_.host == "::1";
    if (path == url.npos || (github_.scheme != UrlScheme::https && !is_local))
        return "ACTIONS_ID_TOKEN_REQUEST_URL: must be an https:// URL with a path";
    // The server is not asked for the audience: it could name another service, and use the token.
    audience_ = variable_text("KEYLEDGER_IDENTITY_AUDIENCE");
    if (audience_.empty()) audience_ = server_;
    github_target_ = url.substr(path) + (url.find('?') == url.npos ? "?" : "&") +
                     "audience=" + url_encoded(audience_);
    return {};
}

// The file is read each time, because Kubernetes replaces it before its token expires.
Result<std::string, HttpAnswer> Workload::read_job_secret() const {
    if (token_file_.empty()) return github_token_;
    const FileText file = read_file(token_file_, platform_token_bytes_max);
    if (!file.problem.empty())
        return exchange_refusal("KEYLEDGER_IDENTITY_TOKEN_FILE can't be read: " + file.problem);
    std::string token = trimmed_token(file.text);
    if (has_jwt_shape(token)) return token;
    return exchange_refusal("KEYLEDGER_IDENTITY_TOKEN_FILE must hold one JWT and nothing else");
}

std::optional<JobFile> Workload::file_for(const std::string& job_secret) const {
    return JobFile::open(server_ + '\0' + id_ + '\0' + github_target_ + '\0' + job_secret);
}

Result<std::string, HttpAnswer> Workload::ask_github() const {
    const auto proxy = command_proxy();
    if (!proxy) return exchange_refusal(proxy.error());
    HttpClient client(github_, {});
    client.use_proxy(*proxy);
    client.name_authority_option("SSL_CERT_FILE");
    HttpCall call;
    call.target = github_target_;
    call.headers = {{"Authorization", "Bearer " + github_token_}, {"Accept", "application/json"}};
    HttpAnswer answer = client.call(call, exchange_limits);
    for (int retry = 1; retry <= 2 && is_passing_failure(answer); ++retry) {
        client.pause(retry_pause(answer, retry * std::chrono::milliseconds(300)));
        answer = client.call(call, exchange_limits);
    }
    std::string token = text_at(parse_answer(answer.body).value_or(JsonValue{}), "value");
    if (answer.status == 200 && has_jwt_shape(token)) return token;
    return exchange_failure(answer,
                            "ACTIONS_ID_TOKEN_REQUEST_URL: " + exchange_status_text(answer));
}

Result<SavedSession, HttpAnswer> Workload::exchange(HttpClient& server,
                                                    const std::string& token) const {
    const std::string form =
        query_text({{"grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"},
                    {"client_id", id_},
                    {"subject_token_type", "urn:ietf:params:oauth:token-type:jwt"},
                    {"subject_token", token}});
    const HttpCall call{.method = "POST",
                        .target = "/v1/token",
                        .headers = {{"Content-Type", "application/x-www-form-urlencoded"}},
                        .body = form.substr(1),
                        .may_repeat = true};
    const HttpAnswer answer = server.call(call, exchange_limits);
    const JsonValue json = parse_answer(answer.body).value_or(JsonValue{});
    const std::string session = text_at(json, "access_token");
    const std::optional<std::uint64_t> seconds = number_at(json, "expires_in");
    if (answer.status == 200 && seconds && !session.empty() && may_be_token(session))
        return SavedSession{session, system_clock().now() + time_until_renewal(*seconds)};

    std::string why = text_at(json, "error_description") + text_at(json, "detail");
    if (answer.status == 404) why = "the server has no /v1/token; it may be a light edge";
    if (why.empty()) why = exchange_status_text(answer);
    if (why.starts_with("audience:") && !audience_.empty())
        why += " The token is for " + audience_ + "; KEYLEDGER_IDENTITY_AUDIENCE changes that.";
    return exchange_failure(answer, why);
}

Result<SavedSession, HttpAnswer> Workload::session(HttpClient& server,
                                                   const std::string& rejected) const {
    const std::string secret = TRY(read_job_secret());
    const std::optional<JobFile> file = file_for(secret);
    std::optional<Descriptor> lock;
    if (file) {
        const auto is_usable = [&](const SavedSession& saved) {
            return saved.is_current() && saved.token != rejected;
        };
        if (SavedSession saved = file->read(); is_usable(saved)) return saved;
        wait_for_exchange_turn(lock.emplace(file->directory(), O_RDONLY | O_DIRECTORY), server);
        if (SavedSession saved = file->read(); is_usable(saved)) return saved;
    }
    std::string token = secret;
    if (token_file_.empty()) token = TRY(ask_github());
    SavedSession made = TRY(exchange(server, token));
    if (!file || !file->write(made))
        print_error(
            "keyledger: warning: the workload's session can't be saved, so each command needs a "
            "new one; set XDG_STATE_HOME to a writable directory");
    return made;
}

SavedSession Workload::take_saved_session() const {
    const auto secret = read_job_secret();
    const std::optional<JobFile> file = secret ? file_for(*secret) : std::nullopt;
    if (!file) return {};
    SavedSession saved = file->read();
    file->remove();
    return saved;
}

}}  // namespace keyledger::tools
