#include "ledger/policy/recount.hpp"

#include "ledger/policy/billing.hpp"
#include "ledger/policy/customer_calendar.hpp"
#include "ledger/policy/customer_meters.hpp"
#include "ledger/policy/key_change.hpp"
#include "ledger/policy/settlement.hpp"
#include "ledger/policy/spending.hpp"
#include "ledger/policy/terms.hpp"
#include "ledger/rules/billing_period.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <span>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

constexpr LeaseTag recount_holder{.node = recount_node};

bool gives_new_windows(const QuotaChange& change) {
    return change.after && !(change.before && has_same_windows(*change.before, *change.after));
}

Duration usual_window_length(const QuotaLimit& quota) {
    constexpr std::array days_of_unit{0, 1, 7, 30, 365};
    if (!quota.is_calendar()) return quota.window.value_or(Duration::max());
    return std::chrono::days(days_of_unit.at(static_cast<std::size_t>(quota.unit)));
}

// If the last change brings a quota back with its count: since when it counts. It must return
// within its window, and after no quota, with a debt, or to an account before a shorter window has
// ended.
std::optional<Timestamp> restored_from(const Circumstances& given, const KeyState& key,
                                       const std::vector<QuotaChange>& changes) {
    struct Former {
        QuotaLimit quota;
        Timestamp limited_since, from, until;
        bool has_debt;
    };
    std::vector<Former> former;
    Timestamp limited_since{}, from{};
    bool is_restored = false;
    for (const auto& [time, seq, before, after, is_own, debt, debt_refunded, restarts] : changes) {
        if (before == after) continue;
        if (before) {
            from = std::max(from, window_start(given, key, *before, time));
            former.push_back({*before, limited_since, from, time, debt > 0});
        } else {
            from = limited_since = time;
        }
        if (!after) continue;
        const Timestamp start = window_start(given, key, *after, time);
        // Programs refill a key's own quota without a window by removing it and setting it again.
        const bool may_return = before ? usual_window_length(*before) < usual_window_length(*after)
                                       : !is_own || !never_resets(after);
        Timestamp earlier = Timestamp::max();
        for (const Former& one : former) {
            if (!may_return || one.until < start || !has_same_windows(one.quota, *after)) continue;
            if (!before)
                earlier = std::min(earlier, one.limited_since);
            else if (one.has_debt || (key.is_account() && one.until >= from))
                earlier = one.from;
            else
                earlier = Timestamp::max();
        }
        is_restored = earlier != Timestamp::max();
        from = std::max(start, std::min(from, earlier));
    }
    return is_restored ? std::optional(from) : std::nullopt;
}

// For a change that gives new windows.
class Recount {
public:
    // `carried` are the counts as the event leaves them, and `start` is that of the new window.
    Recount(const Circumstances& given, const KeyState& key, const QuotaChange& change,
            const KeyUse& carried, Timestamp start)
        : given_(given),
          key_(key),
          before_(change.before),
          after_(*change.after),
          use_(carried),
          start_(start),
          old_start_(before_ ? window_start(given, key, *before_, change.time) : Timestamp::max()),
          starts_later_(start > old_start_),
          changes_(
              given.state.history().units({.key = key.id, .asked = UnitsAsked::changes}).changes),
          counts_all_(key.is_customer()) {
        std::erase_if(changes_, [&](const QuotaChange& one) { return one.seq >= change.seq; });
        changes_.push_back(change);
        if (const auto from = counts_all_ ? std::nullopt : restored_from(given, key, changes_)) {
            start_ = *from;
            counts_all_ = true;
        }
        changes_.pop_back();
        if (is_needed()) inside_ = used_since(start_);
    }

    // Programs written for keys and plain accounts rely on new windows never adding to the count.
    bool is_needed() const { return counts_all_ || starts_later_; }

    // For the event to state.
    std::uint64_t debt_to_rest() const { return never_resets(before_) ? debt_of(use_) : 0; }

