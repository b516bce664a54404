#pragma once
// Verifies a backup's events as `restore` will, so that a flaw shows when the backup is made.

#include "ledger/backup/backup_writer.hpp"

#include <chrono>

namespace keyledger { inline namespace projections {

// The bytes that this process can still get from the machine and from each of its cgroups.
// `root` has the directories proc and sys.
std::uint64_t spare_memory(const std::string& root = {});
bool has_memory_to_verify(std::uint64_t keys);

// Why a backup is unverified.
inline constexpr std::string_view verification_is_off = "verification is turned off";
inline constexpr std::string_view verification_lacks_memory = "there is too little free memory";
std::string unverified_notice(std::string_view reason);
using OnUnverified = std::function<void(std::string_view reason)>;

// `copy` outlives the check. If memory runs short, it calls `on_unverified` and reports no flaw.
BackupCheck backup_check(const BackupCopy& copy, OnUnverified on_unverified);

// A check reads the whole ledger, which costs too much for every incremental backup of a large one.
// The schedule gives checks about a twentieth of the time, and at least one a day.
class BackupCheckSchedule {
public:
    using TimePoint = std::chrono::steady_clock::time_point;

    bool is_due(TimePoint now) const { return now >= due_; }
    void note(TimePoint began, TimePoint ended, bool has_passed);
    // A check that notes its own result. The schedule outlives it.
    BackupCheck begin(const BackupCopy& copy, OnUnverified on_unverified);

private:
    TimePoint due_ = TimePoint::min();
};

}}  // namespace keyledger::projections
