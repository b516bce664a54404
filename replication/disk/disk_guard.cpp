#include "replication/disk/disk_guard.hpp"

namespace keyledger { inline namespace replication {

DiskGuard::Reserve DiskGuard::look(std::uint64_t free_bytes, bool has_reserve) {
    level_ = next_level(free_bytes + (has_reserve ? limits_.reserve_bytes : 0));
    if (level_ >= DiskLevel::critical) return has_reserve ? Reserve::free : Reserve::keep;
    const bool is_missing = !has_reserve && limits_.reserve_bytes > 0;
    return is_missing && level_ == DiskLevel::ok ? Reserve::make : Reserve::keep;
}

// `room` includes the reserve, whether it is deleted or not. So deleting it ends no level, and
// making it again begins none.
DiskLevel DiskGuard::next_level(std::uint64_t room) const {
    const auto [low, reserve] = limits_;
    if (room < reserve) return DiskLevel::exhausted;
    if (room < 2 * reserve) return DiskLevel::critical;
    if (level_ >= DiskLevel::critical && room < low) return DiskLevel::critical;
    const std::uint64_t margin = level_ == DiskLevel::ok ? 0 : low / 10;
    return room < low + reserve + margin ? DiskLevel::low : DiskLevel::ok;
}

}}  // namespace keyledger::replication
