#include "replication/net/peer_dialer.hpp"

#include "ledger/base/log_value.hpp"
#include "replication/net/peer_address.hpp"

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using Resolver = asio::ip::basic_resolver<tcp, NetExecutor>;

bool is_loopback(const Resolver::results_type& found) {
    return std::all_of(found.begin(), found.end(),
                       [](const auto& entry) { return entry.endpoint().address().is_loopback(); });
}

}  // namespace

PeerDialer::PeerDialer(PeerHub& hub, PeerAddress peer)
    : hub_(hub),
      peer_(std::move(peer)),
      named_("node=" + std::to_string(static_cast<std::uint64_t>(peer_.node)) +
             " address=" + log_value(peer_.address)),
      outbox_(std::make_shared<PeerOutbox>(hub)),
      pause_(hub.executor()) {}

void PeerDialer::start() {
    if (ended_) return;
    hub_.look_after(*this);
    asio::co_spawn(hub_.executor(), dial_for_ever(shared_from_this()), LogFailure{hub_.log});
}

void PeerDialer::end() {
    ended_ = true;
    if (link_) link_->end("closed by this node");
    pause_.cancel();
    outbox_->close();
}

void PeerDialer::hurry() {
    const PeerTimePoint now = std::chrono::steady_clock::now();
    if (now - hurried_ < hub_.settings.redial_after_max) return;
    hurried_ = now;
    pause_.cancel();
}

std::string PeerDialer::problem() const {
    const std::lock_guard lock(mutex_);
    return problem_;
}

void PeerDialer::set_problem(std::string problem) {
    const std::lock_guard lock(mutex_);
    problem_ = std::move(problem);
}

// A link that did not last is a failure too: else two nodes with one id, of which each new link
// ends the other's, would take turns without a pause.
NetTask<void> PeerDialer::dial_for_ever(std::shared_ptr<PeerDialer> self) {
    const PeerSettings& settings = hub_.settings;
    std::chrono::milliseconds pause = settings.redial_after;
    while (!self->ended_) {
        const PeerTimePoint began = std::chrono::steady_clock::now();
        co_await dial();
        if (ended_) break;
        const auto lasted = std::chrono::steady_clock::now() - began;
        if (lasted > settings.redial_after_max) pause = settings.redial_after;
        pause_.expires_after(pause);
        co_await pause_.async_wait(as_result);
        pause = std::min(pause * 2, settings.redial_after_max);
    }
}

// Returns when the link has ended, or there was none.
NetTask<void> PeerDialer::dial() {
    link_ = std::make_shared<PeerLink>(hub_, PeerSocket(hub_.executor()), outbox_);
    const PeerStream& stream = link_->stream();
    PeerMeeting met{.node = peer_.node, .address = {}, .trouble = "peer_link_failed", .reason = {}};
    const bool is_connected = co_await connect();
    if (is_connected) {
        met = co_await link_->meet(PeerSide::dialled, peer_.node);
    } else {
        met.reason = stream.end_reason();
    }
    if (met.reason == hello_too_late) met.reason = why_too_late(is_connected);
    if (met.trouble.empty()) {
        has_met_ = true;
        hub_.end_trouble(named_);
        set_problem({});
        hub_.log.info("outbound_peer_connected {}", named_);
        outbox_->link(link_);
        co_await take_answers();
        outbox_->unlink();
        set_problem(stream.end_reason());
        hub_.log.info("outbound_peer_disconnected {} reason={}", named_,
                      log_value(stream.end_reason()));
    } else if (!ended_) {
        set_problem(met.reason);
        hub_.tell_trouble(named_, met.trouble + " " + named_ + " reason=" + log_value(met.reason));
    }
    link_.reset();
}

// A node that hangs still accepts connections, as does any program at a wrong address.
std::string PeerDialer::why_too_late(bool is_connected) const {
    if (!is_connected) return "it could not be reached in time";
    return std::string(has_met_ ? "it accepts connections, but no longer responds"
                                : hello_too_late);
}

NetTask<bool> PeerDialer::connect() {
    PeerStream& stream = link_->stream();
    const HostAndPort to = split_address(peer_.address);
    if (to.port.empty()) {
        link_->end("its address is not host:port");
        co_return false;
    }
    Resolver resolver(hub_.executor());
    error_code error;
    // An address is no question to anybody; a name is asked for anew each time.
    auto found = resolver.resolve(to.host, to.port, tcp::resolver::numeric_host, error);
    if (error)
        std::tie(error, found) = co_await resolver.async_resolve(to.host, to.port, as_result);
    if (error) link_->end(error.message());
    if (!hub_.tls && !is_loopback(found))
        link_->end("without TLS, nodes can only connect to loopback addresses");
    if (stream.has_ended()) co_return false;
    tcp::endpoint reached;
    std::tie(error, reached) = co_await asio::async_connect(stream.socket(), found, as_result);
    if (error) link_->end(error.message());
    co_return !stream.has_ended();
}

NetTask<void> PeerDialer::take_answers() {
    for (;;) {
        std::vector<PeerFrame> frames = co_await link_->read();
        if (frames.empty()) co_return;
        for (PeerFrame& frame : frames) {
            if (frame.kind != PeerFrameKind::answer) continue;
            outbox_->answer(frame.number, std::move(frame.payload));
        }
    }
}

}}  // namespace keyledger::replication
