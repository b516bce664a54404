#include "replication/cluster/cluster_member.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/values/secret.hpp"  // wipe
#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/reply.hpp"
#include "replication/async/run_on.hpp"
#include "replication/cluster/joining.hpp"
#include "replication/cluster/membership.hpp"
#include "replication/cluster/passed_command.hpp"
#include "replication/commit/old_format.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <exception>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

namespace {

using Steady = std::chrono::steady_clock;

// Between two looks at what is not told by itself: members, addresses, checkpoints.
constexpr std::uint32_t ticks_per_look = 2;
constexpr std::chrono::milliseconds asked_again_after{5};
constexpr std::chrono::seconds key_asked_again_after{1};
constexpr std::chrono::seconds handover_deadline{2};

constexpr std::chrono::seconds checkpoint_deadline{5};
// An answer that says yes: an empty one says no.
constexpr const char* yes = "1";

// An edge is a node of its own kind: who takes it over must not have all keys by that.
bool may_say(const MemberNodes& nodes, NodeId from, const Command& command) {
    // Nobody knows whether another node has deleted its files.
    const auto* finish = get_if<FinishErasure>(&command);
    if (finish && NodeId{finish->finished.node} != from) return false;
    const auto node = nodes.find(static_cast<std::uint64_t>(from));
    const bool votes = node != nodes.end() && !node->second.edge && !node->second.removed;
    return votes || !holds_alternative<CreateKey>(command);
}

constexpr std::chrono::milliseconds leader_asked_again_after{5};
constexpr std::chrono::seconds words_deadline{2};

constexpr std::chrono::seconds reported_every{1};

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
      edge_leases_(replica, tables, settings_.lease, settings_.forget_edges_after,
                   edge_lease_links()),
      clocks_(replica, NodeId{settings_.self.node}, system_clock(), system_boot_clock(),
              settings_.lease.election_timeout, settings_.jump_guard),
      clock_exchange_(NodeId{settings_.self.node}, replica, clocks_, network_, logger),
      lease_exchange_(context, NodeId{settings_.self.node}, settings_.lease, tables, replica,
                      commit_log_, clocks_, clock_exchange_, network_, logger,
                      [this] {
                          // A new leader may have waited for just this clock reading.
                          if (!leads()) stepped();
                      }),
      peers_(NodeId{settings_.self.node}, tables, replica, network_),
      states_(context, log, replica, commit_log_, network_, logger) {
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
    network_->set_entry([this](NodeId node) { return peers_.admits(node); });
    network_->set_left_behind(hooks_.left_behind);
    peers_.start(settings_.moved);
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
        lease_exchange_.role_changed();
        leads_since_ = Steady::now();
    }
    // A node that stops must know its successor, to return its lease and pass on its last checks.
    if (followed_ && status.role != RaftRole::leader && status.leader != no_node)
        std::exchange(followed_, nullptr)();
    leader_.store(static_cast<std::uint64_t>(status.leader), std::memory_order_release);
    leases_.stepped();
    edge_leases_.stepped(status);
    lease_exchange_.tell_leader(status);
    if (++ticks_ % ticks_per_look == 0) look_around();
}

void ClusterMember::look_around() {
    peers_.refresh();
    know_format();
    clock_exchange_.tick(*peers_.nodes(), tables_.ledger_time());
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
    if (format < ledger_format_oldest_written)
        logger_.warn("old_format what=\"{}\"", old_format_advice);
    if (format > settings_.format_max) hooks_.left_behind(format);
    if (network_) network_->set_ledger_format(format);
}

void ClusterMember::follow_ledger() {
    RaftEngine& engine = replica_.engine();
    const auto change =
        next_member_change(*peers_.nodes(), engine.members(), engine.status().commit);
    if (!change || engine.propose_change(*change) != RaftAnswer::done) return;
    constexpr const char* said[] = {"voter_added", "node_removed", "learner_added"};
    logger_.info("{} node={}", said[static_cast<std::size_t>(change->kind)],
                 static_cast<std::uint64_t>(change->node));
    commit_log_.put_in();
}

