#include "projections/indexes/index_cursor.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

std::optional<std::uint64_t> IndexCursor::first_in(SeqRange range) {
    const std::uint64_t indexed = std::min(index_->end(), range.until);
    std::uint64_t first = std::max(range.from, indexed);
    for (List& list : lists_) {
        ListedEvents& read = list.read;
        for (std::uint64_t from = std::max(range.from, list.from); from < first;) {
            if (from < read.covered.from || from >= read.covered.until)
                read = index_->first_of(list.term, {from, indexed});
            const auto found = std::ranges::lower_bound(read.seqs, from);
            if (found != read.seqs.end()) first = std::min(first, *found);
            from = read.covered.until;
        }
    }
    return first < range.until ? std::optional(first) : std::nullopt;
}

std::optional<std::uint64_t> IndexCursor::last_in(SeqRange range) {
    if (range.from >= range.until) return {};
    if (range.until > index_->end()) return range.until - 1;
    std::uint64_t after_last = range.from;
    for (List& list : lists_) {
        ListedEvents& read = list.read;
        for (std::uint64_t until = range.until; until > std::max(after_last, list.from);) {
            if (until <= read.covered.from || until > read.covered.until)
                read = index_->last_of(list.term, {std::max(range.from, list.from), until});
            const auto found = std::ranges::lower_bound(read.seqs, until);
            if (found != read.seqs.begin()) after_last = std::max(after_last, *(found - 1) + 1);
            until = read.covered.from;
        }
    }
    return after_last > range.from ? std::optional(after_last - 1) : std::nullopt;
}

}}  // namespace keyledger::projections
