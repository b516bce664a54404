#include "projections/usage/usage_pass.hpp"

#include "ledger/base/keyed_hash.hpp"
#include "ledger/base/thread_pace.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {
namespace {

// The filters of a selection, in terms of labels.
class LabelFilter {
public:
    LabelFilter(const UsageSelection& selection, KeyPlaces& places, const Tables& tables)
        : by_(selection.by) {
        const ReadGuard reading = tables.read();
        const auto place_of = [&](const KeyId& id) {
            const auto found = places.find(id);
            return found && &found->key->workspace == selection.workspace ? found->place : nowhere;
        };
        if (selection.owner) owner_ = keyed_hash(*selection.owner);
        if (selection.environment) environment_ = keyed_hash(*selection.environment);
        if (selection.account) account_ = place_of(*selection.account) + 1;
        if (!selection.keys) return;
        for (const KeyId& id : *selection.keys) places_.push_back(place_of(id));
        places_.push_back(nowhere);
        std::ranges::sort(places_);
    }

    bool has_place_in(std::uint32_t first, std::size_t count) const {
        return places_.empty() || *std::ranges::lower_bound(places_, first) < first + count;
    }
    bool matches(const KeyLabel& label, const KeyLabels::OfWorkspace& labels) const {
        const bool counts =
            label.kind == KeyLabel::Kind::key ||
            (label.kind == KeyLabel::Kind::account && by_ == UsageSubject::account) ||
            (label.kind == KeyLabel::Kind::customer && by_ != UsageSubject::key);
        return counts && (!account_ || label.account == *account_) &&
               (!owner_ || labels.owners.hash_at(label.owner) == *owner_) &&
               (!environment_ || labels.environments.hash_at(label.environment) == *environment_);
    }

private:
    static constexpr std::uint32_t nowhere = ~std::uint32_t{1};

    UsageSubject by_;
    std::optional<std::uint64_t> owner_, environment_;
    std::optional<std::uint32_t> account_;
    std::vector<std::uint32_t> places_;  // empty for any
};

// Adds up the keys of each owner or account, in the order of their first keys.
struct SubjectGroups {
    void add(const SubjectUsage& key) {
        if (positions.size() <= key.subject) positions.resize(2 * (key.subject + 1));
        std::uint32_t& position = positions[key.subject];
        if (position != 0) return all[position - 1].sums.add(key.sums);
        all.push_back(key);
        position = static_cast<std::uint32_t>(all.size());
    }

    std::vector<std::uint32_t> positions;  // by subject, plus 1
    std::vector<SubjectUsage> all;
};

SubjectUsage usage_for(UsageSubject by, std::uint32_t place, const KeyLabel& label,
                       const UsageSums& sums) {
    if (by == UsageSubject::key) return {place + 1, place, sums};
    if (by == UsageSubject::owner) return {label.owner, place, sums};
    return {label.account, label.account == 0 ? place : label.account - 1, sums};
}

class UsagePass {
public:
    UsagePass(const DailyFeed::Sources& sources, const DailySums& sums,
              const UsageSelection& selection)
        : sources_(sources),
          sums_(sums),
          selection_(selection),
          since_{selection.period.since},
          details_since_(sources.tables.retention()->removal(Details::uses).before),
          filter_(selection, sources.places, sources.tables),
          labels_(sources.labels.of(*selection.workspace)) {}

    bool run(const TakeSubjects& take) {
        if (selection_.period.as_known(details_since_) != selection_.period) return false;
        const bool is_by_key = selection_.by == UsageSubject::key;
        const std::size_t all = labels_.keys.size();
        SubjectGroups groups;
        // Reserved pages cost nothing until they are used, while growing would copy them.
        if (!is_by_key) groups.all.reserve(all);
        std::vector<UsageSums> sums;
        for (std::uint32_t first = 0; first < all; first += keys_per_usage_page) {
            give_way();
            const std::size_t count = std::min<std::size_t>(keys_per_usage_page, all - first);
            if (!filter_.has_place_in(first, count) ||
                std::ranges::none_of(std::span(labels_.keys).subspan(first, count),
                                     [this](const KeyLabel& label) { return may_match(label); }))
                continue;
            sums.assign(count, {});
            if (!read(0, first / keys_per_usage_page, sums) || !attribute(first, sums))
                return false;
            if (is_by_key)
                take(found_);
            else
                for (const SubjectUsage& key : found_) groups.add(key);
        }
        take(groups.all);
        return true;
    }

private:
    bool may_match(KeyLabel label) const {
        if (label.kind == KeyLabel::Kind::unread) return true;
        while (!filter_.matches(label, labels_)) {
            const KeyMove* move = labels_.move_since(label, since_);
            if (!move) return false;
            move->undo(label);
        }
        return true;
    }

