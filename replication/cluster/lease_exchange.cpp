#include "replication/cluster/lease_exchange.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "replication/commit/old_format.hpp"

#include <boost/asio/post.hpp>
#include <spdlog/logger.h>

#include <vector>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

// Refuses a lease. An empty answer does too, for a wrong clock.
constexpr const char* refused_as_slow = "slow";

struct ReadLeaseQuestion {
    std::uint64_t nonce = 0;
    Timestamp wall{};
};

void fields(auto& io, MaybeConst<ReadLeaseQuestion> auto& question) {
    io(question.nonce, question.wall);
}

}  // namespace

LeaseExchange::LeaseExchange(asio::io_context& context, NodeId self, const LeaseSettings& settings,
                             const Tables& tables, Replica& replica, RaftCommitLog& commit_log,
                             ClockKeeper& clocks, ClockExchange& clock_exchange,
                             std::optional<PeerNetwork>& network, spdlog::logger& logger,
                             std::function<void()> heard_clock)
    : context_(context),
      self_(self),
      length_(std::chrono::duration_cast<std::chrono::milliseconds>(settings.length())),
      tables_(tables),
      replica_(replica),
      commit_log_(commit_log),
      clocks_(clocks),
      clock_exchange_(clock_exchange),
      network_(network),
      logger_(logger),
      heard_clock_(std::move(heard_clock)),
      leases_(replica, self, system_boot_clock(), system_random(), settings, lease_links()) {}

void LeaseExchange::tell_leader(const RaftStatus& status) {
    tell_applied(status);
    tell_lease_returned(status);
}

void LeaseExchange::return_lease() {
    returned_nonce_ = leases_.give_up();
    tell_lease_returned(replica_.engine().status());
}

LeaseLinks LeaseExchange::lease_links() {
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

// Tells the leader what is applied after each step that changed it. Each lease request
// repeats the message, because it may be lost.
void LeaseExchange::tell_applied(const RaftStatus& status) {
    const std::uint64_t index = replica_.applied();
    if (!network_ || status.role == RaftRole::leader || status.leader == no_node) return;
    if (index == told_applied_ && status.leader == told_to_) return;
    std::string told = encode_fields(AppliedMessage{index, tables_.applied()}, fixed_integers);
    if (!network_->say(status.leader, PeerSubject::applied, std::move(told))) return;
    told_applied_ = index;
    told_to_ = status.leader;
}

// The answer is index:u64, empty where the node's clock is off, or `refused_as_slow`.
void LeaseExchange::ask_for_lease(NodeId leader, std::uint64_t nonce) {
    // A leader that leaves the ledger in an old format decides by rules that this program lacks.
    if (!network_ || has_old_format(tables_)) return;
    told_applied_ = 0;
    clock_exchange_.tell_clocks(leader);
    std::string question =
        encode_fields(ReadLeaseQuestion{nonce, system_clock().now()}, fixed_integers);
    network_->ask(leader, PeerSubject::lease, std::move(question), length_,
                  [this, nonce](const PeerAnswer& answer) {
                      const auto* said = std::get_if<std::string>(&answer);
                      if (!said) return;
                      asio::post(context_,
                                 [this, nonce, said = *said] { take_lease_answer(nonce, said); });
                  });
}

void LeaseExchange::take_lease_answer(std::uint64_t nonce, const std::string& answer) {
    std::optional<StaleReason> refused;
    if (answer.empty()) refused = StaleReason::clock_off;
    if (answer == refused_as_slow) refused = StaleReason::too_slow;
    if (!refused && answer.size() != 8) return;
    if (refused && refused != refused_)
        logger_.warn("lease_refused reason=\"{}\"", to_text(*refused));
    if (!refused && refused_) logger_.warn("lease_granted");
    refused_ = refused;
    clocks_.refused(refused == StaleReason::clock_off);
    if (!refused) leases_.granted(nonce, load_u64(answer));
}

void LeaseExchange::take_lease_question(NodeId from, const std::string& question,
                                        std::function<void(std::string)> answered) {
    const auto asked = decode_fields<ReadLeaseQuestion>(question, fixed_integers);
    if (!asked) return answered({});
    const std::uint64_t nonce = asked->nonce;
    heard_clock_();  // the node has told its clocks just before
    const bool is_in_doubt = clock_exchange_.is_in_doubt(from);
    if (!is_in_doubt && is_clock_off(from)) return answered({});
    // A new request supersedes the node's pending ones.
    std::erase_if(lease_answers_, [from](const auto& waits) { return waits.first.first == from; });
    lease_answers_[{from, nonce}] = std::move(answered);
    leases_.measured(from, clock_exchange_.round_trip(from));
    if (!is_in_doubt) leases_.asked(from, nonce);
    if (is_slow(from)) answer_lease_question(from, nonce, refused_as_slow);
    commit_log_.put_in();
}

void LeaseExchange::grant_lease(const LeaseGrant& grant) {
    std::string granted;
    append_u64(granted, grant.index);
    answer_lease_question(grant.node, grant.nonce, std::move(granted));
}

void LeaseExchange::answer_lease_question(NodeId node, std::uint64_t nonce, std::string answer) {
    const auto found = lease_answers_.find({node, nonce});
    if (found == lease_answers_.end()) return;
    found->second(std::move(answer));
    lease_answers_.erase(found);
}

// This message needs no answer: the node's last words follow on the same link, and if it
// is lost the lease expires.
void LeaseExchange::tell_lease_returned(const RaftStatus& status) {
    if (!returned_nonce_ || !network_ || status.term == returned_in_term_) return;
    if (status.role == RaftRole::leader || status.leader == no_node) return;
    std::string told =
        encode_fields(LeaseBackMessage{status.term, *returned_nonce_}, fixed_integers);
    if (network_->say(status.leader, PeerSubject::lease_back, std::move(told)))
        returned_in_term_ = status.term;
}

// A leader whose own clock is correct checks the other nodes for skew. A skewed node would reject
// valid keys as expired, or accept expired ones.
bool LeaseExchange::is_clock_off(NodeId node) {
    const Duration ahead = clocks_.ahead(node).value_or(Duration(0));
    const bool is_judge = replica_.engine().status().role == RaftRole::leader &&
                          clocks_.verdict(self_) == ClockVerdict::good;
    const bool is_off = is_judge && std::chrono::abs(ahead) > clocks_apart_max;
    if (std::exchange(logged_[node].is_clock_off, is_off) != is_off) {
        logger_.log(is_off ? spdlog::level::warn : spdlog::level::info, "{} node={} ahead_ms={}",
                    is_off ? "clock_skew_detected" : "clock_skew_resolved",
                    static_cast<std::uint64_t>(node), ahead.count());
    }
    return is_off;
}

// Whether another node gets no lease because it, or its link, is slow. Logs each change.
bool LeaseExchange::is_slow(NodeId node) {
    const bool slow = leases_.is_slow(node) || clock_exchange_.is_in_doubt(node);
    if (std::exchange(logged_[node].is_slow, slow) != slow) {
        logger_.log(slow ? spdlog::level::warn : spdlog::level::info, "{} node={} round_trip_ms={}",
                    slow ? "node_too_slow" : "node_keeps_up", static_cast<std::uint64_t>(node),
                    clock_exchange_.round_trip(node).count());
    }
    return slow;
}

}}  // namespace keyledger::replication
