#include "projections/history/use_groups.hpp"

#include <vector>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t uses_per_turn = 64;

}  // namespace

void UseGroups::take(const KeysUsed& used) {
    for (const UseRow& row : used.rows) {
        if (row.key != key_ || row.last < period_.since || row.last >= period_.until) continue;
        groups_[grouping_ == UseGrouping::scope ? row.scope : std::to_string(row.secret_version)]
            .add(counts_of_entry(row));
    }
}

// No event tells of a use that is later than itself.
bool UseGroups::go_on() {
    const std::vector<std::uint64_t> seqs =
        history_.newest_key_events(key_, end_, uses_per_turn, KeyEvents::with_uses);
    for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq) {
        end_ = *seq;
        const std::optional<PastEvent> read = history_.event(*seq);
        if (!read) continue;
        if (read->event.envelope.time < period_.since) return false;
        if (++read_ > events_read_max) {
            since_ = read->event.envelope.time;
            return false;
        }
        if (const auto* used = get_if<KeysUsed>(&read->event.body)) take(*used);
    }
    return seqs.size() == uses_per_turn;
}

}}  // namespace keyledger::projections
