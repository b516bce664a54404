#include "http/client/connection.hpp"

#include "http/client/client_tls.hpp"
#include "http/client/own_address.hpp"
#include "http/client/resolver.hpp"
#include "http/client/webhook_url.hpp"
#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <poll.h>

#include <optional>
#include <tuple>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

asio::generic::stream_protocol::endpoint endpoint_of_path(const SendPath& path) {
    if (path.receiver.scheme == UrlScheme::unix_socket)
        return asio::local::stream_protocol::endpoint(path.receiver.path);
    asio::ip::tcp::endpoint endpoint = endpoint_at(path.address, path.port);
    if (endpoint.address().is_v6())
        endpoint.address(asio::ip::address_v6(path.address.bytes, path.scope));
    return endpoint;
}

}  // namespace

std::vector<SendPath> paths_without_rules(const ServerUrl& url, const HostAddresses& addresses,
                                          std::size_t first) {
    if (url.scheme == UrlScheme::unix_socket) return {SendPath{url, {}}};
    const std::vector<Address>& all = addresses.all;
    std::vector<SendPath> paths;
    paths.reserve(all.size());
    for (std::size_t i = first; i < first + all.size(); ++i)
        paths.push_back({url, all[i % all.size()], port_number_of(url), {}, addresses.scope});
    return paths;
}

struct ClientConnection::Stream {
    using Socket = asio::generic::stream_protocol::socket;

    explicit Stream(const asio::any_io_executor& executor)
        : socket(executor), deadline(executor, Time::max()) {}

    auto write_some(asio::const_buffer bytes) {
        if (tls) return tls->async_write_some(bytes, as_tuple);
        return socket.async_write_some(bytes, as_tuple);
    }

    auto read_some(asio::mutable_buffer room) {
        if (tls) return tls->async_read_some(room, as_tuple);
        return socket.async_read_some(room, as_tuple);
    }

    void switch_on(int tcp_option) {
        const int on = 1;
        ::setsockopt(socket.native_handle(), IPPROTO_TCP, tcp_option, &on, sizeof on);
    }

    void close() {
        is_closed = true;
        Error ignored;
        socket.close(ignored);
    }

    void close_if_late() {
        if (is_closed || deadline.expiry() > Time::clock::now()) return;
        has_timed_out = true;
        close();
    }

    const SSL* session() { return tls ? tls->native_handle() : nullptr; }

    Socket socket;
    std::optional<asio::ssl::stream<Socket&>> tls;
    asio::steady_timer deadline;
    bool is_closed = false, has_timed_out = false;
};

ClientConnection::ClientConnection(const asio::any_io_executor& executor)
    : stream_(std::make_shared<Stream>(executor)) {}

ClientConnection::~ClientConnection() = default;

asio::awaitable<ClientConnection::Error> ClientConnection::connect(
    std::span<const SendPath> paths) {
    Error error = asio::error::host_not_found, ignored;
    for (std::size_t i = 0; error && !stream_->is_closed && i < paths.size(); ++i) {
        path_ = paths[i];
        const auto endpoint = endpoint_of_path(path_);
        const auto connected = co_await stream_->socket.async_connect(endpoint, as_tuple);
        error = std::get<0>(connected);
        if (error) stream_->socket.close(ignored);
    }
    if (stream_->is_closed) error = asio::error::operation_aborted;
    if (!error) stream_->switch_on(TCP_NODELAY);
    co_return error;
}

asio::awaitable<ClientConnection::Error> ClientConnection::shake_hands(const TlsContext& context) {
    SSL* const session = SSL_new(context.get());  // the stream frees it
    if (!session) co_return asio::error::no_memory;
    auto& tls = stream_->tls.emplace(stream_->socket, session);
    if (!expect_host(*session, path_.receiver.host)) co_return asio::error::invalid_argument;
    const auto shaken = co_await tls.async_handshake(asio::ssl::stream_base::client, as_tuple);
    co_return std::get<0>(shaken);
}

asio::awaitable<ClientConnection::Error> ClientConnection::write(std::string_view bytes) {
    asio::const_buffer rest(bytes.data(), bytes.size());
    while (rest.size() > 0) {
        const auto written = co_await stream_->write_some(rest);
        if (std::get<0>(written)) co_return std::get<0>(written);
        rest += std::get<1>(written);
    }
    co_return Error();
}

asio::awaitable<ClientConnection::Received> ClientConnection::read(std::size_t bytes_max) {
    // If a server never stops sending, each read may end before the timer gets its turn.
    stream_->close_if_late();
    if (stream_->is_closed) co_return Error(asio::error::operation_aborted);
    buffer_.resize(bytes_max);
    const auto received = co_await stream_->read_some(asio::buffer(buffer_));
    if (std::get<0>(received)) co_return std::get<0>(received);
    co_return std::string_view(buffer_.data(), std::get<1>(received));
}

void ClientConnection::acknowledge_at_once() {
    stream_->switch_on(TCP_QUICKACK);
}

void ClientConnection::close() {
    stream_->close();
}

void ClientConnection::close_at(Time deadline) {
    stream_->deadline.expires_at(deadline);
    stream_->deadline.async_wait([weak = std::weak_ptr(stream_)](const Error& replaced) {
        if (const auto stream = weak.lock(); stream && !replaced) stream->close_if_late();
    });
}

bool ClientConnection::has_timed_out() const {
    return stream_->has_timed_out;
}

bool ClientConnection::is_open() const {
    return stream_->socket.is_open();
}

bool ClientConnection::is_quiet() const {
    const SSL* const tls = stream_->session();
    if (tls && (SSL_has_pending(tls) != 0 || BIO_ctrl_pending(SSL_get_rbio(tls)) != 0))
        return false;
    pollfd readable{.fd = stream_->socket.native_handle(), .events = POLLIN, .revents = 0};
    return is_open() && ::poll(&readable, 1, 0) == 0;
}

std::string ClientConnection::text_of(const Error& error) const {
    if (has_timed_out()) return "timed out";
    if (stream_->is_closed) return Error(asio::error::operation_aborted).message();
    return error == asio::error::eof ? "the server closed the connection" : error.message();
}

std::string ClientConnection::why_distrusted(std::string_view ca_option) const {
    const SSL* const tls = stream_->session();
    return tls ? http::why_distrusted(*tls, path_.receiver.host, ca_option) : "";
}

std::string ClientConnection::cause_of_tls_failure(const Error& error) const {
    const SSL* const tls = stream_->session();
    if (!tls) return "can't set up TLS";
    if (error == asio::error::invalid_argument) return "the host name is not valid in TLS";
    if (const long verdict = SSL_get_verify_result(tls); verdict != X509_V_OK)
        return X509_verify_cert_error_string(verdict);
    if (!is_tls_error(error)) return "the receiver closed the connection during the handshake";
    const auto code = static_cast<unsigned long>(error.value());
    if (ERR_GET_REASON(code) == SSL_R_WRONG_VERSION_NUMBER) return "the port does not speak TLS";
    const char* const reason = ERR_reason_error_string(code);
    return reason ? reason : error.message();
}

bool ClientConnection::is_tls_error(const Error& error) {
    return error.category() == asio::error::get_ssl_category();
}

}}  // namespace keyledger::http
