#include "replication/sequencer/flush_parts.hpp"

#include "replication/cluster/passed_command.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace keyledger { inline namespace replication {

void FlushParts::add(std::vector<UseRow> rows) {
    if (!rows.empty()) sources_.push_back({.rows = std::move(rows), .needs_sorting = true});
}

void FlushParts::add_in_order(std::vector<UseRow> rows) {
    if (!rows.empty()) sources_.push_back({.rows = std::move(rows)});
}

FlushPart FlushParts::take(const FlushLimits& limits) {
    if (auto whole = take_whole(limits)) return std::move(*whole);
    for (Source& source : sources_)
        if (std::exchange(source.needs_sorting, false)) source.sort();

    FlushPart part;
    std::vector<std::pair<Source*, std::size_t>> chosen;
    while (Source* const source = oldest()) {
        const std::size_t bytes = part.bytes + encoded_bytes_max(source->rows[source->next()]);
        const bool is_full = chosen.size() >= limits.rows_wanted || bytes > limits.bytes_max;
        if (is_full && !chosen.empty()) break;
        chosen.emplace_back(source, source->next());
        source->taken += 1;
        part.bytes = bytes;
    }
    std::ranges::sort(chosen);
    part.rows.reserve(chosen.size());
    for (const auto& [source, index] : chosen) part.rows.push_back(std::move(source->rows[index]));
    std::erase_if(sources_, [](const Source& source) { return source.is_done(); });
    return part;
}

// The usual case, in which no row is sorted or moved.
std::optional<FlushPart> FlushParts::take_whole(const FlushLimits& limits) {
    Source& source = sources_.front();
    if (sources_.size() > 1 || source.taken > 0 || source.rows.size() > limits.rows_wanted)
        return {};
    FlushPart part;
    for (const UseRow& row : source.rows) part.bytes += encoded_bytes_max(row);
    if (part.bytes > limits.bytes_max) return {};
    part.rows = std::move(source.rows);
    sources_.clear();
    return part;
}

// Null if all rows are taken.
FlushParts::Source* FlushParts::oldest() {
    Source* found = nullptr;
    for (Source& source : sources_) {
        if (source.is_done()) continue;
        if (found == nullptr || source.rows[source.next()].first < found->rows[found->next()].first)
            found = &source;
    }
    return found;
}

// Rows are large, so it compares copies of their times.
void FlushParts::Source::sort() {
    std::vector<Timestamp> times(rows.size());
    std::ranges::transform(rows, times.begin(), &UseRow::first);
    order.resize(rows.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_sort(order, {}, [&times](std::size_t index) { return times[index]; });
}

}}  // namespace keyledger::replication
