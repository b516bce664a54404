#pragma once
// Where other nodes come in: listens, and hands on what they say and ask.

#include "replication/net/peer_link.hpp"

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <string>

namespace keyledger { inline namespace replication {

// Lives on the network's thread, but for open() and port(), which are called before there is one.
class PeerDoor {
public:
    PeerDoor(PeerHub& hub, PeerReceiver& receiver);
    PeerDoor(const PeerDoor&) = delete;
    PeerDoor& operator=(const PeerDoor&) = delete;

    // Empty, or why it can't listen.
    std::string open();
    std::uint16_t port() const { return port_; }

    void start();
    // Those inside leave too.
    void close();
    // Those whom `may_enter` does not let in any more leave.
    void check_entries();

private:
    using Acceptor = boost::asio::basic_socket_acceptor<boost::asio::ip::tcp, NetExecutor>;

    NetTask<void> accept_for_ever();
    NetTask<void> serve(PeerSocket socket);
    NetTask<void> serve_guest(PeerAddress guest, std::shared_ptr<PeerLink> link,
                              std::shared_ptr<PeerOutbox> outbox);
    bool make_room();
    void hand_on(NodeId from, PeerFrame frame, const std::shared_ptr<PeerOutbox>& outbox);

    PeerHub& hub_;
    PeerReceiver& receiver_;
    Acceptor acceptor_;
    std::uint16_t port_ = 0;
    std::list<std::shared_ptr<PeerLink>> strangers_;  // without hellos yet, the oldest first
    std::map<NodeId, std::shared_ptr<PeerLink>> guests_;
};

}}  // namespace keyledger::replication