    // `overage` is what a named quota on `cost` has left open.
    void append_balance(std::uint64_t overage, std::vector<Draft>& events) {
        const KeyUse replayed = use_;
        if (is_over()) {
            // A plan's event states no end for a calendar of the key's own.
            if (use_.quota_window != 0) reset_quota(use_);
            use_.quota_window = current_window(given_, after_, 0);
        }
        const std::uint64_t resting = set_resting_debt_aside();
        const bool drops = has_old_excess();
        std::uint64_t debt = std::max(drops ? 0 : debt_of(use_), std::min(overage, inside_.unpaid));
        const std::uint64_t credits = credits_of(use_);
        std::uint64_t paid = drops ? 0 : credits_spent_of(use_);  // what a refund can return
        if (key_.is_customer() || (counts_all_ && before_)) paid = inside_.from_credits;
        use_.quota_spent = spent(debt, counts_all_ || drops);
        const bool returns_debt = never_resets(after_) && resting > 0;
        if (returns_debt) debt = std::min(debt + resting, quota_limit_max);
        use_.beyond_limit = paid + debt;
        const bool pays = key_.is_customer() || returns_debt;
        use_.credits = static_cast<std::int64_t>((pays ? 0 : credits) - debt);
        Settlement settlement(given_, key_, after_, use_);
        if (pays) settlement.pay_debt(credits);
        settlement.append_to(events, replayed, true);
    }

    // A lease can drop a debt only by opening a window, so then the event must leave it closed.
    bool must_close_window() const {
        return !is_over() && after_.is_calendar() && !has_unrecorded_units() && has_old_excess();
    }

    void append_lease(std::vector<Draft>& events) const {
        if (!is_over() && !must_close_window())
            return correct_count(given_, key_, current_window(given_, after_, use_.quota_window),
                                 use_.quota_spent, spent(debt_of(use_), counts_all_), events);
        if (counts_all_ || !is_over())
            correct_count(given_, key_, current_window(given_, after_, 0), 0, net(inside_), events);
    }

private:
    static std::uint64_t net(const UnitsAnswer& used) { return used.units - used.from_credits; }

    bool is_over() const { return is_window_over(after_, use_.quota_window, given_.now); }

    bool has_unrecorded_units() const {
        return before_ && (inside_.lacks_import || before_->lease ||
                           !given_.state.quota_leases(key_.id).empty());
    }

    // A debt ends with the window that it belongs to.
    bool has_old_excess() const {
        const std::uint64_t debt = debt_of(use_);
        return starts_later_ && !inside_.lacks_import &&
               debt + credits_spent_of(use_) >
                   inside_.from_credits + std::min({debt, net(inside_), inside_.unpaid});
    }

    UnitsAnswer used_since(Timestamp since) const {
        UnitsAnswer used = given_.state.history().units(
            {.key = key_.id, .since = since, .asked = UnitsAsked::count});
        // The old window knows what credits have paid in it: its newest units, if it is used up.
        std::uint64_t paid = used.knows_credits ? 0 : credits_spent_of(use_);
        if (before_ && since > old_start_) {
            const std::uint64_t later = use_.quota_spent < before_->limit ? use_.quota_spent : 0;
            paid = std::min(paid, less_or_zero(used.units, debt_of(use_) + later));
        }
        paid =
            std::max({paid, used.from_credits, less_or_zero(used.credits_had, credits_of(use_))});
        used.from_credits = std::min(paid, used.units);
        return used;
    }

    // Returns what is left of the debt of a quota without a window. No window counts those units.
    std::uint64_t set_resting_debt_aside() {
        RestingDebt debt{.units = debt_to_rest(), .since = given_.now};
        refund_units(use_, debt.units, debt.units);
        if (debt.units == 0) debt = resting_debt(changes_);
        std::uint64_t inside = std::min(debt.units, inside_.unpaid);
        std::uint64_t both = debt.units;  // with the running debt of late reports from before
        if (inside > 0 && !never_resets(after_) && debt.seq > 0) {
            const UnitsAnswer later = given_.state.history().units({.key = key_.id,
                                                                    .since = debt.since,
                                                                    .asked = UnitsAsked::count,
                                                                    .after_seq = debt.seq});
            inside = std::min(inside, less_or_zero(inside_.unpaid, later.unpaid));
            both += less_or_zero(debt_of(use_), later.unpaid);
        }
        if (!never_resets(after_) && inside > 0 && key_.is_customer()) {
            Settlement settlement(given_, key_, after_, use_);
            const LotList owed = settlement.units_of_debt(both, true, debt.since);
            const std::uint64_t earlier = owed.sum({}, both) - owed.sum({}, both, start_);
            inside = std::min(inside, less_or_zero(debt.units, earlier));
        }
        inside_.units -= std::min(inside, net(inside_));
        inside_.unpaid -= inside;
        return debt.units;
    }

