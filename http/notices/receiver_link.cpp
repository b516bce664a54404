#include "http/notices/receiver_link.hpp"

#include "http/client/client_tls.hpp"
#include "http/notices/own_address.hpp"
#include "ledger/base/clock.hpp"
#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/ssl/error.hpp>
#include <boost/asio/write.hpp>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <tuple>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds connect_time_max{5};
// A body that is not kept is read only so that the connection can be used again.
constexpr std::chrono::seconds drain_time_max{1};

// These are fixed texts: nothing that the receiver sent is repeated.
std::string cause_of_tls_failure(const SSL& tls, const boost::system::error_code& error) {
    if (const long verdict = SSL_get_verify_result(&tls); verdict != X509_V_OK)
        return X509_verify_cert_error_string(verdict);
    if (error.category() != asio::error::get_ssl_category())
        return "the receiver closed the connection during the handshake";
    const auto code = static_cast<unsigned long>(error.value());
    if (ERR_GET_REASON(code) == SSL_R_WRONG_VERSION_NUMBER) return "the port does not speak TLS";
    const char* const reason = ERR_reason_error_string(code);
    return reason ? reason : error.message();
}

void switch_on_tcp_option(asio::ip::tcp::socket& socket, int option) {
    const int on = 1;
    ::setsockopt(socket.native_handle(), IPPROTO_TCP, option, &on, sizeof on);
}

}  // namespace

asio::awaitable<Connector::Outcome> ReceiverLink::open(asio::ssl::context& tls, Time deadline) {
    close_at(std::min(deadline, Time::clock::now() + connect_time_max));
    const auto endpoint = endpoint_at(path_.address, path_.port);
    const auto connected = co_await socket_.async_connect(endpoint, as_tuple);
    Connector::Outcome outcome;
    if (std::get<0>(connected)) {
        const bool is_direct = path_.tunnel_request.empty();
        outcome.error =
            is_direct ? or_timeout(SendError::connection_failed) : SendError::proxy_failed;
        if (!is_direct) outcome.cause = "the proxy can't be reached";
        co_return outcome;
    }
    switch_on_tcp_option(socket_, TCP_NODELAY);
    if (!path_.tunnel_request.empty()) outcome = co_await open_tunnel();
    if (outcome.error != SendError::none) co_return outcome;
    close_at(deadline);
    if (path_.receiver.scheme == UrlScheme::https) outcome = co_await shake_hands(tls);
    co_return outcome;
}

// The proxy's status is never the attempt's: its 200 delivers nothing, and its 410 stops nothing.
asio::awaitable<Connector::Outcome> ReceiverLink::open_tunnel() {
    ReplyReader reader;
    co_await ask(path_.tunnel_request, reader, ReadUntil::head);
    const int status = reader.head().status;
    Connector::Outcome outcome;
    if (status / 100 == 2 && is_open()) co_return outcome;
    outcome.error = SendError::proxy_failed;
    outcome.cause = "the proxy did not open a tunnel";
    if (status >= 300) outcome.cause = "the proxy answered " + std::to_string(status);
    co_return outcome;
}

asio::awaitable<Connector::Outcome> ReceiverLink::shake_hands(asio::ssl::context& context) {
    tls_ = std::make_unique<asio::ssl::stream<asio::ip::tcp::socket&>>(socket_, context);
    Connector::Outcome outcome{SendError::tls_failed, 0, true};
    if (!expect_host(*tls_->native_handle(), path_.receiver.host)) {
        outcome.cause = "the host name is not valid in TLS";
        co_return outcome;
    }
    const auto shaken = co_await tls_->async_handshake(asio::ssl::stream_base::client, as_tuple);
    outcome.error = std::get<0>(shaken) ? or_timeout(SendError::tls_failed) : SendError::none;
    if (outcome.error == SendError::tls_failed)
        outcome.cause = cause_of_tls_failure(*tls_->native_handle(), std::get<0>(shaken));
    co_return outcome;
}

asio::awaitable<Connector::Outcome> ReceiverLink::post(const std::string& request, Time deadline) {
    close_at(deadline);
    ReplyReader reader(std::max(kept_bytes_max_, ReplyReader::bytes_max));
    const boost::system::error_code error = co_await ask(request, reader, ReadUntil::end);
    if (!reader.keeps_connection()) close();
    Connector::Outcome outcome{SendError::none, reader.head().status, true};
    if (outcome.status != 0) {
        if (outcome.status / 100 != 2) outcome.error = SendError::bad_status;
        if (kept_bytes_max_ > 0 && !has_timed_out_) outcome.body = reader.take_body();
        outcome.retry_after = retry_after_of(reader.head(), system_clock().now());
    } else if (error.category() == asio::error::get_ssl_category()) {
        // In TLS 1.3, a receiver that wants a client certificate says so after the handshake.
        outcome.error = SendError::tls_failed;
        outcome.cause = cause_of_tls_failure(*tls_->native_handle(), error);
    } else {
        outcome.error = or_timeout(reader.is_empty() ? SendError::connection_failed
                                                     : SendError::invalid_response);
    }
    co_return outcome;
}

asio::awaitable<boost::system::error_code> ReceiverLink::ask(const std::string& request,
                                                             ReplyReader& reader, ReadUntil until) {
    // If writing fails, a response may have come all the same.
    if (tls_)
        co_await asio::async_write(*tls_, asio::buffer(request), as_tuple);
    else
        co_await asio::async_write(socket_, asio::buffer(request), as_tuple);
    std::array<char, 4096> buffer{};
    std::tuple<boost::system::error_code, std::size_t> read;
    while (until == ReadUntil::head ? reader.wants_head() : reader.wants_more()) {
        // A receiver that writes head and body separately would wait 40 ms for a delayed ACK.
        switch_on_tcp_option(socket_, TCP_QUICKACK);
        if (tls_)
            read = co_await tls_->async_read_some(asio::buffer(buffer), as_tuple);
        else
            read = co_await socket_.async_read_some(asio::buffer(buffer), as_tuple);
        reader.put({buffer.data(), std::get<1>(read)});
        if (std::get<0>(read)) reader.put_end();
        if (reader.head().status != 0 && kept_bytes_max_ == 0)
            close_at(std::min(timer_.expiry(), Time::clock::now() + drain_time_max));
    }
    co_return std::get<0>(read);
}

bool ReceiverLink::is_quiet() {
    const SSL* const tls = tls_ ? tls_->native_handle() : nullptr;
    if (tls && (SSL_has_pending(tls) != 0 || BIO_ctrl_pending(SSL_get_rbio(tls)) != 0))
        return false;
    pollfd readable{.fd = socket_.native_handle(), .events = POLLIN, .revents = 0};
    return is_open() && ::poll(&readable, 1, 0) == 0;
}

void ReceiverLink::close_at(Time deadline) {
    timer_.expires_at(deadline);
    timer_.async_wait([weak = weak_from_this()](const boost::system::error_code&) {
        const auto self = weak.lock();
        if (!self || self->timer_.expiry() > Time::clock::now()) return;
        self->has_timed_out_ = true;
        self->close();
    });
}

void ReceiverLink::close() {
    boost::system::error_code ignored;
    socket_.close(ignored);
}

}}  // namespace keyledger::http
