#include "projections/usage/daily_sums.hpp"

#include "ledger/base/fields.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/log/expiry.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <string>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// Raise this when the rows change. A start then builds them again.
constexpr std::uint64_t daily_sums_layout = 1;
constexpr std::string_view daily_progress_key = "z";
// The ledger's thread writes a piece in a fraction of a millisecond.
constexpr std::size_t daily_piece_bytes = std::size_t{128} * 1024;

struct DailyProgress {
    std::uint64_t stored = 0, written = 0, since = 0, until = 0, uses = 0, lateness = 0;
    Digest leaf{};  // of the event before `written`
};

void fields(auto& io, MaybeConst<DailyProgress> auto& progress) {
    io.constant(daily_sums_layout);
    io(progress.stored, progress.written, progress.since, progress.until, progress.uses,
       progress.lateness, progress.leaf);
}

DayNumber span_start(DayNumber day) {
    return day - day % days_per_usage_span;
}

// Days come before blocks, so that compactions leave the files of past days alone.
std::string daily_row_key(const UsagePage& page, DayNumber slot) {
    std::string key{static_cast<char>(page.is_stated ? IndexRow::stated_days : IndexRow::days)};
    append_u32(key, span_start(page.day));
    key += static_cast<char>(slot);
    append_u32(key, page.workspace);
    append_u32(key, page.block);
    return key;
}

std::string totals_row_key(const UsagePage& page) {
    return daily_row_key(page, page.day % days_per_usage_span);
}

std::string span_row_key(const UsagePage& page) {
    return daily_row_key(page, days_per_usage_span);
}

std::optional<Digest> leaf_before(const EventLog& log, std::uint64_t end) {
    const auto event = end > 0 && end <= log.next_seq() ? log.read(end - 1) : std::nullopt;
    return event ? std::optional(stored_leaf_hash(event->leaf)) : std::nullopt;
}

bool add_packed(const PackedSums& list, std::span<UsageSums> sums) {
    PackedSums::Reader reader(list);
    std::uint64_t place = 0;
    for (UsageSums entry; reader.next(place, entry);) {
        if (place >= sums.size()) return false;
        sums[place].add(entry);
    }
    return reader.has_read_all();
}

bool add_pages(const std::map<UsagePage, PackedSums>& pages, const UsagePage& first,
               DayNumber until, std::span<UsageSums> sums) {
    return std::all_of(pages.lower_bound(first), pages.lower_bound(first.on(until)),
                       [&](const auto& page) { return add_packed(page.second, sums); });
}

void negate_all(std::span<UsageSums> sums) {
    for (UsageSums& one : sums) one = one.negated();
}

}  // namespace

DayNumber day_number_of(Timestamp time) {
    return static_cast<DayNumber>(std::max(time, Timestamp{}).time_since_epoch() /
                                  std::chrono::days(1));
}

Timestamp start_of_day(DayNumber day) {
    return Timestamp(std::chrono::days(day));
}

DailySums::DailySums(const EventLog& log) : log_(log) {
    const std::optional<std::string> row = log.row(Family::index, daily_progress_key);
    if (!row) return;
    has_foreign_rows_ = true;
    const auto progress = decode_fields<DailyProgress>(*row, fixed_integers);
    if (!progress) return;
    const auto& [stored, written, since, until, uses, lateness, leaf] = *progress;
    if (stored > written || leaf_before(log, written) != leaf) return;
    has_foreign_rows_ = false;
    stored_end_ = frozen_end_ = stored;
    if (written > stored) interrupted_end_ = written;
    extent_ = {.days = {static_cast<DayNumber>(since), static_cast<DayNumber>(until)},
               .uses = uses,
               .lateness = static_cast<DayNumber>(lateness)};
}

std::optional<Row> DailySums::progress_row(std::uint64_t stored_end) const {
    const std::optional<Digest> leaf = leaf_before(log_, frozen_end_);
    if (!leaf) return {};
    const auto& [days, uses, lateness] = frozen_extent_;
    const DailyProgress progress{stored_end, frozen_end_, days.since, days.until,
                                 uses,       lateness,    *leaf};
    return Row{Family::index, std::string(daily_progress_key),
               encode_fields(progress, fixed_integers)};
}

void DailySums::add(const DailyUse& use) {
    const UsagePage page{use.is_stated, use.workspace, use.place / keys_per_usage_page, use.day};
    if (!last_added_ || last_added_->first != page) {
        last_added_ = &*new_.try_emplace(page).first;
        DayRange& days = extent_.days;
        days = {std::min(days.since, use.day), std::max(days.until, use.day + 1)};
        if (!use.is_stated) extent_.lateness = std::max(extent_.lateness, days.until - 1 - use.day);
    }
    last_added_->second.append(use.place % keys_per_usage_page, use.sums);
    ++new_uses_;
    ++extent_.uses;
}

