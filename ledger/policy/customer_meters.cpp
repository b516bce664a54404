#include "ledger/policy/customer_meters.hpp"

#include "ledger/policy/billing.hpp"
#include "ledger/policy/recount.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/policy/terms_span.hpp"
#include "ledger/rules/billing_period.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/typed_row.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr std::size_t balances_of_row_max = meters_of_check_max + 3, changes_of_row_max = 64;
// History::key_at replays only the last events, so each balance recurs within so many rows.
constexpr std::uint64_t balance_repeated_every = 480;

void add_to_count(std::uint64_t& count, std::integral auto units) {
    const auto sum = static_cast<std::int64_t>(count + static_cast<std::uint64_t>(units));
    count = static_cast<std::uint64_t>(std::clamp<std::int64_t>(sum, 0, credits_max));
}

UnitsQuestion overage_since(const KeyId& customer, Timestamp since) {
    UnitsQuestion question{.key = customer, .since = since, .asked = UnitsAsked::lots};
    question.filter.paid = Paid::overage;
    return question;
}

// The debt of a `quota` whose place a named one takes, which becomes its open overage. After an
// edit of a large plan, the balance has dropped that debt by now, so the history must tell.
std::uint64_t debt_of_replaced_quota(const Circumstances& given, const KeyState& before) {
    const KeyUse use = given.state.use(before.id);
    if (const auto& quota = before.quota())
        return is_window_over(*quota, use.quota_window, given.now) ? 0 : debt_of(use);
    if (!main_quota_on(before, cost_meter)) return 0;
    const std::vector<QuotaChange> changes =
        given.state.history().units({.key = before.id, .asked = UnitsAsked::changes}).changes;
    const auto edit = std::ranges::find(changes, before.plan.seq, &QuotaChange::seq);
    if (edit == changes.end() || !edit->before || edit->after) return 0;
    return overage_left_by(given, before, *edit->before, edit->time);
}

// Adds as many of an edited plan's customers as one command can settle. PlanKeeper does the rest.
void add_plan_customers(const Circumstances& given, const std::string& workspace,
                        const PlanSet& set, std::map<KeyId, KeyState>& customers) {
    if (set.action != PlanAction::changed ||
        (set.before.named_limits == set.after.named_limits &&
         set.before.quota.has_value() == set.after.quota.has_value()))
        return;
    Plans plans = plans_of(given, workspace);
    evolve(plans, set, given.state.next_seq(), given.now);
    std::int64_t work = 0;
    given.state.any_key_on_plan(workspace, set.slug, [&](const KeyState& key) {
        if (key.is_customer()) resolve_plan(customers[key.id] = key, plans);
        work += 1 + std::ssize(given.state.use(key.id).meters.all());
        return std::ssize(customers) >= recounts_per_command_max ||
               work >= 5 * recounts_per_command_max;
    });
}

// The customers whose terms or credits the events change, with the settings that these leave.
std::map<KeyId, KeyState> customers_to_settle(const Circumstances& given,
                                              std::span<const Draft> events) {
    constexpr std::uint32_t terms =
        limit_settings | bit_of(Setting::named_limits) | bit_of(Setting::customer_since);
    std::map<KeyId, KeyState> customers;
    const auto add = [&](const KeyId& id) -> KeyState* {
        const KeyState* key = given.state.key(id);
        return key && key->is_account() ? &customers.try_emplace(id, *key).first->second : nullptr;
    };
    if (const auto* start = get_if<StartNextPlans>(&given.submission.command))
        std::ranges::for_each(start->customers, add);
    const bool has_rows = std::ranges::any_of(
        events, [](const Draft& event) { return holds_alternative<KeysUsed>(event.body); });
    for (const Draft& event : events) {
        KeyState* key = nullptr;
        if (const auto* set = get_if<PlanSet>(&event.body)) {
            add_plan_customers(given, event.workspace, *set, customers);
        } else if (const auto* changed = get_if<KeyChanged>(&event.body)) {
            if ((changed->changed & terms) != 0) key = add(changed->key);
            if (key) key->settings = changed_settings(key->settings, *changed);
        } else if (const auto* created = get_if<KeyCreated>(&event.body)) {
            // After an opening bill, only a balance can say that the built-in meters are unused.
            if (has_rows && created->settings.customer_since)
                key = &(customers[created->key] = born({}, *created, {}));
        } else if (holds_alternative<KeyCredited>(event.body)) {
            add(event.stream.key);
        }
        if (key) resolve_plan(*key, plans_of(given, event.workspace));
    }
    return customers;
}

}  // namespace

