#pragma once
// Tells the ledger of runs that began or ended without it, or that a restore has made it forget.
//
// It takes them in order, before the current run starts: it records a run's start, waits for its
// reports, and records its stop. So only a run that crashed gets a UsageGap, from its last report
// to the beginning of the next run.

#include "http/edge/run_notes.hpp"
#include "http/edge/usage_reporter.hpp"
#include "replication/edges/lease_messages.hpp"

#include <functional>
#include <string>

namespace keyledger { inline namespace http {

struct RegistrarHooks {
    // The run is noted on disk, so the ledger will learn of its checks even after a crash.
    std::function<void()> noted{};
    // The run may ask for its first lease.
    std::function<void()> done{};
    // How long that may wait for earlier reports. Later ones still count, but inside a gap.
    std::function<Duration()> patience{};
    std::function<std::string()> version{};
    // Whether an earlier run may be recorded as stopped, after which no erasure waits for it.
    std::function<bool()> may_stop_cleanly = [] { return true; };
};

// Lives on the upstream thread, and uses the disk on the reporter's thread.
class RunRegistrar {
public:
    RunRegistrar(Upstream& upstream, UsageReporter& reporter, const EdgeIdentity& identity,
                 const Clock& clock, spdlog::logger& logger);

    // Call it after the reporter's. `is_early`: the run may answer before the ledger knows it.
    void start(bool is_early, RegistrarHooks hooks);
    // Nothing is sent before this call.
    void proceed();
    // The ledger has the run, and had not ended it at `seq`.
    void recorded(std::uint64_t seq);
    boost::asio::awaitable<void> stop();

    // Call these once the reporter has stopped, and once the ledger has recorded a clean stop.
    boost::asio::awaitable<void> note_stop();
    void forget() const { remove_run_note(identity_.directory, identity_.boot); }

private:
    using Steady = std::chrono::steady_clock;

    boost::asio::awaitable<void> run(bool is_early);
    boost::asio::awaitable<void> settle(RunNote note);
    boost::asio::awaitable<bool> tell(RunNote note, bool is_stop);
    boost::asio::awaitable<bool> write(RunNote note);
    boost::asio::awaitable<void> sleep(Duration length);
    Timestamp began() const;

    Upstream& upstream_;
    UsageReporter& reporter_;
    const EdgeIdentity& identity_;
    const Clock& clock_;
    spdlog::logger& logger_;
    RegistrarHooks hooks_;

    RunNote own_;
    Steady::time_point began_{}, answered_since_ = Steady::time_point::max();
    UpstreamCancel cancel_;
    boost::asio::steady_timer pause_, ended_;
    bool is_running_ = false, may_proceed_ = false, is_noted_ = false, is_failing_ = false;
};

}}  // namespace keyledger::http
