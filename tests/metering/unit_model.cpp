#include "tests/metering/unit_model.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <stdexcept>
#include <string_view>
#include <tuple>
#include <utility>

namespace keyledger::metering {
namespace {

using namespace std::chrono_literals;
using Count = std::int64_t;
using Quota = std::optional<Allowance>;

constexpr Count unlimited = 1'000'000'000;

enum Paid : std::uint8_t { by_limit, by_credits, overage };

struct Payment {
    Paid paid = by_limit;
    bool in_window = false;  // the last one that the payer's quota has opened
    bool is_owed = false;
    bool rests = false;  // it is owed again under a `never` quota

    bool counts() const { return in_window && !is_owed && paid != by_credits; }
    bool is_spent_credit() const { return in_window && paid == by_credits; }
    // The refund of a key or plain account undoes the highest first.
    int rank() const { return is_owed ? 3 : is_spent_credit() ? 2 : in_window ? 1 : 0; }
};

struct Unit {
    Time time{};
    Who user = ann;  // the key, or the account that was charged itself
    Payment payment{};
    std::string_view environment() const { return parties.at(user).environment; }
};

// Rule 6: what one user has used and got back. Its units don't say how they were paid.
struct Journal {
    struct Entry {
        Time time{};
        Count units = 0;  // a refund takes the newest up to `time`
    };
    std::vector<Entry> entries;

    // When each unit that is left was used, oldest first. Rule 10 rounds these times.
    std::vector<Time> units(Time removed_before) const {
        std::vector<Entry> sorted = entries;
        for (auto& [time, count] : sorted)
            if (time < removed_before)
                time = std::chrono::floor<std::chrono::days>(time) + 24h - 1ms;
        std::ranges::sort(sorted, {}, [](Entry one) { return std::pair(one.time, -one.units); });
        std::vector<Time> left;
        for (const auto& [time, count] : sorted)
            left.resize(static_cast<std::size_t>(std::max<Count>(std::ssize(left) + count, 0)),
                        time);
        return left;
    }
};

// A value through time.
template <class Value>
struct Timeline {
    std::map<Time, Value> since{{Time{}, Value{}}};
    const Value& at(Time time) const { return std::prev(since.upper_bound(time))->second; }
    Time last_change(Time time) const { return std::prev(since.upper_bound(time))->first; }
    const Value& now() const { return since.rbegin()->second; }
    void set(Time time, const Value& value) {
        if (value != now()) since[time] = value;
    }
};

using Split = std::array<Count, 3>;  // by Paid

struct Stay {
    std::string plan{};
    std::optional<Count> included{};
    Time from{};
    Split units{};
};

struct Period {
    Interval time{};
    std::string zone{};
    std::vector<Stay> stays{};
    bool is_final = false;
    Count allowed = 0, credits = 0, refunded = 0, excess = 0;
    // By plan, environment, and whether it is an adjustment.
    std::map<std::tuple<std::string, std::string, bool>, Split> lines{};
    std::map<std::pair<std::string, bool>, Count>
        environments{};  // with refunds as they were named
};

std::string or_null(const std::string& text) {
    return text.empty() ? "null" : text;
}

void note_split(Facts& facts, const std::string& prefix, const Split& split) {
    note(facts, prefix + "cost", split[by_limit] + split[by_credits] + split[overage]);
    note(facts, prefix + "fromPlan", split[by_limit]);
    note(facts, prefix + "fromCredits", split[by_credits]);
    note(facts, prefix + "overage", split[overage]);
}

void note_terms(Facts& facts, const std::string& prefix, const Stay& stay, Interval time) {
    facts[prefix + "plan"] = or_null(stay.plan);
    facts[prefix + "included"] = stay.included ? std::to_string(*stay.included) : "null";
    facts[prefix + "from"] = spelled(time.from);
    facts[prefix + "until"] = spelled(time.until);
}

void note_period(Facts& facts, const std::string& prefix, const Period& period) {
    note_terms(facts, prefix, period.stays.back(), period.time);
    facts[prefix + "timeZone"] = period.zone;
    std::map<std::string, Count> sums{{"final", period.is_final},
                                      {"allowed", period.allowed},
                                      {"credits", period.credits},
                                      {"refunded", period.refunded},
                                      {"excess", period.excess}};
    Split total{};
    for (const auto& [line, split] : period.lines) {
        const auto& [plan, environment, adjusts] = line;
        const std::string name = or_null(plan) + '.' + or_null(environment);
        note_split(facts, prefix + "lines." + name + (adjusts ? ".adjustment." : "."), split);
        for (const Paid paid : {by_limit, by_credits, overage})
            (adjusts ? sums["adjustments"] : total[paid]) += split[paid];
    }
    for (const auto& [line, count] : period.environments) {
        const auto& [environment, adjusts] = line;
        if (!environment.empty())
            sums[(adjusts ? "adjustmentsByEnvironment." : "environments.") + environment] = count;
    }
    note_split(facts, prefix, total);
    for (const auto& [name, sum] : sums) note(facts, prefix + name, sum);
    for (std::size_t i = 0; i < period.stays.size(); ++i) {
        const Stay& stay = period.stays[i];
        const Time end = i + 1 < period.stays.size() ? period.stays[i + 1].from : period.time.until;
        const std::string name = prefix + "plans." + std::to_string(i) + '.';
        note_terms(facts, name, stay, {stay.from, end});
        note_split(facts, name, stay.units);
    }
}

bool is_never(const Quota& quota) {
    return quota && quota->calendar.every == Every::never;
}

bool share_calendar(const Quota& one, const Quota& other) {
    return one && other && one->calendar == other->calendar;
}

std::int64_t usual_hours(const Calendar& calendar) {
    const std::array<Count, 6> hours{unlimited, calendar.number, 24, 168, 720, 8760};
    return hours.at(static_cast<std::size_t>(calendar.every));
}

struct FormerQuota {
    Calendar calendar{};
    Interval counted{};
    Time limited_since{};
    bool has_debt = false;
};

struct Payer {
    Who who = ann;
    // Oldest first; a refund removes them. Unless it is a customer, only their payments matter.
    std::vector<Unit> units;
    std::map<std::pair<Who, Time>, Journal> journals;  // by user, and since when it is a member
    Count credits = 0;
    std::map<Time, Count> credits_spent;