CustomerMeters::CustomerMeters(const Circumstances& given, const KeyState& customer, KeyUse use,
                               WindowEnd end_after)
    : given_(given), customer_(customer), use_(std::move(use)), end_after_(std::move(end_after)) {}

CalendarLookup CustomerMeters::calendar(const QuotaLimit& quota) const {
    if (!end_after_) return calendar_of(given_, quota);
    return [this, &quota](Timestamp time) { return end_after_(quota, time); };
}

std::int64_t CustomerMeters::window_at(const QuotaLimit& quota, const MeterCount& count,
                                       Timestamp time) const {
    if (quota.window) return window_end(time, *quota.window).time_since_epoch().count();
    KeyUse counted;
    counted.quota_window = count.window;
    counted.ended.number = count.ended_window;
    return window_of_check(quota, counted, time, calendar(quota));
}

Timestamp CustomerMeters::start_at(const QuotaLimit& quota, Timestamp time) const {
    return quota_window_start(quota, time, calendar(quota));
}

// This decision may change the billing calendar, but past units are on the former one's statements.
Timestamp CustomerMeters::period_start(Timestamp time) const {
    const KeyState& before = *given_.state.key(customer_.id);
    return window_start(given_, before, billing_calendar(before), time);
}

// Later than every unit if the customer is closed, or this decision ends the period.
Timestamp CustomerMeters::running_period_start(std::span<const QuotaChange> changes) const {
    const KeyState& before = *given_.state.key(customer_.id);
    if (before.is_closed() || billing_calendar(before) != billing_calendar(customer_))
        return Timestamp::max();
    Timestamp start = period_start(given_.now);
    for (const QuotaChange& change : changes)
        if (change.restarts_period) start = std::max(start, change.time);
    return start;
}

UnitsAnswer CustomerMeters::ask(std::string_view meter, UnitsQuestion question) const {
    if (!may_read_) return {.is_unread = true};
    question.key = customer_.id;
    question.since = std::max(question.since, *customer_.settings.customer_since);
    if (meter != cost_meter) question.meter = meter;
    return given_.state.history().units(question);
}

// The starts that no lot may span, since its units are treated differently on each side: those of
// the previous billing period, of the running one, and of each window.
std::vector<Timestamp> CustomerMeters::cuts_of(const Open& meter) const {
    const Timestamp period = period_start(given_.now);
    std::vector cuts{period_start(period - Duration(1)), period};
    for (const NamedLimit* quota : meter.quotas)
        cuts.push_back(start_at(quota->allowance, given_.now));
    return cuts;
}

// A built-in meter has a balance only for the sake of named quotas.
bool CustomerMeters::follows(std::string_view meter) const {
    return use_.meters.find(meter) != nullptr || !is_built_in_meter(meter) ||
           std::ranges::any_of(limits_on(customer_.named_limits(), meter), &NamedLimit::is_quota);
}

