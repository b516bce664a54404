#include "http/edge/light_edge.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <limits>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

LightEdge::LightEdge(EdgeProcess& process, EdgeIdentity identity, std::size_t http_threads)
    : process_(process),
      identity_(std::move(identity)),
      upstream_(process.executor, process.settings.urls, process.preferred_server,
                process.credentials, identity_),
      uses_(http_threads, process.settings.detail),
      feed_(upstream_, tables_, process.keys, process.clock, process.logger),
      lease_(upstream_, identity_, process.clock, process.logger, lease_hooks()),
      reporter_(upstream_, uses_, identity_, process.clock, system_random(), process.logger,
                process.settings.reports),
      limits_(upstream_, tables_, identity_, process.clock, process.logger,
              [this] { return lease_.running_edges(); }),
      checker_(tables_, nullptr, uses_, limits_.purses(), process.clock, http_threads, &limits_),
      trust_(process.settings.trust),
      data_(checker_, trust_, authenticator_, limits_, old_hashes_, http_threads) {
    old_hashes_.peppers = process.settings.peppers;
}

void LightEdge::announce(std::atomic<bool>& fact) const {
    fact = true;
    process_.on_change();
}

void LightEdge::ask_for_reload() {
    announce(standing_.must_reload);
    first_lease_.stop();  // requests that wait for it would hold up the next run
}

LeaseHooks LightEdge::lease_hooks() {
    LeaseHooks hooks;
    hooks.keys = [this] { return process_.keys.verifiers(process_.clock.now()); };
    hooks.held = [this] {
        limits_.start();  // it needs the number of edges, which comes with the lease
        announce(standing_.had_lease);
        first_lease_.stop();
    };
    hooks.moved_to = [this](std::size_t server) { feed_.move_to(server); };
    hooks.run_ended = [this](const std::string&) { ask_for_reload(); };
    hooks.is_foreign = [this](const FeedHead& head) {
        return feed_.compare(head) == HeadStanding::foreign;
    };
    return hooks;
}

void LightEdge::load() {
    FeedHooks hooks;
    hooks.loaded = [this] { announce(standing_.is_loaded); };
    hooks.reached = [this](const FeedHead& head) { lease_.reached(head); };
    hooks.failed = [this](const std::string&, FeedFailure kind) {
        if (kind == FeedFailure::other) return;
        standing_.refusal = kind;
        ++standing_.refusals;
        process_.on_change();
    };
    hooks.mismatch = [this] {
        standing_.has_mismatch = true;
        ++process_.mismatches;
        lease_.give_up();
    };
    hooks.must_reload = [this] { ask_for_reload(); };
    feed_.start(std::move(hooks));
}

void LightEdge::begin() {
    reporter_.start();
    lease_.start(feed_.group());
}

// The feed goes on until the lease is returned, so that no revocation waits for this edge.
asio::awaitable<void> LightEdge::stop() {
    co_await rehasher_.stop();
    co_await limits_.stop();
    const bool has_reported_all = co_await reporter_.stop();
    co_await lease_.stop(has_reported_all);
    co_await feed_.stop();
}

// A change of runs takes a few round trips, and a late answer is better than a 503.
asio::awaitable<void> LightEdge::wait_for_first_lease() {
    co_await first_lease_.wait(std::numeric_limits<std::uint64_t>::max(), std::chrono::seconds(2));
}

asio::awaitable<bool> LightEdge::catch_up() {
    return asio::co_spawn(process_.executor, lease_.catch_up(std::chrono::seconds(1)),
                          asio::use_awaitable);
}

}}  // namespace keyledger::http
