// What a member of a cluster has the one do that leads: clients' requests, and its own words.

#include "ledger/base/random.hpp"
#include "replication/cluster/cluster_member.hpp"
#include "replication/cluster/passed_command.hpp"
#include "replication/net/called_back.hpp"
#include "replication/net/ledger_coroutines.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

using Steady = std::chrono::steady_clock;

constexpr std::chrono::milliseconds leader_asked_again_after{5};
constexpr std::chrono::seconds words_deadline{2};

}  // namespace

// Where nobody leads, or who led does not any more, it is asked again: nothing was done then.
asio::awaitable<Passed> ClusterMember::ask_leader(std::string request, Duration deadline) {
    const auto end = Steady::now() + deadline;
    asio::steady_timer pause(co_await asio::this_coro::executor);
    for (;;) {
        const NodeId leader{leader_.load(std::memory_order_acquire)};
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - Steady::now());
        if (left <= std::chrono::milliseconds(0) || leads() || !is_member())
            co_return Unavailable::not_leading;
        if (network_ && leader != no_node && leader != NodeId{settings_.self.node}) {
            // Not when the link is there again: another node may lead by then.
            auto ask = [&](std::function<void(PeerAnswer)> answered) {
                network_->ask_now(leader, PeerSubject::request, request, left,
                                  questions_.add(leader, std::move(answered)));
            };
            PeerAnswer came = co_await called_back<PeerAnswer>(std::move(ask));
            if (auto* answer = std::get_if<std::string>(&came); answer && !answer->empty())
                co_return std::move(*answer);
            if (came == PeerAnswer(PeerFailure::no_answer)) co_return Unavailable::outcome_unknown;
        }
        pause.expires_after(leader_asked_again_after);
        co_await pause.async_wait(as_tuple);
    }
}

void ClusterMember::tell_leader(const Submission& said, std::function<void(bool)> told) {
    const NodeId leader{leader_.load(std::memory_order_acquire)};
    if (!network_ || leader == no_node || leader == NodeId{settings_.self.node}) {
        asio::post(context_, [told = std::move(told)] { told(false); });
        return;
    }
    auto answered = [this, told = std::move(told)](const PeerAnswer& answer) {
        const auto* taken = std::get_if<std::string>(&answer);
        asio::post(context_, [told, in_ledger = taken && !taken->empty()] { told(in_ledger); });
    };
    network_->ask(leader, PeerSubject::commands, encode_passed(said, system_random()),
                  words_deadline, questions_.add(leader, std::move(answered)));
}

// Another node leads, and who led before has fallen silent: nobody waits for it any longer. A node
// of an older program, which does not say that it is there, is waited for until its link ends.
void ClusterMember::give_up_silent_leaders() {
    const NodeId leader = replica_.engine().status().leader;
    if (leader == no_node) return;
    questions_.end_where([&](NodeId asked) { return asked != leader && clocks_.is_silent(asked); });
}

}}  // namespace keyledger::replication