// The quota's count in the current window. A new calendar is recounted from the history. It keeps
// the former main quota's open overage, as far as that lies inside the new window.
MeterCount CustomerMeters::current_count(const NamedLimit& quota) const {
    const MeterBalance* before = use_.meters.find(quota.meter);
    const MeterCount* kept = before ? before->find(quota.counter) : nullptr;
    MeterCount count = kept ? *kept : MeterCount{quota.counter};
    if (!kept || count.has_ended(given_.now)) {
        count = {.counter = quota.counter,
                 .window = window_at(quota.allowance, count, given_.now),
                 .ended_window = count.used > 0 ? count.window : count.ended_window,
                 .ended_spent = count.used > 0 ? count.spent() + count.overage : count.ended_spent};
    }
    if (!standing_of(quota, use_, given_.now).is_known) {
        const MeterCount* old = main_count_on(use_, quota.meter);
        if (old && !old->has_ended(given_.now)) count.overage = old->overage;
        const Timestamp start = start_at(quota.allowance, given_.now);
        const UnitsAnswer inside =
            ask(quota.meter, {.key = {}, .since = start, .asked = UnitsAsked::count});
        count.awaits_recount = inside.is_unread;
        if (!inside.is_unread) {
            if (quota.meter == cost_meter && inside.unpaid > 0 && (!old || old->awaits_recount)) {
                const KeyState& stored = *given_.state.key(customer_.id);
                count.overage = std::max(count.overage, debt_of_replaced_quota(given_, stored));
            }
            count.used = inside.units;
            count.from_credits = inside.from_credits;
            count.overage = std::min(count.overage, inside.unpaid);
        }
        // It also reopens the overage of the running billing period. Otherwise a detour through
        // another plan would give the customer their cap a second time.
        if (quota.is_main && !inside.is_unread && count.overage < inside.unpaid) {
            const Timestamp since = std::max(start, period_start(given_.now));
            // `unpaid` also has all `cost` from before format 6, and what an adoption has carried.
            const UnitsAnswer unbilled = ask(quota.meter, overage_since(customer_.id, since));
            count.overage = std::clamp(unbilled.units, count.overage, inside.unpaid);
            count.awaits_recount = unbilled.is_unread;
        }
        count.forget_ended();
    }
    count.is_main = quota.is_main;
    if (quota.is_main) return count;
    return {.counter = count.counter,
            .window = count.window,
            .used = count.used,
            .awaits_recount = count.awaits_recount};
}

CustomerMeters::Open& CustomerMeters::open(std::string_view meter) {
    if (const auto found = open_.find(meter); found != open_.end()) return found->second;
    Open& opened = open_[std::string(meter)];
    opened.balance.meter = meter;
    opened.balance.credits = credits_on(use_, meter);
    const std::span<const NamedLimit> limits = limits_on(customer_.named_limits(), meter);
    for (const bool is_main : {true, false}) {
        for (const NamedLimit& limit : limits) {
            if (!limit.is_quota() || limit.is_main != is_main || opened.balance.find(limit.counter))
                continue;
            opened.quotas.push_back(&limit);
            opened.balance.counts.push_back(current_count(limit));
        }
    }
    return opened;
}

// For a late report: what an ended window holds against the limit. The count remembers the newest
// such window, and older ones are read from the history.
std::uint64_t& CustomerMeters::spent_in_ended(Open& meter, std::int64_t window, Timestamp time) {
    MeterCount& main = *meter.main();
    if (window > main.ended_window) {
        main.ended_window = window;
        main.ended_spent = 0;
    }
    if (window == main.ended_window) return main.ended_spent;
    const auto spent_since = [&](Timestamp since) {
        const UnitsAnswer used =
            ask(meter.balance.meter, {.key = {}, .since = since, .asked = UnitsAsked::count});
        return less_or_zero(used.units, used.from_credits);
    };
    const auto [spent, is_new] = meter.spent_earlier.try_emplace(window);
    if (is_new) {
        spent->second = less_or_zero(spent_since(start_at(meter.quotas[0]->allowance, time)),
                                     spent_since(Timestamp(Duration(window))));
    }
    return spent->second;
}

MeterUse CustomerMeters::take(std::string_view name, std::uint64_t units, Timestamp time,
                              FormerLimits* former) {
    MeterUse use{std::string(name), static_cast<std::int64_t>(units)};
    if (units == 0) return use;
    Open& meter = open(name);
    for (std::size_t i = 0; i < meter.quotas.size(); ++i) {
        MeterCount& count = meter.balance.counts[i];
        const QuotaLimit& quota = meter.quotas[i]->allowance;
        const std::int64_t window =
            time < given_.now ? window_at(quota, count, time) : count.window;
        const bool is_current = window == count.window;
        if (count.is_main) {
            std::uint64_t* const ended =
                is_current ? nullptr : &spent_in_ended(meter, window, time);
            const std::uint64_t spent = ended ? *ended : count.spent();
            // After an edit of a plan, overage may still await its payment. It has the first claim.
            std::uint64_t room = less_or_zero(quota.limit, spent);
            const Cover claimed = cover_of(ended ? 0 : count.overage, room, meter.balance.credits);
            room -= claimed.by_limit;
            const auto late = former ? former->take(name, units, time, quota, spent) : std::nullopt;
            const Cover cover = cover_of(units, late ? late->included : room,
                                         meter.balance.credits - claimed.by_credits);
            use.from_credits = static_cast<std::int64_t>(cover.by_credits);
            use.overage = static_cast<std::int64_t>(units - cover.total());
            meter.balance.credits -= cover.by_credits;
            if (ended) add_to_count(*ended, units - cover.by_credits);
            if (is_current) add_to_count(count.from_credits, cover.by_credits);
            // A former limit can leave overage although the present one has room. As in pay(), that
            // room closes the overage without paying it, and only the rest stays open.
            const std::uint64_t unpaid = less_or_zero(units - cover.by_credits, room);
            if (is_current) add_to_count(count.overage, std::min(units - cover.total(), unpaid));
        }
        if (is_current) add_to_count(count.used, units);
    }
    return use;
}

