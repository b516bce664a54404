#pragma once
// Watches the disk of a running node, and keeps its reserve.

#include "ledger/base/periodic_thread.hpp"
#include "replication/disk/disk_guard.hpp"
#include "replication/disk/disk_trend.hpp"
#include "replication/disk/ledger_disk.hpp"

#include <spdlog/fwd.h>

#include <chrono>
#include <functional>
#include <mutex>
#include <optional>

namespace keyledger { inline namespace replication {

// `disk` and `logger` outlive it.
class DiskWatch {
public:
    DiskWatch(LedgerDisk& disk, DiskLimits limits, spdlog::logger& logger);
    ~DiskWatch();
    DiskWatch(const DiskWatch&) = delete;
    DiskWatch& operator=(const DiskWatch&) = delete;

    // Before the ledger is opened, which may need the room: deletes the reserve if the disk is
    // nearly full, or if it has another size than the limits say.
    void prepare();
    // Looks from now on, on a thread of its own. `seen` is called there after each look.
    void start(std::function<void(const DiskSpace& space)> seen);
    void stop();

    // Any thread.
    DiskSpace space() const;
    // How long the free space lasts, as far as is known (disk_trend.hpp). Any thread.
    std::optional<std::chrono::seconds> full_in() const;

    // One look; for tests, where no thread runs.
    void look(std::chrono::steady_clock::time_point now);

private:
    enum class MayMake : bool { no, yes };
    void look(std::chrono::steady_clock::time_point now, MayMake may_make);
    void make_reserve(std::chrono::steady_clock::time_point now);
    void log_level(const DiskSpace& space);

    LedgerDisk& disk_;
    const DiskLimits limits_;
    spdlog::logger& logger_;
    DiskGuard guard_;
    DiskLevel logged_ = DiskLevel::ok;
    std::chrono::steady_clock::time_point make_again_at_{};  // after it has failed
    std::function<void(const DiskSpace&)> seen_;

    mutable std::mutex mutex_;  // guards the next two
    DiskSpace space_;
    DiskTrend trend_;
    PeriodicThread thread_{"disk space", Pace::prompt};
};

}}  // namespace keyledger::replication
