#pragma once
// When a disk changes its level, and when its reserve is deleted and made again. Pure.
//
// The reserve is a file that can be deleted when the disk is nearly full, for example because
// another program has filled it.

#include "replication/disk/disk_level.hpp"

#include <algorithm>
#include <cstdint>

namespace keyledger { inline namespace replication {

struct DiskLimits {
    std::uint64_t low_bytes = 0;      // below that much free space the level is low; 0: never
    std::uint64_t reserve_bytes = 0;  // at most half of low_bytes; 0: there is no reserve
    bool operator==(const DiskLimits&) const = default;
};

// The limits for a disk of that size, where those that are 0 in `asked` have defaults.
constexpr DiskLimits disk_limits(DiskLimits asked, std::uint64_t size_bytes) {
    constexpr std::uint64_t gib = std::uint64_t{1} << 30;
    const std::uint64_t usual = std::min(size_bytes / 20, 10 * gib);
    if (asked.low_bytes == 0) asked.low_bytes = std::max(usual, 2 * asked.reserve_bytes);
    if (asked.reserve_bytes == 0) asked.reserve_bytes = std::min(asked.low_bytes / 2, gib);
    return asked;
}

class DiskGuard {
public:
    enum class Reserve : std::uint8_t { keep, free, make };

    explicit DiskGuard(DiskLimits limits) : limits_(limits) {}

    // Takes the free space as it is now, and returns what to do with the reserve.
    Reserve look(std::uint64_t free_bytes, bool has_reserve);
    DiskLevel level() const { return level_; }

private:
    DiskLevel next_level(std::uint64_t room) const;

    const DiskLimits limits_;
    DiskLevel level_ = DiskLevel::ok;
};

}}  // namespace keyledger::replication
