#include "replication/sequencer/flush_parts.hpp"

#include "replication/cluster/passed_command.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

struct TimedRow {
    Timestamp first;
    std::size_t index;
    std::size_t bytes;
};

std::vector<TimedRow> oldest_first(const std::vector<UseRow>& rows) {
    std::vector<TimedRow> timed;
    timed.reserve(rows.size());
    for (const UseRow& row : rows)
        timed.push_back({row.first, timed.size(), encoded_bytes_max(row)});
    std::ranges::stable_sort(timed, {}, &TimedRow::first);
    return timed;
}

bool is_one_flush(const std::vector<UseRow>& rows, const FlushLimits& limits) {
    if (rows.size() > limits.rows_wanted) return false;
    std::size_t bytes = 0;
    for (const UseRow& row : rows) bytes += encoded_bytes_max(row);
    return bytes <= limits.bytes_max;
}

}  // namespace

std::vector<std::vector<UseRow>> flush_parts(std::vector<UseRow> rows, const FlushLimits& limits) {
    std::vector<std::vector<UseRow>> parts;
    if (rows.empty()) return parts;
    if (is_one_flush(rows, limits)) {
        parts.push_back(std::move(rows));
        return parts;
    }

    std::vector<std::size_t> part_of(rows.size());
    std::vector<std::size_t> sizes{0};
    std::size_t bytes = 0;
    for (const TimedRow& row : oldest_first(rows)) {
        const bool is_full =
            sizes.back() >= limits.rows_wanted || bytes + row.bytes > limits.bytes_max;
        if (is_full && sizes.back() > 0) {
            sizes.push_back(0);
            bytes = 0;
        }
        part_of[row.index] = sizes.size() - 1;
        sizes.back() += 1;
        bytes += row.bytes;
    }

    for (const std::size_t size : sizes) parts.emplace_back().reserve(size);
    for (std::size_t i = 0; i < rows.size(); ++i) parts[part_of[i]].push_back(std::move(rows[i]));
    return parts;
}

}}  // namespace keyledger::replication
