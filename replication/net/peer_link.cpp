#include "replication/net/peer_link.hpp"

#include <array>
#include <chrono>
#include <optional>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace replication {

namespace {

constexpr std::size_t read_bytes = std::size_t{64} * 1024;
// What is copied to leave together with others.
constexpr std::size_t small_payload_bytes_max = std::size_t{16} * 1024;

}  // namespace

PeerLink::PeerLink(PeerHub& hub, PeerSocket socket, std::shared_ptr<PeerOutbox> outbox)
    : hub_(hub),
      stream_(std::move(socket), hub.tls),
      outbox_(std::move(outbox)),
      reader_(hub.settings.frame_bytes_max),
      trusts_(hub.tls),
      next_sweep_(std::chrono::steady_clock::now() + hub.settings.hello_deadline) {
    hub_.look_after(*this);
}

PeerLink::~PeerLink() {
    if (stands_) --hub_.counters.links;
}

NetTask<PeerMeeting> PeerLink::meet(PeerSide side, NodeId expected) {
    PeerMeeting met{.node = expected, .address = {}, .trouble = {}, .reason = {}};
    PeerHello other;
    std::optional<PeerVerdict> theirs;
    if (co_await exchange_hellos(side, other)) {
        met.node = other.node;
        met.address = other.address;
        const PeerVerdict ours = judge(other, side, expected);
        if (ours == PeerVerdict::other_cluster && side == PeerSide::accepted)
            hub_.note_stranger({other.node, other.address});
        theirs = co_await exchange_verdicts(ours);
        // Who comes by itself has not asked who is a member.
        if (theirs && side == PeerSide::dialled)
            hub_.turned_away = *theirs == PeerVerdict::not_a_member;
        if (is_left_behind(hub_.hello(), other) && hub_.left_behind)
            hub_.left_behind(other.ledger_format);
        if (ours != PeerVerdict::welcome) {
            met.trouble = "peer_rejected";
            met.reason = reason_of(ours);
            co_return met;
        }
    }
    if (!theirs) {
        met.trouble = "peer_link_failed";
        met.reason = stream_.end_reason();
    } else if (*theirs != PeerVerdict::welcome) {
        met.trouble = "rejected_by_peer";
        met.reason = reason_of(*theirs);
    } else {
        stand();
    }
    co_return met;
}

NetTask<bool> PeerLink::exchange_hellos(PeerSide side, PeerHello& other) {
    if (!co_await stream_.shake_hands(side)) co_return false;
    const std::string own = encode_hello(hub_.hello());
    if (!co_await stream_.write(own)) co_return false;
    std::optional<PeerHello> hello = co_await read_hello(stream_);
    if (!hello) co_return false;
    other = std::move(*hello);
    co_return true;
}

// Nobody goes before it has read the other's, so that each learns why the other refuses it.
NetTask<std::optional<PeerVerdict>> PeerLink::exchange_verdicts(PeerVerdict ours) {
    const std::array<char, 1> said{static_cast<char>(ours)};
    if (!co_await stream_.write({said.data(), said.size()})) co_return std::nullopt;
    std::array<char, 1> heard{};
    if (!co_await stream_.read(heard)) co_return std::nullopt;
    co_return static_cast<PeerVerdict>(heard[0]);
}

PeerVerdict PeerLink::judge(const PeerHello& other, PeerSide side, NodeId expected) const {
    const PeerVerdict verdict = judge_hello(hub_.hello(), other);
    if (verdict != PeerVerdict::welcome) return verdict;
    if (side == PeerSide::dialled)
        return other.node == expected ? PeerVerdict::welcome : PeerVerdict::other_node;
    const bool may_enter = !hub_.may_enter || hub_.may_enter(other.node);
    return may_enter ? PeerVerdict::welcome : PeerVerdict::not_a_member;
}

void PeerLink::stand() {
    stands_ = true;
    ++hub_.counters.links;
    space_.resize(read_bytes);
    next_sweep_ = std::chrono::steady_clock::now() + hub_.settings.beat;
}

NetTask<std::vector<PeerFrame>> PeerLink::read() {
    std::vector<PeerFrame> frames;
    while (frames.empty()) {
        const std::size_t bytes = co_await stream_.read_some(space_);
        if (bytes == 0) break;
        hub_.counters.bytes_received += bytes;
        std::string_view came(space_.data(), bytes);
        while (std::optional<PeerFrame> frame = reader_.take(came)) {
            ++hub_.counters.frames_received;
            if (frame->kind != PeerFrameKind::beat) frames.push_back(std::move(*frame));
        }
        if (reader_.is_broken()) end("a message is damaged or too large");
    }
    co_return frames;
}

void PeerLink::write() {
    if (std::exchange(writing_, true)) return;
    boost::asio::co_spawn(hub_.executor(), write_all(shared_from_this()), LogFailure{hub_.log});
}

NetTask<void> PeerLink::write_all(std::shared_ptr<PeerLink> self) {
    while (!self->stream_.has_ended()) {
        const std::vector<PeerFrame> frames = outbox_->take();
        if (frames.empty()) break;
        co_await write_frames(frames);
    }
    writing_ = false;
}

// Many small frames cost one call to the kernel; a big payload is not copied.
NetTask<void> PeerLink::write_frames(const std::vector<PeerFrame>& frames) {
    gathered_.clear();
    for (const PeerFrame& frame : frames) {
        append_frame_header(gathered_, frame);
        if (frame.payload.size() <= small_payload_bytes_max) {
            gathered_ += frame.payload;
            continue;
        }
        if (!co_await stream_.write(gathered_, frame.payload)) co_return;
        hub_.counters.bytes_sent += gathered_.size() + frame.payload.size();
        gathered_.clear();
    }
    if (!co_await stream_.write(gathered_)) co_return;
    hub_.counters.bytes_sent += gathered_.size();
    hub_.counters.frames_sent += frames.size();
}

// Certificates were reloaded: an authority may have been removed.
void PeerLink::hold_to_authority() {
    if (!stands_ || trusts_ == hub_.tls) return;
    trusts_ = hub_.tls;
    if (!stream_.is_trusted_by(trusts_)) end("the CA of its certificate is no longer trusted");
}

void PeerLink::sweep(PeerTimePoint now) {
    hold_to_authority();
    if (now < next_sweep_) return;
    if (!stands_) return end(std::string(hello_too_late));
    next_sweep_ = now + hub_.settings.beat;
    beat();
}

// Counted in beats, not in time: after a pause of this process what the other said meanwhile is
// read first.
void PeerLink::beat() {
    const std::uint64_t received = stream_.bytes_received(), sent = stream_.bytes_sent();
    const bool heard = std::exchange(bytes_received_before_, received) != received;
    const bool moves = std::exchange(bytes_sent_before_, sent) != sent || !writing_;
    silent_beats_ = heard ? 0 : silent_beats_ + 1;
    stuck_beats_ = moves ? 0 : stuck_beats_ + 1;
    if (silent_beats_ > hub_.settings.silent_beats_max) return end("it stopped responding");
    if (stuck_beats_ > hub_.settings.silent_beats_max) return end("it stopped reading");
    if (!writing_) outbox_->say({});
}

}}  // namespace keyledger::replication