void CustomerMeters::spend(const UseRow& of_key, bool is_free, UseRow& own, FormerLimits* former) {
    const Timestamp time = of_key.first;
    if (time < customer_.settings.customer_since) return;
    const bool is_charge = of_key.count == 0;
    absl::InlinedVector<MeterUse, 1> uses;
    for (const MeterUse& used : of_key.meters->uses) {
        if (is_built_in_meter(used.meter)) continue;
        uses.push_back(take(used.meter, static_cast<std::uint64_t>(used.units), time, former));
        if (is_charge) open(used.meter).is_shown = true;
    }
    const bool has_balances = !use_.meters.empty() || !customer_.named_limits().empty();
    if (has_balances && follows(cost_meter)) {
        const MeterUse paid = take(cost_meter, of_key.cost, time, former);
        own.billed->from_credits += paid.from_credits;
        own.billed->overage += paid.overage;
        if (is_charge) open(cost_meter).is_shown = true;
    }
    const std::uint64_t checks = is_free ? 0 : std::min(of_key.spent, of_key.count);
    if (checks < of_key.count) own.meters.edit().uncounted_checks = of_key.count - checks;
    if (checks > 0 && has_balances && follows(checks_meter)) {
        MeterUse use = take(checks_meter, checks, time, former);
        if (open(checks_meter).main()) uses.push_back(std::move(use));
        if (uses.size() > 1) std::ranges::sort(uses, {}, &MeterUse::meter);
    }
    if (!uses.empty()) own.meters.edit().uses = std::move(uses);
}

// With the changes of this decision.
UnitsAnswer CustomerMeters::lots_of(const Open& meter, const UnitsQuestion& question) const {
    UnitsAnswer found = ask(meter.balance.meter, question);
    for (const UnitChange& change : meter.changes) found.lots.change(change.units);
    return found;
}

void CustomerMeters::add_changes(Open& meter, std::span<const UnitChange> changes,
                                 std::span<const QuotaChange> terms) {
    for (UnitChange& change : merge_changes(changes, cuts_of(meter), terms, given_.now))
        meter.changes.push_back(std::move(change));
}

// Takes the refunds off the counts. The room that this frees pays open overage, and then takes over
// from the credits that were spent from `since` on.
void CustomerMeters::take_back(Open& meter, std::vector<UnitChange> refunds, Timestamp since) {
    const std::uint64_t spent = meter.main() ? meter.main()->spent() : 0;
    UnitsQuestion credited{.key = {}, .since = since, .enough = 0, .asked = UnitsAsked::lots};
    for (UnitChange& refund : refunds) {
        const PaidUnits& units = meter.changes.emplace_back(std::move(refund)).units;
        credited.enough += static_cast<std::uint64_t>(-units.total());
        for (std::size_t i = 0; i < meter.quotas.size(); ++i) {
            MeterCount& count = meter.balance.counts[i];
            if (units.used_at < start_at(meter.quotas[i]->allowance, given_.now)) {
                if (count.is_main) count.forget_ended();
                continue;
            }
            add_to_count(count.used, units.total());
            if (!count.is_main) continue;
            add_to_count(count.from_credits, units.from_credits);
            add_to_count(count.overage, units.overage);
            // The callers return the credits of the last two periods, but a window can be longer.
            if (units.from_credits != 0 && units.used_at < cuts_of(meter).front())
                add_to_count(meter.balance.credits, -units.from_credits);
        }
    }
    pay(meter);
    if (meter.main() && since != Timestamp::max())
        return_credits(meter, less_or_zero(spent, meter.main()->spent()), std::move(credited));
}

