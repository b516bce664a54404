#pragma once
// The bodies of POST /v1/backups and POST /v1/backups:confirm. Both may be empty.

#include "http/json/field_fault.hpp"
#include "ledger/backup/backup_base.hpp"
#include "ledger/base/time.hpp"

#include <optional>
#include <string_view>

namespace keyledger { inline namespace http {

inline constexpr Duration backup_interval_min = std::chrono::seconds(1);
inline constexpr Duration backup_interval_max = std::chrono::days(7);

struct BackupBody {
    BackupBase base;
    bool is_incremental = false;  // it has `have`, even an empty one
    bool has_ignored_parts = false;
};
// Schedulers send bodies of their own, so everything but `have` and `after` is ignored.
Parsed<BackupBody> parse_backup_body(std::string_view body);

struct BackupConfirmation {
    // The time between backups; zero if the body names none. Nothing: the known one stays.
    std::optional<Duration> interval;
};
Parsed<BackupConfirmation> parse_backup_confirmation(std::string_view body);

}}  // namespace keyledger::http
