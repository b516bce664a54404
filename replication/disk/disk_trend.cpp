#include "replication/disk/disk_trend.hpp"

namespace keyledger { inline namespace replication {
namespace {

constexpr std::chrono::hours between_looks{1}, watched{24};

}  // namespace

void DiskTrend::note(Clock::time_point now, std::uint64_t free_bytes) {
    newest_ = {now, free_bytes};
    if (!hourly_.empty() && now < hourly_.back().at + between_looks) return;
    hourly_.push_back(newest_);
    if (hourly_.front().at + watched < now) hourly_.pop_front();
}

std::optional<std::chrono::seconds> DiskTrend::full_in() const {
    if (hourly_.empty()) return {};
    const Look& oldest = hourly_.front();
    const std::chrono::duration<double> time = newest_.at - oldest.at;
    if (time < between_looks || newest_.free_bytes >= oldest.free_bytes) return {};
    const auto filled = static_cast<double>(oldest.free_bytes - newest_.free_bytes);
    const auto left = static_cast<double>(newest_.free_bytes);
    return std::chrono::duration_cast<std::chrono::seconds>(time * (left / filled));
}

}}  // namespace keyledger::replication
