#pragma once
// A client's connection, as bytes: over TCP or a unix socket, with or without TLS.
//
// It never resolves a name. Its paths come from GuardedClient, which requires address rules and a
// proxy setting, or from `paths_without_rules`.

#include "http/client/server_url.hpp"
#include "ledger/base/result.hpp"
#include "ledger/values/address.hpp"
#include "replication/net/tls_identity.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

struct HostAddresses;

// One way to reach a server.
struct SendPath {
    ServerUrl receiver;  // its host is for TLS
    // What is connected to: the receiver, or the proxy that gets `tunnel_request` first.
    Address address;
    std::uint16_t port = 0;
    std::string tunnel_request{};
    std::uint32_t scope = 0;  // of a link-local address
    friend bool operator==(const SendPath&, const SendPath&) = default;
};

// Direct paths to all addresses, beginning with number `first`. Only for a URL that the operator of
// this process has chosen, never for one that came through the API. A unix socket needs no address.
std::vector<SendPath> paths_without_rules(const ServerUrl& url, const HostAddresses& addresses,
                                          std::size_t first = 0);

// Lives on one thread, and runs one operation at a time. The caller keeps the connection and the
// arguments alive until that operation returns.
class ClientConnection {
public:
    using Time = std::chrono::steady_clock::time_point;
    using Error = boost::system::error_code;
    using Received = Result<std::string_view, Error>;

    explicit ClientConnection(const boost::asio::any_io_executor& executor);
    ~ClientConnection();
    ClientConnection(const ClientConnection&) = delete;
    ClientConnection& operator=(const ClientConnection&) = delete;

    // Tries the paths in order, and returns the last one's error.
    boost::asio::awaitable<Error> connect(std::span<const SendPath> paths);
    // Requires a certificate for the path's host; invalid_argument if TLS can't express that name.
    boost::asio::awaitable<Error> shake_hands(const TlsContext& context);
    // A server that refuses a body may answer before it has all of it, so read after an error too.
    boost::asio::awaitable<Error> write(std::string_view bytes);
    // The bytes last until the next read. The error is eof if the server ended in good order.
    boost::asio::awaitable<Received> read(std::size_t bytes_max);
    // Switches off delayed ACKs for the next read.
    void acknowledge_at_once();

    // Ends the running operation, and fails all later ones.
    void close();
    // Replaces the previous deadline.
    void close_at(Time deadline);
    bool has_timed_out() const;
    bool is_open() const;
    // Whether it is open, and nothing has arrived since the last response. Such bytes would be
    // taken for the response to the next request.
    bool is_quiet() const;
    const SendPath& path() const { return path_; }

    std::string text_of(const Error& error) const;
    // For the operator; empty unless the certificate was refused. `ca_option` takes a private CA.
    std::string why_distrusted(std::string_view ca_option) const;
    // For callers of the API. These are fixed texts: nothing that the server sent is repeated.
    std::string cause_of_tls_failure(const Error& error) const;
    static bool is_tls_error(const Error& error);

private:
    struct Stream;

    const std::shared_ptr<Stream> stream_;  // the deadline's handler has a weak pointer
    SendPath path_;
    std::vector<char> buffer_;
};

using SharedConnection = std::shared_ptr<ClientConnection>;

}}  // namespace keyledger::http
