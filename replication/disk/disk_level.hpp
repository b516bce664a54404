#pragma once
// How full a disk is, and what the ledger no longer writes when it is that full.

#include "ledger/rules/rejection.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

enum class DiskLevel : std::uint8_t {
    ok,
    low,        // no new keys or workspaces, no backups, no snapshots
    critical,   // the reserve is deleted, and the records of checks stay in memory
    exhausted,  // half of that room is used: the rest is for changes of keys, such as revocations
};

// For responses, metrics and logs, where the last two are one.
inline std::string_view to_text(DiskLevel level) {
    switch (level) {
        case DiskLevel::ok:
            return "ok";
        case DiskLevel::low:
            return "low";
        case DiskLevel::critical:
        case DiskLevel::exhausted:
            return "critical";
    }
    return "";
}

// A disk whose oldest unfinished write is so old is named in the log, by /readyz and by `doctor`.
inline constexpr std::chrono::seconds disk_stalled_after{10};

struct DiskSpace {
    DiskLevel level = DiskLevel::ok;
    std::uint64_t free_bytes = 0;
    std::uint64_t size_bytes = 0;  // 0: the system doesn't say how much there is
    // The age of the ledger's oldest unfinished write or sync, where whoever tells knows it.
    std::chrono::milliseconds oldest_write{};

    bool is_stalled() const { return oldest_write >= disk_stalled_after; }
    bool operator==(const DiskSpace&) const = default;
};

// How much may be written at once of what can wait, such as indexes.
inline std::uint64_t room_for_files(const DiskSpace& disk) {
    if (disk.size_bytes == 0) return ~std::uint64_t{0};
    return disk.level < DiskLevel::critical ? disk.free_bytes / 2 : 0;
}

// For whoever wants to create something on a disk that is nearly full.
inline Rejection disk_refusal(const DiskSpace& disk) {
    return {Refusal::disk_low, {}, {std::to_string(disk.free_bytes >> 20) + " MiB"}};
}

// What a node takes into account before it writes.
struct DiskRoom {
    DiskLevel own = DiskLevel::ok;  // of this node's disk
    DiskSpace needed{};             // of the fullest disk that a change must fit on
};

// Of the disks of all voters, the fullest one that a majority needs. `reachable` has those of the
// voters that respond: without the others, the cluster needs each of them more.
inline DiskSpace fullest_needed(std::vector<DiskSpace> reachable, std::size_t voters) {
    if (reachable.empty()) return {};
    std::ranges::sort(reachable, {}, &DiskSpace::level);
    return reachable[std::min(voters / 2, reachable.size() - 1)];
}

}}  // namespace keyledger::replication
