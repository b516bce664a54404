#include "http/edge/upstream_client.hpp"

#include "http/api/edges/edge_access.hpp"
#include "http/client/client_messages.hpp"
#include "http/client/connection_pool.hpp"
#include "http/client/resolver.hpp"
#include "http/json/json_document.hpp"
#include "ledger/base/sha256.hpp"
#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <list>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;
using std::chrono::steady_clock;

constexpr std::chrono::seconds upstream_connect_max{3};
// Servers and load balancers commonly close idle connections after a minute.
constexpr std::chrono::seconds upstream_idle_max{45};
constexpr std::size_t upstream_idle_links_max = 32;
// Enough for the balances of a thousand customers who use every meter.
constexpr std::size_t upstream_answer_bytes_max = std::size_t{32} * 1024 * 1024;
// What a server's answer to a probe may take, beyond twice the usual time.
constexpr Duration probe_slack{120};
constexpr Duration hang_look_interval{40};

using UpstreamStep = Result<void, std::string>;

// With `silence_max`, each piece of the response moves the deadline that far ahead.
asio::awaitable<UpstreamStep> ask_upstream(ClientConnection& link, const std::string& request,
                                           AnswerReader& reader,
                                           std::optional<Duration> silence_max) {
    co_await link.write(request);
    const std::size_t piece_bytes = std::size_t{silence_max ? 64U : 4U} * 1024;
    while (!reader.done()) {
        const ClientConnection::Received read = co_await link.read(piece_bytes);
        if (read.error() == asio::error::eof && link.is_open()) reader.put_end();
        if (reader.done()) break;
        if (!read || !link.is_open()) co_return link.text_of(read.error());
        if (!reader.put(*read)) co_return "the response is not HTTP, or too long";
        if (silence_max) link.close_at(steady_clock::now() + *silence_max);
    }
    co_return UpstreamStep();
}

}  // namespace

// One server, and the idle connections to it.
struct UpstreamClient::Target {
    explicit Target(ServerUrl server) : url(std::move(server)) {}

    // The link keeps `end` as its deadline.
    asio::awaitable<UpstreamStep> open(const SharedConnection& link, const TlsContext& tls,
                                       steady_clock::time_point end, UpstreamCancel& cancel) {
        const std::size_t first = failures;
        const HostAddresses found = co_await resolver.resolve(url.host, end, &cancel.on_cancel);
        if (cancel.is_cancelled || found.error == asio::error::operation_aborted)
            co_return "timed out";
        cancel.on_cancel = [link] { link->close(); };
        link->close_at(end);
        const std::vector<SendPath> paths = paths_without_rules(url, found, first);
        ClientConnection::Error error = co_await link->connect(paths);
        if (error) co_return link->text_of(error);
        if (url.scheme == UrlScheme::https) error = co_await link->shake_hands(tls);
        if (!error) co_return UpstreamStep();
        if (error == asio::error::invalid_argument) co_return link->cause_of_tls_failure(error);
        std::string why = link->why_distrusted("--upstream-ca");
        if (why.empty()) why = "the TLS handshake failed: " + link->text_of(error);
        co_return why;
    }

    void keep(const SharedConnection& link) {
        if (idle.count() < upstream_idle_links_max)
            idle.keep(link, steady_clock::now() + upstream_idle_max);
    }

    struct Attempt {
        SharedConnection link;
        steady_clock::time_point since;  // never for a stream, which may well be silent
    };

    // Since when a call has been waiting without any sign of life; never if none waits.
    steady_clock::time_point silent_since() const {
        auto oldest = steady_clock::time_point::max();
        for (const Attempt& attempt : attempts) oldest = std::min(oldest, attempt.since);
        return std::max(oldest, answered_at);
    }
    steady_clock::duration patience() const { return probe_slack + 2 * probe_time; }
    bool hangs() const {
        return hung_at > answered_at && steady_clock::now() < hung_at + upstream_connect_max;
    }

    ServerUrl url;
    HostResolver resolver;
    ConnectionPool idle;
    std::size_t failures = 0;  // chooses the address to try first
    std::list<Attempt> attempts;
    steady_clock::time_point answered_at{}, probed_at{}, hung_at{};
    steady_clock::duration probe_time{};  // of the last probe that was answered in time
    bool is_probed = false, is_watched = false;
};