    Timeline<std::string> plan;
    Timeline<std::optional<Who>> account;
    Timeline<bool> is_suspended;
    Timeline<std::optional<Time>> expiry;
    std::string next_plan;
    Quota own_quota;
    std::optional<Count> own_limit;
    std::optional<Time> billing_day;

    Timeline<Quota> quotas;
    std::vector<std::pair<Time, Quota>> past_quotas{{}};  // also those that lasted no time
    Time limited_since{}, counts_from{}, owes_from{}, rests_since{};
    std::vector<Interval> never_times;  // whose debts pass to a `never` quota
    std::vector<FormerQuota> left;
    Interval window;
    Count carried = 0;             // what the window counts beside its units
    std::pair<Time, Count> ended;  // the start and count of the used window before it
    Time removed_before{};

    Calendar billing;
    std::optional<Interval> joined;  // a next plan's short period, with the following one
    std::vector<Period> periods;
    std::set<std::string> mixed_plans;  // rule 10 has dated units of one into another

    const Quota& quota() const { return quotas.now(); }

    Count count_of(bool (*has)(const Payment&)) const {
        Count count = 0;
        for (const Unit& unit : units) count += has(unit.payment) ? 1 : 0;
        return count;
    }
    Count count() const {
        return carried + count_of([](const Payment& payment) { return payment.counts(); });
    }
    Count debt(Time now) const {
        if (now >= window.until) return 0;
        return count_of([](const Payment& payment) { return payment.is_owed; });
    }
    Count remaining(Time now) const {
        const Count room = quota()->limit - (now < window.until ? count() : 0);
        return std::max<Count>(room, 0) + credits - debt(now);
    }

    std::string status(Time time) const {
        if (is_suspended.at(time)) return "suspended";
        return expiry.at(time).value_or(Time::max()) <= time ? "expired" : "active";
    }

    Time rounded(Time start) const {
        return start < removed_before ? std::chrono::floor<std::chrono::days>(start) : start;
    }

    Interval around(const Calendar& calendar, Time time) const {
        Interval found = calendar.around(time);
        if (!joined || calendar != billing || time >= joined->until) return found;
        found.until = std::min(found.until, joined->from);
        return joined->contains(time) ? *joined : found;
    }
    Interval window_at(Time time) const { return around(quota()->calendar, time); }

    void open_window(Interval next) {
        if (const Count used = count(); used > 0 && quota() && quota()->has_overdraft)
            ended = {window.from, used};
        for (Unit& unit : units) unit.payment.in_window = unit.payment.is_owed = false;
        window = next;
        carried = 0;
    }

    // Rule 9: the period of that time, or the oldest open one.
    Period& period_for(Time time) {
        return *std::ranges::find_if(periods, [time](const Period& period) {
            return !period.is_final && time < period.time.until;
        });
    }

    Split& line_in(Period& period, const Stay* stay, const Unit& unit) const {
        const std::string& slug = stay ? stay->plan : plan.at(unit.time);
        return period.lines[{slug, std::string(unit.environment()), stay == nullptr}];
    }

    // Null for an adjustment. Only rule 10 can date a unit into a stay that doesn't have it.
    Stay* stay_of(Period& period, const Unit& unit, bool is_new) const {
        Stay* other = nullptr;
        for (auto stay = period.stays.rbegin(); stay != period.stays.rend(); ++stay) {
            if (stay->from > unit.time) continue;
            if (is_new) return &*stay;
            const Paid paid = unit.payment.paid;
            if (stay->units[paid] == 0 || line_in(period, &*stay, unit)[paid] == 0) continue;
            if (stay->plan == plan.at(unit.time)) return &*stay;
            if (!other) other = &*stay;
        }
        return other;
    }

