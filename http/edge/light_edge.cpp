#include "http/edge/light_edge.hpp"

#include "replication/async/ledger_coroutines.hpp"
#include "replication/async/run_on.hpp"

#include <boost/asio/steady_timer.hpp>

#include <limits>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

// A shared volume that hangs must not keep a run from starting or stopping.
constexpr std::chrono::seconds feed_copy_patience{10};

LightEdge::LightEdge(EdgeProcess& process, EdgeIdentity identity, std::size_t http_threads)
    : process_(process),
      identity_(std::move(identity)),
      upstream_(process.executor, process.settings.urls, process.preferred_server,
                process.credentials, identity_),
      uses_(http_threads, process.settings.detail),
      feed_(upstream_, tables_, process.keys, process.clock, process.logger),
      lease_(upstream_, identity_, process.clock, process.logger, lease_hooks()),
      balances_(upstream_, tables_, uses_.overdrafts(), identity_.directory, process.clock,
                process.logger),
      reporter_(upstream_, uses_, identity_, process.clock, system_random(), process.logger,
                process.settings.reports, &balances_),
      limits_(upstream_, tables_, identity_, process.clock, process.logger, lease_),
      checker_(tables_, nullptr, uses_, limits_.purses(), process.clock, http_threads, &limits_),
      trust_(process.settings.trust),
      data_(checker_, trust_, authenticator_, checks_, old_hashes_, http_threads) {
    old_hashes_.peppers = process.settings.peppers;
}

void LightEdge::announce(std::atomic<bool>& fact) const {
    fact = true;
    process_.on_change();
}

void LightEdge::admit() {
    if (standing_.is_admitted || is_stopping_) return;
    limits_.start();  // it needs the number of edges, which comes with the leader's answer
    announce(standing_.is_admitted);
    first_lease_.stop();
}

// If the group changes again before the first lease, the run will never get one. It then answers as
// a stale edge, as the run before it did, and with newer keys: voters catch up before a snapshot.
void LightEdge::admit_if_superseded() {
    if (is_superseded_ && is_recorded_) admit();
}

LeaseHooks LightEdge::lease_hooks() {
    LeaseHooks hooks;
    hooks.keys = [this] { return process_.keys.verifiers(process_.clock.now()); };
    hooks.receipt_key = [this](std::string_view key) { data_.receipt_keys().take(key); };
    hooks.confirmable = [this] { return keeper_.confirmable(); };
    hooks.found_leader = [this] { announce(standing_.may_begin); };
    hooks.recorded = [this] {
        is_recorded_ = true;
        registrar_.recorded(seq());
        admit_if_superseded();
    };
    hooks.held = [this] {
        admit();
        announce(standing_.had_lease);
    };
    hooks.moved_to = [this](std::size_t server) { feed_.move_to(server); };
    hooks.recorded_until = [this] {
        return std::min(
            {reporter_.recorded_until(), keeper_.clean_until(), process_.feed_copy.clean_until()});
    };
    hooks.spools_addresses = [this] {
        return process_.settings.detail == UsageDetail::each || has_spooled_reports(identity_);
    };
    hooks.keeps_feed_copy = [this] { return process_.feed_copy.may_hold_personal_values(); };
    hooks.settings = [this] { return process_.settings.recorded; };
    hooks.keeps_restrictions = [this] { return tables_.is_restricted(); };
    hooks.run_ended = [this](const std::string&) {
        announce(standing_.must_reload);
        first_lease_.stop();  // requests that wait for it would hold up the next run
    };
    hooks.is_foreign = [this](const FeedHead& head) {
        return feed_.compare(head) == HeadStanding::foreign;
    };
    return hooks;
}

// `seq` is how far the previous run was before the snapshot. It may have overtaken this one since.
void LightEdge::keep_restrictions(LightEdge* previous, std::uint64_t seq) {
    RestrictionKeeper& keeper = process_.restrictions;
    if (!previous)
        keeper.keep_from_saved_feed(tables_, feed_.head());
    else if (previous->feed_.reader().met_other_history() ||
             lacks_changes(tables_, previous->tables_, seq))
        keeper.keep(tables_, previous->tables_);
    keeper.enforce(tables_);
}

