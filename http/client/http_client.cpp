#include "http/client/http_client.hpp"

#include "http/client/client_messages.hpp"
#include "http/client/client_tls.hpp"
#include "http/client/connection.hpp"
#include "http/client/reply_reader.hpp"
#include "http/client/resolver.hpp"
#include "http/client/webhook_url.hpp"
#include "ledger/base/clock.hpp"
#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <openssl/ssl.h>

#include <algorithm>
#include <cctype>
#include <csignal>
#include <ctime>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds connect_timeout{10};
// The server answers or refuses within 15 s by default, and a stream says something every 10 s.
constexpr std::chrono::seconds quiet_timeout{60};

bool same_name(std::string_view left, std::string_view right) {
    return std::equal(left.begin(), left.end(), right.begin(), right.end(), [](char a, char b) {
        return std::tolower(static_cast<unsigned char>(a)) ==
               std::tolower(static_cast<unsigned char>(b));
    });
}

bool twice_is_as_once(const HttpCall& call) {
    if (call.may_repeat || call.method == "GET" || call.method == "PUT") return true;
    return std::any_of(call.headers.begin(), call.headers.end(), [](const HttpHeader& header) {
        return same_name(header.name, "Idempotency-Key");
    });
}

}  // namespace

std::string_view HttpAnswer::header(std::string_view name) const {
    for (const HttpHeader& header : headers) {
        if (same_name(header.name, name)) return header.value;
    }
    return {};
}

std::optional<std::chrono::sys_seconds> HttpAnswer::date() const {
    std::tm broken{};
    const std::string text(header("Date"));  // "Sun, 06 Nov 1994 08:49:37 GMT"
    const char* const end = ::strptime(text.c_str(), "%a, %d %b %Y %H:%M:%S GMT", &broken);
    if (!end || *end != '\0') return std::nullopt;
    return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&broken)));
}

std::chrono::milliseconds retry_pause(const HttpAnswer& answer, std::chrono::milliseconds least,
                                      std::chrono::milliseconds most) {
    const Duration asked = retry_after_of(answer, system_clock().now()).value_or(least);
    return std::max(least, std::min(asked, most));
}

// Runs one operation at a time on the caller's thread, and waits for Ctrl-C along with it. Nothing
// runs between two operations, so the receiver of a stream may take as long as it likes.
struct HttpClient::Waits {
    using Time = ClientConnection::Time;

    asio::io_context context;
    asio::signal_set signals{context};
    HostResolver resolver;
    bool interrupted = false;
    Time deadline = Time::max();   // of the whole call
    std::function<void()> cancel;  // ends what is waited for now

    void interrupt() {
        interrupted = true;
        resolver.cancel();
        if (cancel) cancel();
    }

    Time after(std::chrono::seconds length) const {
        return std::min(Time::clock::now() + length, deadline);
    }

    void run_until(const bool& has_ended, std::function<void()> cancel_it) {
        cancel = std::move(cancel_it);
        if (interrupted) interrupt();
        context.restart();
        while (!has_ended) context.run_one();
        cancel = nullptr;
    }

    template <class T>
    T finish(asio::awaitable<T> operation, std::function<void()> cancel_it = {}) {
        T result;
        bool has_ended = false;
        asio::co_spawn(context, store(std::move(operation), result), Ended{has_ended});
        run_until(has_ended, std::move(cancel_it));
        return result;
    }

    template <class T>
    T finish(ClientConnection& link, Time end, asio::awaitable<T> operation) {
        link.close_at(end);
        return finish(std::move(operation), [&link] { link.close(); });
    }

    Result<void, std::string> open_tunnel(ClientConnection& link, Time end) {
        if (const auto error = finish(link, end, link.write(link.path().tunnel_request)))
            return link.text_of(error);
        ReplyReader reader;
        while (reader.wants_head()) {
            const auto read = finish(link, end, link.read(4096));
            if (!read) return link.text_of(read.error());
            reader.put(*read);
        }
        const int status = reader.head().status;
        if (status / 100 == 2) return {};
        if (status == 0) return "its response is not HTTP";
        return "it answered " + std::to_string(status);
    }

private:
    // With these two, all operations share one instance of co_spawn, which is slow to compile.
    template <class T>
    static asio::awaitable<void> store(asio::awaitable<T> operation, T& result) {
        result = co_await std::move(operation);
    }

    struct Ended {
        bool& has_ended;
        void operator()(const std::exception_ptr& thrown) const {
            has_ended = true;
            rethrow(thrown);
        }
    };
};

HttpClient::HttpClient(ServerUrl url, std::string authority)
    : url_(std::move(url)), authority_(std::move(authority)), waits_(std::make_unique<Waits>()) {}

HttpClient::~HttpClient() = default;

void HttpClient::stop_on_interrupt() {
    boost::system::error_code error;
    waits_->signals.add(SIGINT, error);
    waits_->signals.add(SIGTERM, error);
    waits_->signals.async_wait([waits = waits_.get()](const boost::system::error_code& ended, int) {
        if (!ended) waits->interrupt();
    });
}

void HttpClient::interrupt() {
    asio::post(waits_->context, [waits = waits_.get()] { waits->interrupt(); });
}

bool HttpClient::interrupted() const {
    return waits_->interrupted;
}

