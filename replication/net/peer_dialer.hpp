#pragma once
// Keeps a link to one other node, for as long as this one wants it.

#include "replication/net/peer_link.hpp"
#include "replication/net/peer_outbox.hpp"

#include <memory>
#include <mutex>
#include <string>

namespace keyledger { inline namespace replication {

// Lives on the network's thread, but for what is constant. Shared with its own coroutine.
class PeerDialer final : public PeerSwept, public std::enable_shared_from_this<PeerDialer> {
public:
    PeerDialer(PeerHub& hub, PeerAddress peer);
    PeerDialer(const PeerDialer&) = delete;
    PeerDialer& operator=(const PeerDialer&) = delete;

    // Any thread: what is said and asked on the link.
    const std::shared_ptr<PeerOutbox>& outbox() const { return outbox_; }
    const PeerAddress& peer() const { return peer_; }
    // Any thread: why there is no link, as the log has it. Empty while one stands, and before the
    // first try has failed.
    std::string problem() const;

    // Once.
    void start();
    // The link ends, and so do all questions.
    void end();
    // The peer is there, since it has dialled this node: the next try is made at once. No more
    // often than the longest pause, so that two nodes whose links don't last take turns in peace.
    void hurry();

    void sweep(PeerTimePoint now) override { outbox_->expire(now); }

private:
    NetTask<void> dial_for_ever(std::shared_ptr<PeerDialer> self);
    NetTask<void> dial();
    NetTask<bool> connect();
    NetTask<void> take_answers();
    std::string why_too_late(bool is_connected) const;
    void set_problem(std::string problem);

    PeerHub& hub_;
    const PeerAddress peer_;
    const std::string named_;  // in the log
    const std::shared_ptr<PeerOutbox> outbox_;
    std::shared_ptr<PeerLink> link_;  // null between two
    NetTimer pause_;
    PeerTimePoint hurried_;
    bool ended_ = false;
    bool has_met_ = false;  // the node, at this address

    mutable std::mutex mutex_;
    std::string problem_;  // guarded by it
};

}}  // namespace keyledger::replication
