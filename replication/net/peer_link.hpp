#pragma once
// One connection between two nodes: from the handshake over the hellos to frames both ways.

#include "replication/net/peer_hub.hpp"
#include "replication/net/peer_outbox.hpp"
#include "replication/net/peer_stream.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// Why a link ended that never stood.
inline constexpr std::string_view hello_too_late = "it did not identify itself in time";

// What came of the hellos.
struct PeerMeeting {
    NodeId node = no_node;  // who the other says that it is, once it has
    std::string address;    // and where others reach it
    std::string trouble;    // an event of the log; empty: the link stands
    std::string reason;     // of the trouble
};

// Lives on the network's thread. Shared by the coroutines that read from it and write to it.
class PeerLink final : public PeerSwept, public std::enable_shared_from_this<PeerLink> {
public:
    // Has until the deadline for hellos to meet.
    PeerLink(PeerHub& hub, PeerSocket socket, std::shared_ptr<PeerOutbox> outbox);
    ~PeerLink();
    PeerLink(const PeerLink&) = delete;
    PeerLink& operator=(const PeerLink&) = delete;

    PeerStream& stream() { return stream_; }

    // Finds out, on a socket that is connected, whether the two belong together. `expected` is who
    // was dialled; who comes by itself is asked for by `may_enter`.
    NetTask<PeerMeeting> meet(PeerSide side, NodeId expected = no_node);

    // The next frames; none: the link has ended. Beats are left out.
    NetTask<std::vector<PeerFrame>> read();
    // Writes what waits in the outbox, if that is not being done.
    void write();
    void end(std::string reason) { stream_.end(std::move(reason)); }

    void sweep(PeerTimePoint now) override;

private:
    // False, or nothing: it has ended.
    NetTask<bool> exchange_hellos(PeerSide side, PeerHello& other);
    NetTask<std::optional<PeerVerdict>> exchange_verdicts(PeerVerdict ours);
    PeerVerdict judge(const PeerHello& other, PeerSide side, NodeId expected) const;
    void stand();
    NetTask<void> write_all(std::shared_ptr<PeerLink> self);
    NetTask<void> write_frames(const std::vector<PeerFrame>& frames);
    void beat();
    void hold_to_authority();

    PeerHub& hub_;
    PeerStream stream_;
    const std::shared_ptr<PeerOutbox> outbox_;
    PeerFrameReader reader_;
    std::string space_;     // that is read into
    std::string gathered_;  // small frames, to be written at once
    bool writing_ = false;

    bool stands_ = false;       // frames may come and go
    TlsContext trusts_;         // by which the other's certificate was accepted
    PeerTimePoint next_sweep_;  // the deadline of the hellos; then the next beat
    std::uint64_t bytes_received_before_ = 0, bytes_sent_before_ = 0;  // at the last beat
    std::uint32_t silent_beats_ = 0, stuck_beats_ = 0;
};

}}  // namespace keyledger::replication
