#include "replication/cluster/cluster_member.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/thread_pace.hpp"
#include "replication/cluster/membership.hpp"
#include "replication/net/called_back.hpp"
#include "replication/net/ledger_coroutines.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

using Steady = std::chrono::steady_clock;

// Between two looks at what is not told by itself: members, addresses, checkpoints.
constexpr std::uint32_t ticks_per_look = 2;
constexpr std::chrono::milliseconds asked_again_after{5};
constexpr std::chrono::seconds key_asked_again_after{1};
constexpr std::chrono::seconds handover_deadline{2};

}  // namespace

ClusterMember::ClusterMember(asio::io_context& context, EventLog& log, const Tables& tables,
                             Replica& replica, MemberSettings settings, spdlog::logger& logger,
                             std::function<void(const LogFault&)> on_fault)
    : context_(context),
      log_(log),
      tables_(tables),
      replica_(replica),
      settings_(std::move(settings)),
      logger_(logger),
      on_fault_(std::move(on_fault)),
      commit_log_(
          context, log, replica, [this](RaftMessage message) { send(std::move(message)); },
          on_fault_),
      leases_(replica, NodeId{settings_.self.node}, system_boot_clock(), system_random(),
              settings_.lease, lease_links()),
      clocks_(replica, NodeId{settings_.self.node}, system_clock(), system_boot_clock(),
              settings_.lease.election_timeout) {
    PeerReceiver& receiver = *this;
    asio::post(readers_, [] { begin_thread("readers", Pace::patient); });
    if (settings_.peers) network_.emplace(*settings_.peers, receiver, logger);
}

ClusterMember::~ClusterMember() = default;

std::string ClusterMember::start(MemberHooks hooks) {
    hooks_ = std::move(hooks);
    know_format();
    own_report_ = hooks_.report();
    judge_disks();
    stepped();
    publish_status();
    commit_log_.start([this] { stepped(); });
    if (!network_) return {};
    network_->set_entry([this](NodeId node) {
        const auto nodes = tables_.nodes();
        const auto known = nodes->find(static_cast<std::uint64_t>(node));
        // Who is not known yet may be one that this node has not heard of: its certificate counts.
        if (known == nodes->end() || !known->second.removed) return true;
        const std::scoped_lock lock(status_mutex_);
        return leaving_.contains(node);
    });
    network_->set_left_behind(hooks_.left_behind);
    know_moved();
    know_peers();
    return network_->start();
}

void ClusterMember::stop() {
    if (network_) network_->stop();
    readers_.join();
}

std::string ClusterMember::reload_certificates() {
    return network_ ? network_->reload_certificates() : std::string();
}

std::vector<CertificateInUse> ClusterMember::certificates() const {
    return network_ ? network_->certificates() : std::vector<CertificateInUse>();
}

std::uint32_t ClusterMember::ticks_of(Duration time) const {
    return static_cast<std::uint32_t>(time / RaftCommitLog::tick) + 1;
}

// After each step and tick, so that what others see of this node is never older than a tick.
void ClusterMember::stepped() {
    const RaftStatus status = replica_.engine().status();
    const bool leads = decides(status);
    if (leads != leads_.exchange(leads, std::memory_order_acq_rel)) {
        logger_.info("{} term={}", leads ? "leading" : "following", status.term);
        known_.clear();
        leads_since_ = Steady::now();
        if (!leads && followed_) std::exchange(followed_, nullptr)();
    }
    leader_.store(static_cast<std::uint64_t>(status.leader), std::memory_order_release);
    leases_.stepped();
    tell_applied(status);
    if (++ticks_ % ticks_per_look == 0) look_around();
}

void ClusterMember::look_around() {
    if (tables_.nodes() != seen_nodes_ || !leaving_.empty()) know_peers();
    know_format();
    tell_clocks_if_due();
    tell_own_clock();
    tell_if_ledger_is_ahead();
    give_up_silent_leaders();
    judge_disks();
    report_if_due();
    if (leads()) {
        follow_ledger();
        show_checkpoints();
    }
    // Who can't keep the key that it gets asks again, though not all the time.
    if (network_ && !asking_for_key_ && Steady::now() >= key_asked_for_ + key_asked_again_after &&
        hooks_.lacks_log_key())
        ask_for_log_key();
    publish_status();
}

// All nodes had said that they read it; one may have been started with an older program since.
void ClusterMember::know_format() {
    const std::uint32_t format = tables_.formats()->agreed;
    if (std::exchange(seen_format_, format) == format) return;
    logger_.info("ledger_format_agreed format={}", format);
    if (format > settings_.format_max) hooks_.left_behind(format);
    if (network_) network_->set_ledger_format(format);
}

