#include "ledger/policy/settlement.hpp"

#include "ledger/policy/billing.hpp"
#include "ledger/policy/customer_calendar.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/traded_units.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace ledger {

RestingDebt resting_debt(const std::vector<QuotaChange>& changes) {
    const auto left = std::find_if(changes.rbegin(), changes.rend(), [](const QuotaChange& one) {
        return never_resets(one.before) || never_resets(one.after);
    });
    if (left == changes.rend()) return {};
    return {less_or_zero(left->resting_debt, left->debt_refunded), left->time, left->seq};
}

UseRow RestingDebt::refund_row() const {
    UseRow row;
    row.used_at = since;
    row.debt_refunded = static_cast<std::int64_t>(units);
    return row;
}

Settlement::Settlement(const Circumstances& given, const KeyState& payer,
                       const std::optional<QuotaLimit>& quota, const KeyUse& use)
    : given_(given),
      payer_(payer),
      quota_(quota),
      use_(use),
      is_counting_(quota && !is_window_over(*quota, use.quota_window, given.now)) {
    if (!payer.is_customer()) return;
    if (quota) window_start_ = window_start(given, payer, *quota, given.now);
    period_start_ = billing_period_start(given, payer);
    previous_start_ =
        window_start(given, payer, billing_calendar(payer), period_start_ - Duration(1));
    cuts_ = {window_start_, period_start_, previous_start_};
    for (const NamedLimit& limit : limits_on(payer.named_limits(), cost_meter)) {
        const QuotaLimit& named = limit.allowance;
        if (!limit.is_quota()) continue;
        named_starts_.push_back(quota_window_start(named, given.now, calendar_of(given, named)));
        cuts_.push_back(named_starts_.back());
    }
}

LotList Settlement::ask(const LotFilter& filter, std::uint64_t enough, Timestamp since) {
    UnitsAnswer answer = given_.state.history().units({.key = payer_.id,
                                                       .since = since,
                                                       .enough = enough,
                                                       .asked = UnitsAsked::lots,
                                                       .filter = filter,
                                                       .cuts = cuts_});
    // A trade or a late report can put a second environment into a bucket that was read whole,
    // which hides their order.
    const std::size_t cuts = cuts_.size();
    const Lot* bucket = nullptr;
    for (const Lot& lot : answer.lots.all()) {
        if (!filter.matches(lot) || lot.paid == Paid::unstated) continue;
        if (bucket && lot.first <= bucket->last && lot.environment != bucket->environment &&
            std::ranges::count(cuts_, bucket->first + Duration(1)) == 0)
            cuts_.push_back(bucket->first + Duration(1));
        if (lot.first != lot.last) bucket = &lot;
    }
    if (cuts_.size() > cuts) return ask(filter, enough, since);
    quota_changes_ = std::move(answer.changes);
    for (const Change& made : changes_) answer.lots.change(made.units);
    return std::move(answer.lots);
}

std::uint64_t Settlement::find(LotFilter filter, std::uint64_t enough, Timestamp since) {
    filter_ = std::move(filter);
    enough_ = enough;
    found_ = ask(filter_, enough, since);
    return found_.sum(filter_, enough);
}

// An exact check has overage only under a named quota, which may have paid it since. Its credits
// may have gone back with another refund.
void Settlement::find(const UseRow& charged) {
    const BilledUse& bill = *charged.billed;
    if (bill.overage > 0 || !named_starts_.empty()) {
        find({bill.environment, {}, charged.first}, charged.cost, charged.first);
        return;
    }
    auto credits = static_cast<std::uint64_t>(bill.from_credits);
    enough_ = charged.cost;
    if (is_counting_ && charged.first >= window_start_) {
        enough_ = std::min(enough_, use_.quota_spent + use_.beyond_limit);
        credits = std::min(credits, credits_spent_of(use_));
    }
    found_.add({charged.first, charged.first, bill.environment, Paid::plan, enough_ - credits});
    found_.add({charged.first, charged.first, bill.environment, Paid::credits, credits});
}

