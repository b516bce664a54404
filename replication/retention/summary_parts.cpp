#include "replication/retention/summary_parts.hpp"

#include "ledger/decide/decide_retention.hpp"
#include "ledger/values/meter_codec.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/usage/usage_index.hpp"
#include "replication/retention/retention_plan.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace keyledger { inline namespace replication {
namespace {

// Half a part even if all are split in two, which leaves room for the key's secrets and leases.
constexpr std::size_t days_per_row_max = 400;

// A customer's balances take their room from the days, of which the next part has the rest.
std::size_t days_beside(const MeterBalances& balances) {
    constexpr std::size_t split_day_bytes = 80, days_min = 8;
    const std::size_t taken = encode_fields(balances).size() / split_day_bytes;
    return days_per_row_max - std::min(taken, days_per_row_max - days_min);
}

}  // namespace

// Leases are no events of the key's own, but have rows as its uses do.
bool SummaryParts::has_changed(const KeyEntry& entry, std::uint64_t since) const {
    {
        const ReadGuard guard = tables_.read();
        const KeyUse use = entry.use();
        if (use.total > 0 && (since == 0 || use.last_seq > since)) return true;
        KeyState key;
        entry.read(key);
        const bool may_be_recounted =
            key.plan.revision > 1 || (key.revision > 1 && key.seq > since);
        // A key from the portal, which has an account, takes over another's count as a lease.
        const bool may_lease = key.quota() && (key.quota()->lease || key.settings.account);
        if (!may_be_recounted && !may_lease) return false;
    }
    bool has_row = false;
    log_.rows(Family::history, history_row_key(entry.id, since), history_row_key(entry.id, no_end),
              [&](std::string_view, std::string_view kind) {
                  has_row = kind == "Q";
                  return !has_row;
              });
    return has_row;
}

// An account's other cost only repeats that of its keys. False if the index is damaged.
bool SummaryParts::set_own_charges_apart(const KeyEntry& entry, std::vector<DayOfUse>& days) const {
    if (const ReadGuard guard = tables_.read(); !usage_ || !entry.record().is_account())
        return true;
    for (DayOfUse day : std::exchange(days, {})) {
        const auto shares = usage_->unstated_shares(entry.id, day_number_of(day.day));
        if (!shares) return false;
        DayOfUse own{.day = day.day, .outcome = own_charges_outcome};
        for (const DayShare& share : *shares) {
            if (share.sums.signed_cost() > 0) own.cost += share.sums.cost;
            if (share.sums.signed_cost() < 0) own.refunded -= share.sums.cost;
        }
        // Older versions stated a day whole, so its shares may seem to cancel each other out.
        const std::uint64_t both = std::min(own.cost, own.refunded);
        const bool fits = own.cost <= day.cost && own.refunded <= day.refunded;
        own.cost = std::min(day.cost, own.cost - (fits ? 0 : both));
        own.refunded = std::min(day.refunded, own.refunded - (fits ? 0 : both));
        day.cost -= own.cost;
        day.refunded -= own.refunded;
        // Its own charges come first, because shares are taken from the front.
        for (const DayOfUse& part : {own, day})
            if (part.count > 0 || part.cost > 0 || part.refunded > 0) days.push_back(part);
    }
    return true;
}

// Keeps apart what the key used for each owner and account. False if the index isn't ready.
bool SummaryParts::mark_moves(const KeyId& key, std::vector<DayOfUse>& days) const {
    if (!usage_) return true;
    const std::vector<DayOfUse> all = std::exchange(days, {});
    for (auto first = all.begin(), end = first; first != all.end(); first = end) {
        end = std::ranges::upper_bound(all, first->day, {}, &DayOfUse::day);
        std::vector<DayOfUse> day(first, end);
        if (const DayNumber number = day_number_of(first->day); usage_->has_moved_on(key, number)) {
            // The days may include a report that arrived a moment ago.
            if (usage_->read_on() == UsageIndex::Reading::unavailable) return false;
            const auto shares = usage_->unstated_shares(key, number);
            if (!shares) return false;
            const std::size_t taken = days.size() + static_cast<std::size_t>(all.end() - first);
            day = marked_day(day, *shares, 2 * days_per_row_max - taken);
        }
        days.insert(days.end(), day.begin(), day.end());
    }
    return true;
}

// Rows that are written meanwhile may repeat uses of `newest`. Then only this key is read again: on
// a large, busy ledger, the search for a whole part can take longer than from one write to the
// next.
StatedUse SummaryParts::unstated_days(const KeyId& key, Timestamp until, std::chrono::days lateness,
                                      std::size_t most, NewestUses& newest) const {
    for (;; newest = newest_uses()) {
        StatedUse days = history_.unstated_days(
            key, until, most, uses_of({&key, 1}, newest.blocks, newest.begin), lateness);
        if (use_rows_end(log_) == newest.begin) return days;
    }
}

SummaryParts::NewestUses SummaryParts::newest_uses() const {
    return {.blocks = tables_.use_tail().blocks(), .begin = use_rows_end(log_)};
}

// The event since which a key must have been used to be named. The day on which the summary before
// this one began was not over yet.
std::uint64_t SummaryParts::unstated_from(const RetentionState& state) const {
    if (!state.newest_summary) return 0;
    const Timestamp day = midnight_of(state.newest_summary->begun);
    return history_.seq_at(day - Duration(1), tables_.applied()).value_or(0);
}

SummarizeUsage SummaryParts::next(const RetentionState& state, Timestamp now) const {
    const std::uint64_t first = state.open_summary ? state.next_part : 0;
    const std::uint64_t since = unstated_from(state);
    NewestUses newest = newest_uses();
    SummarizeUsage made{.part = {.first = first, .next = 0, .rows = {}, .runs = {}}, .places = {}};
    made.days_until = midnight_of(now);
    const std::chrono::days lateness(std::max(7U, usage_ ? usage_->extent().lateness : 0));
    std::size_t bytes = 0;
    const std::size_t all = tables_.keys().size();
    for (std::size_t place = first == 0 ? 0 : first - 1; place < all; ++place) {
        const KeyEntry& entry = tables_.keys()[place];
        if (!has_changed(entry, since)) continue;
        made.part.next = place + 1;
        const std::size_t most = [&] {
            const ReadGuard guard = tables_.read();
            return days_beside(entry.use().meters);
        }();
        StatedUse row = unstated_days(entry.id, made.days_until, lateness, most, newest);
        row.key = entry.id;
        if (auto secrets = tables_.secret_uses().of(entry.id)) row.secrets = std::move(*secrets);
        const bool has_more_days = row.days.size() + 2 * row.paid.size() >= most;
        if (!set_own_charges_apart(entry, row.days) || !mark_moves(entry.id, row.days))
            return {};  // which `decide` ignores
        bytes += stated_bytes(row);
        if (bytes > summary_part_bytes_max) return made;
        made.part.rows.push_back(std::move(row));
        made.places.push_back(place + 1);
        if (has_more_days) return made;
    }
    made.part.next = 0;
    return made;
}

}}  // namespace keyledger::replication