void HttpClient::pause(std::chrono::milliseconds length) {
    if (link_) link_->close_at(Waits::Time::max());
    asio::steady_timer timer(waits_->context, length);
    bool has_ended = false;
    timer.async_wait([&has_ended](const boost::system::error_code&) { has_ended = true; });
    waits_->run_until(has_ended, [&timer] { timer.cancel(); });
}

Result<void, std::string> HttpClient::connect() {
    TlsLoaded tls;
    if (url_.scheme == UrlScheme::https) {
        tls = client_tls(authority_, trusts_system_);
        if (!tls.context) return tls.error;
        if (trusts_anybody_) SSL_CTX_set_verify(tls.context.get(), SSL_VERIFY_NONE, nullptr);
    }
    const bool is_proxied = tls.context && proxy_.carries(url_.host, parse_address(url_.host));
    const ServerUrl first_hop = is_proxied ? proxy_.server.value_or(url_) : url_;
    const std::string where =
        "can't reach " + base_url(url_) + (url_.path.empty() ? "" : " on unix:" + url_.path) +
        (is_proxied ? " through the proxy " + base_url(first_hop) : "") + ": ";
    const Waits::Time end = waits_->after(connect_timeout);
    // The look-up has no deadline, because the system's own error says more than a timeout.
    HostAddresses found;
    if (url_.scheme != UrlScheme::unix_socket)
        found = waits_->finish(waits_->resolver.resolve(first_hop.host));
    if (found.error) return where + found.error.message();
    std::vector<SendPath> paths = paths_without_rules(first_hop, found);
    if (is_proxied) {
        for (SendPath& path : paths) {
            path.receiver = url_;
            path.tunnel_request = proxy_.tunnel_request(url_.host, port_number_of(url_));
        }
    }
    auto link = std::make_unique<ClientConnection>(waits_->context.get_executor());
    ClientConnection::Error error = waits_->finish(*link, end, link->connect(paths));
    if (!error && is_proxied) {
        const auto opened = waits_->open_tunnel(*link, end);
        if (!opened) return where + opened.error();
    }
    if (!error && tls.context) error = waits_->finish(*link, end, link->shake_hands(tls.context));
    if (error) {
        const std::string why = link->why_distrusted(authority_option_);
        return where + (why.empty() ? link->text_of(error) : why);
    }
    link_ = std::move(link);
    return {};
}

// The timeout applies to each piece, because a large body may take minutes on a slow line.
Result<void, std::string> HttpClient::write(std::string_view bytes) {
    constexpr std::size_t piece_bytes = 256 * 1024;
    for (std::size_t at = 0; at < bytes.size(); at += piece_bytes) {
        const auto error = waits_->finish(*link_, waits_->after(quiet_timeout),
                                          link_->write(bytes.substr(at, piece_bytes)));
        if (error) return link_->text_of(error);
    }
    return {};
}

HttpAnswer HttpClient::attempt(const std::string& request, const Take& take,
                               std::size_t body_bytes_max, bool& nothing_came) {
    if (!link_) {
        const auto connected = connect();
        if (!connected) return failed_answer(connected.error(), interrupted());
    }
    AnswerReader reader(take, body_bytes_max);
    HttpAnswer failed;
    if (const auto written = write(request); !written) failed.problem = written.error();
    // A server that refuses a body may answer before it has all of it.
    bool may_read = true;
    while (may_read && !reader.done()) {
        const auto read =
            waits_->finish(*link_, waits_->after(quiet_timeout), link_->read(64 * 1024));
        if (read) {
            nothing_came = false;
            if (reader.put(*read)) continue;
            failed.problem = "the server's response is not HTTP, or too long";
        } else if (failed.problem.empty()) {
            failed.problem = link_->text_of(read.error());
        }
        if (read.error() == asio::error::eof) {
            reader.put_end();
            // A server that wants TLS closes the connection at the first word.
            if (nothing_came && !has_answered_ && url_.scheme == UrlScheme::http)
                failed.problem += " (try https)";
        }
        may_read = false;
    }
    failed.interrupted = interrupted();
    if (!reader.keeps_connection()) link_.reset();
    if (!reader.done()) return failed;
    has_answered_ = true;
    return std::move(reader.answer());
}

HttpAnswer HttpClient::call(const HttpCall& call, const CallLimits& limits) {
    return stream(call, {}, limits);
}

HttpAnswer HttpClient::stream(const HttpCall& call, const Take& take, const CallLimits& limits) {
    waits_->deadline = limits.time ? Waits::Time::clock::now() + *limits.time : Waits::Time::max();
    const auto request = request_text(url_, call);
    if (!request) return failed_answer(request.error().what);
    if (link_ && !link_->is_quiet()) link_.reset();
    const bool kept = link_ != nullptr;
    bool nothing_came = true;
    HttpAnswer answer = attempt(*request, take, limits.body_bytes, nothing_came);
    const bool closed_meanwhile = answer.status == 0 && kept && nothing_came;
    if (!closed_meanwhile || interrupted() || !twice_is_as_once(call)) return answer;
    // The server would do the work again, and nobody would wait for its answer.
    if (Waits::Time::clock::now() >= waits_->deadline) return answer;
    return attempt(*request, take, limits.body_bytes, nothing_came);
}

}}  // namespace keyledger::http
