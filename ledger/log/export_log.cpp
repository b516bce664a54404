#include "ledger/log/export_log.hpp"

#include "ledger/log/export_cursor.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/log/usage_counts.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t known_bundles_max = 65'536;  // of 1 KiB each
constexpr std::uint32_t entry_length_bytes = 2;
constexpr std::uint32_t excerpts_count = 251, excerpt_bytes = 1024;

bool has_few_rows(Family family) {
    return family == Family::meta || family == Family::tree;
}

// The others are very many, and a server keeps them only for a while.
bool is_lasting_row(Family family, std::string_view key) {
    if (family != Family::usage) return family != Family::idempotency;
    const auto row = parse_usage_row_key(key);
    return row && (row->width == BucketWidth::day || row->width == BucketWidth::stated_day);
}

}  // namespace

Result<void, LogFault> ExportLog::finish(Disclosed disclosed) {
    disclosed_ = std::move(disclosed);
    for (SortedRuns& family : rows_) note_fault(family.flush());
    return status();
}

Result<void, LogFault> ExportLog::status() const {
    const std::scoped_lock lock(mutex_);
    return status_;
}

void ExportLog::note_fault(const Result<void, LogFault>& outcome) const {
    const std::scoped_lock lock(mutex_);
    if (status_) status_ = outcome;
}

std::optional<StoredEvent> ExportLog::read(std::uint64_t seq) const {
    if (seq >= end_) return {};
    const std::uint64_t index = seq / tile_width_max, place = seq % tile_width_max;
    const Tile tile{TileKind::entries, 0, index, std::min(tile_width_max, size_ - (seq - place))};
    const std::scoped_lock lock(mutex_);
    if (starts_.size() > known_bundles_max) starts_.clear();
    std::vector<std::uint32_t>& starts = starts_[index];
    if (starts.empty()) {
        ExportCursor cursor(files_, size_, seq - place, seq - place + tile.width);
        starts.reserve(tile.width + 1);
        starts.push_back(entry_length_bytes);
        while (const auto item = cursor.next()) {
            starts.push_back(starts.back() + static_cast<std::uint32_t>(item->leaf.size()) +
                             entry_length_bytes);
        }
        if (status_) status_ = cursor.status();
    }
    if (!status_) return {};
    const std::uint32_t begin = starts[place], end = starts[place + 1] - entry_length_bytes;
    excerpts_.resize(excerpts_count);
    Excerpt& held = excerpts_[index % excerpts_count];
    if (held.bundle != index || begin < held.begin || end > held.begin + held.bytes.size()) {
        const std::uint32_t bundle_end = starts.back() - entry_length_bytes;
        held.bundle = index;
        held.begin = begin;
        held.bytes.resize(std::clamp(begin + excerpt_bytes, end, bundle_end) - begin);
        const std::string path = files_.place + tile_path(tile);
        const Descriptor file(path, O_RDONLY | O_NONBLOCK);
        if (!file.is_open() || ::pread(file.number(), held.bytes.data(), held.bytes.size(),
                                       begin) != std::ssize(held.bytes)) {
            status_ = errno_fault("read", path);
            return {};
        }
    }
    StoredEvent event;
    event.leaf.assign(held.bytes, begin - held.begin, end - begin);
    if (disclosed_.contains(seq)) event.personal = disclosed_.at(seq);
    return event;
}

std::unique_ptr<EventCursor> ExportLog::scan(std::uint64_t seq) const {
    return std::make_unique<ExportCursor>(files_, size_, seq, end_);
}

std::optional<std::string> ExportLog::row(Family family, std::string_view key) const {
    if (const auto tile = family == Family::tree ? tile_of_row(key) : std::nullopt) {
        if (!is_inside(*tile, end_)) return {};
        FileBytes file = read_export_tile(files_, *tile);
        note_fault(file.status);
        return std::move(file.bytes);
    }
    if (has_few_rows(family)) return few_rows_.row(family, key);
    std::optional<std::string> found;
    rows(family, key, std::string(key) + '\0', [&](std::string_view, std::string_view value) {
        found = value;
        return false;
    });
    return found;
}

void ExportLog::rows(Family family, std::string_view from, std::string_view until,
                     const Visit& visit) const {
    if (has_few_rows(family)) return few_rows_.rows(family, from, until, visit);
    read_rows(family, from, until, SortedRuns::Order::forward, visit);
}

void ExportLog::rows_backward(Family family, std::string_view from, std::string_view until,
                              const Visit& visit) const {
    if (has_few_rows(family)) return few_rows_.rows_backward(family, from, until, visit);
    read_rows(family, from, until, SortedRuns::Order::backward, visit);
}

void ExportLog::read_rows(Family family, std::string_view from, std::string_view until,
                          SortedRuns::Order order, const Visit& visit) const {
    if (!is_lasting_row(family, from))
        return note_fault(LogFault{"this needs short-lived records that only a server keeps"});
    const auto merge = [&](std::string_view key, std::span<const std::string> values) {
        if (family != Family::usage) return visit(key, values.back());
        UsageCounts sum;
        for (const std::string& value : values) sum.add(decode_usage_counts(value).value());
        return visit(key, encode(sum));
    };
    note_fault(rows_[static_cast<std::size_t>(family)].read(from, until, order, merge));
}

Result<void, LogFault> ExportLog::add(Family family, std::string_view key, std::string_view value) {
    if (!is_lasting_row(family, key) || (family == Family::tree && tile_of_row(key))) return {};
    if (!has_few_rows(family)) return rows_[static_cast<std::size_t>(family)].add(key, value);
    return few_rows_.put({{family, std::string(key), std::string(value)}});
}

Result<void, LogFault> ExportLog::put(const std::vector<Row>& rows) {
    return ingest([&](const RowSink& sink) {
        for (const Row& row : rows) sink(row.family, row.key, row.value);
    });
}

Result<void, LogFault> ExportLog::ingest(const std::function<void(const RowSink& sink)>& rows) {
    Result<void, LogFault> added;
    rows([&](Family family, std::string_view key, std::string_view value) {
        if (added) added = add(family, key, value);
    });
    note_fault(added);
    return added;
}

}}  // namespace keyledger::ledger
