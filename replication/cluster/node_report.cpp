#include "replication/cluster/node_report.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/fields.hpp"

#include <algorithm>
#include <cstdint>

namespace keyledger { inline namespace replication {
namespace {

constexpr std::size_t version_bytes_max = 255;

void time_or_zero(auto& io, auto& time) {
    Timestamp sent = time.value_or(Timestamp());
    io(sent);
    if (sent != Timestamp()) io.derive(time, sent);
}

}  // namespace

void fields(auto& io, MaybeConst<NodeReport> auto& report) {
    auto level = static_cast<std::uint8_t>(report.disk.level);
    io(level, report.disk.free_bytes, report.disk.size_bytes);
    // A level that a later version may add is a worse one.
    io.derive(report.disk.level, std::min(DiskLevel{level}, DiskLevel::exhausted));
    time_or_zero(io, report.certificate_ends);
    time_or_zero(io, report.newest_backup);
    auto size = static_cast<std::uint8_t>(std::min(report.version.size(), version_bytes_max));
    io(size);
    io.sized(report.version, size);
    io.require(is_utf8(report.version));

    Duration interval = report.backup_interval;
    Duration oldest_write = report.disk.oldest_write;
    const bool has_write = oldest_write > Duration{};
    if (io.has_more(u64_bytes, interval > Duration{} || report.recorded_until || has_write))
        io(interval);
    if (Duration{} <= interval && interval < duration_max)
        io.derive(report.backup_interval, interval);
    if (io.has_more(u64_bytes, report.recorded_until || has_write))
        time_or_zero(io, report.recorded_until);
    if (io.has_more(u64_bytes, has_write)) io(oldest_write);
    if (Duration{} <= oldest_write && oldest_write < duration_max)
        io.derive(report.disk.oldest_write, oldest_write);
}

std::string encode_report(const NodeReport& report) {
    return encode_fields(report, fixed_integers);
}

std::optional<NodeReport> decode_report(std::string_view bytes) {
    return decode_leading_fields<NodeReport>(bytes, fixed_integers);
}

}}  // namespace keyledger::replication
