#pragma once
// One run of a light edge: its tables, the check path, and the parts that talk to the voters.

#include "http/edge/edge_checks.hpp"
#include "http/edge/edge_limits.hpp"
#include "http/edge/edge_rehasher.hpp"
#include "http/edge/feed_copy.hpp"
#include "http/edge/feed_follower.hpp"
#include "http/edge/feed_keeper.hpp"
#include "http/edge/lease_client.hpp"
#include "http/edge/restriction_keeper.hpp"
#include "http/edge/run_registrar.hpp"
#include "http/edge/upstream_client.hpp"
#include "http/edge/usage_reporter.hpp"
#include "http/hashes/hash_search.hpp"
#include "http/verify/data_plane.hpp"
#include "replication/commit/applied_signal.hpp"
#include "replication/edges/edge_clock.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <vector>

namespace keyledger { inline namespace http {

struct EdgeSettings {
    std::vector<ServerUrl> urls{};
    TrustSettings trust{};
    UsageDetail detail{};
    ReportSettings reports{};
    std::vector<Pepper> peppers{};
    std::vector<NodeSetting> recorded{};
    std::size_t queue_max = 0;
};

// What outlasts the runs of one process.
struct EdgeProcess {
    EdgeSettings settings;
    boost::asio::any_io_executor executor;  // of the upstream thread
    spdlog::logger& logger;
    std::function<void()> on_change;  // of a run's EdgeStanding
    UpstreamKeys keys;
    FeedCopy& feed_copy;
    std::size_t preferred_server = 0;  // so that a reload avoids the server that caused it
    SharedValue<UpstreamCredentials> credentials = SharedValue<UpstreamCredentials>();
    EdgeClock clock{system_clock()};
    std::atomic<std::uint64_t> mismatches{0};
    RestrictionKeeper restrictions{logger};
};

// The upstream thread writes it, and any thread may read it.
struct EdgeStanding {
    // The tables are loaded. If another run is answering, a leader has also been found: without
    // one, this run could not start in its place.
    std::atomic<bool> may_begin{false};
    std::atomic<bool> had_lease{false};
    // The ledger knows the run, or will learn of it from the disk, and so would declare the loss
    // of its checks after a crash.
    std::atomic<bool> is_admitted{false};
    std::atomic<bool> has_mismatch{false};
    std::atomic<bool> must_reload{false};
    // How often the token or the verifier key was wrong, and which of them it was last.
    std::atomic<std::size_t> refusals{0};
    std::atomic<FeedFailure> refusal{FeedFailure::other};
    std::atomic<bool> met_voter{false};  // its own ledger was among those that refused it
    // The voters are there, but refuse its token, as after its group was deleted. No revocation can
    // reach it any more, and that is no outage for `onStale` to bridge.
    std::atomic<bool> is_shut_out{false};

    bool may_check() const { return is_admitted && !has_mismatch && !is_shut_out; }
};

class LightEdge {
public:
    LightEdge(EdgeProcess& process, EdgeIdentity identity, std::size_t http_threads);

    // These run on the upstream thread. Call begin() once `may_begin` is set and the
    // previous run has stopped, and stop() after the last check.
    // `previous` is the run that answers meanwhile, if any.
    void load(LightEdge* previous);
    // Takes the place of load(). After a fault, destroy the run.
    Result<void, LogFault> load_saved(const std::string& file);
    // With `staleFor`, a run that doesn't expect a lease soon answers at once, as a stale edge.
    void begin(bool expects_lease);
    // Call it regularly after begin().
    void tend();
    boost::asio::awaitable<void> stop(bool has_successor);

    // These two run on HTTP threads, and wait for a short time at most.
    boost::asio::awaitable<void> wait_for_first_lease();
    boost::asio::awaitable<bool> catch_up();

    // The tables show all that concerns the group, up to this event.
    std::uint64_t seq() const { return std::max(tables_.applied(), lease_.ledger_seq()); }
    // Whether some workspace is answered within its `staleFor`.
    bool is_within_stale_for() const;
    // Until the shortest `staleFor` ends. Nothing if no workspace has one.
    std::optional<Duration> stale_time_left() const;
    std::uint64_t slow_hashes() const { return old_hashes_.pool.hashes_computed(); }
    std::size_t waiting_checks() const { return checks_.check_budget().waiting(); }
    std::uint64_t unreported_checks() const { return reporter_.unreported_checks(); }
    const EdgeStanding& standing() const { return standing_; }
    const Tables& tables() const { return tables_; }
    const FeedFollower& feed() const { return feed_; }
    const FeedKeeper& keeper() const { return keeper_; }
    const LeaseClient& lease() const { return lease_; }
    const Checker& checker() const { return checker_; }
    const CallerTrust& trust() const { return trust_; }
    const Authenticator& authenticator() const { return authenticator_; }
    DataPlane& data() { return data_; }
    Upstream& upstream() { return upstream_; }

private:
    boost::asio::awaitable<void> clean_feed_copy();
    LeaseHooks lease_hooks();
    FeedHooks feed_hooks(bool replaces_run);
    Duration patience_for_reports() const;
    void keep_restrictions(LightEdge* previous, std::uint64_t seq);
    void admit();
    void admit_if_superseded();
    void announce(std::atomic<bool>& fact) const;

    EdgeProcess& process_;
    const EdgeIdentity identity_;
    EdgeStanding standing_;
    bool is_recorded_ = false, is_superseded_ = false, is_stopping_ = false;
    bool is_noted_ = false;
    std::size_t token_refusals_ = 0;  // since it last had a lease
    std::chrono::steady_clock::time_point awaits_lease_until_{};
    std::optional<std::chrono::steady_clock::time_point> awaits_copy_until_;
    UpstreamClient upstream_;
    Tables tables_;
    AppliedSignal first_lease_{tables_};  // stopped once that lease has come, or never will
    UseBatcher uses_;
    FeedFollower feed_;
    LeaseClient lease_;
    BalanceFollower balances_;
    UsageReporter reporter_;
    FeedKeeper keeper_{{upstream_, tables_, feed_, lease_, balances_, process_.clock,
                        process_.credentials, process_.logger},
                       identity_.directory};
    RunRegistrar registrar_{upstream_, reporter_, identity_, process_.clock, process_.logger};
    EdgeLimits limits_;
    EdgeChecks checks_{upstream_,
                       tables_,
                       limits_,
                       lease_,
                       reporter_,
                       process_.clock,
                       process_.settings.queue_max,
                       process_.logger};
    const Checker checker_;
    const CallerTrust trust_;
    const LogKeys no_keys_{std::make_shared<const HeldKeys>()};  // so no portal session is valid
    const PortalSessions portals_{checker_, no_keys_};
    const Authenticator authenticator_{checker_, trust_, checks_, portals_};
    EdgeRehasher rehasher_{upstream_, tables_};
    OldHashes old_hashes_{tables_, rehasher_};
    DataPlane data_;
};

}}  // namespace keyledger::http
