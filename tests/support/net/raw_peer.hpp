#pragma once
// A peer without manners: what a test sends to a node, and reads from it, byte by byte. Without
// TLS.

#include "replication/net/peer_frame.hpp"
#include "replication/net/peer_hello.hpp"
#include "tests/support/poll.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger {

inline sockaddr_in loopback_address(std::uint16_t port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return address;
}

inline void be_patient(int socket) {
    const timeval patience{test_patience.count(), 0};
    ::setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
}

// One connection, with blocking calls: who waits in vain ends the test.
class RawPeer {
public:
    explicit RawPeer(std::uint16_t port) : RawPeer(::socket(AF_INET, SOCK_STREAM, 0), Socket{}) {
        const sockaddr_in address = loopback_address(port);
        if (::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
            std::abort();
    }
    RawPeer(RawPeer&& other) noexcept : socket_(std::exchange(other.socket_, -1)) {}
    RawPeer& operator=(RawPeer&&) = delete;
    ~RawPeer() {
        if (socket_ >= 0) ::close(socket_);
    }

    // False if the other has gone.
    bool send(std::string_view bytes) {
        return ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL) ==
               static_cast<ssize_t>(bytes.size());
    }
    bool send(const PeerFrame& frame) {
        std::string bytes;
        append_frame_header(bytes, frame);
        return send(bytes + frame.payload);
    }
    // Fewer only at the connection's end.
    std::string read(std::size_t size) {
        std::string bytes(size, '\0');
        const ssize_t came = ::recv(socket_, bytes.data(), size, MSG_WAITALL);
        if (came < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) std::abort();
        bytes.resize(came < 0 ? 0 : static_cast<std::size_t>(came));
        return bytes;
    }
    // Reads on until the other has closed.
    bool ended() {
        while (!read(65'536).empty()) continue;
        return true;
    }

    // Says who it is, and welcomes whoever is there; returns what it is told.
    PeerVerdict say_hello(const PeerHello& hello) {
        send(encode_hello(hello));
        const auto fields_bytes = decode_hello_head(read(peer_hello_head_bytes));
        read(fields_bytes.value());
        send(std::string(1, '\0'));
        return static_cast<PeerVerdict>(read(1).at(0));
    }

private:
    friend class RawDoor;
    struct Socket {};

    RawPeer(int socket, Socket) : socket_(socket) {
        if (socket_ < 0) std::abort();
        be_patient(socket_);
    }

    int socket_;
};

// Where such a peer is dialled, on a free port.
class RawDoor {
public:
    RawDoor() : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
        if (socket_ < 0) std::abort();
        const int yes = 1;
        ::setsockopt(socket_, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
        sockaddr_in address = loopback_address(0);
        socklen_t size = sizeof address;
        if (::bind(socket_, reinterpret_cast<const sockaddr*>(&address), size) != 0 ||
            ::listen(socket_, 8) != 0 ||
            ::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size) != 0)
            std::abort();
        be_patient(socket_);
        port_ = ntohs(address.sin_port);
    }
    RawDoor(const RawDoor&) = delete;
    RawDoor& operator=(const RawDoor&) = delete;
    ~RawDoor() { close(); }

    std::uint16_t port() const { return port_; }
    RawPeer accept() { return {::accept(socket_, nullptr, nullptr), RawPeer::Socket{}}; }
    void close() {
        if (socket_ >= 0) ::close(std::exchange(socket_, -1));
    }

private:
    int socket_;
    std::uint16_t port_ = 0;
};

}  // namespace keyledger
