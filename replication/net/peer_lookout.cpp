#include "replication/net/peer_lookout.hpp"

#include "replication/net/peer_address.hpp"
#include "replication/net/peer_stream.hpp"

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <openssl/ssl.h>

#include <exception>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace replication {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

// A node speaks first, and passes this over. Most other servers speak when they are asked.
constexpr std::string_view poke = "GET / HTTP/1.0\r\n\r\n";

// Trusts anybody: nothing is said to them, and what a node says of itself tells who it is.
TlsLoaded tls_of_looker(const std::string& certificate, const std::string& key) {
    TlsContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
    if (context == nullptr) return {nullptr, tls_error("TLS")};
    SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION);
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_NONE, nullptr);
    if (certificate.empty() || key.empty()) return {std::move(context), {}};
    std::string error = use_identity(*context, certificate, key);
    return error.empty() ? TlsLoaded{std::move(context), {}}
                         : TlsLoaded{nullptr, "peers: " + error};
}

void note(PeerSighting& seen, PeerPresence presence, std::string reason = {}) {
    if (presence < seen.presence) return;
    seen.presence = presence;
    seen.reason = std::move(reason);
}

NetTask<error_code> reach(PeerSocket& socket, const std::string& address) {
    const HostAndPort to = split_address(address);
    if (to.port.empty()) co_return asio::error::invalid_argument;
    asio::ip::basic_resolver<tcp, NetExecutor> resolver(socket.get_executor());
    auto [error, found] = co_await resolver.async_resolve(to.host, to.port, as_result);
    if (error) co_return error;
    tcp::endpoint reached;
    std::tie(error, reached) = co_await asio::async_connect(socket, found, as_result);
    co_return error;
}

// `seen` outlives the coroutine, which may be destroyed wherever it waits.
NetTask<void> look(asio::io_context& io, std::string address, TlsContext tls, PeerSighting& seen) {
    PeerSocket socket(io.get_executor());
    PeerStream stream(std::move(socket), tls);
    const error_code error = co_await reach(stream.socket(), address);
    if (error) {
        const bool is_refused = error == asio::error::connection_refused;
        note(seen, is_refused ? PeerPresence::absent : PeerPresence::unreachable, error.message());
        co_return;
    }
    note(seen, PeerPresence::silent);
    if (!tls) co_await stream.write(poke);
    const bool is_open = co_await stream.shake_hands(PeerSide::dialled);
    if (is_open && tls) note(seen, PeerPresence::stranger);
    std::optional<PeerHello> hello;
    if (is_open) hello = co_await read_hello(stream);
    if (hello) {
        note(seen, PeerPresence::node);
        seen.hello = std::move(*hello);
        co_return;
    }
    // Who wants a certificate says so once the handshake is over.
    const bool is_turned_away =
        is_open && tls && stream.end_reason().find("alert") != std::string::npos;
    note(seen, is_turned_away ? PeerPresence::guarded : PeerPresence::stranger,
         stream.end_reason());
}

}  // namespace

PeerSightings look_for_peers(const std::vector<std::string>& addresses,
                             const std::string& certificate, const std::string& key,
                             std::chrono::milliseconds deadline) {
    TlsLoaded loaded = tls_of_looker(certificate, key);
    if (!loaded.context) return {{}, std::move(loaded.error)};
    PeerSightings sightings{std::vector<PeerSighting>(addresses.size()), {}};
    asio::io_context io{1};
    const auto rethrow = [](const std::exception_ptr& failure) {
        if (failure) std::rethrow_exception(failure);
    };
    for (std::size_t i = 0; i < addresses.size(); ++i) {
        for (const TlsContext& tls : {TlsContext(), loaded.context})
            asio::co_spawn(io.get_executor(), look(io, addresses[i], tls, sightings.seen[i]),
                           rethrow);
    }
    io.run_for(deadline);
    return sightings;
}

}}  // namespace keyledger::replication