    bool read(std::uint32_t pages, std::uint32_t block, std::span<UsageSums> sums) const {
        pages |= static_cast<std::uint32_t>(selection_.workspace->number);
        if (selection_.only_excess) pages |= excess_pages;
        const UsagePage page{.workspace = pages, .block = block};
        if (selection_.margins && !selection_.margins->add_to(page, selection_.period, sums))
            return false;
        const CutPeriod cut =
            cut_period<std::chrono::days>(cut_period<QuarterHours>(selection_.period).whole);
        const DayRange days = cut.whole.is_empty() ? DayRange() : cut.whole.days();
        const DayNumber detailed =
            std::clamp(day_number_of(details_since_), days.since, days.until);
        const auto add_quarter = [sums](std::uint8_t, SeqRange, const PackedSums& packed) {
            return packed.add_to(sums);
        };
        return sums_.read({true, pages, block, days.since}, detailed, sums) &&
               sums_.read(page.on(detailed), days.until, sums) &&
               sums_.each_quarter(page, cut.head, add_quarter) &&
               sums_.each_quarter(page, cut.tail, add_quarter);
    }

    bool attribute(std::uint32_t first, std::span<const UsageSums> block) {
        found_.clear();
        for (std::uint32_t done = 0;; ++done) {
            done += take_unmoved(first + done, block.subspan(done));
            if (done == block.size()) return true;
            const std::uint32_t place = first + done;
            const bool is_unread = labels_.keys[place].kind == KeyLabel::Kind::unread;
            if (is_unread && !sources_.labels.read(*selection_.workspace, place)) return false;
            if (!split(place, block[done])) return false;
        }
    }

    // Stops at a key that has moved or is unread, and returns how many came before it. Rankings
    // spend their time here, so it reads from locals.
    std::uint32_t take_unmoved(std::uint32_t first, std::span<const UsageSums> block) {
        const UsageSubject by = selection_.by;
        const bool asks_who = selection_.owner || selection_.account;
        // A key's own row doesn't depend on who had it.
        const bool splits = !labels_.moves.empty() && (by != UsageSubject::key || asks_who);
        const bool picks_keys = selection_.keys.has_value();
        const bool takes_all = !asks_who && !selection_.environment;
        const std::span<const KeyLabel> labels = std::span(labels_.keys).subspan(first);
        std::uint32_t i = 0;
        for (; i < block.size(); ++i) {
            const KeyLabel& label = labels[i];
            if (picks_keys && !filter_.has_place_in(first + i, 1)) continue;
            // Even without usage: one owner's refund can cancel out another's charge.
            if (splits && labels_.move_since(label, since_)) break;
            if (block[i].is_zero()) continue;
            if (label.kind == KeyLabel::Kind::unread) break;
            if ((takes_all && label.kind == KeyLabel::Kind::key) || filter_.matches(label, labels_))
                found_.emplace_back() = usage_for(by, first + i, label, block[i]);
        }
        return i;
    }

    bool split(std::uint32_t place, UsageSums rest) {
        KeyLabel label = labels_.at(labels_.keys[place], {selection_.period.until});
        // What follows a move that is newer than the question is left out.
        const LabelMoment asked{.seq = selection_.seq};
        std::uint32_t named = place;
        const auto credit = [&](const UsageSums& sums) {
            if (sums.is_zero() || !filter_.matches(label, labels_)) return;
            const SubjectUsage usage = usage_for(selection_.by, named, label, sums);
            if (!found_.empty() && found_.back().subject == usage.subject)
                found_.back().sums.add(sums);
            else
                found_.push_back(usage);
        };
        while (const KeyMove* move = labels_.move_since(label, since_)) {
            const UsageSums* after = sums_after(label.newest_move - 1);
            if (!after) return false;
            if (move->made.is_before(asked)) credit(*after);
            rest.add(after->negated());
            if (move->owner && selection_.by == UsageSubject::owner)
                named = (label.newest_move - 1) | SubjectUsage::moved_away;
            move->undo(label);
        }
        credit(rest);
        return true;
    }

    // The usage from a move to the key's next one. A period's moves are neighbours in these pages.
    const UsageSums* sums_after(std::uint32_t move) {
        const std::uint32_t block = move / keys_per_usage_page;
        if (moves_.size() <= block) moves_.resize(block + 1);
        if (moves_[block].empty()) {
            moves_[block].resize(keys_per_usage_page);
            if (!read(move_pages, block, moves_[block])) return nullptr;
        }
        return &moves_[block][move % keys_per_usage_page];
    }

    const DailyFeed::Sources& sources_;
    const DailySums& sums_;
    const UsageSelection& selection_;
    const LabelMoment since_;
    const Timestamp details_since_;
    const LabelFilter filter_;
    const KeyLabels::OfWorkspace& labels_;
    std::vector<std::vector<UsageSums>> moves_;  // by block; empty until it is needed
    std::vector<SubjectUsage> found_;            // in the current block
};

}  // namespace

bool sum_by_subject(const DailyFeed::Sources& sources, const DailySums& sums,
                    const UsageSelection& selection, const TakeSubjects& take) {
    return UsagePass(sources, sums, selection).run(take);
}

}}  // namespace keyledger::projections