    std::uint64_t spent(std::uint64_t debt, bool counts_all) const {
        // Leased units are counted, but are in no recorded usage.
        const std::uint64_t spent =
            has_unrecorded_units()
                ? less_or_zero(use_.quota_spent + net(inside_), net(used_since(old_start_)))
                : 0;
        const std::uint64_t found = std::max(spent, less_or_zero(net(inside_), debt));
        if (!starts_later_) return std::max(found, use_.quota_spent);
        // A key's quota may have been added in the middle of its window.
        return counts_all ? found : std::min(found, use_.quota_spent);
    }

    const Circumstances& given_;
    const KeyState& key_;
    std::optional<QuotaLimit> before_;
    QuotaLimit after_;
    KeyUse use_;
    Timestamp start_, old_start_;
    bool starts_later_;  // the new window, even if a quota that returns counts from a later time
    std::vector<QuotaChange> changes_;  // the earlier ones
    bool counts_all_;                   // also what the old window hasn't counted
    UnitsAnswer inside_;
};

std::uint64_t open_named_overage(const KeyUse& use, Timestamp now) {
    const MeterCount* main = main_count_on(use, cost_meter);
    return main && !main->has_ended(now) ? main->overage : 0;
}

bool states_balances(const Circumstances& given) {
    return given.state.formats().agreed >= split_format;
}

// `use` is what the events leave of the counts. A KeyCredited pays by itself, and needs only rows.
void pay_customers_debt(const Circumstances& given, const KeyState* payer,
                        const std::optional<QuotaLimit>& quota, const KeyUse& use,
                        std::vector<Draft>& events, std::uint64_t credited = 0) {
    if (use.credits >= 0 || !payer->is_customer() || !states_balances(given)) return;
    Settlement settlement(given, *payer, quota, use);
    settlement.pay_debt(credited);
    settlement.append_to(events, credited > 0 ? settlement.use() : use);
}

// A later recount must know this, even after retention.
void state_paid_debt(const Circumstances& given, KeyCredited& credited) {
    const KeyState* key = given.state.key(credited.key);
    if (!key || key->is_customer() || !key->quota() || !states_balances(given)) return;
    const std::int64_t left = quota_remaining(*key->quota(), given.state.use(key->id), given.now);
    if (left < 0) credited.spent = std::min(credited.units, static_cast<std::uint64_t>(-left));
}

// An adoption, or the portal, may move a balance in the same command. A stated one would undo that.
bool is_balance_drafted(const KeyId& key, std::span<const Draft> events) {
    return std::ranges::any_of(events, [&](const Draft& event) {
        if (const auto* used = std::get_if<KeysUsed>(&event.body))
            return std::ranges::count(used->rows, key, &UseRow::key) > 0;
        return std::holds_alternative<KeyCredited>(event.body) && event.stream.key == key;
    });
}

