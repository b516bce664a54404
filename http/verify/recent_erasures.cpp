#include "http/verify/recent_erasures.hpp"

#include "http/requests/portal_session.hpp"
#include "ledger/base/keyed_hash.hpp"
#include "projections/indexes/index_rows.hpp"

#include <algorithm>
#include <vector>

namespace keyledger { inline namespace http {

namespace {

// Bounds the work of one request. Erasures beyond it count as possibly the owner's.
constexpr std::size_t erasures_looked_at_max = 1000;

}  // namespace

void RecentErasures::note(std::string_view owner, std::uint64_t first, std::uint64_t end,
                          Timestamp now) {
    const std::scoped_lock lock(mutex_);
    std::erase_if(by_first_event_, [&](const auto& one) {
        return one.second.time + portal_session_lasts_max < now;
    });
    by_first_event_[first] = {end, keyed_hash(owner), now};
}

std::uint64_t RecentErasures::cleared_for(std::string_view owner, std::uint64_t from,
                                          const EventLog& log) const {
    const std::vector<std::uint64_t> next = erasures_from(log, from, erasures_looked_at_max);
    const std::uint64_t own_hash = keyed_hash(owner);
    const std::scoped_lock lock(mutex_);
    for (const std::uint64_t seq : next) {
        if (seq < from) continue;  // a later part of the erasure before
        const auto known = by_first_event_.find(seq);
        if (known == by_first_event_.end() || known->second.owner_hash == own_hash) return seq;
        from = known->second.end;
    }
    return from;
}

bool RecentErasures::has_erased(std::string_view owner, std::uint64_t from) const {
    const std::uint64_t own_hash = keyed_hash(owner);
    const std::scoped_lock lock(mutex_);
    return std::any_of(by_first_event_.lower_bound(from), by_first_event_.end(),
                       [&](const auto& one) { return one.second.owner_hash == own_hash; });
}

}}  // namespace keyledger::http