// Whether a debt from the lot's time would have passed to a quota without a window, and stayed.
bool Settlement::is_of_lasting_quota(const Lot& lot) const {
    bool runs = true, rests = false;
    const auto follow = [&](const QuotaChange& one) {
        if (one.time <= lot.first || one.before == one.after) return;
        runs = runs && one.before && one.after &&
               lot.last >= std::max(window_start(given_, payer_, *one.before, one.time),
                                    never_resets(one.before)
                                        ? Timestamp{}
                                        : window_start(given_, payer_, *one.after, one.time));
        if (never_resets(one.before)) rests = std::exchange(runs, false);
        if (never_resets(one.after)) runs = std::exchange(rests, false) || runs;
        runs = runs || one.time <= lot.last;
    };
    std::ranges::for_each(quota_changes_, follow);
    follow({.time = given_.now, .before = payer_.quota(), .after = quota_});
    return rests || (runs && never_resets(quota_));
}

LotList Settlement::units_of_debt(std::uint64_t debt, bool lasts, Timestamp until) {
    const LotList lots =
        ask({.paid = Paid::overage}, quota_limit_max, lasts ? Timestamp{} : window_start_);
    // A debt may have ended with an earlier window, so no bucket may span the start of the next.
    const std::size_t cuts = cuts_.size();
    const auto cut_at_start = [&](const std::optional<QuotaLimit>& quota, Timestamp time) {
        if (!lasts || !quota) return;
        const Timestamp start = window_start(given_, payer_, *quota, time);
        const Lot* lot = lots.newest({.paid = Paid::overage, .until = start - Duration(1)});
        if (lot && lot->last >= start && std::ranges::count(cuts_, start) == 0)
            cuts_.push_back(start);
    };
    for (const QuotaChange& one : quota_changes_) {
        cut_at_start(one.before, one.time);
        cut_at_start(one.after, one.time);
    }
    cut_at_start(payer_.quota(), given_.now);
    if (cuts_.size() > cuts) return units_of_debt(debt, lasts, until);
    const LotFilter overage{.paid = Paid::overage, .until = until};
    std::vector<Lot> newest;
    for (const bool is_first : {true, false}) {
        for (auto lot = lots.all().rbegin(); lot != lots.all().rend() && debt > 0; ++lot) {
            if (!overage.matches(*lot) || (!lasts || is_of_lasting_quota(*lot)) != is_first)
                continue;
            newest.emplace_back(*lot).units = std::min(debt, lot->units);
            debt -= newest.back().units;
        }
    }
    LotList owed;
    std::for_each(newest.rbegin(), newest.rend(), [&](const Lot& lot) { owed.add(lot); });
    return owed;
}

LotList& Settlement::owed() {
    if (!owed_) owed_ = units_of_debt(debt_of(use_), never_resets(quota_));
    return *owed_;
}

// A payment that ends inside a bucket needs the time of each unit there. Whole buckets don't.
void Settlement::cut_debt_after(std::uint64_t paid) {
    std::uint64_t left = debt_of(use_) - paid;
    const std::vector<Lot>& lots = owed().all();
    auto lot = lots.rbegin();
    for (; lot != lots.rend() && lot->units <= left; ++lot) left -= lot->units;
    if (lot == lots.rend() || left == 0) return;
    const Timestamp cut = lot->first + Duration(1);
    if (cut > lot->last || std::ranges::count(cuts_, cut) > 0) return;
    cuts_.push_back(cut);
    owed_.reset();
    cut_debt_after(paid);
}

LotList& Settlement::credited() {
    if (!credited_) credited_ = ask({.paid = Paid::credits}, enough_, window_start_);
    return *credited_;
}