void recount_changed_key(const Circumstances& given, std::size_t place,
                         std::vector<Draft>& events) {
    auto& changed = std::get<KeyChanged>(events[place].body);  // until an event is appended
    if (!changed.changes_quota()) return;
    const QuotaChange change{given.now, given.state.next_seq(), changed.quota_before(),
                             changed.quota_after(), changed.after.quota.has_value()};
    const KeyState* key = given.state.key(changed.key);
    // An admin key must not refill itself, and an adoption states its own balance.
    if (!key || key->workspace == system_slug) return;
    if (!change.before && changed.has(Setting::customer_since)) return;
    KeyUse use = given.state.use(key->id);
    carry_counts(use, change.before, change.after, given.now, changed.window);
    if (!gives_new_windows(change))
        return pay_customers_debt(given, key, change.after, use, events);
    if (use.total == 0 && use.quota_spent == 0 && !key->is_account()) return;
    const Timestamp start = joins_next_period(given, changed)
                                ? *changed.effective_at
                                : window_start(given, *key, *change.after, given.now);
    Recount recount(given, *key, change, use, start);
    if (!recount.is_needed()) return;
    if (states_balances(given) && !is_balance_drafted(key->id, events)) {
        changed.resting_debt = recount.debt_to_rest();
        return recount.append_balance(open_named_overage(use, given.now), events);
    }
    if (recount.must_close_window()) changed.window = 0;
    recount.append_lease(events);
}

// A plan's event can't speak of a single key, so one of the key's own may follow it.
void recount_after_plan(const Circumstances& given, const KeyState& key, const QuotaChange& change,
                        const KeyUse& use, std::uint64_t overage, std::vector<Draft>& events) {
    if (!gives_new_windows(change))
        return pay_customers_debt(given, &key, change.after, use, events);
    const Timestamp start = window_start(given, key, *change.after, given.now);
    if (start > change.time || (use.total == 0 && !key.is_account())) return;
    Recount recount(given, key, change, use, start);
    if (!recount.is_needed()) return;
    KeyChanged own;
    own.key = key.id;
    if (states_balances(given)) {
        own.resting_debt = recount.debt_to_rest();
        if (own.resting_debt > 0) events.push_back(on_key_stream(key, std::move(own)));
        return recount.append_balance(overage, events);
    }
    own.plan_quota_before = change.before;
    own.plan_quota_after = change.after;
    if (recount.must_close_window()) events.push_back(on_key_stream(key, std::move(own)));
    recount.append_lease(events);
}

// `use` is what the plan's event has left of the counts.
void recount_plan_user(const Circumstances& given, const KeyState& key, const PlanSet& set,
                       std::uint64_t seq, Timestamp time, const KeyUse& use,
                       std::vector<Draft>& events) {
    QuotaChange change{time, seq, quota_under(set.before, key.settings),
                       quota_under(set.after, key.settings)};
    // The limit may have changed again before a late recount.
    if (change.after && seq < given.state.next_seq()) change.after->limit = key.quota()->limit;
    std::uint64_t overage = open_named_overage(use, given.now);
    if (seq < given.state.next_seq() && key.is_customer() && !main_count_on(use, cost_meter)) {
        for (const NamedLimit& former : named_limits_under(set.before, key.settings))
            if (former.is_main && former.meter == cost_meter)
                overage = overage_left_by(given, key, former.allowance, time);
    }
    recount_after_plan(given, key, change, use, overage, events);
    if (!key.settings.next_plan_at || is_next_plan_due(key, given.now)) return;
    KeySettings later = key.settings;
    later.next_plan_at =
        current_period_end(given, billing_calendar(change.after, later.billing_anchor), &key);
    if (later != key.settings)
        events.push_back(change_of(given, key, difference(key.settings, later)));
}

bool has_quota_of_plan(const KeyState& key, const PlanSet& set) {
    return key.settings.plan == set.slug && !key.settings.quota && !key.revoked_at;
}

void recount_plan(const Circumstances& given, const std::string& workspace, const PlanSet& set,
                  std::vector<Draft>& events) {
    if (!moves_windows(set)) return;
    // A small plan gets no later recount, so its closed and shared accounts must fit in too.
    const auto [keys, accounts, customers] = given.state.plan_users(workspace, set.slug);
    const std::int64_t most =
        recounts_per_command_max * (keys + accounts > recounts_per_command_max ? 1 : 10);
    std::vector<KeyId> users;
    given.state.any_key_on_plan(workspace, set.slug, [&](const KeyState& key) {
        if (!has_quota_of_plan(key, set)) return false;
        if (std::ssize(users) < (key.is_closed() ? most / 2 : most)) users.push_back(key.id);
        return std::ssize(users) == most;
    });
    for (const KeyId& id : users) {
        const KeyState& key = *given.state.key(id);
        KeyUse use = given.state.use(id);
        evolve(use, key, set, given.now);
        recount_plan_user(given, key, set, given.state.next_seq(), given.now, use, events);
    }
}

