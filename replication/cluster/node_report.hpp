#pragma once
// What a node tells the others of itself, for those who operate it, and how full its disk is.

#include "ledger/base/time.hpp"
#include "replication/disk/disk_level.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {

struct NodeReport {
    DiskSpace disk;
    std::string version;                          // of its program
    std::optional<Timestamp> certificate_ends{};  // the first of its own to expire
    std::optional<Timestamp> newest_backup{};     // that it knows of
    Duration backup_interval{};                   // zero if backups have no known schedule
    std::optional<Timestamp> recorded_until{};    // see Sequencer::recorded_until()
    bool operator==(const NodeReport&) const = default;
};

//   level:u8 free_bytes:u64 size_bytes:u64 certificate_ends:u64 newest_backup:u64
//   version_bytes:u8 version [backup_interval:u64 [recorded_until:u64 [oldest_write:u64 rest]]]
//
// Integers are big-endian; times are in milliseconds since 1970, or 0 if there is none. `rest` is
// for what later versions may add, and is ignored.
std::string encode_report(const NodeReport& report);
// Nothing if the bytes are no report.
std::optional<NodeReport> decode_report(std::string_view bytes);

}}  // namespace keyledger::replication
