#pragma once
// Runs a NoticeFinder, an UnusedKeyFinder and a PlanKeeper on one thread while this node leads.

#include "ledger/base/clock.hpp"
#include "ledger/base/periodic_thread.hpp"
#include "ledger/log/read_watch.hpp"
#include "replication/cluster/cluster.hpp"
#include "replication/notices/notice_finder.hpp"
#include "replication/notices/plan_keeper.hpp"
#include "replication/notices/unused_key_finder.hpp"
#include "replication/sequencer/sequencer.hpp"

#include <functional>
#include <optional>
#include <string>

namespace keyledger { inline namespace replication {

// Starts at once, and stops when it is destroyed: before the sequencer stops. All outlive it.
// `on_fault` must not return.
class NoticeRaiser {
public:
    NoticeRaiser(const Tables& tables, const History& history, Sequencer& sequencer,
                 const Clock& clock, const Cluster& cluster, spdlog::logger& logger,
                 std::function<void(const LogFault&)> on_fault);
    ~NoticeRaiser();
    NoticeRaiser(const NoticeRaiser&) = delete;
    NoticeRaiser& operator=(const NoticeRaiser&) = delete;

private:
    PeriodicThread::Next step();
    void begin_to_lead();
    bool commit(Command command);
    UnusedKeyFinder::Hooks unused_key_hooks();
    RecordedUntil recorded_until(const std::string& workspace) const;

    std::optional<ReadWatch> reads_;  // since the finders were created
    const Tables& tables_;
    const History& history_;
    Sequencer& sequencer_;
    const Clock& clock_;
    const Cluster& cluster_;
    spdlog::logger& logger_;
    const std::function<void(const LogFault&)> on_fault_;

    std::optional<NoticeFinder> notices_;  // while this node leads
    std::optional<UnusedKeyFinder> unused_;
    std::optional<PlanKeeper> plans_;
    std::uint64_t term_ = 0;
    PeriodicThread thread_{"notices", Pace::patient};
};

}}  // namespace keyledger::replication
