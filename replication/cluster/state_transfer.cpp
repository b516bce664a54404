#include "replication/cluster/state_transfer.hpp"

#include "ledger/base/fields.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/reply.hpp"
#include "replication/cluster/peer_events.hpp"

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds piece_deadline{10};
// So many are applied in a tenth of a second, during which this node does nothing else.
constexpr std::uint64_t events_taken_at_once = 4096;
constexpr std::chrono::minutes state_deadline{30};
// An empty answer to an offer means that it was not taken.
constexpr const char* offer_taken = "1";

// A snapshot's message, with where the state is that goes beside it.
//   index:u64 next_seq:u64 message
struct StateOffer {
    std::uint64_t index = 0, next_seq = 0;
    std::string message;
};

void fields(auto& io, MaybeConst<StateOffer> auto& offer) {
    io(offer.index, offer.next_seq);
    io.rest(offer.message);
}

std::string encode(const StateOffer& offer) {
    return encode_fields(offer, fixed_integers);
}

}  // namespace

void StateTransfer::send_state(RaftMessage message) {
    const NodeId to = message.to;
    const auto report = [this, to](bool arrived) {
        using Came = RaftEngine::SnapshotOutcome;
        (void)replica_.engine().report_snapshot(to, arrived ? Came::arrived : Came::failed);
        states_sent_ += arrived ? 1 : 0;
        commit_log_.put_in();
    };
    const auto next_seq = replica_.next_seq_at(message.snapshot_index);
    if (!next_seq) {
        // What is applied is newer than what the message speaks of: the next one is made anew.
        asio::post(context_, [report] { report(false); });
        return;
    }
    logger_.info("state_transfer_started node={} index={} events={}",
                 static_cast<std::uint64_t>(to), message.snapshot_index, *next_seq);
    const StateOffer offer{message.snapshot_index, *next_seq, std::move(message.bytes)};
    network_->ask(to, PeerSubject::raft_state, encode(offer), state_deadline,
                  [this, report](const PeerAnswer& answer) {
                      const auto* taken = std::get_if<std::string>(&answer);
                      asio::post(context_,
                                 [report, arrived = taken && !taken->empty()] { report(arrived); });
                  });
}

// All events that are missing, piece by piece into the ledger, from the one who offers them; and
// then its message. What has come stays, whatever becomes of that: the next offer goes on from
// there.
asio::awaitable<void> StateTransfer::take_state(NodeId from, std::string question,
                                                std::function<void(std::string)> answered) {
    const auto offer = decode_fields<StateOffer>(question, fixed_integers);
    if (!offer) co_return answered({});
    // The next leader offers again and again, until this one's is taken or is none any more.
    if (taking_state_) {
        offers_waiting_.push_back(std::move(answered));
        co_return;
    }
    taking_state_ = true;
    bool is_whole = true;
    while (is_whole && log_.next_seq() < offer->next_seq) {
        const std::uint64_t seq = log_.next_seq();
        const EventsWanted wanted{seq, std::min(offer->next_seq, seq + events_taken_at_once)};
        auto ask = [this, from, wanted](std::function<void(PeerAnswer)> came) {
            network_->ask(from, PeerSubject::events, encode_wanted(wanted), piece_deadline,
                          std::move(came));
        };
        const PeerAnswer came = co_await await_reply<PeerAnswer>(std::move(ask));
        const auto* piece = std::get_if<std::string>(&came);
        auto events = piece ? decode_piece(*piece) : std::nullopt;
        is_whole = events.has_value();
        if (!is_whole) break;
        auto take = [this, seq,
                     events = std::move(*events)](std::function<void(bool)> taken) mutable {
            commit_log_.take_events(seq, std::move(events), std::move(taken));
        };
        is_whole = co_await await_reply<bool>(std::move(take));
    }
    taking_state_ = false;
    for (const auto& other : std::exchange(offers_waiting_, {})) other({});
    if (!is_whole) co_return answered({});
    states_taken_ += 1;
    commit_log_.receive(offer->message);
    answered(offer_taken);
}

}}  // namespace keyledger::replication