void ClusterMember::follow_ledger() {
    RaftEngine& engine = replica_.engine();
    const auto change = next_member_change(*seen_nodes_, engine.members(), engine.status().commit);
    if (!change || engine.propose_change(*change) != RaftAnswer::done) return;
    constexpr const char* said[] = {"voter_added", "node_removed", "learner_added"};
    logger_.info("{} node={}", said[static_cast<std::size_t>(change->kind)],
                 static_cast<std::uint64_t>(change->node));
    commit_log_.put_in();
}

asio::awaitable<bool> ClusterMember::catch_up(Duration deadline) {
    auto ask = [this, deadline](std::function<void(bool)> confirmed) {
        asio::post(context_, [this, deadline, confirmed = std::move(confirmed)] {
            replica_.confirm(ticks_of(deadline), [confirmed](std::optional<std::uint64_t> index) {
                confirmed(index.has_value());
            });
            commit_log_.put_in();
        });
    };
    return called_back<bool>(std::move(ask));
}

asio::awaitable<Cluster::Everywhere> ClusterMember::known_everywhere(Duration deadline) {
    // Shared with the timer, which may come first.
    const auto told = std::make_shared<bool>(false);
    asio::steady_timer late(context_, deadline);
    auto ask = [this, told, &late](std::function<void(Everywhere)> known) {
        asio::post(context_, [this, told, &late, known = std::move(known)] {
            const auto tell = [told, known](Everywhere everywhere) {
                if (!std::exchange(*told, true)) known(std::move(everywhere));
            };
            late.async_wait([this, tell, index = replica_.applied()](const auto&) {
                const Reach reach = leases_.reach(index);
                const auto left = reach.at_latest - system_boot_clock().now();
                tell({.in_time = false,
                      .not_reached = reach.not_reached,
                      .left = std::max(Duration(0), std::chrono::ceil<Duration>(left))});
            });
            leases_.when_everywhere([tell](std::vector<NodeId> not_reached) {
                tell({.in_time = true, .not_reached = std::move(not_reached)});
            });
        });
    };
    Everywhere everywhere = co_await called_back<Everywhere>(std::move(ask));
    co_return everywhere;
}

asio::awaitable<Transferred> ClusterMember::transfer(NodeId to, Duration deadline) {
    auto ask = [this, to](std::function<void(Transferred)> begun) {
        asio::post(context_, [this, to, begun = std::move(begun)] { begun(begin_transfer(to)); });
    };
    const Transferred begun = co_await called_back<Transferred>(std::move(ask));
    if (begun != Transferred::done) co_return begun;
    const auto end = Steady::now() + deadline;
    asio::steady_timer pause(co_await asio::this_coro::executor);
    // Who has asked is shown the status: it must say who leads now.
    const auto follows = [this] {
        const ClusterStatus now = status();
        return !leads() && now.leader != no_node && now.leader != now.self;
    };
    while (!follows() && Steady::now() < end) {
        pause.expires_after(asked_again_after);
        co_await pause.async_wait(as_tuple);
    }
    co_return leads() ? Transferred::too_late : Transferred::done;
}

// To whoever is caught up most, if nobody is named.
Transferred ClusterMember::begin_transfer(NodeId to) {
    if (replica_.engine().status().role != RaftRole::leader) return Transferred::not_leading;
    const ClockVerdict clock = clocks_.verdict(to);
    if (to != no_node && (clock == ClockVerdict::ahead || clock == ClockVerdict::behind))
        return Transferred::clock_off;
    const NodeId next = to == no_node ? replica_.heir() : to;
    switch (replica_.engine().transfer(next)) {
        case RaftAnswer::done:
            commit_log_.put_in();
            return Transferred::done;
        case RaftAnswer::refused:
            return Transferred::unknown_node;
        default:
            return Transferred::too_late;
    }
}

void ClusterMember::hand_over() {
    if (!network_ || !leads()) return;
    // Shared: the other may take over after this has given up waiting.
    const auto followed = std::make_shared<std::promise<void>>();
    asio::post(context_, [this, followed] {
        followed_ = [followed] { followed->set_value(); };
        if (begin_transfer(no_node) != Transferred::done) std::exchange(followed_, nullptr)();
    });
    followed->get_future().wait_for(handover_deadline);
}

}}  // namespace keyledger::replication