void recount_quotas(const Circumstances& given, std::vector<Draft>& events) {
    if (given.state.formats().agreed < quota_leases_format) return;
    const Command& command = given.submission.command;
    const std::size_t drafted = events.size();
    for (std::size_t i = 0; i < drafted; ++i) {
        if (std::holds_alternative<KeyChanged>(events[i].body)) {
            if (!std::holds_alternative<RecountPlanUsers>(command))
                recount_changed_key(given, i, events);
        } else if (auto* credited = std::get_if<KeyCredited>(&events[i].body)) {
            state_paid_debt(given, *credited);
        } else if (std::holds_alternative<PlanSet>(events[i].body)) {
            const Draft event = events[i];  // appending moves the original
            recount_plan(given, event.workspace, std::get<PlanSet>(event.body), events);
        }
    }
    const auto* credit = std::get_if<CreditKey>(&command);
    if (drafted == 0 || !(credit || std::holds_alternative<ReturnQuota>(command) ||
                          std::holds_alternative<ReclaimQuota>(command)))
        return;
    if (credit && !std::get<KeyCredited>(events[0].body).meter.empty()) return;
    const KeyState* payer = given.state.key(credit ? credit->key : *key_of_lease(events[0].body));
    KeyUse use = given.state.use(payer->id);
    for (const Draft& event : events) {
        if (const auto* leased = std::get_if<QuotaLeased>(&event.body)) evolve(use, *leased);
        if (const auto* returned = std::get_if<QuotaReturned>(&event.body)) evolve(use, *returned);
    }
    pay_customers_debt(given, payer, payer->quota(), use, events, credit ? credit->units : 0);
}

}  // namespace

void correct_count(const Circumstances& given, const KeyState& key, std::int64_t window,
                   std::uint64_t counted, std::uint64_t wanted, std::vector<Draft>& events) {
    if (wanted == counted) return;
    const Stream stream{.kind = StreamKind::uses, .key = {}};
    if (wanted > counted) {
        const QuotaLeased leased{.of_key = key.id,
                                 .holder = recount_holder,
                                 .units = wanted - counted,
                                 .until = given.now,
                                 .window = window,
                                 .key_revision = key.revision};
        events.push_back({key.workspace, stream, leased});
    }
    const QuotaReturned returned{.of_key = key.id,
                                 .holder = recount_holder,
                                 .units = less_or_zero(counted, wanted),
                                 .spent = less_or_zero(wanted, counted)};
    events.push_back({key.workspace, stream, returned});
}

bool moves_windows(const PlanSet& set) {
    return set.action == PlanAction::changed &&
           (set.recounts() || (set.after.quota && !set.before.quota));
}

bool raises_limit(const PlanSet& set) {
    return set.before.quota && set.after.quota && set.after.quota->limit > set.before.quota->limit;
}

void append_recounts(const Circumstances& given, std::vector<Draft>& events) {
    recount_quotas(given, events);
    settle_meters(given, events);
}

std::vector<Draft> late_recounts(const Circumstances& given, const RecountPlanUsers& command) {
    std::vector<Draft> events;
    for (const KeyId& id : command.keys) {
        const KeyState* key = given.state.key(id);
        if (key && !moves_windows(command.change)) {
            pay_customers_debt(given, key, key->quota(), given.state.use(id), events);
            continue;
        }
        if (!key || !has_quota_of_plan(*key, command.change) || key->created_seq > command.seq ||
            key->plan.recounted_seq > command.seq ||
            key->quota().has_value() !=
                quota_under(command.change.after, key->settings).has_value() ||
            given.state.history().has_returned(id, recount_holder, command.seq))
            continue;
        recount_plan_user(given, *key, command.change, command.seq, command.time,
                          given.state.use(id), events);
    }
    return events;
}

}}  // namespace keyledger::ledger
