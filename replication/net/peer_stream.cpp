#include "replication/net/peer_stream.hpp"

#include <boost/asio/buffer.hpp>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;
using boost::system::error_code;

PeerStream::PeerStream(PeerSocket socket, TlsContext tls)
    : socket_(std::move(socket)), tls_(std::move(tls)) {}

NetTask<bool> PeerStream::shake_hands(PeerSide side) {
    error_code ignored;
    socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
    socket_.set_option(asio::socket_base::keep_alive(true), ignored);
    if (!tls_) co_return !has_ended();
    SSL* const connection = SSL_new(tls_.get());  // The stream takes it over.
    if (connection == nullptr) {
        end(tls_error("TLS"));
        co_return false;
    }
    secure_.emplace(socket_, connection);
    const auto role =
        side == PeerSide::dialled ? asio::ssl::stream_base::client : asio::ssl::stream_base::server;
    const auto [error] = co_await secure_->async_handshake(role, as_result);
    if (!error) co_return !has_ended();
    if (!has_ended()) end_reason_ = handshake_fault(error);
    co_await let_the_other_read();
    end({});
    co_return false;
}

bool PeerStream::is_trusted_by(const TlsContext& tls) {
    if (!secure_ || !tls) return true;
    SSL* const connection = secure_->native_handle();
    X509* const shown = SSL_get0_peer_certificate(connection);
    const TlsRole other = SSL_is_server(connection) ? TlsRole::client : TlsRole::server;
    return shown && is_trusted(*tls, *shown, SSL_get_peer_cert_chain(connection), other);
}

std::string PeerStream::handshake_fault(const error_code& error) {
    const long verified = SSL_get_verify_result(secure_->native_handle());
    if (verified == X509_V_OK) return error.message();
    return error.message() + ": " + X509_verify_cert_error_string(verified);
}

// What is wrong has been said. To close at once would throw that away at the other end, if bytes of
// its own were still on their way.
NetTask<void> PeerStream::let_the_other_read() {
    error_code error;
    socket_.shutdown(PeerSocket::shutdown_send, error);
    std::array<char, 1024> discarded;
    while (!error) {
        const auto buffer = asio::buffer(discarded);
        std::size_t bytes = 0;
        std::tie(error, bytes) = co_await socket_.async_read_some(buffer, as_result);
    }
}

NetTask<std::size_t> PeerStream::read_some(std::span<char> space) {
    const auto buffer = asio::buffer(space.data(), space.size());
    error_code error;
    std::size_t bytes = 0;
    if (secure_) {
        std::tie(error, bytes) = co_await secure_->async_read_some(buffer, as_result);
    } else {
        std::tie(error, bytes) = co_await socket_.async_read_some(buffer, as_result);
    }
    if (error) end(error.message());
    bytes_received_ += bytes;
    co_return has_ended() ? 0 : bytes;
}

NetTask<bool> PeerStream::read(std::span<char> space) {
    while (!space.empty()) {
        const std::size_t bytes = co_await read_some(space);
        if (bytes == 0) co_return false;
        space = space.subspan(bytes);
    }
    co_return !has_ended();
}

NetTask<bool> PeerStream::write(std::string_view first, std::string_view second) {
    std::array<asio::const_buffer, 2> rest{asio::buffer(first), asio::buffer(second)};
    while (asio::buffer_size(rest) > 0) {
        error_code error;
        std::size_t bytes = 0;
        if (secure_) {
            std::tie(error, bytes) = co_await secure_->async_write_some(rest, as_result);
        } else {
            std::tie(error, bytes) = co_await socket_.async_write_some(rest, as_result);
        }
        if (error) end(error.message());
        if (has_ended()) co_return false;
        bytes_sent_ += bytes;
        for (asio::const_buffer& buffer : rest) {
            const std::size_t done = std::min(bytes, buffer.size());
            buffer += done;
            bytes -= done;
        }
    }
    co_return true;
}

void PeerStream::end(std::string reason) {
    if (!has_ended()) end_reason_ = std::move(reason);
    error_code ignored;
    socket_.close(ignored);
}

NetTask<std::optional<PeerHello>> read_hello(PeerStream& stream) {
    std::array<char, peer_hello_head_bytes> head{};
    if (!co_await stream.read(head)) co_return std::nullopt;
    const auto fields_bytes = decode_hello_head({head.data(), head.size()});
    std::string fields(fields_bytes.value_or(0), '\0');
    if (!co_await stream.read(fields)) co_return std::nullopt;
    std::optional<PeerHello> hello = decode_hello_fields(fields);
    if (!hello) stream.end("it sent no valid greeting");
    co_return hello;
}

}}  // namespace keyledger::replication