// Refunds the lot, unless it `becomes` paid in another way.
void Settlement::change(const Lot& lot, std::optional<Paid> becomes) {
    const auto units = static_cast<std::int64_t>(lot.units);
    Change made{.units = {lot.environment, lot.last}};
    paid_part(made.units, lot.paid) -= units;
    if (becomes)
        paid_part(made.units, *becomes) += units;
    else
        made.units.used_at = std::min(lot.last, filter_.until);
    if (lot.paid == Paid::unstated) {
        made.units.environment = named_;
        made.has_split = lot.last <= payer_.settings.customer_since;
        found_.remove({.paid = lot.paid, .until = lot.first}, lot.units);
        if (named_lots_) named_lots_->remove({.paid = lot.paid, .until = lot.first}, lot.units);
    } else {
        found_.change(made.units);
        if (credited_) credited_->change(made.units);
        if (named_lots_) named_lots_->change(made.units);
    }
    if (becomes != lot.paid) changes_.push_back(std::move(made));
}

// The newest unit that was paid like this takes over the payment of the refunded one.
void Settlement::pass_payment(Lot& refunded, LotList& heirs, Paid paid) {
    const Lot* newest = heirs.newest({.paid = paid});
    if (!newest) return;
    Lot heir = *newest;
    refunded.units = heir.units = std::min(heir.units, refunded.units);
    if (paid == Paid::overage) heirs.remove({}, heir.units);
    change(heir, refunded.paid);
}

// How many of the lot's units the window's debt stands for.
std::uint64_t Settlement::owed_part(const Lot& lot) {
    if (!is_counting_ || debt_of(use_) == 0) return 0;
    return owed().sum({lot.environment, lot.paid, lot.last}, lot.units, lot.first);
}

// Gives the window its debt back first, then its credits, and then its count. `lot` shrinks to the
// units that take the same way.
void Settlement::restore(Lot& lot, UseRow& row) {
    const std::uint64_t debt = debt_of(use_), beyond = debt > 0 ? debt : credits_spent_of(use_);
    if (beyond == 0 && lot.paid == Paid::credits) {
        returned_credits_ += lot.units;
        return;
    }
    if (beyond > 0) lot.units = std::min(lot.units, beyond);
    if (debt > 0 && lot.paid != Paid::unstated) {
        if (const std::uint64_t own = owed_part(lot); own > 0) {
            lot.units = own;
            owed().remove({lot.environment, lot.paid, lot.last}, own);
        } else {
            pass_payment(lot, owed(), Paid::overage);
        }
    } else if (beyond > 0 && lot.paid != Paid::unstated && lot.paid != Paid::credits) {
        pass_payment(lot, credited(), Paid::credits);
    }
    const auto room = static_cast<std::uint64_t>(credits_max - use_.credits);
    const auto units =
        static_cast<std::uint32_t>(std::min(lot.units, beyond > 0 ? room : use_.quota_spent));
    refund_units(use_, units, beyond > 0 ? units : 0);
    row.refunded += units;
    if (beyond > 0) row.recredited += units;
}

// Refunding any unit from then on, up to the lot, leaves the same balance and the same cost.
Timestamp Settlement::start_of_equals(const Lot& lot) const {
    Timestamp period = period_start_, start{};
    for (const QuotaChange& one : quota_changes_)
        if (one.seq == new_period_mark) period = std::max(period, one.time);
    for (const Timestamp time : {window_start_, period_start_, period})
        if (time <= lot.last) start = std::max(start, time);
    for (const Timestamp time : named_starts_)
        if (time <= lot.last) start = std::max(start, time);
    return start;
}

// Null if the named environment has no units left.
const Lot* Settlement::newest_named() {
    if (!named_lots_) named_lots_ = ask({.environment = named_}, enough_, {});
    const Lot* lot = named_lots_->newest({.environment = named_, .until = named_until_});
    named_until_ = lot ? lot->first : Timestamp::min();
    // The opening bill says whose these are.
    const bool is_on_opening_bill =
        lot && lot->paid == Paid::unstated && lot->last <= payer_.settings.customer_since;
    return is_on_opening_bill ? nullptr : lot;
}

