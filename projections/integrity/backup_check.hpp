#pragma once
// Verifies a backup's events as `restore` will, so that a flaw shows when the backup is made.

#include "ledger/backup/backup_writer.hpp"

#include <chrono>

namespace keyledger { inline namespace projections {

// `copy` outlives the check.
BackupCheck backup_check(const BackupCopy& copy);

// A check reads the whole ledger, which costs too much for every incremental backup of a large one.
// The schedule gives checks about a twentieth of the time, and at least one a day.
class BackupCheckSchedule {
public:
    using TimePoint = std::chrono::steady_clock::time_point;

    bool is_due(TimePoint now) const { return now >= due_; }
    void note(TimePoint began, TimePoint ended, bool has_passed);
    // A check that notes its own result. The schedule outlives it.
    BackupCheck begin(const BackupCopy& copy);

private:
    TimePoint due_ = TimePoint::min();
};

}}  // namespace keyledger::projections
