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
             const RefundedPart& refunded_part)
        : history_(history),
          key_(key),
          since_(since),
          is_move_(is_move),
          refunded_part_(refunded_part) {}

    std::uint64_t count() {
        const Timestamp first = bucket_start(since_, BucketWidth::day);
        for (const Part& day : buckets(BucketWidth::day, first, duration_max))
            add<BucketWidth::day>(day);
        return net_;
    }

private:
    using Part = std::pair<Timestamp, UsageCounts>;

    struct Row {
        Timestamp time;
        UsageCounts counts{};
        std::uint64_t refunded_earlier = 0;  // of `counts.refunded`, for uses before `since_`
    };

    std::vector<Part> buckets(BucketWidth width, Timestamp from, Duration length) const {
        return history_.usage(key_, width, from, from + length,
                              std::numeric_limits<std::size_t>::max());
    }

    static std::uint64_t turnover(const UsageCounts& counts) {
        return counts.cost + counts.refunded;
    }

    static bool add_up_to(const std::vector<Part>& parts, const UsageCounts& whole) {
        std::uint64_t units = 0;
        for (const Part& part : parts) units += turnover(part.second);
        return units == turnover(whole);
    }

    bool traces_refunds() const { return refunded_part_ && refunds_left_ > 0 && events_left_ > 0; }

    // Whether the result depends on neither the order nor the times of the bucket's rows.
    bool counts_whole(const Part& bucket) const {
        const auto& [start, counts] = bucket;
        if (traces_refunds() && counts.refunded > 0 && net_ + counts.cost > 0) return false;
        return counts.cost == 0 || (start >= since_ && counts.refunded <= net_);
    }

    void take(const UsageCounts& counts) {
        net_ += counts.cost;
        net_ -= std::min(net_, counts.refunded);
    }

    template <BucketWidth width>
    void add(const Part& bucket) {
        const auto& [start, counts] = bucket;
        const Duration length = length_of(width);
        if (start + length <= since_) return;
        if (counts_whole(bucket)) return take(counts);
        if (start < removed_uses(history_.log()).before)
            return take(is_move_ && start < since_ ? last_share(bucket) : counts);
        if constexpr (width != BucketWidth::minute) {
            constexpr auto finer =
                width == BucketWidth::day ? BucketWidth::hour : BucketWidth::minute;
            if (const auto parts = buckets(finer, start, length); add_up_to(parts, counts)) {
                for (const Part& part : parts) add<finer>(part);
                return;
            }
        }
        UsageCounts unread = counts;
        for (Row& row : rows_in(bucket, length)) {
            unread.cost -= std::min(unread.cost, row.counts.cost);
            unread.refunded -= std::min(unread.refunded, row.counts.refunded);
            row.counts.refunded -= row.refunded_earlier;
            if (row.time >= since_) take(row.counts);
        }
        take(unread);
    }

    std::uint64_t seq_before(Timestamp time) const {
        return history_.seq_at(time - Duration(1), history_.log().next_seq() - 1).value_or(0);
    }

    // The oldest ones, if there are too many.
    std::vector<Row> rows_in(const Part& bucket, Duration length) {
        std::vector<Row> rows;
        if (events_left_ == 0) return rows;
        std::uint64_t units = 0;
        for (const std::uint64_t seq : history_.key_events(key_, seq_before(bucket.first),
                                                           events_left_, KeyEvents::with_uses)) {
            --events_left_;
            const std::optional<PastEvent> past = history_.event(seq);
            const auto* used = past ? std::get_if<KeysUsed>(&past->event.body) : nullptr;
            if (!used) continue;
            const auto keep = [&](const RecordedUse& use) {
                if (use.last < bucket.first || use.last >= bucket.first + length) return;
                Row& row = rows.emplace_back(Row{.time = use.last});
                projections::add(row.counts, use);
                units += turnover(row.counts);
                const std::uint64_t refunded = row.counts.refunded;
                if (refunded == 0 || row.time < since_ || !traces_refunds()) return;
                --refunds_left_;
                row.refunded_earlier = refunded - refunded_part_(*used, seq, refunded);
            };
            for (const UseRow& row : used->rows)
                if (row.key == key_) each_recorded_use(row, seq, keep);
            if (units == turnover(bucket.second)) break;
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
    Timestamp since_;
    bool is_move_;
    const RefundedPart& refunded_part_;
    std::uint64_t net_ = 0;
    std::size_t events_left_ = 256;  // the ledger's thread reads them
    std::size_t refunds_left_ = 8;   // the first ones are the most likely to reach back further
};

}  // namespace

std::uint64_t find_net_units(const History& history, const KeyId& key, Timestamp since,
                             bool is_move, const RefundedPart& refunded_part) {
    return NetUnits(history, key, since, is_move, refunded_part).count();
}

}}  // namespace keyledger::projections