// Lots don't say which check they belong to, so a receipt takes the newest up to its check's time.
// If these are too few, others of the same billing period, windows and terms stand in for them.
std::uint64_t CustomerMeters::refund(std::string_view name, std::uint64_t units,
                                     const std::optional<ShownCheck>& check) {
    if (!follows(name)) return 0;
    Open& meter = open(name);
    meter.is_shown = true;
    if (units == 0) return 0;
    UnitsQuestion question{
        .key = {}, .enough = units, .asked = UnitsAsked::lots, .cuts = cuts_of(meter)};
    if (check) {
        const Timestamp time = std::min(check->time, given_.now);
        const auto narrow = [&](Timestamp start, Timestamp end) {
            // Older units must not stand in for a check that is still to be reported.
            if (!check->is_recorded) question.since = std::max(question.since, start);
            if (end <= time || end > given_.now) return;
            question.filter.until = std::min(question.filter.until, end - Duration(1));
            question.cuts.push_back(end);
        };
        narrow(period_start(time), period_start(given_.now));
        for (std::size_t i = 0; i < meter.quotas.size(); ++i) {
            const QuotaLimit& quota = meter.quotas[i]->allowance;
            const Duration end(window_at(quota, meter.balance.counts[i], time));
            narrow(start_at(quota, time), Timestamp(end));
        }
    }
    // Nor must those of an earlier plan. Those of a later plan stand in for no check at all.
    TermsSpan span =
        check && may_read_ ? terms_span_of(given_, customer_, {.time = check->time}) : TermsSpan{};
    if (check && !check->is_recorded) question.since = std::max(question.since, span.first);
    question.filter.until = std::min(question.filter.until, span.last);
    UnitsAnswer found;
    if (check) {
        UnitsQuestion own = question;
        own.since = std::max(own.since, earliest_row_of(check->time));
        own.filter.until = std::min(own.filter.until, check->time);
        found = ask(name, own);
        if (found.units == units) question = std::move(own);
    }
    if (found.units < units) found = ask(name, question);
    // A receipt has its node's time, and the leader may have counted across a window's end.
    if (check && !check->is_recorded && !found.is_unread && found.units < units) {
        constexpr std::chrono::seconds skew(2);
        span = with_moment_of_change(span, check->time, given_.now).value_or(span);
        question.since = std::max(std::min(question.since, check->time - skew), span.first);
        question.filter.until =
            std::min(std::max(question.filter.until, check->time + skew), span.last);
        question.cuts.push_back(check->time + skew + Duration(1));
        found = ask(name, question);
    }
    std::vector<UnitChange> refunds =
        merge_changes(change_newest(found.lots, question.filter, units), question.cuts,
                      found.changes, given_.now);
    for (const UnitChange& refund : refunds) {
        // Without a quota, `checks` is on a statement only for what an earlier quota has billed.
        if (name == checks_meter && !meter.main() && refund.units.from_plan != 0) return 0;
        if (refund.units.used_at >= question.cuts.front())
            add_to_count(meter.balance.credits, -refund.units.from_credits);
    }
    // Without a receipt, it has taken the newest units, so no credits were spent after them.
    take_back(meter, std::move(refunds), check ? check->time : Timestamp::max());
    return found.lots.sum(question.filter, units);
}

void CustomerMeters::return_credits(Open& meter, std::uint64_t freed, UnitsQuestion question) {
    MeterCount& main = *meter.main();
    const QuotaLimit& quota = meter.quotas[0]->allowance;
    const std::uint64_t most =
        std::min({freed, main.from_credits, less_or_zero(quota.limit, main.spent())});
    if (most == 0 || main.awaits_recount) return;
    question.since = std::max(question.since, start_at(quota, given_.now));
    question.filter.paid = Paid::credits;
    question.cuts = cuts_of(meter);
    const UnitsAnswer found = lots_of(meter, question);
    const std::uint64_t units = found.lots.sum(question.filter, most);
    add_changes(meter, change_newest(found.lots, question.filter, units, Paid::plan),
                found.changes);
    main.from_credits -= units;
    add_to_count(meter.balance.credits, units);
}

