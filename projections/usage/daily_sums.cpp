#include "projections/usage/daily_sums.hpp"

#include "ledger/base/fields.hpp"
#include "ledger/base/thread_pace.hpp"
#include "ledger/log/expiry.hpp"
#include "ledger/log/read_watch.hpp"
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
constexpr std::uint64_t daily_sums_layout = 2;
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

// A row's key continues with the end of the events that it was stored with.
std::string quarter_row_prefix(const UsagePage& page) {
    return daily_row_key(page, first_quarters_slot + page.day % days_per_usage_span) +
           static_cast<char>(page.quarter);
}

bool add_pages(const auto& pages, const UsagePage& first, DayNumber until,
               std::span<UsageSums> sums) {
    return std::all_of(pages.lower_bound(first), pages.lower_bound(first.on(until)),
                       [&](const auto& page) { return page.second.sums.add_to(sums); });
}

void negate_all(std::span<UsageSums> sums) {
    for (UsageSums& one : sums) one = one.negated();
}

}  // namespace

DailySums::DailySums(const EventLog& log) : log_(log) {
    const ReadWatch reads;
    const std::optional<std::string> row = log.row(Family::index, daily_progress_key);
    has_foreign_rows_ = row || reads.has_failed();
    if (!row) return;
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
    const UsagePage page{use.is_stated, use.workspace, use.place / keys_per_usage_page, use.day,
                         use.quarter()};
    if (!last_added_ || last_added_->first != page) {
        last_added_ = &*new_.try_emplace(page, Quarter{.events = {use.seq, use.seq}}).first;
        DayRange& days = extent_.days;
        days = {std::min(days.since, use.day), std::max(days.until, use.day + 1)};
        if (!use.is_stated) extent_.lateness = std::max(extent_.lateness, days.until - 1 - use.day);
    }
    last_added_->second.events.until = use.seq + 1;
    last_added_->second.sums.append(use.place % keys_per_usage_page, use.sums);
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
        if (!PackedSums(std::string_view(*row).substr(u64_bytes)).add_to(sums)) return false;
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

bool DailySums::each_quarter(const UsagePage& block, UsagePeriod period, const Visit& visit) const {
    if (period.is_empty()) return true;
    UsagePage first = block.on(day_number_of(period.since)), end = first;
    const Timestamp midnight = start_of_day(first.day);
    first.quarter = static_cast<std::uint8_t>((period.since - midnight) / QuarterHours(1));
    end.quarter =
        static_cast<std::uint8_t>(std::chrono::ceil<QuarterHours>(period.until - midnight).count());
    const std::string from = quarter_row_prefix(first);
    bool is_read = true;
    const auto read_row = [&](std::string_view key, std::string_view value) {
        is_read = key.size() == from.size() + u64_bytes && value.size() >= 2 * u64_bytes;
        // A later row is still among the frozen pages.
        if (is_read && load_u64(key.substr(from.size())) <= stored_end_) {
            is_read = visit(static_cast<std::uint8_t>(key[from.size() - 1]),
                            {load_u64(value), load_u64(value.substr(u64_bytes))},
                            PackedSums(value.substr(2 * u64_bytes)));
        }
        return is_read;
    };
    if (!has_foreign_rows_) log_.rows(Family::index, from, quarter_row_prefix(end), read_row);
    const auto read_pages = [&](const Pages& pages) {
        return std::all_of(pages.lower_bound(first), pages.lower_bound(end), [&](const auto& page) {
            return visit(page.first.quarter, page.second.events, page.second.sums);
        });
    };
    return is_read && read_pages(frozen_) && read_pages(new_);
}

Row DailySums::quarter_row(const UsagePage& page, const Quarter& quarter) const {
    Row row{Family::index, quarter_row_prefix(page), {}};
    append_u64(row.key, frozen_end_);
    append_u64(row.value, quarter.events.from);
    append_u64(row.value, quarter.events.until);
    // Merging takes a pass over the whole block, which a few entries aren't worth.
    constexpr std::size_t bytes_worth_merging = 64;
    if (quarter.sums.bytes().size() < bytes_worth_merging)
        row.value += quarter.sums.bytes();
    else
        row.value += quarter.sums.merged(keys_per_usage_page).bytes();
    return row;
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
        const auto end = frozen_.lower_bound(page.on(page.day + 1));
        for (auto quarter = frozen_.lower_bound(page); quarter != end; ++quarter) {
            *days |= bit;
            if (!page.is_stated) rows.push_back(quarter_row(quarter->first, quarter->second));
        }
        if ((*days & bit) == 0) continue;
        std::vector<UsageSums> sums(keys_per_usage_page);
        if (!add_totals(page, sums)) return false;
        rows.push_back({Family::index, totals_row_key(page), {}});
        append_u64(rows.back().value, frozen_end_);
        rows.back().value += PackedSums(sums).bytes();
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
        const UsagePage first = page->first.on(page->first.day);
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