struct UpstreamClient::Call {
    HttpCall request;
    Take take;
    Duration deadline;
    UpstreamCancel& cancel;
    steady_clock::time_point end = steady_clock::now() + deadline;
    bool may_try_again = true;
    bool has_reused_link = false;
    std::list<Target::Attempt>::iterator listed{};
};

UpstreamClient::UpstreamClient(asio::any_io_executor executor, const std::vector<ServerUrl>& urls,
                               std::size_t& current,
                               const SharedValue<UpstreamCredentials>& credentials,
                               const EdgeIdentity& identity)
    : executor_(std::move(executor)),
      credentials_(credentials),
      identity_(identity),
      current_(current) {
    for (const ServerUrl& url : urls) servers_.push_back(std::make_shared<Target>(url));
}

// Calls that fail together must not skip the next server.
void UpstreamClient::leave(std::size_t server) {
    if (server != current_) return;
    ++servers_[server]->failures;
    current_ = (server + 1) % servers_.size();
    while (current_ != server && servers_[current_]->hangs())
        current_ = (current_ + 1) % servers_.size();
}

void UpstreamClient::add_credentials(HttpCall& request) const {
    if (!request.target.starts_with("/v1/edge/")) return;
    const auto credentials = credentials_.load();
    const SignedEdgeRequest covered{sha256(credentials->token), identity_.boot, request.method,
                                    request.target, request.body};
    request.headers.push_back({"Authorization", "Bearer " + credentials->token});
    request.headers.push_back(
        {std::string(edge_header), sign_edge_request(identity_.key, covered)});
}

asio::awaitable<HttpAnswer> UpstreamClient::stream(HttpCall request, Take take, Duration deadline,
                                                   UpstreamCancel* cancel) {
    add_credentials(request);
    UpstreamCancel never;
    Call call{std::move(request), std::move(take), deadline, cancel ? *cancel : never};
    HttpAnswer answer;
    // A server may close an idle connection at any moment, which is worth one more attempt.
    for (std::size_t tried = 0;
         tried < servers_.size() + (call.has_reused_link ? 1 : 0) && !call.cancel.is_cancelled;
         ++tried) {
        call.cancel.server = current_;
        const std::shared_ptr<Target>& server = servers_[current_];
        const auto since = call.take ? steady_clock::time_point::max() : steady_clock::now();
        call.listed = server->attempts.insert(server->attempts.end(), {nullptr, since});
        answer = co_await attempt(server, call);
        server->attempts.erase(call.listed);
        if (answer.status != 0) server->answered_at = steady_clock::now();
        call.cancel.on_cancel = nullptr;
        if (call.cancel.is_cancelled || (answer.status != 0 && answer.status < 500)) break;
        leave(call.cancel.server);
        if (answer.status != 0) break;
        server->idle.clear();  // they are likely to be broken too
        answer.problem = base_url(server->url) + ": " + answer.problem;
        if (!call.may_try_again || steady_clock::now() >= call.end) break;
    }
    answer.interrupted = call.cancel.is_cancelled;
    if (answer.interrupted) answer.problem = "cancelled";
    co_return answer;
}

asio::awaitable<HttpAnswer> UpstreamClient::attempt(const std::shared_ptr<Target>& server,
                                                    Call& call) {
    const auto text = request_text(server->url, call.request);
    if (!text) co_return failed_answer(text.error().what);
    const TlsContext tls = credentials_.load()->tls;
    SharedConnection link = server->idle.take();
    const bool is_new = !link;
    call.has_reused_link |= !is_new;
    if (is_new) link = std::make_shared<ClientConnection>(executor_);
    call.listed->link = link;
    if (servers_.size() > 1 && !call.take && !std::exchange(server->is_watched, true))
        asio::co_spawn(executor_, watch(server, servers_, tls), rethrow);
    if (is_new) {
        const auto end = std::min(call.end, steady_clock::now() + upstream_connect_max);
        const UpstreamStep opened = co_await server->open(link, tls, end, call.cancel);
        if (!opened) co_return failed_answer(opened.error());
    }
    call.cancel.on_cancel = [link] { link->close(); };
    if (server->idle.count() == 0) begin_probe(executor_, server, tls);

    if (call.cancel.on_send) call.cancel.on_send();
    link->close_at(call.end);
    AnswerReader reader(call.take, upstream_answer_bytes_max);
    const auto silence_max = call.take ? std::optional(call.deadline) : std::nullopt;
    const UpstreamStep asked = co_await ask_upstream(*link, *text, reader, silence_max);
    if (asked) {
        // Behind one name or load balancer, only another connection can reach another server.
        if (reader.keeps_connection() && reader.answer().status < 500) server->keep(link);
        co_return std::move(reader.answer());
    }
    const bool has_begun = reader.answer().status != 0;
    call.may_try_again = !has_begun && (call.request.may_repeat || call.request.method == "GET");
    HttpAnswer failed = failed_answer(asked.error());
    if (is_new && !has_begun && link->is_open() && server->url.scheme == UrlScheme::http)
        failed.problem += " (does it expect https?)";
    co_return failed;
}