void CustomerMeters::follow_refund(std::span<const Draft> events) {
    if (!follows(cost_meter)) return;
    Open& meter = open(cost_meter);
    meter.is_shown = true;
    std::vector<UnitChange> refunds;
    Timestamp freed_since = Timestamp::max();
    for (const Draft& event : events) {
        const auto* recounted = get_if<QuotaRecounted>(&event.body);
        if (recounted && recounted->of_key == customer_.id)
            meter.balance.credits = recounted->credits;
        const auto* used = get_if<KeysUsed>(&event.body);
        if (!used) continue;
        for (const UseRow& row : used->rows) {
            if (!row.billed || is_trade(*row.billed) || paid_units_of(row).total() >= 0) continue;
            if (refunds.emplace_back(UnitChange{paid_units_of(row)}).units.from_plan < 0)
                freed_since = std::min(freed_since, row.used_at);
        }
    }
    meter.changes_stated = meter.changes.size() + refunds.size();
    take_back(meter, std::move(refunds), freed_since);
}

void CustomerMeters::credit(std::string_view meter, std::int64_t units) {
    if (!follows(meter)) return;
    add_to_count(open(meter).balance.credits, units);
    settle(meter);
}

// The open overage is the newest of its window.
void CustomerMeters::pay(Open& meter) {
    MeterCount* main = meter.main();
    if (!main || main->awaits_recount) return;
    const QuotaLimit& quota = meter.quotas[0]->allowance;
    const Cover cover =
        cover_of(main->overage, less_or_zero(quota.limit, main->spent()), meter.balance.credits);
    if (cover.total() == 0) return;
    UnitsQuestion question = overage_since(customer_.id, start_at(quota, given_.now));
    question.cuts = cuts_of(meter);
    UnitsAnswer found;
    std::vector<UnitChange> payments;
    do {
        found = lots_of(meter, question);
        payments = pay_oldest(newest_lots(found.lots, question.filter, main->overage),
                              main->overage, cover);
    } while (cut_partly_paid_sums(payments, question.cuts));
    // Room closes the overage of an ended period without paying it. The units then count against
    // the limit, and stay on their statement.
    const Timestamp period = running_period_start(found.changes);
    std::erase_if(payments, [period](const UnitChange& payment) {
        return payment.units.from_plan > 0 && payment.first < period;
    });
    add_changes(meter, payments, found.changes);
    main->overage -= cover.total();
    main->from_credits += cover.by_credits;
    meter.balance.credits -= cover.by_credits;
}

void CustomerMeters::open_built_in() {
    for (const std::string_view meter : {checks_meter, cost_meter})
        if (follows(meter)) open(meter);
}