// Gives other environments the named one's newest units, for those that were `taken` from them.
void Settlement::trade(const std::map<std::string, std::uint64_t>& taken) {
    std::set<Timestamp> cuts{Timestamp{}, period_start_};
    for (const QuotaChange& one : quota_changes_) cuts.insert(one.time);
    for (auto [environment, left] : taken) {
        // One row has the units of one day, plan and period.
        for (Timestamp start = Timestamp::max(); left > 0 && newest_named() != nullptr;) {
            const Lot lot = *newest_named();
            const auto units = static_cast<std::uint32_t>(std::min(left, lot.units));
            if (lot.last < start) {
                start = std::max<Timestamp>(std::chrono::floor<std::chrono::days>(lot.last),
                                            *std::prev(cuts.upper_bound(lot.last)));
                UseRow& row = trades_.emplace_back();
                row.used_at = lot.last;
                row.billed = {.environment = environment, .has_split = true, .refunded_to = named_};
            }
            BilledUse& bill = *trades_.back().billed;
            bill.units = bill.refunded_late += units;
            if (lot.paid == Paid::credits) bill.from_credits += units;
            if (lot.paid == Paid::overage) bill.overage += units;
            named_lots_->remove({named_, lot.paid, lot.first}, units);
            left -= units;
        }
    }
}

UseRow Settlement::refund(std::uint64_t units, const std::string& named) {
    named_ = named;
    UseRow row = spending_row(given_, payer_, 0);
    std::uint64_t refunded = 0;
    RestingDebt lessened = resting_debt(quota_changes_);
    const std::uint64_t resting = std::exchange(lessened.units, 0);
    std::map<std::string, std::uint64_t> of_others;
    const auto is_of_other = [&](const Lot& lot) {
        return !named.empty() && lot.paid != Paid::unstated && lot.environment != named;
    };
    for (LotFilter rest = filter_; refunded < units && found_.newest(rest) != nullptr;) {
        Lot lot = *found_.newest(rest);
        rest.until = lot.first;
        // Under a resting debt, it matters to the balance how an older unit was paid.
        if (const Lot* own = is_of_other(lot) ? newest_named() : nullptr;
            own && own->paid != Paid::unstated && own->last >= start_of_equals(lot) &&
            (resting == 0 || own->first > lessened.since))
            lot = *own;
        lot.units = std::min(lot.units, units - refunded);
        if (lessened.units < resting && lot.paid >= Paid::overage && lot.first <= lessened.since &&
            owed_part(lot) == 0) {
            lot.units = std::min(lot.units, resting - lessened.units);
            lessened.units += lot.units;
        } else if (is_counting_ && lot.last >= window_start_) {
            restore(lot, row);
        } else if (lot.paid == Paid::credits && lot.last >= previous_start_) {
            returned_credits_ += lot.units;
        }
        change(lot, std::nullopt);
        refunded += lot.units;
        if (is_of_other(lot)) of_others[lot.environment] += lot.units;
        if (lot.last < period_start_) refunded_late_ += lot.units;
    }
    if (lessened.units > 0) notes_.push_back(lessened.refund_row());
    if (quota_) row.unrestored = static_cast<std::uint32_t>(refunded - row.refunded);
    row.refunded = static_cast<std::uint32_t>(refunded);
    pay_debt(returned_credits_);
    if (!of_others.empty()) trade(of_others);
    merge_changes();
    row.billed = {.environment = named, .has_split = true};
    if (changes_.empty()) return row;
    state(changes_.front(), row);
    changes_.erase(changes_.begin());
    return row;
}

