// What a member of a cluster hears from the others, and shows them.

#include "ledger/base/bytes.hpp"
#include "ledger/values/secret.hpp"  // wipe
#include "replication/cluster/cluster_member.hpp"
#include "replication/cluster/joining.hpp"
#include "replication/cluster/passed_command.hpp"
#include "replication/net/called_back.hpp"
#include "replication/net/ledger_coroutines.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstddef>
#include <exception>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds piece_deadline{10};
// So many are applied in a tenth of a second, during which this node does nothing else.
constexpr std::uint64_t events_taken_at_once = 4096;
constexpr std::chrono::minutes state_deadline{30};
constexpr std::chrono::seconds checkpoint_deadline{5};
// An answer that says yes: an empty one says no.
constexpr const char* yes = "1";

// A snapshot's message, with where the state is that goes beside it.
//   index:u64 next_seq:u64 message
struct StateOffer {
    std::uint64_t index = 0, next_seq = 0;
    std::string message;
};

std::string encode(const StateOffer& offer) {
    std::string bytes;
    append_u64(bytes, offer.index);
    append_u64(bytes, offer.next_seq);
    return bytes + offer.message;
}

std::optional<StateOffer> decode_offer(std::string_view bytes) {
    if (bytes.size() < 16) return {};
    return StateOffer{.index = load_u64(bytes),
                      .next_seq = load_u64(bytes.substr(8)),
                      .message = std::string(bytes.substr(16))};
}

// An edge is a node of its own kind: who takes it over must not have all keys by that.
bool may_say(const MemberNodes& nodes, NodeId from, const Command& command) {
    // Nobody knows whether another node has deleted its files.
    const auto* finish = std::get_if<FinishErasure>(&command);
    if (finish && NodeId{finish->finished.node} != from) return false;
    const auto node = nodes.find(static_cast<std::uint64_t>(from));
    const bool votes = node != nodes.end() && !node->second.edge && !node->second.removed;
    return votes || !std::holds_alternative<CreateKey>(command);
}

}  // namespace

// On the ledger thread.
void ClusterMember::send(RaftMessage message) {
    if (!network_) return;
    if (message.snapshot_index != 0) return send_state(std::move(message));
    if (!network_->say(message.to, PeerSubject::raft, std::move(message.bytes)))
        (void)replica_.engine().report_unreachable(message.to);
}

void ClusterMember::send_state(RaftMessage message) {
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
asio::awaitable<void> ClusterMember::take_state(NodeId from, std::string question,
                                                std::function<void(std::string)> answered) {
    const auto offer = decode_offer(question);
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
        const PeerAnswer came = co_await called_back<PeerAnswer>(std::move(ask));
        const auto* piece = std::get_if<std::string>(&came);
        auto events = piece ? decode_piece(*piece) : std::nullopt;
        is_whole = events.has_value();
        if (!is_whole) break;
        auto take = [this, seq,
                     events = std::move(*events)](std::function<void(bool)> taken) mutable {
            commit_log_.take_events(seq, std::move(events), std::move(taken));
        };
        is_whole = co_await called_back<bool>(std::move(take));
    }
    taking_state_ = false;
    for (const auto& other : std::exchange(offers_waiting_, {})) other({});
    if (!is_whole) co_return answered({});
    states_taken_ += 1;
    commit_log_.receive(offer->message);
    answered(yes);
}

// Nothing for one that is no member, or that must have a key which this node has not: it asks
// another.
std::string ClusterMember::log_key_for(NodeId node) const {
    const auto nodes = tables_.nodes();
    const auto known = nodes->find(static_cast<std::uint64_t>(node));
    if (known == nodes->end() || known->second.removed) return {};
    return hooks_.log_key(known->second);
}

// Where a node that has all events may go on from; nothing where log_key_for has none.
std::string ClusterMember::base_for(NodeId node) const {
    std::string log_key = log_key_for(node);
    if (log_key.empty()) return {};
    return encode(JoinBase{.place = replica_.place(),
                           .next_seq = log_.next_seq(),
                           .log_key = std::move(log_key),
                           .checkpoint = hooks_.checkpoint()});
}

void ClusterMember::receive(NodeId from, PeerSubject subject, std::string bytes) {
    if (subject == PeerSubject::raft) {
        asio::post(context_, [this, bytes = std::move(bytes)] { commit_log_.receive(bytes); });
    } else if (subject == PeerSubject::applied && bytes.size() == 16) {
        asio::post(context_,
                   [this, from, index = load_u64(bytes), seq = load_u64(bytes.substr(8))] {
                       known_[from].applied_seq = seq;
                       leases_.applied(from, index);
                   });
    } else if (subject == PeerSubject::clocks) {
        asio::post(context_, [this, from, told = std::move(bytes)] { hear_clocks(from, told); });
    } else if (subject == PeerSubject::report) {
        asio::post(context_, [this, from, told = std::move(bytes)] { hear_report(from, told); });
    }
}