    // A new unit has no `before`. A refunded one has no `after`, but the environment `named`.
    void book(const Unit& unit, std::optional<Paid> before, std::optional<Paid> after,
              const std::string& named = {}) {
        if (!is_customer(who)) return;
        Period& period = after ? period_for(unit.time) : periods.back();
        Stay* stay = stay_of(period, unit, !before);
        for (Split* split : {&line_in(period, stay, unit), stay ? &stay->units : nullptr}) {
            if (split && before) --(*split)[*before];
            if (split && after) ++(*split)[*after];
        }
        const std::string own(unit.environment());
        if (!before) ++period.environments[{own, stay == nullptr}];
        if (after) return;
        if (stay) ++period.refunded;
        --period.environments[{named, stay == nullptr}];
    }

    // Rule 6: the newest units of the `named` environment replace those that others have lost.
    void trade(std::vector<Unit> taken, std::string_view named) {
        sort_units();
        std::ranges::sort(taken, {}, &Unit::environment);
        for (const Unit& lost : taken) {
            if (named.empty() || lost.environment() == named) continue;
            const auto own = newest_of(named);
            if (own == units.rend()) return;
            const Stay* stay = stay_of(periods.back(), *own, false);
            --line_in(periods.back(), stay, *own)[own->payment.paid];
            own->user = lost.user;
            ++line_in(periods.back(), stay, *own)[own->payment.paid];
        }
    }

    std::vector<Unit>::reverse_iterator newest_of(std::string_view environment) {
        return std::ranges::find(units.rbegin(), units.rend(), environment, &Unit::environment);
    }

    // Whether the current window and period each have both units or neither.
    bool are_equals(const Unit& older, const Unit& newer, Time now) const {
        const std::array starts{quota() ? window_at(now).from : Time{}, around(billing, now).from,
                                periods.back().time.from};
        return std::ranges::none_of(
            starts, [&](Time start) { return older.time < start && start <= newer.time; });
    }

    // No plan, environment and payment is ever credited more than it was billed.
    void check_net_bills() const {
        std::map<std::tuple<std::string, std::string, Paid>, Count> net;
        for (const Period& period : periods) {
            for (const auto& [line, split] : period.lines) {
                const auto& [slug, environment, adjusts] = line;
                for (const Paid paid : {by_limit, by_credits, overage})
                    net[{mixed_plans.contains(slug) ? "*" : slug, environment, paid}] +=
                        split[paid];
            }
        }
        for (const auto& [line, sum] : net)
            if (sum < 0)
                throw std::logic_error(or_null(std::get<0>(line)) + '.' +
                                       or_null(std::get<1>(line)) + " nets below 0");
    }

    void repay(Unit& unit, Payment payment) {
        book(unit, unit.payment.paid, payment.paid);
        unit.payment = payment;
    }

    // Rule 10, for a customer's units, and the order of those with the same time.
    void sort_units() {
        if (!is_customer(who)) return;
        for (Unit& unit : units) {
            if (unit.time >= removed_before) continue;
            const std::string& own = plan.at(unit.time);
            unit.time = rounded(unit.time) + 24h - 1ms;
            if (own != plan.at(unit.time)) mixed_plans.insert({own, plan.at(unit.time)});
        }
        const auto is_older = [](const Unit& one, const Unit& other) {
            if (one.time != other.time) return one.time < other.time;
            if (one.payment.paid != other.payment.paid)
                return one.payment.paid < other.payment.paid;
            if (one.user == other.user) return false;
            return one.environment() < other.environment();
        };
        if (!std::is_sorted(units.begin(), units.end(), is_older))
            std::stable_sort(units.begin(), units.end(), is_older);
    }

    bool is_of_never(const Unit& unit) const {
        return std::ranges::any_of(never_times, [&](Interval time) {
            return time.from <= unit.time && rounded(unit.time) < time.until;
        });
    }

    // Rule 3: a debt stands for the newest overage.
    void place_debts() {
        if (!is_customer(who)) return;
        sort_units();
        Count owed = count_of([](const Payment& payment) { return payment.is_owed; });
        Count resting = count_of([](const Payment& payment) { return payment.rests; });
        if (owed + resting == 0) return;
        const Count counted = count();
        std::vector<Unit*> unpaid;
        for (auto unit = units.rbegin(); unit != units.rend(); ++unit)
            if (unit->payment.paid == overage) unpaid.push_back(&*unit);
        std::vector<Unit*> of_never_first = unpaid;
        std::stable_partition(of_never_first.begin(), of_never_first.end(),
                              [&](Unit* unit) { return is_of_never(*unit); });
        for (Unit* unit : is_never(quota()) ? of_never_first : unpaid) {
            Payment& payment = unit->payment;
            if (payment.rests) payment.in_window = window.contains(unit->time);
            payment.is_owed = payment.in_window && owed-- > 0;
        }
        for (Unit* unit : of_never_first) {
            Payment& payment = unit->payment;
            payment.rests = !payment.is_owed && rounded(unit->time) <= rests_since && resting-- > 0;
            if (payment.rests) payment.in_window = false;
        }
        // Saying which units a debt stands for gives the window no room.
        carried += counted - count();
    }

