#include "replication/net/peer_door.hpp"

#include "ledger/base/log_value.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

// Without descriptors or memory for another connection, until it is tried again.
constexpr std::chrono::milliseconds door_pause{100};

bool is_known(PeerSubject subject) {
    switch (subject) {
        case PeerSubject::raft:
        case PeerSubject::raft_state:
        case PeerSubject::events:
        case PeerSubject::base:
        case PeerSubject::request:
        case PeerSubject::commands:
        case PeerSubject::checkpoint:
        case PeerSubject::signing_key:
        case PeerSubject::lease:
        case PeerSubject::applied:
        case PeerSubject::address:
        case PeerSubject::clocks:
        case PeerSubject::report:
        case PeerSubject::lease_back:
        case PeerSubject::probe:
        case PeerSubject::echo:
            return true;
    }
    return false;
}

tcp::endpoint find(const std::string& host, std::uint16_t port, const NetExecutor& executor,
                   error_code& error) {
    asio::ip::basic_resolver<tcp, NetExecutor> resolver(executor);
    const auto found = resolver.resolve(host, std::to_string(port), tcp::resolver::passive, error);
    return error ? tcp::endpoint() : found.begin()->endpoint();
}

}  // namespace

PeerDoor::PeerDoor(PeerHub& hub, PeerReceiver& receiver)
    : hub_(hub), receiver_(receiver), acceptor_(hub.executor()) {}

std::string PeerDoor::open() {
    const PeerSettings& settings = hub_.settings;
    const std::string where =
        "peers: listen " + settings.listen_host + ":" + std::to_string(settings.port) + ": ";
    error_code error;
    const tcp::endpoint endpoint =
        find(settings.listen_host, settings.port, hub_.executor(), error);
    if (!error && !hub_.tls && !endpoint.address().is_loopback())
        return where + "without TLS, peer_listen must be a loopback address";
    if (!error) acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(asio::socket_base::reuse_address(true), error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    if (!error) port_ = acceptor_.local_endpoint(error).port();
    if (!error) return {};
    error_code ignored;
    acceptor_.close(ignored);
    return where + error.message();
}

void PeerDoor::start() {
    asio::co_spawn(hub_.executor(), accept_for_ever(), LogFailure{hub_.log});
}

void PeerDoor::close() {
    error_code ignored;
    acceptor_.close(ignored);
    for (const auto& link : strangers_) link->end("closed by this node");
    for (const auto& [node, link] : guests_) link->end("closed by this node");
}

void PeerDoor::check_entries() {
    if (!hub_.may_enter) return;
    for (const auto& [node, link] : guests_) {
        if (!hub_.may_enter(node)) link->end("it was removed from the cluster");
    }
}

NetTask<void> PeerDoor::accept_for_ever() {
    NetTimer pause(hub_.executor());
    bool told = false;
    while (acceptor_.is_open()) {
        auto [error, socket] = co_await acceptor_.async_accept(as_result);
        if (!error) {
            told = false;
            if (acceptor_.is_open() && make_room())
                asio::co_spawn(hub_.executor(), serve(std::move(socket)), LogFailure{hub_.log});
            continue;
        }
        if (error == asio::error::operation_aborted) co_return;
        if (error == asio::error::connection_aborted) continue;
        // Most likely there is no descriptor left. The connection stays in the backlog, so to try
        // again at once would only burn the processor.
        if (!std::exchange(told, true))
            hub_.log.error("peer_accept_failed error={}", log_value(error.message()));
        pause.expires_after(door_pause);
        co_await pause.async_wait(as_result);
    }
}

// Whoever has not said who it is goes first, so that strangers can't keep peers out.
bool PeerDoor::make_room() {
    if (strangers_.size() + guests_.size() < hub_.settings.links_max) return true;
    if (strangers_.empty()) {
        hub_.tell_trouble("links_max", "peer_connection_limit_reached");
        return false;
    }
    strangers_.front()->end("too many connections, and it had not identified itself");
    strangers_.pop_front();
    return true;
}

NetTask<void> PeerDoor::serve(PeerSocket socket) {
    error_code ignored;
    const std::string address = "address=" + socket.remote_endpoint(ignored).address().to_string();
    const auto outbox = std::make_shared<PeerOutbox>(hub_);
    const auto link = std::make_shared<PeerLink>(hub_, std::move(socket), outbox);
    strangers_.push_back(link);
    const PeerMeeting met = co_await link->meet(PeerSide::accepted);
    strangers_.remove(link);

    const std::string node = "node=" + std::to_string(static_cast<std::uint64_t>(met.node));
    const std::string named = node + " " + address;
    if (met.trouble.empty()) {
        hub_.end_trouble(address);
        hub_.end_trouble(node);
        hub_.log.info("inbound_peer_connected {}", named);
        PeerAddress guest{met.node, met.address};
        co_await serve_guest(std::move(guest), link, outbox);
        hub_.log.info("inbound_peer_disconnected {} reason={}", named,
                      log_value(link->stream().end_reason()));
    } else if (acceptor_.is_open()) {
        hub_.tell_trouble(met.node == no_node ? address : node,
                          met.trouble + " " + named + " reason=" + log_value(met.reason));
    }
}

// A node dials once at a time: where it has a link already, that one is dead, or about to be.
NetTask<void> PeerDoor::serve_guest(PeerAddress guest, std::shared_ptr<PeerLink> link,
                                    std::shared_ptr<PeerOutbox> outbox) {
    const NodeId node = guest.node;
    const auto before = std::exchange(guests_[node], link);
    if (before) before->end("replaced by a newer connection of the same node");
    outbox->link(link);
    receiver_.entered(guest);
    hub_.entered(node);
    for (;;) {
        std::vector<PeerFrame> frames = co_await link->read();
        if (frames.empty()) break;
        for (PeerFrame& frame : frames) hand_on(node, std::move(frame), outbox);
    }
    outbox->close();
    if (guests_[node] != link) co_return;
    guests_.erase(node);
    receiver_.left(node);
}

void PeerDoor::hand_on(NodeId from, PeerFrame frame, const std::shared_ptr<PeerOutbox>& outbox) {
    if (!is_known(frame.subject)) return;
    if (frame.kind == PeerFrameKind::notice)
        return receiver_.receive(from, frame.subject, std::move(frame.payload));
    if (frame.kind != PeerFrameKind::question) return;
    // Each answer that is owed holds the outbox once, however often its function is copied; the few
    // others who hold it make no difference.
    if (static_cast<std::size_t>(outbox.use_count()) > hub_.settings.questions_max) {
        ++hub_.counters.lost;
        return;
    }
    auto owed = std::make_shared<const std::shared_ptr<PeerOutbox>>(outbox);
    receiver_.answer(from, frame.subject, std::move(frame.payload),
                     [owed, subject = frame.subject, number = frame.number](std::string bytes) {
                         (*owed)->say({.kind = PeerFrameKind::answer,
                                       .subject = subject,
                                       .number = number,
                                       .payload = std::move(bytes)});
                     });
}

}}  // namespace keyledger::replication
