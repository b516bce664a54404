#pragma once
// A disk whose calls can be made to fail.

#include <atomic>
#include <memory>
#include <mutex>
#include <set>
#include <string>

namespace rocksdb {
class Env;
}

namespace keyledger {

// What fails now, of all files' calls; while the log is open it may be changed on any thread.
struct FailingDisk {
    std::atomic<bool> writes{false}, syncs{false}, reads{false};
    // Writes to the write-ahead logs wait until this is cleared, and notified.
    std::atomic<bool> is_log_blocked{false};

    // Of the write-ahead logs: those with bytes that were never synced, and whether anything was
    // written to one while an older one was among them.
    mutable std::mutex mutex;
    mutable std::set<std::string> unsynced;
    mutable std::atomic<bool> out_of_order{false};
    mutable std::atomic<int> logs{0};  // that were begun
};

// The machine's own, but for what `disk` lets fail. Keeps `disk`.
std::shared_ptr<rocksdb::Env> failing_env(std::shared_ptr<const FailingDisk> disk);

}  // namespace keyledger