void ClusterMember::answer(NodeId from, PeerSubject subject, std::string question,
                           std::function<void(std::string)> answered) {
    switch (subject) {
        case PeerSubject::raft_state:
            asio::post(context_, [this, from, question = std::move(question),
                                  answered = std::move(answered)]() mutable {
                auto taking = take_state(from, std::move(question), std::move(answered));
                asio::co_spawn(context_, std::move(taking), rethrow);
            });
            return;
        case PeerSubject::events:
            asio::post(readers_,
                       [this, wanted = decode_wanted(question), answered = std::move(answered)] {
                           answered(wanted ? read_piece(log_, *wanted) : std::string());
                       });
            return;
        case PeerSubject::base:
            asio::post(context_,
                       [this, from, answered = std::move(answered)] { answered(base_for(from)); });
            return;
        case PeerSubject::request:
            if (!leads()) return answered({});
            return hooks_.answer(std::move(question), std::move(answered));
        case PeerSubject::commands: {
            auto said = leads() ? decode_passed(question) : std::nullopt;
            if (!said || !may_say(*tables_.nodes(), from, said->command)) return answered({});
            return hooks_.say(std::move(*said), [answered = std::move(answered)](bool in_ledger) {
                answered(in_ledger ? yes : "");
            });
        }
        case PeerSubject::checkpoint:
            asio::post(readers_,
                       [this, note = std::move(question), answered = std::move(answered)] {
                           answered(hooks_.take_checkpoint(note));
                       });
            return;
        case PeerSubject::signing_key:
            asio::post(context_, [this, from, answered = std::move(answered)] {
                answered(hooks_.lacks_log_key() ? std::string() : log_key_for(from));
            });
            return;
        case PeerSubject::address:
            asio::post(context_, [this, question = std::move(question)] { hear_of(question); });
            return answered(yes);
        case PeerSubject::lease:
            asio::post(context_, [this, from, question = std::move(question),
                                  answered = std::move(answered)]() mutable {
                take_lease_question(from, question, std::move(answered));
            });
            return;
        default:
            answered({});
    }
}

// Each checkpoint to each node, until it has taken it: once as it was signed, and again with the
// cosignatures that have come by then.
void ClusterMember::show_checkpoints() {
    if (!network_) return;
    const CheckpointsForAll all = hooks_.checkpoints();
    for (const auto& [id, node] : *seen_nodes_) {
        const NodeId to{id};
        if (node.removed || id == settings_.self.node || !network_->is_linked(to)) continue;
        const auto& shown = known_[to].shown;
        for (std::size_t which = 0; which < all.size(); ++which) {
            const std::string& note = all[which];
            const bool is_new =
                std::find(all.begin(), all.begin() + which, note) == all.begin() + which &&
                std::ranges::find(shown, note, &ShownCheckpoint::note) == shown.end();
            if (is_new && !note.empty() && !shown[which].is_on_its_way) show(to, which, note);
        }
    }
}

void ClusterMember::show(NodeId node, std::size_t which, const std::string& checkpoint) {
    known_[node].shown[which].is_on_its_way = true;
    network_->ask(node, PeerSubject::checkpoint, checkpoint, checkpoint_deadline,
                  [this, node, which, checkpoint](const PeerAnswer& answer) {
                      const auto* said = std::get_if<std::string>(&answer);
                      const bool taken = said && !said->empty();
                      if (taken)
                          asio::post(readers_, [this, node, cosigned = *said] {
                              hooks_.take_cosigned(node, cosigned);
                          });
                      asio::post(context_, [this, node, which, checkpoint, taken] {
                          ShownCheckpoint& shown = known_[node].shown[which];
                          shown.is_on_its_way = false;
                          if (taken) shown.note = checkpoint;
                      });
                  });
}

// Of those that vote one after the other, until one has it.
void ClusterMember::ask_for_log_key() {
    std::vector<NodeId> voters;
    for (const auto& [id, node] : *seen_nodes_)
        if (!node.removed && !node.edge && network_->is_linked(NodeId{id}))
            voters.push_back(NodeId{id});
    if (voters.empty()) return;
    asking_for_key_ = true;
    key_asked_for_ = std::chrono::steady_clock::now();
    network_->ask(voters[asked_for_key_++ % voters.size()], PeerSubject::signing_key, {},
                  checkpoint_deadline, [this](const PeerAnswer& answer) {
                      const auto* keys = std::get_if<std::string>(&answer);
                      asio::post(readers_, [this, keys = keys ? *keys : std::string()]() mutable {
                          if (!keys.empty()) hooks_.take_log_key(keys);
                          wipe(keys);
                          asio::post(context_, [this] { asking_for_key_ = false; });
                      });
                  });
}

}}  // namespace keyledger::replication
