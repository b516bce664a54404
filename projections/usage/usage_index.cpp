#include "projections/usage/usage_index.hpp"

#include "projections/tables/key_search.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {

UsageIndex::UsageIndex(const EventLog& log, const Tables& tables)
    : tables_(tables),
      places_(tables),
      sums_(log),
      refusals_(log, tables, places_),
      labels_(log, tables, places_),
      sources_{log, tables, places_, labels_},
      feed_(sources_, sums_.stored_end(), [this](const DailyUse& use) { add(use); }),
      frozen_until_(sums_.extent().days.until) {}

void UsageIndex::add(const DailyUse& use) {
    sums_.add(use);
    if (use.sums.denied > 0 && !use.is_stated && (use.workspace & move_pages) == 0)
        refusals_.note(use.workspace, {use.last, use.place, use.outcome});
}

UsageIndex::Reading UsageIndex::read_on() {
    // Storing may rewrite an entry for each key, so it waits for as many uses. A start has to read
    // them again, and single uses in events of their own take longer.
    const std::uint64_t uses_due = std::max<std::uint64_t>(tables_.keys_count(), 262'144);
    const std::uint64_t events_due = uses_due / 8;
    const std::uint64_t until = tables_.applied() + 1;
    const std::scoped_lock lock(mutex_);
    if (sums_.has_frozen() && sums_.new_uses() > 4 * uses_due) return Reading::unavailable;
    const std::optional<std::uint64_t> interrupted = sums_.interrupted_end();
    if (!feed_.read_on(std::min(until, interrupted.value_or(until)))) return Reading::unavailable;
    const bool is_due = sums_.new_uses() >= uses_due ||
                        feed_.end() - sums_.stored_end() >= events_due ||
                        sums_.extent().days.until > frozen_until_;
    if (interrupted ? feed_.end() == *interrupted : is_due && !sums_.has_frozen()) {
        sums_.freeze(feed_.end());
        frozen_until_ = sums_.extent().days.until;
    }
    if (feed_.end() < until) return Reading::unfinished;
    // In quarantine the tables may end before events that the stored sums include.
    if (sums_.interrupted_end() || !labels_.read_on(until)) return Reading::unavailable;
    return labels_.end() < until ? Reading::unfinished : Reading::complete;
}

bool UsageIndex::work_ahead() {
    // With fewer uses, a question reads the labels that it needs in a few milliseconds.
    constexpr std::uint64_t uses_worth_labels = 50'000;
    const Reading reading = read_on();
    if (reading != Reading::complete) return reading == Reading::unfinished;
    const std::scoped_lock lock(mutex_);
    return sums_.extent().uses >= uses_worth_labels && labels_.read_ahead();
}

bool UsageIndex::store(const DailySums::Write& write) {
    std::unique_lock lock(mutex_);
    if (!sums_.has_frozen()) return false;
    lock.unlock();
    if (!sums_.store(write)) return false;
    lock.lock();
    sums_.drop_frozen();
    return true;
}

std::uint64_t UsageIndex::end() const {
    const std::scoped_lock lock(mutex_);
    return feed_.end();
}

DailySums::Extent UsageIndex::extent() const {
    const std::scoped_lock lock(mutex_);
    return sums_.extent();
}

UsageIndex::Reading UsageIndex::read_margins(PeriodMargins& margins) {
    const std::scoped_lock lock(mutex_);
    if (!margins.read_on(sources_, sums_)) return Reading::unavailable;
    return margins.is_complete() ? Reading::complete : Reading::unfinished;
}

bool UsageIndex::sum(const UsageSelection& selection, const TakeSubjects& take) {
    const std::scoped_lock lock(mutex_);
    return sum_by_subject(sources_, sums_, selection, take);
}

std::optional<std::string> UsageIndex::owner_of(const UsageSelection& selection,
                                                std::uint32_t place) {
    const std::scoped_lock lock(mutex_);
    const WorkspaceEntry& workspace = *selection.workspace;
    // Moves since the pass don't count, or a row would get the name of a key's next owner.
    if (place < SubjectUsage::moved_away)
        return labels_.owner_at(workspace, place, {selection.period.until, selection.seq});
    const KeyMove& move = labels_.of(workspace).moves[place - SubjectUsage::moved_away];
    return labels_.owner_at(workspace, move.place, {.seq = move.made.seq});
}

std::optional<KeyPlaces::Found> UsageIndex::find(const KeyId& key) {
    const ReadGuard reading = tables_.read();
    return places_.find(key);
}

bool UsageIndex::has_moved_on(const KeyId& key, DayNumber day) {
    const std::scoped_lock lock(mutex_);
    const auto found = find(key);
    if (!found) return false;
    const KeyLabels::OfWorkspace& labels = labels_.of(found->key->workspace);
    const KeyLabel label = labels.at(labels.keys[found->place], {start_of_day(day + 1)});
    return labels.move_since(label, {start_of_day(day)}) != nullptr;
}

UsageIndex::Shares UsageIndex::day_shares(const KeyId& key, DayNumber day, bool is_stated) {
    const std::scoped_lock lock(mutex_);
    const auto found = find(key);
    if (!found) return {};
    const WorkspaceEntry& workspace = found->key->workspace;
    std::vector<UsageSums> page(keys_per_usage_page);
    bool is_read = true;
    const auto sums_at = [&](std::uint32_t pages, std::uint32_t place) {
        pages |= static_cast<std::uint32_t>(workspace.number);
        UsageSums& sums = page[place % keys_per_usage_page] = {};
        is_read &= sums_.read({is_stated, pages, place / keys_per_usage_page, day}, day + 1, page);
        return sums;
    };
    const auto share_at = [&](std::uint32_t pages, std::uint32_t place) {
        return DayShare{sums_at(pages, place), sums_at(pages | excess_pages, place).cost};
    };
    const KeyLabels::OfWorkspace& labels = labels_.of(workspace);
    KeyLabel label = labels.at(labels.keys[found->place], {start_of_day(day + 1)});
    std::vector<DayShare> shares;
    DayShare first = share_at(0, found->place);
    while (const KeyMove* move = labels.move_since(label, {start_of_day(day)})) {
        first.subtract(shares.emplace_back(share_at(move_pages, label.newest_move - 1)));
        move->undo(label);
    }
    shares.push_back(first);
    return is_read ? Shares(std::move(shares)) : std::nullopt;
}

UsageIndex::Shares UsageIndex::unstated_shares(const KeyId& key, DayNumber day) {
    Shares shares = day_shares(key, day, false);
    const Shares stated = day_shares(key, day, true);
    if (!shares || !stated || shares->size() != stated->size()) return {};
    for (std::size_t i = 0; i < shares->size(); ++i) (*shares)[i].subtract((*stated)[i]);
    return shares;
}

std::vector<std::uint32_t> UsageIndex::possible_members(const KeyEntry& account) {
    std::vector<std::uint32_t> places;
    {
        const ReadGuard reading = tables_.read();
        for (const auto place : places_with(tables_, account.workspace, account_term(account.id)))
            places.push_back(static_cast<std::uint32_t>(place));
    }
    const std::scoped_lock lock(mutex_);
    const std::uint32_t own = find(account.id)->place;
    for (const KeyMove& move : labels_.of(account.workspace).moves)
        if (move.account == own + 1) places.push_back(move.place);
    std::erase(places, own);
    std::ranges::sort(places);
    places.erase(std::unique(places.begin(), places.end()), places.end());
    return places;
}

std::vector<Membership> UsageIndex::memberships(const KeyEntry& account, std::uint32_t place) {
    constexpr LabelMoment always{Timestamp::min(), 0};
    const std::scoped_lock lock(mutex_);
    if (!labels_.read(account.workspace, place)) return {};
    const std::uint32_t wanted = find(account.id)->place + 1;
    const KeyLabels::OfWorkspace& labels = labels_.of(account.workspace);
    KeyLabel label = labels.keys[place];
    const bool is_key = label.kind == KeyLabel::Kind::key;
    std::vector<Membership> all;
    while (const KeyMove* move = labels.move_since(label, always)) {
        all.push_back({move->made, is_key && label.account == wanted});
        move->undo(label);
    }
    all.push_back({always, is_key && label.account == wanted});
    return all;
}

UsageIndex::Reading UsageIndex::recall_refusals(const WorkspaceEntry& workspace, Timestamp now) {
    const std::scoped_lock lock(mutex_);
    if (refusals_.has_recalled(workspace)) return Reading::complete;
    return refusals_.recall_on(workspace, sums_, now) ? Reading::unfinished : Reading::unavailable;
}

std::vector<LastRefusal> UsageIndex::recent_refusals(const WorkspaceEntry& workspace,
                                                     Timestamp now) {
    const std::scoped_lock lock(mutex_);
    return refusals_.recent(workspace, now);
}

}}  // namespace keyledger::projections
