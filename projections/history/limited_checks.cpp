#include "projections/history/limited_checks.hpp"

#include "ledger/rules/typed_row.hpp"
#include "projections/history/archived_uses.hpp"

#include <algorithm>
#include <array>
#include <chrono>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::array denials_by_limit{Outcome::rate_limited, Outcome::quota_exceeded};
// Each can have hundreds of rows.
constexpr std::size_t limited_events_max = 16;

}  // namespace

std::optional<Timestamp> end_of_limited_day(const History& history, const KeyId& key,
                                            Timestamp since, Timestamp until) {
    using std::chrono::days;
    std::optional<Timestamp> end;
    for (const auto& [day, counts] :
         history.usage(key, BucketWidth::day, std::chrono::floor<days>(since), until + Duration(1),
                       SIZE_MAX)) {
        for (const Outcome denial : denials_by_limit)
            if (counts.by_outcome[static_cast<std::size_t>(denial)] > 0) end = day + days(1);
    }
    return end;
}

LimitedChecks::LimitedChecks(const History& history, Timestamp since, Timestamp until,
                             std::uint64_t seq)
    : history_(history),
      since_(since),
      until_(until),
      seq_(seq),
      seq_before_(history.seq_at(since - Duration(1), seq).value_or(0)),
      details_from_(first_kept_use(history.log(), seq + 1)) {}

std::optional<Timestamp> LimitedChecks::last(const KeyId& key, const KeyUse& use) const {
    // Most unused keys have no event in the period, and cost no read.
    const bool is_quiet = seq_ >= details_from_ && (use.total == 0 || use.last_seq <= seq_before_);
    if (is_quiet || since_ > until_) return {};
    const std::optional<Timestamp> day_end = end_of_limited_day(history_, key, since_, until_);
    if (!day_end) return {};
    const Timestamp latest = std::min(*day_end - Duration(1), until_);
    const std::vector<std::uint64_t> seqs = history_.newest_key_events(
        key, std::max(seq_, use.last_seq) + 1, limited_events_max, KeyEvents::with_uses);
    std::optional<Timestamp> found;
    bool has_read_all = seqs.size() < limited_events_max;
    for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq) {
        const std::optional<Event> event = read_impersonal_event(history_.log(), *seq);
        if (!event) return latest;
        // Edges report late, so checks are out of order, but none is later than its event.
        if (event->envelope.time < found.value_or(since_)) {
            has_read_all = true;
            break;
        }
        for (const UseRow& row : rows_of(*event))
            if (row.key == key && row.last >= found.value_or(since_) &&
                std::ranges::count(denials_by_limit, row.outcome) > 0)
                found = row.last;
    }
    return found || (has_read_all && details_from_ <= seq_before_ + 1) ? found : latest;
}

}}  // namespace keyledger::projections