void Settlement::pay_debt(std::uint64_t credits) {
    // A debt that has ended with its window must not eat into the credits.
    if (!is_counting_ && credits > 0) refund_units(use_, debt_of(use_), debt_of(use_));
    const std::uint64_t debt = is_counting_ ? debt_of(use_) : 0;
    const std::uint64_t from_plan =
        debt > 0 ? std::min(debt, less_or_zero(quota_->limit, use_.quota_spent)) : 0;
    const std::uint64_t payable = std::min(debt, from_plan + credits);
    if (payable > from_plan && !payer_.is_customer())
        notes_.emplace_back().credits_spent = static_cast<std::int64_t>(payable - from_plan);
    if (payable > 0 && payer_.is_customer()) {
        cut_debt_after(from_plan);
        cut_debt_after(payable);
        // The oldest part may be from before format 6, and then has no lots.
        std::uint64_t paid = debt - owed().sum({}, debt);
        for (Lot lot : owed().all()) {
            for (std::uint64_t left = lot.units; left > 0 && paid < payable; left -= lot.units) {
                const bool has_room = paid < from_plan;
                lot.units = std::min(left, (has_room ? from_plan : payable) - paid);
                change(lot, has_room ? Paid::plan : Paid::credits);
                paid += lot.units;
            }
        }
    }
    refund_units(use_, from_plan, from_plan);
    use_.quota_spent += from_plan;
    use_.credits = std::min(use_.credits + static_cast<std::int64_t>(credits), credits_max);
}

// Many changes become one for each stretch of time that statements and buckets tell apart.
void Settlement::merge_changes() {
    using std::chrono::floor;
    constexpr std::size_t single_changes_max = 32;
    std::set<Timestamp> cuts{Timestamp{},
                             window_start_,
                             period_start_,
                             previous_start_,
                             floor<std::chrono::hours>(given_.now),
                             floor<std::chrono::minutes>(given_.now)};
    for (const QuotaChange& one : quota_changes_) cuts.insert(one.time);
    cuts.insert(named_starts_.begin(), named_starts_.end());
    // Payments come first, because a unit may be refunded after it has taken one over. Refunds go
    // from the newest on, so that a statement doesn't take a removed day's units for later ones.
    // A unit may also go from overage to credits, and from there to the plan.
    std::map<std::tuple<bool, bool, Duration, std::string, bool>, PaidUnits> merged;
    for (const auto& [units, has_split] : changes_) {
        Timestamp start = units.used_at;
        if (changes_.size() > single_changes_max)
            start = std::max<Timestamp>(floor<std::chrono::days>(start),
                                        *std::prev(cuts.upper_bound(start)));
        const bool is_refund = units.total() != 0;
        const Duration order = is_refund ? -start.time_since_epoch() : start.time_since_epoch();
        const bool pays_debt = !is_refund && units.overage < 0;
        PaidUnits& sum = merged[{is_refund, !pays_debt, order, units.environment, has_split}];
        sum.environment = units.environment;
        sum.used_at = std::max(sum.used_at, units.used_at);
        sum.add(units);
    }
    changes_.clear();
    for (const auto& [group, sum] : merged) changes_.push_back({sum, std::get<4>(group)});
}

void Settlement::state(const Change& change, UseRow& row) const {
    const PaidUnits& units = change.units;
    row.used_at = units.used_at;
    row.billed = {.environment = units.environment,
                  .has_split = change.has_split,
                  .from_credits = units.from_credits,
                  .overage = units.overage};
    (units.used_at < period_start_ ? row.billed->refunded_late : row.billed->refunded) =
        static_cast<std::uint32_t>(-units.total());
    row.billed->name_environment(named_);
}

void Settlement::append_to(std::vector<Draft>& events, const KeyUse& replayed, bool new_windows) {
    const auto stated = [&](const KeyUse& use) {
        return QuotaRecounted{payer_.id,    use.quota_window,      use.quota_spent, credits_of(use),
                              debt_of(use), credits_spent_of(use), new_windows};
    };
    if (stated(use_) != stated(replayed))
        events.push_back({payer_.workspace, {.kind = StreamKind::uses, .key = {}}, stated(use_)});
    merge_changes();
    std::vector<UseRow> rows = notes_;
    for (const Change& made : changes_) state(made, rows.emplace_back());
    rows.insert(rows.end(), trades_.begin(), trades_.end());
    for (UseRow& row : rows)
        if (quota_) row.balance = quota_balance(*quota_, use_, given_.now);
    append_bills(given_, payer_.id, std::move(rows), events);
}

}}  // namespace keyledger::ledger
