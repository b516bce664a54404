#pragma once
// A connection's bytes, with TLS or without.

#include "replication/async/coroutines.hpp"
#include "replication/net/peer_hello.hpp"
#include "replication/net/tls_identity.hpp"

#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {

using PeerSocket = boost::asio::basic_stream_socket<boost::asio::ip::tcp, NetExecutor>;

enum class PeerSide : std::uint8_t { dialled, accepted };

// One may read while another writes, on one thread. Where a call says that the stream has ended,
// `end_reason` says why.
class PeerStream {
public:
    // `tls` may be null.
    PeerStream(PeerSocket socket, TlsContext tls);

    PeerSocket& socket() { return socket_; }

    // True: both have shown a certificate that the authority signed; or there is no TLS.
    NetTask<bool> shake_hands(PeerSide side);
    // Whether the other's certificate would be accepted by `tls`, but for its dates: who renews
    // certificates must not be cut off from those that have not done so yet.
    bool is_trusted_by(const TlsContext& tls);
    // 0: it has ended.
    NetTask<std::size_t> read_some(std::span<char> space);
    // Fills all of `space`.
    NetTask<bool> read(std::span<char> space);
    // The one after the other, in as few calls to the kernel as they take.
    NetTask<bool> write(std::string_view first, std::string_view second = {});

    // Whoever reads or writes is told at once. The first reason stays.
    void end(std::string reason);
    bool has_ended() const { return !end_reason_.empty(); }
    const std::string& end_reason() const { return end_reason_; }

    std::uint64_t bytes_received() const { return bytes_received_; }
    std::uint64_t bytes_sent() const { return bytes_sent_; }  // that the kernel took

private:
    std::string handshake_fault(const boost::system::error_code& error);
    NetTask<void> let_the_other_read();

    PeerSocket socket_;
    const TlsContext tls_;
    std::optional<boost::asio::ssl::stream<PeerSocket&>> secure_;
    std::string end_reason_;
    std::uint64_t bytes_received_ = 0, bytes_sent_ = 0;
};

// What a node says of itself first. Nothing: the stream has ended.
NetTask<std::optional<PeerHello>> read_hello(PeerStream& stream);

}}  // namespace keyledger::replication