    // Rule 5: whether the refund of this unit lessens a resting debt.
    bool lessens_resting_debt(const Unit& refunded, Time now) {
        if (refunded.payment.rests) return true;
        if (rounded(refunded.time) > rests_since || refunded.payment.paid != overage) return false;
        if (refunded.payment.is_owed && now < window.until) return false;
        const auto resting =
            std::ranges::find_if(units, [](const Unit& unit) { return unit.payment.rests; });
        if (resting != units.end()) resting->payment = refunded.payment;
        return resting != units.end();
    }

    Paid pay_one(Count& room, Time time) {
        if (room-- > 0) return by_limit;
        if (credits == 0) return overage;
        --credits;
        ++credits_spent[time];
        return by_credits;
    }

    Journal& journal_of(const Payer& user, Time time) {
        return journals[{user.who, user.who == who ? Time{} : user.account.last_change(time)}];
    }

    // Rule 8: the quota of that time, and the later ones that would have paid its debt. The second
    // member is the time of the change that would have ended that debt.
    std::pair<std::vector<Quota>, Time> quotas_for(Time time) const {
        std::vector<Quota> found{{}};
        for (const auto& [since, next] : past_quotas) {
            const Quota last = found.back();
            if (since <= time) found = {next};
            if (since <= time || !last) continue;
            if (share_calendar(last, next) && last->limit == next->limit) continue;
            if (!next || (is_never(last) && !is_never(next)) ||
                around(last->calendar, time).until <= since ||
                around(next->calendar, time).until <= since)
                return {found, since};
            found.push_back(next);
        }
        return {found, Time::max()};
    }

    // `counted` is what the present quota holds in the window of that time.
    Count room_for_report(Time time, Count counted) {
        const auto [former, horizon] = quotas_for(time);
        Count room = 0;
        for (const Quota& one : former) {
            if (!one) return unlimited;
            Interval span = around(one->calendar, time);
            Count used = counted;
            if (!share_calendar(one, quota()) || horizon < span.until) {
                span.until = std::min(span.until, horizon);
                sort_units();
                used = std::ranges::count_if(units, [&](const Unit& unit) {
                    return unit.payment.paid == by_limit && span.contains(unit.time);
                });
            }
            room = std::max(room, one->limit - used);
        }
        return room;
    }

    // Rules 1 and 8. Returns the excess.
    Count spend(const Payer& user, Count cost, Time time, bool is_counted, bool is_report = false) {
        if (cost == 0) return 0;
        journal_of(user, time).entries.push_back({time, cost});
        is_counted = is_counted && quota();
        if (is_counted && time >= window.until) open_window(window_at(time));
        const bool in_window = is_counted && time >= window.from;
        const Time start = is_counted ? window_at(time).from : Time{};
        const Count counted = in_window ? count() : start == ended.first ? ended.second : 0;
        Count room = is_counted ? std::max<Count>(quota()->limit - counted, 0) : unlimited;
        Count owed = in_window ? debt(time) : 0;
        bool leaves_debt = in_window;
        if (is_report && is_counted && is_customer(who)) {
            room = room_for_report(time, counted);
            const auto [former, horizon] = quotas_for(time);
            if (horizon != Time::max()) leaves_debt = false;
            if (!former.front() || former.size() > 1 || horizon != Time::max()) owed = 0;
        }
        if (is_counted && !in_window) {
            if (start > ended.first && room > 0) ended = {start, 0};
            if (start == ended.first) ended.second += std::min(room, cost);
        }
        const Count covered = room + credits - owed;
        auto place = std::ranges::upper_bound(units, time, {}, &Unit::time);
        for (Count i = 0; i < cost; ++i, ++place) {
            const Paid paid = pay_one(room, time);
            const Payment payment{paid, in_window, leaves_debt && paid == overage};
            place = units.insert(place, {time, user.who, payment});
            book(*place, {}, paid);
        }
        return cost - std::clamp<Count>(covered, 0, cost);
    }

    // Rule 3.
    void pay_debt(Time now) {
        if (debt(now) == 0) return;
        Count room = quota()->limit - count();
        if (room <= 0 && credits == 0) return;
        place_debts();
        for (Unit& unit : units)
            if (unit.payment.is_owed && (room > 0 || credits > 0))
                repay(unit, {.paid = pay_one(room, now), .in_window = true});
    }

    // Rule 2: new credits pay no debt of a window that has ended.
    void forget_ended_debt(Time now) {
        for (Unit& unit : units)
            if (now >= window.until && !unit.payment.counts())
                unit.payment.in_window = unit.payment.is_owed = false;
    }

