#pragma once
// Writes the rows of uses when there are enough of them, or a minute after the last time.

#include "ledger/base/periodic_thread.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/indexes/use_tail.hpp"

#include <functional>

namespace keyledger { inline namespace replication {

// Has a thread of its own, so that neither commits nor checks wait while it sorts and writes. A
// fault is handed to `on_fault`, which must not return. All outlive it.
class UseIndexer {
public:
    UseIndexer(EventLog& log, UseTail& tail, std::function<void(const LogFault&)> on_fault);
    ~UseIndexer();
    UseIndexer(const UseIndexer&) = delete;
    UseIndexer& operator=(const UseIndexer&) = delete;

    // Before `start`: how many bytes it may write now. What it holds back is in the events, and a
    // start reads it from there. Without it, there is room for all.
    void set_room(std::function<std::uint64_t()> room) { room_ = std::move(room); }
    // Before `start`: while this says so, it writes without making commits wait for syncs.
    void set_is_disk_slow(std::function<bool()> is_slow) { is_disk_slow_ = std::move(is_slow); }

    void start();
    // Writes all that the tail has, if there is room, so that the next start finds nothing to fill
    // it with, and ends the thread.
    void stop();

private:
    PeriodicThread::Next step();

    EventLog& log_;
    UseTail& tail_;
    std::function<void(const LogFault&)> on_fault_;
    std::function<std::uint64_t()> room_ = [] { return ~std::uint64_t{0}; };

    std::chrono::steady_clock::time_point written_at_;
    std::function<bool()> is_disk_slow_ = [] { return false; };
    bool has_failed_ = false;
    PeriodicThread thread_{"uses", Pace::busy};
};

}}  // namespace keyledger::replication