void LightEdge::load(LightEdge* previous) {
    const bool replaces_run = previous != nullptr;
    const std::uint64_t previous_seq = previous ? previous->feed_.head().seq : 0;
    FeedHooks hooks = feed_hooks(replaces_run);
    const auto loaded = [this, replaces_run] {
        if (replaces_run)
            lease_.find_leader(feed_.group());
        else
            announce(standing_.may_begin);
    };
    hooks.loaded = [this, loaded, previous, previous_seq] {
        keep_restrictions(previous, previous_seq);
        lease_.assume_fresh_at(feed_.requested_at());
        balances_.start(loaded);
    };
    keeper_.expect_snapshot();
    feed_.start(std::move(hooks));
}

Result<void, LogFault> LightEdge::load_saved(const std::string& file) {
    TRY(keeper_.restore(file));
    process_.restrictions.enforce(tables_);
    balances_.load_saved();
    balances_.start({});
    feed_.start(feed_hooks(false));
    return {};
}

FeedHooks LightEdge::feed_hooks(bool replaces_run) {
    FeedHooks hooks;
    hooks.reached = [this](const FeedHead& head) {
        lease_.reached(head);
        if (!tables_.is_history_accepted()) return;
        process_.restrictions.release();
        announce(standing_.must_reload);
    };
    hooks.failed = [this](const std::string&, FeedFailure kind) {
        if (kind == FeedFailure::other) return;
        standing_.refusal = kind;
        ++standing_.refusals;
        if (kind != FeedFailure::other_ledger) standing_.met_voter = true;
        // A voter that lags may not know a new token yet, so every server gets its turn.
        if (kind == FeedFailure::refused_token && feed_.reader().is_loaded() &&
            ++token_refusals_ > process_.settings.urls.size())
            standing_.is_shut_out = true;
        process_.on_change();
    };
    hooks.mismatch = [this] {
        standing_.has_mismatch = true;
        ++process_.mismatches;
        lease_.give_up();
        keeper_.discard();
    };
    hooks.must_reload = [this, replaces_run] {
        is_superseded_ = replaces_run;
        admit_if_superseded();
        announce(standing_.must_reload);
    };
    return hooks;
}

void LightEdge::begin(bool expects_lease) {
    balances_.begin();
    reporter_.start();
    checks_.resume(identity_.directory);
    constexpr std::chrono::milliseconds lease_expected_within{1500};
    if (expects_lease)
        awaits_lease_until_ = std::chrono::steady_clock::now() + lease_expected_within;
    RegistrarHooks hooks;
    hooks.noted = [this] {
        is_noted_ = true;
        tend();
    };
    hooks.done = [this] { lease_.start(feed_.group()); };
    hooks.patience = [this] { return patience_for_reports(); };
    hooks.version = [this] { return lease_.version(); };
    hooks.may_stop_cleanly = [this] { return !process_.feed_copy.is_stuck(); };
    registrar_.start(longest_stale_for(tables_) > Duration::zero(), std::move(hooks));
    // A run's start says whether erasures wait for the copy.
    keeper_.start([this] {
        process_.feed_copy.begin_cleaning();
        awaits_copy_until_ = std::chrono::steady_clock::now() + feed_copy_patience;
        tend();
    });
}

void LightEdge::tend() {
    const auto now = std::chrono::steady_clock::now();
    if (is_noted_ && now >= awaits_lease_until_) admit();
    if (awaits_copy_until_ && (!process_.feed_copy.is_cleaning() || now >= *awaits_copy_until_)) {
        awaits_copy_until_.reset();
        registrar_.proceed();
    }
    if (lease_.is_current()) {
        token_refusals_ = 0;
        standing_.is_shut_out = false;
    }
    process_.restrictions.store();
    process_.feed_copy.set_unwanted(lease_.is_current() &&
                                    longest_stale_for(tables_) == Duration::zero());
}