asio::awaitable<bool> ClusterMember::catch_up(Duration deadline) {
    auto ask = [this, deadline](const Reply<bool>& confirmed) {
        replica_.confirm(ticks_of(deadline), [confirmed](std::optional<std::uint64_t> index) {
            confirmed(index.has_value());
        });
        commit_log_.put_in();
    };
    return await_reply_from<bool>(context_.get_executor(), ask);
}

asio::awaitable<Cluster::Everywhere> ClusterMember::known_everywhere(Duration deadline,
                                                                     std::string_view workspace) {
    auto ask = [this, deadline, slug = std::string(workspace)](Reply<Everywhere> known) {
        wait_for_holders(slug, deadline, std::move(known));
    };
    return await_reply_from<Everywhere>(context_.get_executor(), std::move(ask));
}

// Nodes and light edges confirm at the same time, so waiting for one after the other costs nothing.
void ClusterMember::wait_for_holders(std::string_view workspace, Duration deadline,
                                     std::function<void(Everywhere)> known) {
    struct Wait {
        asio::steady_timer late;
        std::function<void(Everywhere)> known;  // empty once it has been called
        std::uint64_t index;
        EdgeWait edges;
        Steady::time_point since = Steady::now();
    };
    const auto wait =
        std::make_shared<Wait>(Wait{asio::steady_timer(context_, deadline), std::move(known),
                                    replica_.applied(), edge_leases_.begin_wait(workspace)});
    const auto tell = [this, wait](bool in_time) {
        if (!wait->known) return;
        wait->late.cancel();
        everywhere_times_.add(
            std::chrono::ceil<std::chrono::microseconds>(Steady::now() - wait->since));
        Everywhere everywhere{.in_time = in_time, .not_reached = {}};
        for (const Reach& reach : {leases_.reach(wait->index), edge_leases_.reach(wait->edges)}) {
            for (const NodeId node : reach.not_reached) everywhere.not_reached.push_back(node);
            if (in_time) continue;
            const auto left = reach.at_latest - system_boot_clock().now();
            everywhere.left = std::max(everywhere.left, std::chrono::ceil<Duration>(left));
        }
        std::exchange(wait->known, nullptr)(std::move(everywhere));
    };
    wait->late.async_wait([tell](const auto&) { tell(false); });
    leases_.when_everywhere(
        [this, wait, tell] { edge_leases_.when_over(wait->edges, [tell] { tell(true); }); });
}

asio::awaitable<std::optional<EdgeAnswer>> ClusterMember::hear_edge(EdgeRunId run, EdgeAsk ask) {
    auto hear = [this, run, ask](EdgeLeaseKeeper::Answered answered) {
        // Edges take their time from the answer, so a leader with a wrong clock gives none.
        if (!leads()) return answered(std::nullopt);
        edge_leases_.hear(run, ask, std::move(answered));
    };
    return await_reply_from<std::optional<EdgeAnswer>>(context_.get_executor(), hear);
}

EdgeLeaseLinks ClusterMember::edge_lease_links() {
    const auto submit = [this](Command command) {
        Submission said;
        said.command = std::move(command);
        if (leads()) hooks_.say(std::move(said), [](bool) {});
    };
    return {.step_replica = [this] { commit_log_.put_in(); }, .submit = submit};
}

asio::awaitable<Transferred> ClusterMember::transfer(NodeId to, Duration deadline) {
    auto ask = [this, to](const Reply<Transferred>& reply) { reply(begin_transfer(to)); };
    auto asking = await_reply_from<Transferred>(context_.get_executor(), ask);
    const Transferred begun = co_await std::move(asking);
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
    const BlockingWait followed;
    asio::post(context_, [this, reply = followed.reply()] {
        followed_ = reply;
        // If the successor is slow to take over, this node would time out and could win again.
        replica_.retire();
        if (begin_transfer(no_node) != Transferred::done) std::exchange(followed_, nullptr)();
    });
    followed.wait_for(handover_deadline);
}