void UpstreamClient::begin_probe(const asio::any_io_executor& executor,
                                 const std::shared_ptr<Target>& server, const TlsContext& tls) {
    if (std::exchange(server->is_probed, true)) return;
    server->probed_at = steady_clock::now();
    asio::co_spawn(executor, probe(server, tls), rethrow);
}

// Asks for a sign of life, and leaves a spare connection. The request also reads TLS session
// tickets, which would make a new connection look disturbed.
asio::awaitable<void> UpstreamClient::probe(std::shared_ptr<Target> server, TlsContext tls) {
    const auto executor = co_await asio::this_coro::executor;
    const auto end = steady_clock::now() + 2 * upstream_connect_max;
    UpstreamCancel never;
    UpstreamStep step;
    SharedConnection link = server->idle.take();
    if (!link) {
        link = std::make_shared<ClientConnection>(executor);
        step = co_await server->open(link, tls, end, never);
    }
    link->close_at(end);
    HttpCall request;
    request.target = "/livez";
    const auto text = request_text(server->url, request);
    AnswerReader reader({}, upstream_answer_bytes_max);
    if (step && text) step = co_await ask_upstream(*link, *text, reader, std::nullopt);
    if (step && reader.keeps_connection()) server->keep(link);
    if (step && reader.answer().status < 500) {
        server->answered_at = steady_clock::now();
        if (server->hung_at < server->probed_at)
            server->probe_time = server->answered_at - server->probed_at;
    }
    server->is_probed = false;
}

// A late answer proves nothing: the server may be waiting for the leader, or the whole network may
// be slow. It hangs if it also ignores a probe, while another server answers a later one.
asio::awaitable<void> UpstreamClient::watch(std::shared_ptr<Target> server, Targets all,
                                            TlsContext tls) {
    const auto executor = co_await asio::this_coro::executor;
    asio::steady_timer timer(executor);
    for (bool is_overtaken = false;;) {
        timer.expires_after(hang_look_interval);
        co_await timer.async_wait(as_tuple);
        const auto now = steady_clock::now();
        const auto since = server->silent_since();
        if (since == steady_clock::time_point::max()) break;
        // The second look lets answers arrive that a stalled network has released together.
        const bool was_overtaken = std::exchange(is_overtaken, false);
        if (now - since < server->patience()) continue;
        if (server->probed_at < since) begin_probe(executor, server, tls);
        const auto overdue = std::max(since, server->probed_at) + server->patience();
        if (now < overdue) continue;
        for (const auto& other : all) {
            if (other->probed_at < overdue && other != server) begin_probe(executor, other, tls);
            is_overtaken |= other->answered_at > overdue;
        }
        if (!is_overtaken || !was_overtaken) continue;
        server->hung_at = now;
        for (const Target::Attempt& attempt : server->attempts)
            if (attempt.link) attempt.link->close();
    }
    server->is_watched = false;
}

std::string upstream_problem(const HttpAnswer& answer) {
    if (answer.status == 0) return answer.problem;
    std::string problem = "the server answered " + std::to_string(answer.status);
    // The voter's own detail asks for an API key, which would be the wrong remedy.
    if (answer.status == 401)
        return problem + ": check that upstream_token_file has the group's current token";
    const std::optional<JsonValue> document = parse_answer(answer.body);
    const JsonValue* const detail = document ? document->find("detail") : nullptr;
    constexpr std::size_t detail_bytes_max = 500;
    if (detail && detail->text.size() <= detail_bytes_max) problem += ": " + detail->text;
    // The text stands between quotes in a line of the log.
    std::ranges::replace_if(
        problem, [](unsigned char c) { return c < ' ' || c == '"' || c == '\\'; }, '\'');
    return problem;
}

}}  // namespace keyledger::http