    bool credit(Count amount, Time now) {
        if (amount < 0 ? credits == 0 : !quota()) return false;
        amount = std::max(amount, -credits);
        credits += amount;
        if (is_customer(who)) periods.back().credits += amount;
        forget_ended_debt(now);
        pay_debt(now);
        return true;
    }

    // Rule 4: whether a quota returns within the window in which it left.
    bool restore_start(const Quota& next) {
        if (is_never(next) && own_quota && !quota()) return false;
        if (quota() && usual_hours(quota()->calendar) >= usual_hours(next->calendar)) return false;
        std::vector<FormerQuota> same;
        for (const FormerQuota& one : left)
            if (one.calendar == next->calendar && one.counted.until >= window.from)
                same.push_back(one);
        if (same.empty()) return false;
        const bool has_counted_on = who == team && same.back().counted.until >= counts_from;
        if (quota() && !same.back().has_debt && !has_counted_on) return false;
        counts_from =
            std::min(counts_from, quota() ? same.back().counted.from : same.front().limited_since);
        return true;
    }

    // Rule 4: only a customer's units say how they were paid. For another payer, the credits that
    // it has spent since `start` stand for those that paid the units since then.
    void recount_other(const Quota& next, Time start, bool counts_all, bool starts_later) {
        Count owed = count_of([](const Payment& payment) { return payment.is_owed; });
        Count paid = count_of([](const Payment& payment) { return payment.is_spent_credit(); });
        Count counted = count();
        const Count resting = count_of([](const Payment& payment) { return payment.rests; });
        Count used = 0, before_rest = 0, spent = 0;
        for (const auto& [user, journal] : journals) {
            for (const Time time : journal.units(removed_before)) {
                used += time >= start ? 1 : 0;
                before_rest += time >= start && rounded(time) <= rests_since ? 1 : 0;
            }
        }
        for (const auto& [time, amount] : credits_spent) spent += time >= start ? amount : 0;
        spent = std::clamp<Count>(spent, 0, used);
        used -= std::min({resting, is_never(next) ? used : before_rest, used - spent});
        const bool ends_debt = starts_later && owed + paid > std::min(owed + spent, used);
        if (ends_debt) owed = paid = 0;
        if (counts_all && quota()) paid = spent;
        const Count found = std::min(ends_debt || counts_all ? used : counted, used - spent - owed);
        counted = starts_later ? found : std::max(found, counted);
        units.clear();
        for (const auto& [amount, payment] :
             {std::pair(counted, Payment{by_limit, true}),
              std::pair(paid, Payment{by_credits, true}),
              std::pair(owed, Payment{overage, true, true}),
              std::pair(resting, Payment{.paid = overage, .rests = true})})
            units.insert(units.end(), static_cast<std::size_t>(amount), Unit{.payment = payment});
    }

    // Rules 2 and 4.
    void recount_customer(Time start) {
        const bool ends_debt = std::ranges::any_of(units, [start](const Unit& unit) {
            return unit.time < start && (unit.payment.is_owed || unit.payment.is_spent_credit());
        });
        carried = 0;
        for (auto& [time, user, payment] : units) {
            if (ends_debt) payment.is_owed = false;
            payment.in_window = time >= start && !payment.rests;
        }
    }

    void recount(const Quota& next, Time now, bool starts_later) {
        const bool counts_all = is_customer(who) || restore_start(next);
        counts_from = std::max(counts_from, window.from);
        if (is_customer(who))
            recount_customer(rounded(window.from));
        else if (counts_all || starts_later)
            recount_other(next, rounded(counts_all ? counts_from : window.from), counts_all,
                          starts_later);
        quotas.set(now, next);
        // Rule 5.
        bool returns_debt = false;
        for (auto& [time, user, payment] : units)
            if (is_never(next) && std::exchange(payment.rests, false) && counts_all)
                returns_debt = payment.in_window = payment.is_owed = true;
        if (returns_debt || is_customer(who)) pay_debt(now);
    }

    void follow_never(const Quota& next, Time now) {
        owes_from = quota() && !is_never(quota()) ? std::max(owes_from, window_at(now).from) : now;
        if (is_never(quota())) never_times.back().until = now;
        if (is_never(quota()) && !next) never_times.clear();
        if (is_never(next)) never_times.push_back({owes_from, Time::max()});
    }

    void rest_debt(Time now) {
        place_debts();
        rests_since = now;
        left.back().has_debt = debt(now) > 0;
        for (Unit& unit : units)
            if (unit.payment.is_owed) unit.payment = {.paid = overage, .rests = true};
    }

    void change_quota(const Quota& next, Time now) {
        if (next != quota()) past_quotas.emplace_back(now, next);
        if (share_calendar(quota(), next)) return quotas.set(now, next);
        counts_from = quota() ? std::max(counts_from, window_at(now).from) : now;
        if (quota()) left.push_back({quota()->calendar, {counts_from, now}, limited_since});
        if (!quota()) limited_since = now;
        follow_never(next, now);
        if (!next || now >= window.until) open_window({});
        ended = {};
        if (!next) return quotas.set(now, next);
        if (is_never(quota())) rest_debt(now);
        place_debts();
        window = around(next->calendar, now);
        recount(next, now, quota() && window.from > window_at(now).from);
    }

