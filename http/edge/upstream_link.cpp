#include "http/edge/upstream_link.hpp"

#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/write.hpp>
#include <poll.h>

#include <tuple>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;
using boost::system::error_code;

// A name look-up can't be cancelled, so the coroutine waits on a timer that close() also ends.
asio::awaitable<void> UpstreamLink::resolve() {
    asio::ip::tcp::resolver resolver(socket_.get_executor());
    resolving_.expires_at(Time::max());
    resolver.async_resolve(url_.host, url_.port,
                           [self = shared_from_this()](const error_code&, const auto& found) {
                               for (const auto& entry : found)
                                   self->addresses_.emplace_back(entry.endpoint());
                               self->resolving_.cancel();
                           });
    co_await resolving_.async_wait(as_tuple);
}

asio::awaitable<std::string> UpstreamLink::open(const TlsContext& tls, std::size_t first_address) {
    co_await resolve();
    error_code error = asio::error::host_not_found;
    error_code ignored;
    for (std::size_t i = 0; error && !is_closed_ && i < addresses_.size(); ++i) {
        socket_.close(ignored);
        const Protocol::endpoint& address = addresses_[(first_address + i) % addresses_.size()];
        const auto connected = co_await socket_.async_connect(address, as_tuple);
        error = std::get<0>(connected);
    }
    if (error || is_closed_) co_return problem_of(error);
    socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
    if (url_.scheme != UrlScheme::https) co_return std::string();
    co_return co_await shake_hands(tls);
}

asio::awaitable<std::string> UpstreamLink::shake_hands(const TlsContext& context) {
    SSL* const session = SSL_new(context.get());  // the stream frees it
    if (!session) co_return tls_error("can't set up TLS");
    tls_.emplace(socket_, session);
    if (!expect_host(*session, url_.host)) co_return "the host name is not valid in TLS";
    const auto shaken = co_await tls_->async_handshake(asio::ssl::stream_base::client, as_tuple);
    if (!std::get<0>(shaken)) co_return std::string();
    const std::string why = why_distrusted(*session, url_.host, "--upstream-ca");
    co_return why.empty() ? "the TLS handshake failed: " + problem_of(std::get<0>(shaken)) : why;
}

asio::awaitable<std::string> UpstreamLink::ask(const std::string& request, AnswerReader& reader,
                                               std::optional<Duration> silence_max) {
    // A server that refuses a body may answer before it has all of it, so errors are left to the
    // read.
    if (tls_)
        co_await asio::async_write(*tls_, asio::buffer(request), as_tuple);
    else
        co_await asio::async_write(socket_, asio::buffer(request), as_tuple);
    buffer_.resize(std::size_t{silence_max ? 64U : 4U} * 1024);
    std::tuple<error_code, std::size_t> read;
    while (!reader.done() && !std::get<0>(read)) {
        if (tls_)
            read = co_await tls_->async_read_some(asio::buffer(buffer_), as_tuple);
        else
            read = co_await socket_.async_read_some(asio::buffer(buffer_), as_tuple);
        if (is_closed_) break;
        if (!reader.put({buffer_.data(), std::get<1>(read)}))
            co_return "the response is not HTTP, or too long";
        if (std::get<0>(read) == asio::error::eof) reader.put_end();
        if (silence_max) close_at(Time::clock::now() + *silence_max);
    }
    co_return reader.done() ? std::string() : problem_of(std::get<0>(read));
}

std::string UpstreamLink::problem_of(const error_code& error) const {
    if (is_closed_) return "timed out";
    return error == asio::error::eof ? "the server closed the connection" : error.message();
}

bool UpstreamLink::is_quiet() {
    pollfd readable{.fd = socket_.native_handle(), .events = POLLIN, .revents = 0};
    return is_open() && ::poll(&readable, 1, 0) == 0;
}

void UpstreamLink::close_at(Time deadline) {
    deadline_.expires_at(deadline);
    deadline_.async_wait([weak = weak_from_this()](const error_code&) {
        const auto self = weak.lock();
        if (self && self->deadline_.expiry() <= Time::clock::now()) self->close();
    });
}

void UpstreamLink::close() {
    is_closed_ = true;
    resolving_.cancel();
    error_code ignored;
    socket_.close(ignored);
}

}}  // namespace keyledger::http
