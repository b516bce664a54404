#include "replication/leases/lease_keeper.hpp"

#include "replication/raft/raft_commit_log.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {

LeaseKeeper::LeaseKeeper(Replica& replica, NodeId self, const BootClock& clock, Random& random,
                         const LeaseSettings& settings, LeaseLinks links)
    : replica_(replica),
      self_(self),
      clock_(clock),
      settings_(settings),
      links_(std::move(links)),
      held_(clock, random, settings),
      book_(self, settings) {}

// The tables show what was applied: that comes first, then the members as of it, then what is said.
void LeaseKeeper::stepped() {
    const RaftStatus status = replica_.engine().status();
    if (replica_.members() != members_) {
        members_ = replica_.members();
        book_.know(members_, clock_.now());
    }
    follow_role(status);
    book_.applied(self_, replica_.applied(), clock_.now());
    held_.applied(replica_.applied());
    ask_if_due(status);
    if (book_.leads()) begin_round();
    answer();
}

void LeaseKeeper::follow_role(const RaftStatus& status) {
    const bool leads = status.role == RaftRole::leader;
    if (leads && !book_.leads()) book_.lead(links_.ever_members(), clock_.now());
    if (!leads && book_.leads()) book_.follow();
    const bool is_alone = members_.voters == std::vector{self_};
    if (is_alone && replica_.is_silent())
        held_.expire();
    else if (is_alone && leads && status.applied_own_term)
        held_.hold_alone();
    else
        held_.hold_no_longer_alone();
}

// A node that has just joined lacks what was committed while it started. It couldn't use a lease
// before it has applied that, but revocations would already wait for it.
bool LeaseKeeper::is_catching_up() {
    if (asked_ != no_node || std::ranges::count(members_.voters, self_) > 0) return false;
    if (!std::exchange(catch_up_began_, true)) {
        constexpr std::chrono::seconds patience{5};
        replica_.confirm(static_cast<std::uint32_t>(patience / RaftCommitLog::tick),
                         [this](std::optional<std::uint64_t>) { catch_up_ended_ = true; });
    }
    return !catch_up_ended_;
}

void LeaseKeeper::ask_if_due(const RaftStatus& status) {
    if (held_.is_given_up() || replica_.is_silent()) return;
    if (status.leader == no_node || members_.voters == std::vector{self_}) return;
    if (status.leader == asked_ && clock_.now() < held_.next_ask()) return;
    if (is_catching_up()) return;
    asked_ = status.leader;
    const std::uint64_t nonce = held_.ask();
    if (asked_ != self_)
        links_.ask(asked_, nonce);
    else if (links_.may_grant_own())
        asked(self_, nonce);
}

void LeaseKeeper::asked(NodeId node, std::uint64_t nonce) {
    if (book_.ask(node, nonce, clock_.now())) begin_round();
}

// For all that have asked by then. It ends with an answer or, within an election timeout, without.
//
// The leader answers a change only after it has applied it, so its own lease needs no more than
// that. Other nodes need the commit index: one may have reported more than the leader has applied,
// and have lost it in a crash since.
void LeaseKeeper::begin_round() {
    const auto round = book_.begin_round();
    if (!round) return;
    const auto ticks = static_cast<std::uint32_t>(settings_.election_timeout / RaftCommitLog::tick);
    replica_.confirm_lead(ticks, [this, round = *round](std::optional<std::uint64_t> index) {
        if (!index) return book_.lose(round);
        for (const LeaseGrant& grant : book_.confirm(round, *index)) {
            if (grant.node == self_)
                held_.granted(grant.nonce, std::min(grant.index, replica_.applied()));
            else
                links_.grant(grant);
        }
    });
}

// Since a message of an older term was sent, the node may have started again and got a lease from
// another leader.
void LeaseKeeper::given_back(NodeId node, std::uint64_t term, std::uint64_t nonce) {
    const RaftStatus status = replica_.engine().status();
    if (term != status.term) return;
    // This message may come before the step that follows the election.
    follow_role(status);
    book_.give_back(node, nonce);
    answer();
}

void LeaseKeeper::applied(NodeId node, std::uint64_t index) {
    book_.applied(node, index, clock_.now());
    answer();
}

void LeaseKeeper::when_everywhere(std::function<void()> known) {
    const std::uint64_t index = replica_.applied();
    const BootTime now = clock_.now();
    book_.awaited(now);
    // Thousands of creations may be waiting, and a new one changes nothing for them.
    const BootTime at_latest = book_.reach(index, now).at_latest;
    if (index <= book_.everywhere_through(now) || at_latest <= now) return known();
    waiting_.push_back({index, at_latest, std::move(known)});
}

// What was promised by `at_latest` holds even where this node leads no more.
void LeaseKeeper::answer() {
    if (waiting_.empty()) return;
    const BootTime now = clock_.now();
    const std::uint64_t everywhere = book_.everywhere_through(now);
    std::vector<Waiting> rest, known;
    for (Waiting& one : waiting_)
        (one.index <= everywhere || one.at_latest <= now ? known : rest).push_back(std::move(one));
    waiting_ = std::move(rest);
    for (Waiting& one : known) one.known();
}

}}  // namespace keyledger::replication