// A bit for each day of the span on which the block has a stored page.
std::optional<std::uint64_t> DailySums::stored_days(const UsagePage& page) const {
    const auto row = has_foreign_rows_ ? std::nullopt : log_.row(Family::index, span_row_key(page));
    if (!row) return 0;
    return row->size() == u64_bytes ? std::optional(load_u64(*row)) : std::nullopt;
}

// Adds the stored and frozen usage from the start of the span through the page's day. A stored
// page says which events it includes, so the result is the same before, during and after store().
bool DailySums::add_totals(const UsagePage& page, std::span<UsageSums> sums) const {
    const std::optional<std::uint64_t> days = stored_days(page);
    if (!days) return false;
    DayNumber frozen_since = span_start(page.day);
    const std::uint64_t earlier = *days << (days_per_usage_span - 1 - (page.day - frozen_since));
    if (earlier != 0) {
        const DayNumber day = page.day - static_cast<DayNumber>(std::countl_zero(earlier));
        const auto row = log_.row(Family::index, totals_row_key(page.on(day)));
        if (!row || row->size() < u64_bytes) return false;
        if (!add_packed(PackedSums(std::string_view(*row).substr(u64_bytes)), sums)) return false;
        if (load_u64(*row) == frozen_end_) frozen_since = day + 1;
    }
    return add_pages(frozen_, page.on(frozen_since), page.day + 1, sums);
}

bool DailySums::read(const UsagePage& first, DayNumber until, std::span<UsageSums> sums) const {
    const DayNumber since = std::max(first.day, extent_.days.since);
    until = std::min(until, extent_.days.until);
    if (since >= until) return true;
    if (since != span_start(since)) {
        negate_all(sums);
        if (!add_totals(first.on(since - 1), sums)) return false;
        negate_all(sums);
    }
    for (DayNumber start = span_start(since); start < until; start += days_per_usage_span) {
        const DayNumber last = std::min(until, start + days_per_usage_span) - 1;
        if (!add_totals(first.on(last), sums)) return false;
    }
    return add_pages(new_, first.on(since), until, sums);
}

void DailySums::freeze(std::uint64_t end) {
    frozen_ = std::exchange(new_, {});
    frozen_end_ = end;
    frozen_extent_ = extent_;
    interrupted_end_.reset();
    last_added_ = nullptr;
    new_uses_ = 0;
}

// Appends the pages of one block and span. Late uses change the totals of all later days too.
bool DailySums::append_span(std::vector<Row>& rows, const UsagePage& first) const {
    std::optional<std::uint64_t> days = stored_days(first);
    if (!days) return false;
    const DayNumber start = span_start(first.day);
    for (UsagePage page = first; page.day < start + days_per_usage_span; ++page.day) {
        const std::uint64_t bit = std::uint64_t{1} << (page.day - start);
        if (frozen_.contains(page)) *days |= bit;
        if ((*days & bit) == 0) continue;
        std::vector<UsageSums> sums(keys_per_usage_page);
        if (!add_totals(page, sums)) return false;
        PackedSums packed;
        for (std::uint32_t place = 0; place < keys_per_usage_page; ++place)
            if (!sums[place].is_zero()) packed.append(place, sums[place]);
        rows.push_back({Family::index, totals_row_key(page), {}});
        append_u64(rows.back().value, frozen_end_);
        rows.back().value += packed.bytes();
        give_way();
    }
    rows.push_back({Family::index, span_row_key(first), {}});
    append_u64(rows.back().value, *days);
    return true;
}

bool DailySums::store(const Write& write) const {
    const std::optional<Row> begun = progress_row(stored_end_), ended = progress_row(frozen_end_);
    if (!begun || !ended) return false;
    const RowTimes times{.details_from = removed_uses(log_).before};
    RowChanges piece;
    if (has_foreign_rows_)
        piece.erased.push_back({Family::index, std::string(usage_index_begin), "\xff"});
    std::size_t bytes = 0;
    for (auto page = frozen_.begin(); page != frozen_.end();) {
        const UsagePage& first = page->first;
        page = frozen_.lower_bound(first.on(span_start(first.day) + days_per_usage_span));
        if (is_expired(Family::index, span_row_key(first), {}, times)) continue;
        const std::size_t before = piece.written.size();
        if (!append_span(piece.written, first)) return false;
        for (const Row& row : std::span(piece.written).subspan(before))
            bytes += row.key.size() + row.value.size();
        if (bytes < daily_piece_bytes) continue;
        piece.written.push_back(*begun);
        if (!write(std::exchange(piece, {}))) return false;
        bytes = 0;
    }
    piece.written.push_back(*ended);
    return write(piece);
}

void DailySums::drop_frozen() {
    frozen_.clear();
    stored_end_ = frozen_end_;
    has_foreign_rows_ = false;
}

}}  // namespace keyledger::projections