    // Rule 9.
    void change_period(const Quota& next, Time now, bool is_scheduled) {
        Calendar calendar{.zone = next ? next->calendar.zone : "UTC"};
        if (billing_day) calendar.start_on(std::chrono::floor<std::chrono::days>(*billing_day));
        Stay stay{.plan = plan.now(), .from = now};
        if (next && next->calendar.every >= Every::week) {
            calendar = next->calendar;
            stay.included = next->limit;
        }
        if (std::exchange(billing, calendar) != calendar) {
            joined.reset();
            const Time end = calendar.around(now).until;
            if (is_scheduled && end - now <= 26h) joined = {now, calendar.around(end).until};
            periods.back().time.until = now;
            if (periods.back().time.from == now) periods.pop_back();
        }
        if (periods.empty() || periods.back().time.until == now)
            periods.push_back({{now, around(billing, now).until}, billing.zone, {stay}});
        std::vector<Stay>& stays = periods.back().stays;
        if (stays.back().plan == stay.plan && stays.back().included == stay.included) return;
        if (stays.back().from == now) stays.pop_back();
        stays.push_back(stay);
    }

    // Rule 6, for a key or plain account: it undoes a payment for each unit in the window. A key's
    // window may have taken over older ones.
    void undo_payments(std::vector<Time> used, Count amount, Time start, Time now) {
        for (; amount-- > 0 && !used.empty(); used.pop_back()) {
            if (lessens_resting_debt({used.back(), who, {overage}}, now)) continue;
            if (start == Time::max() || (who == team && used.back() < start)) continue;
            const auto undone = std::ranges::max_element(
                units, {}, [](const Unit& unit) { return unit.payment.rank(); });
            if (undone == units.end() || !undone->payment.in_window) continue;
            if (undone->payment.is_spent_credit()) {
                ++credits;
                --credits_spent[now];
            }
            units.erase(undone);
        }
    }

    // Rule 6. `time` is that of a receipt's check, or now.
    void refund(const Payer& user, Count amount, const auto& matches, Time time, Time now) {
        Journal& journal = journal_of(user, time);
        std::vector<Time> used = journal.units(removed_before);
        std::erase_if(used, [time](Time one) { return one > time; });
        journal.entries.push_back({time, -amount});
        if (!is_customer(who)) return undo_payments(used, amount, window_start(time), now);
        place_debts();
        const Count counted = count();
        Time freed_since = Time::max();
        std::vector<Unit> taken;
        const Time previous = rounded(around(billing, around(billing, now).from - 1ms).from);
        const std::string named = parties.at(user.who).environment;
        const bool has_resting_debt = count_of([](const Payment& one) { return one.rests; }) > 0;
        for (; amount > 0; --amount) {
            auto found = std::find_if(units.rbegin(), units.rend(), matches);
            if (!named.empty() && found->environment() != named) {
                const auto own = newest_of(named);
                if (own != units.rend() && are_equals(*own, *found, now) &&
                    (!has_resting_debt || rounded(own->time) > rests_since))
                    found = own;
            }
            const Unit unit = *found;
            units.erase(std::prev(found.base()));
            taken.push_back(unit);
            if (lessens_resting_debt(unit, now)) continue;
            if (unit.time < window_start(now)) {
                if (unit.payment.paid == by_credits && unit.time >= previous) {
                    ++credits;
                    forget_ended_debt(now);
                }
                // A window that has ended gets no room back for late reports.
                if (now >= window.until && unit.payment.counts()) ++carried;
            } else {
                if (unit.payment.paid == by_credits) ++credits;
                if (uncount(unit.payment)) freed_since = std::min(freed_since, unit.time);
            }
        }
        for (const Unit& unit : taken) book(unit, unit.payment.paid, {}, named);
        pay_debt(now);
        return_credits(counted - count(), freed_since);
        trade(taken, named);
    }

    // Rule 6: a unit leaves the window's spent credits, its debt or else its count. True in the
    // last case. Rule 10 can date a unit into a window that never had it, and a debt stands for any
    // overage, so another unit may have to leave in its place.
    bool uncount(const Payment& payment) {
        const bool has_debt =
            payment.is_owed || count_of([](auto& one) { return one.is_owed; }) > 0;
        const int rank = payment.paid == by_credits            ? 2
                         : payment.paid == overage && has_debt ? 3
                                                               : 1;
        if (payment.rank() == rank) return rank == 1;
        const auto other = std::ranges::find(units.rbegin(), units.rend(), rank,
                                             [](const Unit& unit) { return unit.payment.rank(); });
        if (other != units.rend()) other->payment = {other->payment.paid, payment.in_window};
        if (other == units.rend() && rank == 1 && carried > 0) --carried;
        return rank == 1;
    }

