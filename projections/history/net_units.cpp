#include "projections/history/net_units.hpp"

#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/use_tail.hpp"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

class NetUnits {
public:
    NetUnits(const History& history, const KeyId& key, Timestamp since, bool is_move,
             Timestamp until, std::size_t& events_left)
        : history_(history),
          key_(key),
          since_(since),
          until_(until),
          is_move_(is_move),
          events_left_(events_left) {}

    std::uint64_t count() {
        const Timestamp first = bucket_start(since_, BucketWidth::day);
        for (const Part& day : buckets(BucketWidth::day, first, duration_max))
            add<BucketWidth::day>(day);
        return net_;
    }

private:
    using Part = std::pair<Timestamp, UsageCounts>;

    std::vector<Part> buckets(BucketWidth width, Timestamp from, Duration length) const {
        return history_.usage(key_, width, from, from + length,
                              std::numeric_limits<std::size_t>::max());
    }

    static bool add_up_to(const std::vector<Part>& parts, const UsageCounts& whole) {
        std::uint64_t units = 0;
        for (const Part& part : parts) units += part.second.cost + part.second.refunded;
        return units == whole.cost + whole.refunded;
    }

    void take(const UsageCounts& counts) {
        net_ += counts.cost;
        net_ -= std::min(net_, counts.refunded);
    }

    template <BucketWidth width>
    void add(const Part& bucket) {
        const auto& [start, counts] = bucket;
        const Duration length = length_of(width);
        if (start + length <= since_ || start >= until_) return;
        const bool is_cut = start + length > until_;
        if (!is_cut && (counts.cost == 0 || (start >= since_ && counts.refunded <= net_)))
            return take(counts);
        const bool errs_low = until_ != Timestamp::max() && (is_cut || start < since_);
        const auto take_unread = [&](const UsageCounts& unread) {
            take(errs_low ? UsageCounts{.refunded = unread.refunded} : unread);
        };
        if (start < removed_uses(history_.log()).before)
            return is_move_ && start < since_ && !is_cut ? take(last_share(bucket))
                                                         : take_unread(counts);
        if constexpr (width != BucketWidth::minute) {
            constexpr auto finer =
                width == BucketWidth::day ? BucketWidth::hour : BucketWidth::minute;
            if (const auto parts = buckets(finer, start, length); add_up_to(parts, counts)) {
                for (const Part& part : parts) add<finer>(part);
                return;
            }
        }
        const std::vector<Part> rows = rows_in(bucket, length);
        UsageCounts unread = counts;
        for (const auto& [time, row] : rows) {
            unread.cost -= std::min(unread.cost, row.cost);
            unread.refunded -= std::min(unread.refunded, row.refunded);
            if (time >= since_ && time < until_) take(row);
        }
        take_unread(unread);
    }

    std::uint64_t seq_before(Timestamp time) const {
        return history_.seq_at(time - Duration(1), history_.log().next_seq() - 1).value_or(0);
    }

    // The oldest ones, if there are too many.
    std::vector<Part> rows_in(const Part& bucket, Duration length) {
        std::vector<Part> rows;
        if (events_left_ == 0) return rows;
        const auto keep = [&](const RecordedUse& use) {
            if (use.last >= bucket.first && use.last < bucket.first + length)
                projections::add(rows.emplace_back(use.last, UsageCounts{}).second, use);
        };
        for (const std::uint64_t seq : history_.key_events(key_, seq_before(bucket.first),
                                                           events_left_, KeyEvents::with_uses)) {
            --events_left_;
            const std::optional<PastEvent> past = history_.event(seq);
            const auto* used = past ? std::get_if<KeysUsed>(&past->event.body) : nullptr;
            if (!used) continue;
            for (const UseRow& row : used->rows)
                if (row.key == key_) each_recorded_use(row, seq, keep);
            if (add_up_to(rows, bucket.second)) break;
        }
        return rows;
    }

    // A summary lists the usage after the day's last move first, and then a mark.
    UsageCounts last_share(const Part& day) const {
        constexpr std::size_t summaries_max = 8;  // only late reports are in later ones
        UsageCounts share;
        for (const StatedUse& stated :
             history_.summaries(key_, seq_before(since_), summaries_max)) {
            for (const DayOfUse& entry : stated.days) {
                if (entry.day != day.first) continue;
                if (is_move_mark(entry)) break;
                share.cost += entry.cost;
                share.refunded += entry.refunded;
            }
        }
        return share;
    }

    const History& history_;
    KeyId key_;
    Timestamp since_, until_;
    bool is_move_;
    std::size_t& events_left_;
    std::uint64_t net_ = 0;
};

}  // namespace

std::uint64_t find_net_units(const History& history, const KeyId& key, Timestamp since,
                             bool is_move) {
    std::size_t events_left = 256;  // the ledger's thread reads them
    return NetUnits(history, key, since, is_move, Timestamp::max(), events_left).count();
}

std::uint64_t find_net_units_until(const History& history, const KeyId& key, Timestamp since,
                                   bool is_move, Timestamp until, std::size_t& events_left) {
    return NetUnits(history, key, since, is_move, until, events_left).count();
}

}}  // namespace keyledger::projections