void ClusterMember::return_lease() {
    asio::post(context_, [this] { lease_exchange_.return_lease(); });
}

// Who leads decides by its clock, and so only while that is right.
bool ClusterMember::decides(const RaftStatus& status) {
    const bool may = clocks_.stepped();
    commit_log_.hold(status.role == RaftRole::leader && !may);
    if (clocks_.is_off()) commit_log_.put_in();  // it may hand over
    return may && status.applied_own_term;
}

// What a member of a cluster hears from the others, and shows them.

// On the ledger thread.
void ClusterMember::send(RaftMessage message) {
    if (!network_) return;
    if (message.snapshot_index != 0) return states_.send_state(std::move(message));
    if (!network_->say(message.to, PeerSubject::raft, std::move(message.bytes)))
        (void)replica_.engine().report_unreachable(message.to);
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

void ClusterMember::entered(const PeerAddress& peer) {
    asio::post(context_, [this, peer] { peers_.entered(peer); });
}

void ClusterMember::left(NodeId node) {
    asio::post(context_, [this, node] { peers_.left(node); });
}

void ClusterMember::receive(NodeId from, PeerSubject subject, std::string bytes) {
    if (subject == PeerSubject::raft) {
        asio::post(context_, [this, bytes = std::move(bytes)] { commit_log_.receive(bytes); });
    } else if (subject == PeerSubject::applied) {
        const auto told = decode_fields<AppliedMessage>(bytes, fixed_integers);
        if (!told) return;
        asio::post(context_, [this, from, told] {
            known_[from].applied_seq = told->seq;
            leases_.applied(from, told->index);
        });
    } else if (subject == PeerSubject::lease_back) {
        const auto told = decode_fields<LeaseBackMessage>(bytes, fixed_integers);
        if (!told) return;
        asio::post(context_,
                   [this, from, told] { leases_.given_back(from, told->term, told->nonce); });
    } else if (subject == PeerSubject::probe) {
        network_->say(from, PeerSubject::echo, std::move(bytes));
    } else if (subject == PeerSubject::echo) {
        asio::post(context_, [this, from, echo = std::move(bytes)] {
            clock_exchange_.hear_echo(from, echo);
        });
    } else if (subject == PeerSubject::clocks) {
        asio::post(context_, [this, from, told = std::move(bytes)] {
            clock_exchange_.hear_clocks(from, told);
        });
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
                auto taking = states_.take_state(from, std::move(question), std::move(answered));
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
            // A slow disk writes fewer than come. The leader shows its newest again.
            if (checkpoints_waiting_ >= std::tuple_size_v<CheckpointsForAll>) return answered({});
            ++checkpoints_waiting_;
            asio::post(readers_,
                       [this, note = std::move(question), answered = std::move(answered)] {
                           std::string taken = hooks_.take_checkpoint(note);
                           --checkpoints_waiting_;
                           answered(std::move(taken));
                       });
            return;
        case PeerSubject::signing_key:
            asio::post(context_, [this, from, answered = std::move(answered)] {
                answered(hooks_.lacks_log_key() ? std::string() : log_key_for(from));
            });
            return;
        case PeerSubject::address:
            asio::post(context_,
                       [this, question = std::move(question)] { peers_.hear_of(question); });
            return answered(yes);
        case PeerSubject::lease:
            asio::post(context_, [this, from, question = std::move(question),
                                  answered = std::move(answered)]() mutable {
                lease_exchange_.take_lease_question(from, question, std::move(answered));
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
    for (const auto& [id, node] : *peers_.nodes()) {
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
    for (const auto& [id, node] : *peers_.nodes())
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

// What a member of a cluster has the one do that leads: clients' requests, and its own words.

// Where nobody leads, or who led does not any more, it is asked again: nothing was done then.
asio::awaitable<Passed> ClusterMember::ask_leader(std::string request, Duration deadline) {
    const auto end = Steady::now() + deadline;
    asio::steady_timer pause(co_await asio::this_coro::executor);
    for (;;) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - Steady::now());
        if (left <= std::chrono::milliseconds(0) || leads() || !is_member())
            co_return Unavailable::not_leading;
        auto asking = ask_leader_once(request, left);
        Passed passed = co_await std::move(asking);
        if (passed != Passed(Unavailable::not_leading)) co_return passed;
        pause.expires_after(leader_asked_again_after);
        co_await pause.async_wait(as_tuple);
    }
}

asio::awaitable<Passed> ClusterMember::ask_leader_once(std::string request, Duration deadline) {
    const NodeId leader{leader_.load(std::memory_order_acquire)};
    if (!network_ || leader == no_node || leader == NodeId{settings_.self.node})
        co_return Unavailable::not_leading;
    // Not when the link is there again: another node may lead by then.
    auto ask = [&](std::function<void(PeerAnswer)> answered) {
        network_->ask_now(leader, PeerSubject::request, std::move(request), deadline,
                          questions_.add(leader, std::move(answered)));
    };
    PeerAnswer came = co_await await_reply<PeerAnswer>(std::move(ask));
    if (auto* answer = std::get_if<std::string>(&came); answer && !answer->empty())
        co_return std::move(*answer);
    co_return came == PeerAnswer(PeerFailure::no_answer) ? Unavailable::outcome_unknown
                                                         : Unavailable::not_leading;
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

// Another node leads, and who led before has fallen silent: nobody waits for it any longer.
void ClusterMember::give_up_silent_leaders() {
    const NodeId leader = replica_.engine().status().leader;
    if (leader == no_node) return;
    questions_.end_where([&](NodeId asked) { return asked != leader && clocks_.is_silent(asked); });
}

// What the members of a cluster tell each other of themselves, and which disks a change must fit
// on.

// At once when the disk has another level.
void ClusterMember::report_if_due() {
    const auto now = Steady::now();
    const bool is_due = now >= reported_at_ + reported_every;
    if (!is_due && hooks_.disk().level == own_report_.disk.level) return;
    reported_at_ = now;
    own_report_ = hooks_.report();
    if (!network_) return;
    const std::string told = encode_report(own_report_);
    for (const auto& [id, node] : *peers_.nodes())
        if (!node.removed && network_->is_linked(NodeId{id}))
            network_->say(NodeId{id}, PeerSubject::report, told);
}

void ClusterMember::hear_report(NodeId from, std::string_view told) {
    if (auto report = decode_report(told)) reports_[from] = {std::move(*report), Steady::now()};
}

void ClusterMember::show_report(ClusterNode& node) const {
    const auto heard = reports_.find(node.node);
    if (heard == reports_.end()) return;
    node.report = heard->second.report;
    node.since_contact = std::chrono::duration_cast<Duration>(Steady::now() - heard->second.at);
}

// Voters can't refuse what is committed. So nothing new is created once a majority would need a
// disk that is nearly full, or if the leader's own is.
void ClusterMember::judge_disks() {
    const NodeId self{settings_.self.node};
    const DiskSpace own = hooks_.disk();
    if (std::exchange(is_disk_stalled_, own.is_stalled()) != own.is_stalled()) {
        if (is_disk_stalled_)
            logger_.error(
                "disk_stalled oldest_write_ms={} what=\"the disk doesn't finish a write, so "
                "nothing is recorded here\"",
                own.oldest_write.count());
        else
            logger_.info("disk_recovered");
    }
    const auto disk_of = [&](NodeId node) {
        if (node == self) return own;
        const auto heard = reports_.find(node);
        return heard == reports_.end() ? DiskSpace{} : heard->second.report.disk;
    };
    const std::vector<NodeId>& voters = replica_.members().voters;
    std::vector<DiskSpace> reachable;
    for (const NodeId voter : voters)
        if (voter == self || (network_ && network_->is_linked(voter)))
            reachable.push_back(disk_of(voter));
    const DiskSpace needed = fullest_needed(std::move(reachable), voters.size());
    const DiskSpace leader = disk_of(replica_.engine().status().leader);
    disk_room_ = {.own = own.level, .needed = leader.level > needed.level ? leader : needed};
}

// What a member of a cluster says of it, and of its own place there.

// Another node, as the one that leads knows it. One that has a link counts as heard of when this
// node began to lead, since its first answer takes a moment.
void ClusterMember::judge(const RaftMember& member, ClusterNode& node) {
    const auto now = Steady::now();
    const auto since = [now](Steady::time_point then) {
        return std::chrono::duration_cast<Duration>(now - then);
    };
    Known& known = known_[member.node];
    // The engine resets this flag after each election timeout, to detect nodes that fell silent.
    const bool is_new = known.active_at == Steady::time_point();
    if (member.recently_active)
        known.active_at = now;
    else if (is_new && network_ && network_->is_linked(member.node))
        known.active_at = leads_since_;
    const bool was_heard = known.active_at != Steady::time_point();
    node.silent = since(was_heard ? known.active_at : leads_since_);
    node.live = was_heard && *node.silent <= 2 * settings_.lease.election_timeout;
    if (!clock_exchange_.is_in_doubt(member.node)) node.clock_ahead = clocks_.ahead(member.node);
    if (was_heard)
        node.since_contact = std::min(*node.silent, node.since_contact.value_or(*node.silent));
    if (!known.applied_seq) return;
    const bool is_behind = *known.applied_seq < tables_.applied();
    if (!is_behind || known.behind_since == Steady::time_point()) known.behind_since = now;
    node.applied_seq = known.applied_seq;
    // Who is not heard of may have lost what it showed.
    node.lag =
        node.live ? since(known.behind_since) : std::max(since(known.behind_since), *node.silent);
}

// What this node knows of its own place, where `status` has its members.
Standing ClusterMember::standing(const ClusterStatus& status) const {
    const NodeId leader = replica_.engine().status().leader;
    const bool leads_raft = leader == status.self;
    const auto was_refused = [&](StaleReason why) {
        return !leads_raft && lease_exchange_.refusal() == why;
    };
    const bool is_in_doubt = clock_exchange_.is_in_doubt(status.self);
    const bool is_far = clock_exchange_.round_trip(leader) > settings_.lease.slow_after;
    Standing standing{
        .is_member = status.is_member,
        .is_silent = replica_.is_silent(),
        .votes = false,
        .is_clock_off = (clocks_.is_off() && !is_in_doubt) || was_refused(StaleReason::clock_off),
        .knows_leader = leader != no_node,
        .reaches_leader = leads_raft,
        .is_slow = is_in_doubt || is_far || was_refused(StaleReason::too_slow),
        .has_old_format = !leads_raft && has_old_format(tables_)};
    for (const ClusterNode& node : status.nodes) {
        if (node.node == leader && node.is_linked) standing.reaches_leader = true;
        if (node.role == NodeRole::learner) continue;
        ++standing.voters;
        standing.voters_reached += node.is_linked ? 1 : 0;
        standing.votes = standing.votes || node.node == status.self;
    }
    return standing;
}

// A link outlasts a broken network by seconds, so it doesn't count while its node is silent.
bool ClusterMember::hears_leader_or_majority(const ClusterStatus& status) const {
    const NodeId leader = replica_.engine().status().leader;
    std::size_t heard = 0;
    for (const ClusterNode& node : status.nodes) {
        if (node.role == NodeRole::learner || !node.is_linked) continue;
        if (node.node != status.self && clocks_.is_silent(node.node)) continue;
        if (node.node == leader) return true;
        ++heard;
    }
    return 2 * heard > status.voters;
}

void ClusterMember::publish_status() {
    const RaftStatus raft = replica_.engine().status();
    const auto formats = tables_.formats();
    ClusterStatus status{.cluster_id = settings_.cluster_id,
                         .self = NodeId{settings_.self.node},
                         .leader = raft.leader,
                         .term = raft.term,
                         .format = formats->agreed,
                         .states_sent = states_.sent(),
                         .states_taken = states_.taken(),
                         .stranger = {},
                         .nodes = {}};
    const std::vector<RaftMember> members = replica_.engine().members();
    // A node that no longer stands for election, or never did, would keep naming its last leader.
    const bool votes = std::ranges::any_of(members, [&](const RaftMember& member) {
        return member.node == status.self && !member.is_learner;
    });
    const bool hears_leader = Cluster::is_current();
    const bool turned_away = network_ && network_->is_turned_away();
    if (!hears_leader && (!votes || turned_away)) status.leader = no_node;
    // Whoever was elected just now, or by a clock that is off, decides nothing.
    if (raft.leader == status.self && !leads()) status.leader = no_node;
    status.is_member = hears_leader || !turned_away;
    for (const RaftMember& member : members) status.nodes.push_back(seen_node(member, status));
    if (auto stranger = network_ ? network_->stranger() : std::nullopt)
        status.stranger =
            ClusterStatus::Stranger{.node = stranger->node, .peer = std::move(stranger->address)};
    const Standing now = standing(status);
    status.voters = now.voters;
    status.voters_reached = now.voters_reached;
    if (!hears_leader) status.stale = stale_reason(now);
    is_member_ = status.is_member;
    is_out_of_touch_ = !status.is_member || !hears_leader_or_majority(status);
    tell_staleness(status);
    const std::scoped_lock lock(status_mutex_);
    if (status_.is_member && !status.is_member)
        logger_.error(
            "removed_from_cluster what=\"this node was removed from its cluster: to rejoin, stop "
            "it, move its data directory away and start with --join\"");
    status_ = std::move(status);
}

ClusterNode ClusterMember::seen_node(const RaftMember& member, const ClusterStatus& status) {
    ClusterNode node;
    node.node = member.node;
    node.format = tables_.formats()->of(static_cast<std::uint64_t>(member.node));
    const MemberNodes* nodes = peers_.nodes();
    const auto id = static_cast<std::uint64_t>(member.node);
    const MemberNode* named = nodes && nodes->contains(id) ? &nodes->at(id) : nullptr;
    if (named) {
        node.api = named->api;
        node.peer = named->peer;
        node.edge = named->edge;
    }
    node.role = member.is_learner              ? NodeRole::learner
                : member.node == status.leader ? NodeRole::leader
                                               : NodeRole::follower;
    if (member.node == status.self) {
        node.live = node.is_linked = true;
        node.applied_seq = tables_.applied();
        node.lag = node.silent = node.since_contact = Duration::zero();
        node.report = own_report_;
        return node;
    }
    show_report(node);
    if (network_) {
        node.is_linked = network_->is_linked(member.node);
        node.link_problem = network_->problem_with(member.node);
        // `--peer-at` may say another address than the ledger.
        if (named && !node.link_problem.empty())
            if (const std::string& dialled = peers_.address_of(member.node, *named);
                dialled != node.peer)
                node.link_problem += " (tried at " + dialled + ")";
    }
    if (leads()) judge(member, node);
    return node;
}

// Once it has lasted: each start and each election begins with a moment without a lease.
void ClusterMember::tell_staleness(const ClusterStatus& status) {
    const auto now = Steady::now();
    if (std::exchange(stale_, status.stale) != status.stale) stale_since_ = now;
    if (stale_ == told_stale_) return;
    if (!stale_) {
        logger_.info("checks_answered_again");
    } else if (now - stale_since_ < 2 * settings_.lease.length()) {
        return;
    } else {
        logger_.warn("checks_refused reason={} voters={} voters_reached={}", to_text(*stale_),
                     status.voters, status.voters_reached);
    }
    told_stale_ = stale_;
}

ClusterStatus ClusterMember::status() const {
    const std::scoped_lock lock(status_mutex_);
    return status_;
}

}}  // namespace keyledger::replication
