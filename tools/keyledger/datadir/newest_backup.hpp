#pragma once
// When the cluster's newest backup was made. Every node keeps that in its data directory, so that
// it survives restarts, and the loss of the node that sent the backup.

#include "ledger/base/clock.hpp"
#include "replication/cluster/node_report.hpp"

#include <atomic>
#include <mutex>
#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

// For any thread. Reading never waits for the disk.
class NewestBackup {
public:
    explicit NewestBackup(const std::string& data);

    // Without an interval, the known one stays: a backup by hand doesn't end the schedule.
    void note(Timestamp now, std::optional<Duration> interval);
    // Takes over a newer backup that another node knows.
    void learn(const NodeReport& report, const Clock& clock);

    std::optional<Timestamp> time() const;
    Duration interval() const { return interval_; }

private:
    void save(Timestamp time, Duration interval);

    const std::string file_;
    std::mutex saving_;
    std::atomic<Timestamp> time_{Timestamp{}};  // 1970: none is known
    std::atomic<Duration> interval_{Duration{}};
};

}}  // namespace keyledger::tools
