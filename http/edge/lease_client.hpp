#pragma once
// Starts and ends one run of a light edge, keeps its read lease, and confirms each change.

#include "http/edge/edge_identity.hpp"
#include "http/edge/upstream.hpp"
#include "replication/edges/edge_clock.hpp"
#include "replication/edges/edge_lease.hpp"
#include "replication/edges/lease_messages.hpp"

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <spdlog/fwd.h>

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

// The client calls these on the upstream thread. The first two and `is_foreign` are required.
struct LeaseHooks {
    // The log keys that may sign a lease now.
    std::function<std::vector<VerifierKey>()> keys{};
    // Asks FeedKeeper::confirmable.
    std::function<FeedHead()> confirmable{};
    // The leader has answered `find_leader`.
    std::function<void()> found_leader{};
    // The ledger has recorded the run's start.
    std::function<void()> recorded{};
    // The edge holds its first lease.
    std::function<void()> held{};
    // This run will get no more leases: the edge must load its tables again and start a new one.
    std::function<void(const std::string& why)> run_ended{};
    // A request has failed, or was refused. The client keeps trying.
    std::function<void(const std::string& problem)> failed{};
    // Asks FeedFollower::compare.
    EdgeLease::IsForeign is_foreign;
    // One server fell silent, and this one answers in its place; see UpstreamCancel::server.
    std::function<void(std::size_t server)> moved_to{};
    // Asks UsageReporter::recorded_until.
    std::function<Timestamp()> recorded_until{};
    // Whether erasures must wait for the reports of this run.
    std::function<bool()> spools_addresses{};
    // Whether they must wait for the copy of the feed that earlier runs wrote.
    std::function<bool()> keeps_feed_copy{};
    std::function<bool()> keeps_restrictions{};
    std::function<std::vector<NodeSetting>()> settings{};
    // Takes the key for receipts that came with a lease.
    std::function<void(std::string_view)> receipt_key{};
};

// Lives on the upstream thread. Any thread may call the members from `read_lease` on.
class LeaseClient final : public ReadLeaseHolder {
public:
    LeaseClient(Upstream& upstream, const EdgeIdentity& identity, EdgeClock& clock,
                spdlog::logger& logger, LeaseHooks hooks);

    // The tables show the feed up to this head. The first call comes before `start`.
    void reached(const FeedHead& head);
    // LeaseHooks::confirmable has moved on.
    void confirm() { tell_news(); }
    void assume_fresh_at(BootTime time) { lease_.assume_fresh_at(time); }
    // The text for EdgeStarted.
    std::string version() const;
    // Asks until a leader answers. It records nothing, so the edge's previous run goes on.
    void find_leader(const EdgeGroupId& group);
    void start(const EdgeGroupId& group);
    // Returns the lease and ends the run with `stop` or `abandon`, or leaves that to the next run.
    // Resumes with true if the leader has confirmed it.
    boost::asio::awaitable<bool> stop(std::optional<LeaseStep> step);
    // Ends the lease for the rest of the run, because the tables can't be trusted.
    void give_up() { lease_.give_up(); }
    // Resumes with true once the tables show all that was committed before the call.
    boost::asio::awaitable<bool> catch_up(Duration deadline);
    // Zero until the leader has answered.
    Duration round_trip() const;
    // Zero until the leader has answered.
    Duration lease_length() const { return lease_length_; }
    // See newest_token_header. Empty until a leader has sent it.
    const std::string& newest_token() const { return newest_token_; }
    // The edge has no lease, and no leader has answered its last renewals.
    bool is_cut_off() const {
        return !is_current() && Steady::now() - answered_at_ > 3 * renewed_after_;
    }

    ReadLease read_lease() const override { return lease_.read_lease(); }
    bool is_current(ReadLease lease) const override { return lease_.is_current(lease); }
    using ReadLeaseHolder::is_current;
    std::optional<Duration> age(ReadLease lease) const override { return lease_.age(lease); }
    bool is_overdue(ReadLease lease) const override { return lease_.is_overdue(lease); }
    std::uint64_t ledger_seq() const { return lease_.ledger_seq(); }
    Duration feed_lag() const { return lease_.lag(); }
    // Until the leader has told the number, this is the largest possible one.
    std::uint64_t running_edges() const { return running_edges_; }
    bool is_slow() const { return is_slow_; }

private:
    using Steady = std::chrono::steady_clock;
    struct Call {
        LeaseStep step = LeaseStep::renew;
        Steady::time_point sent_at = Steady::now();
        UpstreamCancel cancel{};
    };

    void spawn(boost::asio::awaitable<void> task);
    boost::asio::awaitable<void> wait_for_news(Steady::time_point until);
    void tell_news();

    boost::asio::awaitable<void> look_for_leader();
    boost::asio::awaitable<void> run();
    void renew();
    Steady::time_point next_extra_call(LeaseStep step) const;
    void send(LeaseStep step, const EdgeLease::Asked& asked);
    bool is_urgent(LeaseStep step) const;
    LeaseRequest request_for(LeaseStep step) const;
    boost::asio::awaitable<void> exchange(std::list<Call>::iterator call, EdgeLease::Asked asked);
    boost::asio::awaitable<void> state_settings();
    std::optional<LeaseReply> reply_in(const HttpAnswer& answer, const LeaseRequest& request);
    void take(const EdgeLease::Asked& asked, const EdgeAnswer& answer);
    void measure(EdgeClock::Uptime asked_at, const LeaseReply& reply);
    void fail(const std::string& problem);
    void end_run(const std::string& why);
    void notice_lease();

    Upstream& upstream_;
    const EdgeIdentity& identity_;
    EdgeClock& clock_;
    spdlog::logger& logger_;
    const LeaseHooks hooks_;
    EdgeLease lease_;
    EdgeGroupId group_{};

    std::list<Call> calls_;  // in flight, oldest first
    std::list<boost::asio::steady_timer> sleepers_;
    UpstreamCancel settings_call_;
    bool has_sent_settings_ = false;
    std::size_t tasks_ = 0;
    Duration lease_length_{};
    Steady::duration renewed_after_ = LeaseSettings{}.renewed_after();
    Steady::time_point renewed_at_{}, unanswered_since_ = Steady::time_point::max();
    Steady::time_point answered_at_{};
    std::deque<Duration> round_trips_;
    std::string newest_token_;
    std::uint64_t confirmed_seq_ = 0;  // the newest that was sent
    std::uint64_t wanted_ask_ = 0;     // `catch_up` waits for the answer to this one
    std::uint64_t urgent_ask_ = 0;     // the newest that the leader answers at once
    std::string problem_;              // the last one that was logged
    bool is_recorded_ = false, has_ended_ = false, has_held_ = false, was_current_ = false;
    bool is_started_ = false, is_clock_off_ = false, has_left_server_ = false;
    std::atomic<std::uint64_t> running_edges_ = running_edges_max;
    std::atomic<bool> is_slow_ = false;
};

}}  // namespace keyledger::http
