#include "tests/metering/meter_model.hpp"

#include <algorithm>
#include <iterator>

namespace keyledger::metering {

using namespace std::chrono_literals;

Facts MeterModel::take(Step& step) {
    pay_overage();
    while (bills_.back().time.until <= step.at) {
        pass_time(bills_.back().time.until);
        bills_.push_back({billing_.around(now_)});
        if (!next_plan_.empty()) plan_since_[now_] = std::exchange(next_plan_, {});
        follow_terms();
    }
    pass_time(step.at);
    const Count units = step.who == ann_dev && is_dev_free_ ? 0 : step.units;
    Facts answer;
    switch (step.act) {
        case Act::check:
            answer["verdict"] = check(step);
            break;
        case Act::report:
            spend(step.who, step.units, *step.time);
            break;
        case Act::charge:
            spend(step.who, units, now_);
            break;
        case Act::credit:
            if (units < 0 ? credits_ == 0 : !main_) return {{"refused", "1"}};
            credits_ = std::max<Count>(credits_ + units, 0);
            break;
        case Act::refund:
            note(answer, "refunded", refund(step.who, units, Time::max()));
            break;
        case Act::take_back:
            note(answer, "refunded", take_back(step));
            break;
        case Act::post:
        case Act::prune:
            for (Bill& bill : bills_) bill.is_final = bill.time.until <= now_ - 1min;
            break;
        default:
            change(step);
    }
    return answer;
}

void MeterModel::pass_time(Time until) {
    if (main_ && !main_->calendar.around(now_).contains(until)) open_overage_ = 0;
    now_ = until;
}

void MeterModel::change(const Step& step) {
    const bool is_other_plan = step.plan != plan_since_.rbegin()->second;
    if (step.act == Act::edit_plan && !is_other_plan && plans_[step.plan] != step.named_quotas)
        edited_at_.insert(now_);
    if (step.act == Act::edit_plan) plans_[step.plan] = step.named_quotas;
    if (step.act == Act::set_plan && is_other_plan) {
        next_plan_.clear();
        plan_since_[now_] = step.plan;
    }
    if (step.act == Act::set_next_plan) next_plan_ = is_other_plan ? step.plan : "";
    if (step.act == Act::set_limit) cap_ = step.units;
    if (step.act == Act::set_billing_day) billing_day_ = step.time;
    if (step.act == Act::make_dev_free) is_dev_free_ = step.units != 0;
    follow_terms();
}

void MeterModel::follow_terms() {
    const Time period_start = billing_.around(now_).from;
    const std::optional<Allowance> before = main_;
    const auto anchored = [this](Calendar calendar) {
        if (billing_day_) calendar.start_on(std::chrono::floor<std::chrono::days>(*billing_day_));
        return calendar;
    };
    if (const Calendar billing = anchored({}); std::exchange(billing_, billing) != billing) {
        bills_.back().time.until = now_;
        if (bills_.back().time.from == now_) bills_.pop_back();
        bills_.push_back({{now_, billing.around(now_).until}});
    }
    quotas_ = plans_[plan_since_.rbegin()->second];
    for (auto& [name, quota] : quotas_) {
        quota.calendar = anchored(quota.calendar);
        quota.overage = std::min(quota.overage, cap_.value_or(quota.overage));
    }
    main_ = quotas_.empty() ? std::nullopt : std::optional(quotas_.at("main"));
    past_terms_.push_back({now_, main_, billing_});
    if (!main_) open_overage_ = 0;
    if (main_ && !(before && before->calendar == main_->calendar)) {
        const Interval window = main_->calendar.around(now_);
        const Interval unbilled{std::max(window.from, period_start), window.until};
        open_overage_ =
            std::clamp(open_overage_, units_in(unbilled, as_overage), units_in(window, as_overage));
    }
    pay_overage();
}

MeterModel::Count MeterModel::units_in(Interval window, std::optional<Payment> paid) const {
    return std::ranges::count_if(units_, [&](const MeteredUnit& unit) {
        return window.contains(unit.time) && unit.paid == paid.value_or(unit.paid);
    });
}

MeterModel::Count MeterModel::room_in_limit(Time time) const {
    const Interval window = main_->calendar.around(time);
    const Count open = window.contains(now_) ? open_overage_ : 0;
    const Count counted = units_in(window) - units_in(window, from_credits) - open;
    // A late report gets the room of its own quota, or of a later one that would have paid its
    // overage, which only a quota of the same billing period does.
    auto terms = std::prev(std::ranges::upper_bound(past_terms_, time, {}, &Terms::from));
    if (!terms->main) return INT64_MAX;
    std::vector quotas{*terms->main};
    Time period_end = terms->billing.around(time).until, horizon = Time::max();
    for (const Calendar billing = terms->billing; ++terms != past_terms_.end();) {
        const auto& [from, next, next_billing] = *terms;
        if (next_billing != billing) period_end = std::min(period_end, from);
        if (next && next->limit == quotas.back().limit && next->calendar == quotas.back().calendar)
            continue;
        if (!next || from >= std::min(period_end, next->calendar.around(time).until)) {
            horizon = from;
            break;
        }
        quotas.push_back(*next);
    }
    Count room = 0;
    for (const Allowance& quota : quotas) {
        const auto [from, until] = quota.calendar.around(time);
        const bool is_counted = quota.calendar == main_->calendar && until <= horizon;
        const Count used =
            is_counted ? counted : units_in({from, std::min(until, horizon)}, from_plan);
        room = std::max(room, quota.limit - used);
    }
    return room;
}

// With the overage that is still allowed.
MeterModel::Count MeterModel::remaining(const std::string& name) const {
    const Allowance& quota = quotas_.at(name);
    if (name != "main") return quota.limit - units_in(quota.calendar.around(now_));
    return room_in_limit(now_) + credits_ + quota.overage - open_overage_;
}

std::string MeterModel::check(const Step& step) {
    receipts_.erase(step.who);
    if (step.who == ann_dev && is_dev_free_) return "valid";
    for (const auto& [name, quota] : quotas_)
        if (remaining(name) < step.units) return "quota_exceeded";
    spend(step.who, step.units, now_);
    receipts_[step.who] = {now_, step.units};
    return "valid";
}

MeterModel::Payment MeterModel::pay_one(Count& room) {
    if (room-- > 0) return from_plan;
    if (credits_ == 0) return as_overage;
    --credits_;
    return from_credits;
}

void MeterModel::spend(Who user, Count units, Time time) {
    used_by_[user] += units;
    for (Count room = main_ ? room_in_limit(time) : units; units > 0; --units) {
        const MeteredUnit unit{time, pay_one(room)};
        // Room in the present limit closes a late report's overage at once.
        if (unit.paid == as_overage && main_->calendar.around(now_).contains(time) &&
            room_in_limit(now_) == 0)
            ++open_overage_;
        units_.push_back(unit);
        book(unit, 1);
    }
    sort_units();
}

// The open overage is the newest, and is covered oldest first. No limit lowers an ended bill.
void MeterModel::pay_overage() {
    if (open_overage_ == 0) return;
    Count room = room_in_limit(now_);
    Count closed = units_in({Time{}, Time::max()}, as_overage) - open_overage_;
    for (MeteredUnit& unit : units_) {
        if (unit.paid != as_overage || closed-- > 0 || (room <= 0 && credits_ == 0)) continue;
        --open_overage_;
        const Payment cover = pay_one(room);
        if (cover == from_plan && unit.time < bills_.back().time.from) continue;
        book(unit, -1);
        unit.paid = cover;
        book(unit, 1);
    }
    sort_units();
}

MeterModel::Count MeterModel::refund(Who user, Count units, Time until) {
    units = std::min(units, units_in({Time{}, until}));
    if (is_key(user)) units = std::min(units, used_by_[user]);
    used_by_[user] -= units;
    const Time previous = billing_.around(billing_.around(now_).from - 1ms).from;
    for (Count i = 0; i < units; ++i) {
        const auto unit =
            std::prev(std::ranges::lower_bound(units_, until, {}, &MeteredUnit::time));
        const bool is_in_window = main_ && main_->calendar.around(now_).contains(unit->time);
        if (unit->paid == from_credits && (is_in_window || unit->time >= previous)) ++credits_;
        if (unit->paid == as_overage && is_in_window && open_overage_ > 0) --open_overage_;
        book(*unit, -1, true);
        units_.erase(unit);
    }
    return units;
}

MeterModel::Count MeterModel::take_back(Step& step) {
    const auto [time, units] = std::exchange(receipts_[step.who], {});
    if (units == 0 || now_ - time > 10min) return 0;
    step.time = time;
    step.units = units;
    Time until = billing_.around(time).until;
    for (const auto& [name, quota] : quotas_)
        until = std::min(until, quota.calendar.around(time).until);
    if (const auto later = plan_since_.upper_bound(time); later != plan_since_.end())
        until = std::min(until, later->first);
    if (const auto edit = edited_at_.upper_bound(time); edit != edited_at_.end())
        until = std::min(until, *edit);
    if (units_in({time - time.time_since_epoch() % 15min, time + 1ms}) >= units) until = time + 1ms;
    const Count room = main_ ? room_in_limit(now_) : 0;
    const Count refunded = refund(step.who, units, until);
    pay_overage();
    if (main_) return_credits(room_in_limit(now_) - room, time);
    return refunded;
}

// The room that a receipt has freed pays for the newest units that took credits since its check.
void MeterModel::return_credits(Count freed, Time since) {
    since = std::max(since, main_->calendar.around(now_).from);
    for (auto unit = units_.rbegin(); unit != units_.rend() && freed > 0; ++unit) {
        if (unit->paid != from_credits || unit->time < since) continue;
        book(*unit, -1);
        unit->paid = from_plan;
        book(*unit, 1);
        ++credits_;
        --freed;
    }
    sort_units();
}

void MeterModel::book(const MeteredUnit& unit, Count sign, bool is_refund) {
    Bill& bill = is_refund ? bills_.back() : *std::ranges::find_if(bills_, [&](const Bill& one) {
        return !one.is_final && unit.time < one.time.until;
    });
    const std::string& plan = std::prev(plan_since_.upper_bound(unit.time))->second;
    bill.lines[{plan.empty() ? "null" : plan, unit.time < bill.time.from}].at(unit.paid) += sign;
}

void MeterModel::sort_units() {
    std::ranges::sort(units_, [](const MeteredUnit& one, const MeteredUnit& other) {
        return one.time == other.time ? one.paid < other.paid : one.time < other.time;
    });
}

void MeterModel::round_before(Time midnight) {
    if (std::exchange(removed_before_, midnight) == midnight) return;
    for (MeteredUnit& unit : units_)
        if (unit.time < midnight)
            unit.time = std::chrono::floor<std::chrono::days>(unit.time) + 24h - 1ms;
    sort_units();
}

// Retention forgets under which of a day's plans a unit was used.
bool MeterModel::knows(const std::string& fact) const {
    if (fact.find(".meterLines.") != std::string::npos) return removed_before_ == Time{};
    return fact.starts_with("ann.named.") || fact.find(".meters.") != std::string::npos;
}

Facts MeterModel::facts(bool with_past) {
    pay_overage();
    std::map<std::string, Count> numbers{{"named.credits", credits_}};
    for (const auto& [name, quota] : quotas_) {
        numbers["named." + name + ".used"] = units_in(quota.calendar.around(now_));
        numbers["named." + name + ".room"] = remaining(name);
    }
    constexpr std::array parts{"fromPlan", "fromCredits", "overage"};
    for (std::size_t age = 0; age < bills_.size() && (with_past || age == 0); ++age) {
        const std::string total = std::to_string(age) + ".meters.emails.";
        for (const auto& [line, split] : bills_[bills_.size() - 1 - age].lines) {
            const auto& [plan, adjusts] = line;
            const std::string own = std::to_string(age) + ".meterLines." + plan +
                                    (adjusts ? ".emails.adjustment." : ".emails.");
            for (std::size_t paid = 0; paid < parts.size(); ++paid) {
                numbers[own + parts.at(paid)] += split.at(paid);
                numbers[own + "cost"] += split.at(paid);
                numbers[total + (adjusts ? "adjustments" : "cost")] += split.at(paid);
                if (!adjusts) numbers[total + parts.at(paid)] += split.at(paid);
            }
        }
    }
    Facts facts;
    for (const auto& [name, number] : numbers)
        if (knows("ann." + name)) note(facts, "ann." + name, number);
    return facts;
}

}  // namespace keyledger::metering