    // Rule 6: the room that a refund has freed takes over from the newest credits since its units.
    void return_credits(Count freed, Time since) {
        if (since == Time::max()) return;
        sort_units();
        Count left = std::min({freed, quota()->limit - count(),
                               count_of([](auto& one) { return one.is_spent_credit(); })});
        for (auto unit = units.rbegin(); unit != units.rend() && left > 0; ++unit) {
            if (unit->payment.paid != by_credits || unit->time < since) continue;
            uncount(unit->payment);
            repay(*unit, {.paid = by_limit, .in_window = true});
            ++credits;
            --left;
        }
    }

    Time window_start(Time time) const {
        return window.contains(time) ? rounded(window.from) : Time::max();
    }
};

}  // namespace

class UnitModel::Shop {
public:
    Shop() {
        for (const Party& party : parties) {
            Payer& payer = payers.at(party.who);
            payer.who = party.who;
            payer.account.set(opening, party.account);
            follow_terms(payer, opening);
        }
    }

    Facts take(Step& step) {
        if (!step.joins_batch) finish_batch();
        now = step.at;
        for (const Who who : {ann, bob}) pass_time(payers.at(who));
        Facts answer;
        Payer& payer = payers.at(step.who);
        switch (step.act) {
            case Act::check:
                answer["verdict"] = check(payer, step);
                break;
            case Act::report:
                report(payer, step);
                break;
            case Act::take_back:
                note(answer, "refunded", take_back(payer, step));
                break;
            case Act::charge:
                for (Payer* each : payers_of(payer, now))
                    each->spend(payer, price(step, now), now, true);
                break;
            case Act::credit:
                note(answer, "refused", payer.credit(step.units, now) ? 0 : 1);
                break;
            case Act::refund:
                note(answer, "refunded", refund(payer, price(step, now)));
                break;
            case Act::post:
            case Act::prune:
                for (Payer& each : payers)
                    for (Period& period : each.periods)
                        period.is_final = period.time.until <= now - 1min;
                break;
            case Act::edit_plan:
                plans_[step.plan] = step.quota;
                for (Payer& each : payers) follow_terms(each, now);
                break;
            default:
                if (step.act == Act::set_quota && step.quota && step.quota != payer.own_quota &&
                    is_free(step.who, now))
                    note(answer, "refused", 1);
                else
                    change(payer, step);
        }
        return answer;
    }

    // A plan's higher limit pays in the background.
    void finish_batch() {
        for (const Who who : {ann, bob}) payers.at(who).pay_debt(now);
    }

    std::array<Payer, parties.size()> payers;
    Time now = opening;

private:
    Quota quota_of(const Payer& payer) {
        Quota quota = payer.own_quota ? payer.own_quota : plans_[payer.plan.now()];
        if (payer.own_limit && !quota) quota = Allowance{};
        if (payer.own_limit) quota->limit = *payer.own_limit;
        if (quota && payer.billing_day)
            quota->calendar.start_on(std::chrono::floor<std::chrono::days>(*payer.billing_day));
        return quota;
    }

    void follow_terms(Payer& payer, Time time, bool is_scheduled = false) {
        const Quota quota = quota_of(payer);
        if (is_customer(payer.who)) payer.change_period(quota, time, is_scheduled);
        payer.change_quota(quota, time);
    }

    void follow_own_change(Payer& payer, Time time, bool is_scheduled) {
        const bool changes_quota = quota_of(payer) != payer.quota();
        if (changes_quota && payer.quota() && time >= payer.window.until)
            payer.open_window(payer.window_at(time));
        follow_terms(payer, time, is_scheduled);
        if (changes_quota && is_customer(payer.who)) payer.pay_debt(time);
    }

    void pass_time(Payer& customer) {
        while (customer.periods.back().time.until <= now) {
            const Time end = customer.periods.back().time.until;
            if (!customer.next_plan.empty())
                customer.plan.set(end, std::exchange(customer.next_plan, {}));
            follow_own_change(customer, end, true);
        }
    }

    void change(Payer& payer, const Step& step) {
        const Act act = step.act;
        if (act == Act::move) payer.account.set(now, step.account);
        if (act == Act::set_plan && step.plan != payer.plan.now()) payer.next_plan.clear();
        if (act == Act::set_plan) payer.plan.set(now, step.plan);
        if (act == Act::set_next_plan)
            payer.next_plan = step.plan == payer.plan.now() ? "" : step.plan;
        if (act == Act::set_quota || act == Act::set_limit) {
            payer.own_quota = step.quota;
            payer.own_limit = act == Act::set_limit ? std::optional(step.units) : std::nullopt;
        }
        if (act == Act::set_billing_day) payer.billing_day = step.time;
        if (act == Act::set_expiry) payer.expiry.set(now, step.time);
        if (act == Act::suspend) payer.is_suspended.set(now, step.units != 0);
        if (act == Act::make_dev_free) is_dev_free_.set(now, step.units != 0);
        follow_own_change(payer, now, false);
    }