std::vector<UseRow> CustomerMeters::state(UseRow* own, std::size_t own_rows) {
    if (!own && open_.empty()) return {};
    // Any row may count on the built-in meters. From the customer's first row on, a missing balance
    // would therefore mean "unknown" instead of "unused", and cause a recount.
    if (use_.total == 0) open_built_in();
    std::vector<UseRow> rows;
    std::vector<MeterBalance> balances;
    const auto add_row = [&]() -> UseRow& {
        UseRow& row = rows.emplace_back();
        row.billed = BilledUse{.has_split = true};
        if (own) row.balance = own->balance;
        return row;
    };
    const auto append = [&](auto list, std::size_t most, auto item) {
        const auto fits = [&](const UseRow& row) { return ((*row.meters).*list).size() < most; };
        UseRow* row = own && fits(*own) ? own : nullptr;
        if (!row) row = !rows.empty() && fits(rows.back()) ? &rows.back() : &add_row();
        (row->meters.edit().*list).push_back(std::move(item));
    };
    for (auto& [name, meter] : open_) {
        const auto changes = std::span(meter.changes).subspan(meter.changes_stated);
        for (const UnitChange& change : changes) {
            const PaidUnits& one = change.units;
            if (name != cost_meter) {
                append(&RowMeters::uses, changes_of_row_max,
                       MeterUse{name, one.total(), 0, one.from_credits, one.overage, one.used_at});
                continue;
            }
            UseRow& row = add_row();
            row.used_at = one.used_at;
            row.billed->environment = one.environment;
            row.billed->from_credits = one.from_credits;
            row.billed->overage = one.overage;
        }
        if (name == cost_meter && !meter.main()) meter.balance.credits = 0;
        // A Settlement's QuotaRecounted follows `own`, with the credits from before this meter's
        // payments. So a row after that event must state the balance again.
        if (meter.changes_stated > 0 && meter.main() &&
            (!changes.empty() || meter.balance.credits != credits_of(use_)))
            add_row().meters.edit().balances.push_back(meter.balance);
        const MeterBalance* before = use_.meters.find(name);
        if (meter.is_shown || !before || *before != meter.balance)
            balances.push_back(std::move(meter.balance));
    }
    const auto all = use_.meters.all();
    for (std::size_t row = 1; row <= own_rows + rows.size(); ++row) {
        const std::size_t turn = (use_.total + row) % balance_repeated_every;
        if (turn < all.size() &&
            std::ranges::count(balances, all[turn].meter, &MeterBalance::meter) == 0)
            balances.push_back(all[turn]);
    }
    if (balances.empty()) return rows;
    std::ranges::sort(balances, {}, &MeterBalance::meter);
    if (own && own->meters->balances.empty() && balances.size() <= balances_of_row_max) {
        own->meters.edit().balances = std::move(balances);
        return rows;
    }
    for (MeterBalance& balance : balances)
        append(&RowMeters::balances, balances_of_row_max, std::move(balance));
    return rows;
}

const KeyState* customer_to_recount(const LedgerView& state, const UseKey& check, Timestamp now,
                                    bool only_bounded) {
    if (!state.has_customers()) return nullptr;
    const KeyState* key = state.key_of_digest(check.digest);
    const KeyState* customer = key ? account_of(state, *key) : nullptr;
    if (!customer || customer->named_limits().empty()) return nullptr;
    const KeyUse use = state.use(customer->id);
    const auto lacks_count = [&](std::string_view meter) {
        return std::ranges::any_of(
            limits_on(customer->named_limits(), meter), [&](const auto& one) {
                return one.is_quota() && !standing_of(one, use, now).is_known &&
                       !(only_bounded && one.overage_in_force == unlimited_overage);
            });
    };
    const bool lacks_any = lacks_count(checks_meter) || lacks_count(cost_meter) ||
                           std::ranges::any_of(check.meters, lacks_count, &MeterAmount::meter);
    return lacks_any && !terms_of(state, *key).is_free ? customer : nullptr;
}

std::uint64_t overage_left_by(const Circumstances& given, const KeyState& customer,
                              const QuotaLimit& former, Timestamp until) {
    const Timestamp start = window_start(given, customer, former, given.now);
    return start > until ? 0 : given.state.history().units(overage_since(customer.id, start)).units;
}

Result<void> require_meters_of(const Circumstances& given, const KeyState& key,
                               const MeterAmounts& amounts) {
    for (const MeterAmount& amount : amounts)
        if (!find_meter(given.state.workspace(key.workspace)->document, amount.meter))
            return Rejection{Refusal::unknown_meter, "/meters/" + amount.meter, {amount.meter}};
    return {};
}

void settle_meters(const Circumstances& given, std::vector<Draft>& events) {
    for (const auto& [id, customer] : customers_to_settle(given, events)) {
        const KeyState* before = given.state.key(id);
        KeyUse use = before ? given.state.use(id) : KeyUse{};
        if (customer.named_limits().empty() && use.meters.empty()) continue;
        const bool is_new = !before || !before->is_customer();
        if (is_new) use.total = 0;
        CustomerMeters meters(given, customer, use);
        if (is_new) meters.open_built_in();
        for (const Draft& event : events) {
            const auto* credited = get_if<KeyCredited>(&event.body);
            if (!credited || credited->key != id) continue;
            const std::string_view meter = credited->meter;
            meters.credit(meter.empty() ? cost_meter : meter, credited->net_units());
        }
        for (const std::string& meter : unsettled_meters(customer, use, given.now))
            meters.settle(meter);
        append_bills(given, id, meters.state(nullptr), events);
    }
}

}}  // namespace keyledger::ledger
