#include "ledger/policy/settlement.hpp"

#include "ledger/policy/billing.hpp"
#include "ledger/policy/customer_calendar.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/rules/billing_period.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <span>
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
    // A trade or a late report can put a second environment into the time of a sum, which doesn't
    // say whose units are newer. A cut inside the sum makes the next reading take it apart.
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
    for (const UnitChange& made : changes_) answer.lots.change(made.units);
    return std::move(answer.lots);
}

std::uint64_t Settlement::find(LotFilter filter, std::uint64_t enough, Timestamp since) {
    filter_ = std::move(filter);
    enough_ = enough;
    found_ = ask(filter_, enough, since);
    return found_.sum(filter_, enough);
}

// The row says how the check was paid, which saves a reading. But overage may have been paid since,
// and under a named quota, this balance doesn't say whether another refund has returned the
// credits.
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

// Whether overage of the lot's time is still owed to a quota without a window. This follows such a
// debt through the changes since: it runs until its window ends or its quota is removed, rests
// while another quota stands in for the one without a window, and runs again when that returns.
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
    // A debt may have ended with an earlier window, so no lot may span the start of the next.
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

LotList Settlement::owed() {
    return units_of_debt(debt_of(use_), never_resets(quota_));
}

// Refunds the lot. Units from before format 6 have no environment, and come off the named one.
void Settlement::take(const Lot& lot) {
    UnitChange refund = change_of(lot);
    refund.units.used_at = std::min(lot.last, filter_.until);
    if (lot.paid == Paid::unstated) {
        refund.units.environment = named_;
        refund.has_split = lot.last <= payer_.settings.customer_since;
    }
    for (LotList* lots : {&found_, named_lots_ ? &*named_lots_ : nullptr}) {
        if (lots && lot.paid == Paid::unstated)
            lots->remove({.paid = lot.paid, .until = lot.first}, lot.units);
        else if (lots)
            lots->change(refund.units);
    }
    changes_.push_back(std::move(refund));
}

// Subtracts refunded units of the current window from the balance. Returns how many it could
// subtract, which is fewer if the quota never counted them.
std::uint64_t Settlement::uncount(const Lot& lot) {
    if (lot.paid == Paid::credits) {
        const std::uint64_t spent = std::min(lot.units, credits_spent_of(use_));
        use_.beyond_limit -= spent;
        returned_credits_ += lot.units;
        return spent;
    }
    // Overage that isn't owed any more is in the count. Nothing says how units from before format 6
    // were paid, so they undo the debt first, then the credits, and then the count.
    std::uint64_t beyond = lot.paid == Paid::plan ? 0 : debt_of(use_);
    if (lot.paid == Paid::unstated) beyond += credits_spent_of(use_);
    beyond = std::min({beyond, lot.units, static_cast<std::uint64_t>(credits_max - use_.credits)});
    const std::uint64_t counted = std::min(lot.units - beyond, use_.quota_spent);
    refund_units(use_, beyond + counted, beyond);
    if (counted > 0) freed_since_ = std::min(freed_since_, lot.first);
    return beyond + counted;
}

// Credits that were spent before the refunded units had nothing to do with them, and stay spent.
void Settlement::return_credits(std::uint64_t freed) {
    if (freed == 0) return;
    const std::uint64_t most =
        std::min({freed, less_or_zero(quota_->limit, use_.quota_spent), credits_spent_of(use_),
                  static_cast<std::uint64_t>(credits_max - use_.credits)});
    if (most == 0) return;
    const LotFilter credited{.paid = Paid::credits};
    const LotList lots = ask(credited, enough_, std::max(freed_since_, window_start_));
    const std::uint64_t units = lots.sum(credited, most);
    for (UnitChange& change : change_newest(lots, credited, units, Paid::plan))
        changes_.push_back(std::move(change));
    refund_units(use_, units, units);
    use_.quota_spent += units;
}

// The units from then on, up to the lot, are in the same windows and the same billing period.
Timestamp Settlement::start_of_equals(const Lot& lot) const {
    Timestamp period = period_start_, start{};
    for (const QuotaChange& one : quota_changes_)
        if (one.restarts_period) period = std::max(period, one.time);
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
    // Units from before the owner became a customer have no environment, but the opening bill has
    // lots for the same units that do.
    const bool is_on_opening_bill =
        lot && lot->paid == Paid::unstated && lot->last <= payer_.settings.customer_since;
    return is_on_opening_bill ? nullptr : lot;
}