    bool is_free(Who who, Time time) const { return who == ann_dev && is_dev_free_.at(time); }
    Count price(const Step& step, Time time) const {
        return is_free(step.who, time) ? 0 : step.units;
    }

    std::vector<Payer*> payers_of(Payer& user, Time time) {
        std::vector<Payer*> found{&user};
        if (const auto account = user.account.at(time)) found.push_back(&payers.at(*account));
        return found;
    }

    std::string check(Payer& key, const Step& step) {
        const std::vector<Payer*> all = payers_of(key, now);
        if (all.back()->status(now) != "active") return all.back()->status(now);
        for (const Payer* payer : all)
            if (!is_free(key.who, now) && payer->quota() && payer->remaining(now) < step.units)
                return "quota_exceeded";
        for (Payer* payer : all) {
            payer->spend(key, price(step, now), now, true);
            if (is_customer(payer->who)) ++payer->periods.back().allowed;
        }
        receipts_[key.who] = {now, price(step, now)};
        return "valid";
    }

    void report(Payer& key, Step& step) {
        const Time time = *step.time;
        const std::vector<Payer*> all = payers_of(key, time);
        step.units = price(step, time);
        step.is_overdrawn = step.units > 0 && (key.quotas.at(time) || all.back()->quotas.at(time));
        for (Payer* payer : all) {
            const bool is_counted = step.is_overdrawn || is_customer(payer->who);
            const Count excess = payer->spend(key, step.units, time, is_counted, true);
            if (!is_customer(payer->who)) continue;
            payer->period_for(time).allowed += 1;
            payer->period_for(time).excess += excess;
        }
    }

    // Rule 7.
    Count refund(Payer& user, Count amount) {
        Payer& account = *payers_of(user, now).back();
        const bool account_pays = is_customer(account.who) || (account.quota() && !user.quota());
        const Journal& journal = (account_pays ? account : user).journal_of(user, now);
        if (!is_customer(user.who))
            amount = std::min<Count>(amount, std::ssize(journal.units(user.removed_before)));
        if (is_customer(account.who)) amount = std::min<Count>(amount, std::ssize(account.units));
        const auto any = [](const Unit&) { return true; };
        for (Payer* payer : payers_of(user, now)) payer->refund(user, amount, any, now, now);
        return amount;
    }

    Count take_back(Payer& key, Step& step) {
        const auto [time, cost] = std::exchange(receipts_[key.who], {});
        if (cost == 0 || now - time > 10min) return 0;
        step.time = time;
        step.units = cost;
        const std::vector<Payer*> all = payers_of(key, time);
        const std::vector<Time> own = key.journal_of(key, time).units(key.removed_before);
        const Payer& account = *all.back();
        if (std::ssize(own) < cost ||
            (is_customer(account.who) && std::ssize(account.units) < cost))
            return 0;
        const Interval quarter{time - time.time_since_epoch() % 15min, time + 1ms};
        const auto is_near = [&](Time one) { return quarter.contains(one); };
        const auto is_alike = [&](const Unit& unit) {
            return is_near(unit.time) && unit.environment() == parties.at(key.who).environment;
        };
        const bool has_enough = std::ranges::count_if(account.units, is_alike) >= cost;
        const auto matches = [&](const Unit& unit) { return !has_enough || is_alike(unit); };
        const Time until = std::ranges::count_if(own, is_near) >= cost ? time : now;
        for (Payer* payer : all) payer->refund(key, cost, matches, until, now);
        return cost;
    }

    std::map<std::string, Quota> plans_;
    Timeline<bool> is_dev_free_;
    std::map<Who, std::pair<Time, Count>> receipts_;
};

UnitModel::UnitModel() : shop_(std::make_unique<Shop>()) {}
UnitModel::~UnitModel() = default;

Facts UnitModel::take(Step& step) {
    return shop_->take(step);
}

void UnitModel::round_before(Time midnight) {
    for (Payer& payer : shop_->payers) payer.removed_before = midnight;
}

Facts UnitModel::facts(bool with_past) {
    shop_->finish_batch();
    Facts facts;
    const Time now = shop_->now;
    for (const Payer& payer : shop_->payers) {
        const std::string name = std::string(parties.at(payer.who).name) + '.';
        payer.check_net_bills();
        note(facts, name + "credits", payer.credits - payer.debt(now));
        if (payer.quota()) note(facts, name + "remaining", payer.remaining(now));
        if (!payer.next_plan.empty())
            facts[name + "nextPlanAt"] = spelled(payer.periods.back().time.until);
        for (std::size_t age = 0; age < payer.periods.size() && (with_past || age == 0); ++age) {
            const Period& period = payer.periods[payer.periods.size() - 1 - age];
            const std::string prefix = name + std::to_string(age) + '.';
            note_period(facts, prefix, period);
            facts[prefix + "status"] = payer.status(std::min(now, period.time.until - 1ms));
        }
    }
    return facts;
}

}  // namespace keyledger::metering
