#include "replication/sequencer/flush_parts.hpp"

#include "ledger/decide/decide_nodes.hpp"
#include "replication/cluster/passed_command.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

struct TimedRow {
    Timestamp last;
    std::size_t index;
    std::size_t bytes;
    Timestamp oldest_from_here;  // the first use in this row and in all that follow it
};

std::vector<TimedRow> oldest_first(const std::vector<UseRow>& rows) {
    std::vector<TimedRow> timed;
    timed.reserve(rows.size());
    for (const UseRow& row : rows)
        timed.push_back({row.last, timed.size(), encoded_bytes_max(row), row.first});
    std::ranges::stable_sort(timed, {}, &TimedRow::last);
    for (std::size_t i = timed.size() - 1; i > 0; --i) {
        Timestamp& oldest = timed[i - 1].oldest_from_here;
        oldest = std::min(oldest, timed[i].oldest_from_here);
    }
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
    Timestamp newest{};
    for (const TimedRow& row : oldest_first(rows)) {
        const bool gap_covers_rest = row.oldest_from_here >= newest - counted_late_max;
        const bool may_end = sizes.back() >= limits.rows_wanted && gap_covers_rest;
        const bool must_end = sizes.back() > 0 && bytes + row.bytes > limits.bytes_max;
        if (may_end || must_end) {
            sizes.push_back(0);
            bytes = 0;
        }
        part_of[row.index] = sizes.size() - 1;
        sizes.back() += 1;
        bytes += row.bytes;
        newest = row.last;
    }

    for (const std::size_t size : sizes) parts.emplace_back().reserve(size);
    for (std::size_t i = 0; i < rows.size(); ++i) parts[part_of[i]].push_back(std::move(rows[i]));
    return parts;
}

}}  // namespace keyledger::replication