// A refund to a `live` key may have had to take `test` units, which would leave `test` with the
// refund and `live` with the bill. So `test` gets as many of the older `live` units in exchange.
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
    const KeyUse before = use_;
    std::uint64_t refunded = 0, restored = 0;
    RestingDebt lessened = resting_debt(quota_changes_);
    const std::uint64_t resting = std::exchange(lessened.units, 0);
    // Old overage lessens a resting debt, unless it belongs to the one that is running.
    LotList running = resting > 0 && is_counting_ && debt_of(use_) > 0 ? owed() : LotList();
    std::map<std::string, std::uint64_t> of_others;
    const auto is_of_other = [&](const Lot& lot) {
        return !named.empty() && lot.paid != Paid::unstated && lot.environment != named;
    };
    for (LotFilter rest = filter_; refunded < units && found_.newest(rest) != nullptr;) {
        Lot lot = *found_.newest(rest);
        rest.until = lot.first;
        // The named environment's units go first, but not those that a resting debt stands for.
        if (const Lot* own = is_of_other(lot) ? newest_named() : nullptr;
            own && own->paid != Paid::unstated && own->last >= start_of_equals(lot) &&
            (resting == 0 || own->first > lessened.since))
            lot = *own;
        lot.units = std::min(lot.units, units - refunded);
        const LotFilter alike{lot.environment, lot.paid, lot.last};
        const std::uint64_t owed_part = running.sum(alike, lot.units, lot.first);
        if (owed_part > 0) lot.units = owed_part;
        if (lessened.units < resting && lot.paid >= Paid::overage && lot.first <= lessened.since &&
            owed_part == 0) {
            lot.units = std::min(lot.units, resting - lessened.units);
            lessened.units += lot.units;
        } else if (is_counting_ && lot.last >= window_start_) {
            restored += uncount(lot);
            if (lot.paid == Paid::overage)
                running.remove(owed_part > 0 ? alike : LotFilter{}, lot.units);
        } else if (lot.paid == Paid::credits && lot.last >= previous_start_) {
            returned_credits_ += lot.units;
        }
        take(lot);
        refunded += lot.units;
        if (is_of_other(lot)) of_others[lot.environment] += lot.units;
        if (lot.last < period_start_) refunded_late_ += lot.units;
    }
    if (lessened.units > 0) notes_.push_back(lessened.refund_row());
    const std::size_t refunds = changes_.size();
    pay(returned_credits_);
    return_credits(less_or_zero(before.quota_spent, use_.quota_spent));
    for (const UnitChange& payment : std::span(changes_).subspan(refunds))
        if (named_lots_) named_lots_->change(payment.units);
    if (!of_others.empty()) trade(of_others);

    UseRow row = spending_row(given_, payer_, 0);
    row.refunded = static_cast<std::uint32_t>(refunded);
    if (quota_) row.unrestored = static_cast<std::uint32_t>(refunded - restored);
    row.recredited = static_cast<std::uint32_t>(
        std::min(restored, less_or_zero(debt_of(before) + credits_spent_of(before),
                                        debt_of(use_) + credits_spent_of(use_))));
    row.billed = {.environment = named, .has_split = true};
    changes_ = merge_changes(changes_, cuts_, quota_changes_, given_.now);
    if (changes_.empty()) return row;
    state(changes_.front(), row);
    changes_.erase(changes_.begin());
    return row;
}

void Settlement::pay_debt(std::uint64_t credits) {
    pay(credits);
    changes_ = merge_changes(changes_, cuts_, quota_changes_, given_.now);
}

void Settlement::pay(std::uint64_t credits) {
    // A debt that has ended with its window must not eat into the credits.
    if (!is_counting_ && credits > 0) refund_units(use_, debt_of(use_), debt_of(use_));
    const std::uint64_t debt = is_counting_ ? debt_of(use_) : 0;
    const Cover cover =
        cover_of(debt, debt > 0 ? less_or_zero(quota_->limit, use_.quota_spent) : 0, credits);
    if (cover.by_credits > 0 && !payer_.is_customer())
        notes_.emplace_back().credits_spent = static_cast<std::int64_t>(cover.by_credits);
    if (cover.total() > 0 && payer_.is_customer()) {
        std::vector<UnitChange> payments = pay_oldest(owed(), debt, cover);
        while (cut_partly_paid_sums(payments, cuts_)) payments = pay_oldest(owed(), debt, cover);
        changes_.insert(changes_.end(), payments.begin(), payments.end());
    }
    refund_units(use_, cover.by_limit, cover.by_limit);
    use_.quota_spent += cover.by_limit;
    use_.credits = std::min(use_.credits + static_cast<std::int64_t>(credits), credits_max);
}

void Settlement::state(const UnitChange& change, UseRow& row) const {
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
    std::vector<UseRow> rows = notes_;
    for (const UnitChange& made : changes_) state(made, rows.emplace_back());
    rows.insert(rows.end(), trades_.begin(), trades_.end());
    for (UseRow& row : rows)
        if (quota_) row.balance = quota_balance(*quota_, use_, given_.now);
    append_bills(given_, payer_.id, std::move(rows), events);
}

}}  // namespace keyledger::ledger