bool LightEdge::is_within_stale_for() const {
    const std::optional<Duration> age = lease_.age(lease_.read_lease());
    return standing_.may_check() && age && *age < longest_stale_for(tables_);
}

std::optional<Duration> LightEdge::stale_time_left() const {
    Duration shortest = Duration::max();
    const ReadGuard reading = tables_.read();
    for (const WorkspaceEntry& workspace : tables_.workspaces()) {
        const Duration allowance = stale_allowance(workspace.state.load()->document);
        if (workspace.slug != system_slug && allowance > Duration::zero())
            shortest = std::min(shortest, allowance);
    }
    if (shortest == Duration::max()) return std::nullopt;
    return shortest - std::min(shortest, lease_.age(lease_.read_lease()).value_or(shortest));
}

// Narrow gaps are worth a late lease, but not if some workspace is refused meanwhile.
Duration LightEdge::patience_for_reports() const {
    constexpr std::chrono::seconds brief{2}, ample{40};
    if (!is_noted_) return Duration::zero();
    std::optional<Duration> soon = lease_.age(lease_.read_lease());
    if (soon) *soon += 2 * brief;
    const ReadGuard reading = tables_.read();
    for (const WorkspaceEntry& workspace : tables_.workspaces())
        if (workspace.slug != system_slug && !serves_stale(workspace.state.load()->document, soon))
            return brief;
    return ample;
}

// Until the cleaning has succeeded, the copy counts as stuck.
asio::awaitable<void> LightEdge::clean_feed_copy() {
    FeedCopy& copy = process_.feed_copy;
    if (!copy.may_hold_personal_values()) co_return;
    copy.begin_cleaning();
    const auto end = std::chrono::steady_clock::now() + feed_copy_patience;
    asio::steady_timer pause(process_.executor);
    while (copy.is_cleaning() && std::chrono::steady_clock::now() < end) {
        pause.expires_after(std::chrono::milliseconds(5));
        co_await pause.async_wait(as_tuple);
    }
}

// The feed goes on until the lease is returned, so that no revocation waits for this edge.
asio::awaitable<void> LightEdge::stop(bool has_successor) {
    is_stopping_ = true;
    const auto is_cut_off = [this] {
        return !lease_.is_current() && longest_stale_for(tables_) > Duration::zero();
    };
    // Checks are waiting for the successor, which will end this run as it ends those on the disk.
    const bool hands_over = has_successor && is_cut_off();
    co_await registrar_.stop();
    co_await rehasher_.stop();
    co_await checks_.stop();
    co_await limits_.stop();
    const bool has_reported_all = co_await reporter_.stop(!hands_over);
    co_await registrar_.note_stop();
    co_await balances_.stop();
    if (has_reported_all && !hands_over) co_await clean_feed_copy();
    const bool is_clean = has_reported_all && !process_.feed_copy.is_stuck();
    std::optional<LeaseStep> step = is_clean ? LeaseStep::stop : LeaseStep::abandon;
    if (hands_over || (is_cut_off() && !is_clean)) step.reset();
    const bool has_ended = co_await lease_.stop(step);
    if (has_ended && is_clean) {
        registrar_.forget();
        // No erasure waits for an edge that has stopped cleanly.
        if (keeper_.has_personal_values() && !has_successor) keeper_.discard();
    }
    co_await keeper_.stop();
    co_await feed_.stop();
}

// A change of runs takes a few round trips, and a late answer is better than a 503.
asio::awaitable<void> LightEdge::wait_for_first_lease() {
    // With `staleFor` the run is sure to answer, once the previous one has stopped.
    const std::chrono::seconds patience(longest_stale_for(tables_) > Duration::zero() ? 15 : 2);
    co_await first_lease_.wait(std::numeric_limits<std::uint64_t>::max(), patience);
}

asio::awaitable<bool> LightEdge::catch_up() {
    return run_on(process_.executor, lease_.catch_up(std::chrono::seconds(1)));
}

}}  // namespace keyledger::http
