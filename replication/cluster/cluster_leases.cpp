// How a member of a cluster asks the leader for read leases, and grants them where it leads.

#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "replication/cluster/cluster_member.hpp"

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

// index:u64 seq:u64, to who leads. Once for each step that changed it, and beside each lease that
// is asked for, since it may be lost.
void ClusterMember::tell_applied(const RaftStatus& status) {
    const std::uint64_t index = replica_.applied();
    if (!network_ || status.role == RaftRole::leader || status.leader == no_node) return;
    if (index == told_applied_ && status.leader == told_to_) return;
    std::string told;
    append_u64(told, index);
    append_u64(told, tables_.applied());
    if (!network_->say(status.leader, PeerSubject::applied, std::move(told))) return;
    told_applied_ = index;
    told_to_ = status.leader;
}

LeaseLinks ClusterMember::lease_links() {
    return {.ask = [this](NodeId leader, std::uint64_t nonce) { ask_for_lease(leader, nonce); },
            .grant = [this](const LeaseGrant& grant) { grant_lease(grant); },
            .may_grant_own = [this] { return !clocks_.is_off(); },
            .ever_members =
                [this] {
                    std::vector<NodeId> ever;
                    for (const auto& [id, node] : *tables_.nodes()) ever.push_back(NodeId{id});
                    return ever;
                }};
}

// nonce:u64 wall_clock:u64, the clock in milliseconds since 1970. The answer is index:u64, or empty
// where the node's clock is off.
void ClusterMember::ask_for_lease(NodeId leader, std::uint64_t nonce) {
    if (!network_) return;
    told_applied_ = 0;
    tell_clocks(leader);
    std::string question;
    append_u64(question, nonce);
    append_u64(question,
               static_cast<std::uint64_t>(system_clock().now().time_since_epoch().count()));
    const auto length =
        std::chrono::duration_cast<std::chrono::milliseconds>(settings_.lease.length());
    network_->ask(leader, PeerSubject::lease, std::move(question), length,
                  [this, nonce](const PeerAnswer& answer) {
                      const auto* granted = std::get_if<std::string>(&answer);
                      if (!granted || (!granted->empty() && granted->size() != 8)) return;
                      asio::post(context_, [this, nonce, granted = *granted] {
                          if (std::exchange(is_refused_, granted.empty()) != granted.empty())
                              logger_.warn(granted.empty() ? "lease_refused reason=\"clock_off\""
                                                           : "lease_granted");
                          clocks_.refused(is_refused_);
                          if (!granted.empty()) leases_.granted(nonce, load_u64(granted));
                      });
                  });
}

void ClusterMember::take_lease_question(NodeId from, const std::string& question,
                                        std::function<void(std::string)> answered) {
    if (question.size() != 16) return answered({});
    const std::uint64_t nonce = load_u64(question);
    const auto wall = static_cast<std::int64_t>(load_u64(std::string_view(question).substr(8)));
    clocks_.heard(from, Timestamp(Duration(wall)));
    // A new leader may have waited for just this.
    if (!leads()) stepped();
    if (is_clock_off(from)) return answered({});
    // Who asks anew has no use for an older answer.
    std::erase_if(lease_answers_, [from](const auto& waits) { return waits.first.first == from; });
    lease_answers_[{from, nonce}] = std::move(answered);
    leases_.asked(from, nonce);
    commit_log_.put_in();
}

void ClusterMember::grant_lease(const LeaseGrant& grant) {
    const auto found = lease_answers_.find({grant.node, grant.nonce});
    if (found == lease_answers_.end()) return;
    std::string granted;
    append_u64(granted, grant.index);
    found->second(std::move(granted));
    lease_answers_.erase(found);
}

}}  // namespace keyledger::replication
