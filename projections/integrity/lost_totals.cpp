#include "projections/integrity/lost_totals.hpp"

#include "ledger/stored/leaf_links.hpp"

#include <limits>

namespace keyledger { inline namespace projections {
namespace {

// What the first event that names a key tells of the time before `next`.
class Told {
public:
    explicit Told(std::uint64_t next) : next_(next) {}

    void add(const LeafLinks& links) {
        for (const UseLink& use : links.uses)
            add(use.key, use.total > use.count ? use.total - use.count : 0, use.prev_seq);
        for (const StatedLink& stated : links.stated)
            add(stated.key, stated.total, stated.last_seq);
    }

    KeyTotals totals;

private:
    // Where the key was changed in between, its newest event before that is told by none.
    void add(const KeyId& key, std::uint64_t total, std::uint64_t last_seq) {
        const bool is_told = last_seq < next_;
        totals.try_emplace(key, KeyTotal{.total = total,
                                         .last_seq = is_told ? last_seq : 0,
                                         .known_from = is_told ? 0 : last_seq});
    }

    const std::uint64_t next_;
};

}  // namespace

std::optional<KeyTotals> LostTotals::before(std::uint64_t next) {
    if (next < read_until_) return {};
    if (!cursor_) cursor_ = log_.scan(next);
    Told told(next);
    LeafLinks links;
    bool has_begun = false;
    while (const auto item = cursor_->next()) {
        read_until_ = item->seq + 1;
        if (item->seq < next) continue;
        if (!read_links(item->leaf, links)) break;
        if (links.is_removed && links.stream.kind == StreamKind::uses) return {};
        told.add(links);
        if (!links.summary) continue;
        has_begun = has_begun || links.summary->begins;
        if (has_begun && links.summary->ends) return std::move(told.totals);
    }
    read_until_ = std::numeric_limits<std::uint64_t>::max();
    return {};
}

}}  // namespace keyledger::projections
