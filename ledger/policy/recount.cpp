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
#include <optional>
#include <span>
#include <utility>

namespace keyledger { inline namespace ledger {

namespace {

constexpr LeaseTag recount_holder{.node = recount_node};

bool gives_new_windows(const QuotaChange& change) {
    return change.after && !(change.before && has_same_windows(*change.before, *change.after));
}

// A key or plain account must not refill a quota by leaving it and coming back. If the last of the
// changes is such a return, this gives the time from which the quota counts again.
//
// A quota returns if the payer has had one with the same windows during its current window, and
//  - they have had no quota in between, or
//  - it replaces a quota with shorter windows, and it had left with a resting debt, or
//  - it replaces such a quota of an account, while the short window in which it left still runs.
std::optional<Timestamp> restored_from(const Circumstances& given, const KeyState& key,
                                       const std::vector<QuotaChange>& changes) {
    struct Former {
        QuotaLimit quota;
        Timestamp limited_since, from, until;
        bool has_debt;
    };
    std::vector<Former> former;
    Timestamp limited_since{};  // the payer has had some quota ever since
    Timestamp from{};           // the quota in force counts the usage since then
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
        const bool may_return = before ? window_length(*before) < window_length(*after)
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

// One payer's recount, after a change that gives them new windows. Either append_balance() or
// append_lease() states the result.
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

    // The debt of a `never` quota that this change replaces. A KeyChanged must state it.
    std::uint64_t debt_to_rest() const { return never_resets(before_) ? debt_of(use_) : 0; }

    // States the whole balance. `overage` is what a named quota on `cost` has left open. As far as
    // it lies inside the new window, it becomes the debt.
    void append_balance(std::uint64_t overage, std::vector<Draft>& events) {
        const KeyUse replayed = use_;
        if (is_over()) {
            // The event may have left no window open. That of a plan, for example, states no end
            // for a calendar that only this key has.
            if (use_.quota_window != 0) reset_quota(use_);
            use_.quota_window = current_window(given_, after_, 0);
        }
        const std::uint64_t resting = set_resting_debt_aside();
        const bool drops = has_old_excess();
        std::uint64_t debt = std::max(drops ? 0 : debt_of(use_), std::min(overage, inside_.unpaid));
        const std::uint64_t credits = credits_of(use_);
        // The credits that the window has spent, which a refund can return.
        std::uint64_t paid = drops ? 0 : credits_spent_of(use_);
        if (key_.is_customer() || (counts_all_ && before_)) paid = inside_.from_credits;
        use_.quota_spent = spent(debt, counts_all_ || drops);
        const bool returns_debt = never_resets(after_) && resting > 0;
        if (returns_debt) debt = std::min(debt + resting, quota_limit_max);
        use_.beyond_limit = paid + debt;
        // The balance is one number, so credits that are to pay the debt are kept out of it first.
        const bool pays = key_.is_customer() || returns_debt;
        use_.credits = static_cast<std::int64_t>((pays ? 0 : credits) - debt);
        Settlement settlement(given_, key_, after_, use_);
        if (pays) settlement.pay_debt(credits);
        settlement.append_to(events, replayed, true);
    }

    // A lease says nothing about debts, but one that opens a window drops the debt. So if the debt
    // must end, a KeyChanged has to leave the payer without an open window before the lease.
    bool must_close_window() const {
        return !is_over() && after_.is_calendar() && !has_unrecorded_units() && has_old_excess();
    }

    // States only the count: as a difference if the window is open, and otherwise from 0.
    void append_lease(std::vector<Draft>& events) const {
        if (!is_over() && !must_close_window())
            return correct_count(given_, key_, current_window(given_, after_, use_.quota_window),
                                 use_.quota_spent, spent(debt_of(use_), counts_all_), events);
        if (counts_all_ || !is_over())
            correct_count(given_, key_, current_window(given_, after_, 0), 0, net(inside_), events);
    }

private:
    // The units that credits haven't paid for.
    static std::uint64_t net(const UnitsAnswer& used) { return used.units - used.from_credits; }

    bool is_over() const { return is_window_over(after_, use_.quota_window, given_.now); }

    // Whether the old count may have units that no row records: those that nodes have leased, or
    // those of an import whose record retention has removed.
    bool has_unrecorded_units() const {
        return before_ && (inside_.lacks_import || before_->lease ||
                           !given_.state.quota_leases(key_.id).empty());
    }

    // Whether some of the debt or of the spent credits are from before the new window, because the
    // units inside it are too few to explain them. Then the whole debt ends (rule 2).
    bool has_old_excess() const {
        const std::uint64_t debt = debt_of(use_);
        return starts_later_ && !inside_.lacks_import &&
               debt + credits_spent_of(use_) >
                   inside_.from_credits + std::min({debt, net(inside_), inside_.unpaid});
    }

    // Rows from before format 6 don't state their credits. So `from_credits` is the most of what
    // the rows state, what is missing from the credits since then, and what the old balance knows.
    UnitsAnswer used_since(Timestamp since) const {
        UnitsAnswer used = given_.state.history().units(
            {.key = key_.id, .since = since, .asked = UnitsAsked::count});
        // After retention, only the balance knows the credits that the old window has spent. If
        // `since` is inside that window, they are taken to have paid for its newest units. Only the
        // debt is newer, and perhaps the count, if the limit still has room.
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

    // The debt of a `never` quota rests while another quota replaces it, and no window counts its
    // units (rule 5). This takes them out of `use_` and `inside_`, and returns the resting debt,
    // whether it begins to rest now or has done so since an earlier change.
    std::uint64_t set_resting_debt_aside() {
        RestingDebt debt{.units = debt_to_rest(), .since = given_.now};
        refund_units(use_, debt.units, debt.units);
        if (debt.units == 0) debt = resting_debt(changes_);
        // How many of the resting units lie inside the new window. The steps below lower this
        // bound: units after the start of the rest aren't among them, and a customer's lots tell
        // how many are older than the window.
        std::uint64_t inside = std::min(debt.units, inside_.unpaid);
        // All that is owed for the time before the rest. Late reports add running debt to that.
        std::uint64_t both = debt.units;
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

    // The new count, which leaves out the `debt` that goes on.
    std::uint64_t spent(std::uint64_t debt, bool counts_all) const {
        // Unrecorded units are only in the old count. To keep them, this starts from that count,
        // adds the usage of the new window, and takes off that of the old one.
        const std::uint64_t spent =
            has_unrecorded_units()
                ? less_or_zero(use_.quota_spent + net(inside_), net(used_since(old_start_)))
                : 0;
        const std::uint64_t found = std::max(spent, less_or_zero(net(inside_), debt));
        if (!starts_later_) return std::max(found, use_.quota_spent);
        // A key may have got its quota in the middle of the window. What it had used before was
        // never counted, and must not be now.
        return counts_all ? found : std::min(found, use_.quota_spent);
    }

    const Circumstances& given_;
    const KeyState& key_;
    std::optional<QuotaLimit> before_;
    QuotaLimit after_;
    KeyUse use_;
    Timestamp start_, old_start_;
    // Whether the new window begins after the old one. It goes by the calendar, although `start_`
    // can be later for a quota that returns.
    bool starts_later_;
    std::vector<QuotaChange> changes_;  // those before this one
    bool counts_all_;                   // also usage that the old window hasn't counted
    UnitsAnswer inside_;                // the usage since `start_`
};

std::uint64_t open_named_overage(const KeyUse& use, Timestamp now) {
    const MeterCount* main = main_count_on(use, cost_meter);
    return main && !main->has_ended(now) ? main->overage : 0;
}

// `use` is the balance after `events`, but without the `credited` units. Replaying their
// KeyCredited lessens the debt anyway, so then only the rows that move the overage are missing.
void pay_customers_debt(const Circumstances& given, const KeyState* payer,
                        const std::optional<QuotaLimit>& quota, const KeyUse& use,
                        std::vector<Draft>& events, std::uint64_t credited = 0) {
    if (use.credits >= 0 || !payer->is_customer()) return;
    Settlement settlement(given, *payer, quota, use);
    settlement.pay_debt(credited);
    settlement.append_to(events, credited > 0 ? settlement.use() : use);
}

// Credits that pay the debt of a key or plain account are spent without a row that says so. The
// event states how many, because a later recount must know that even after retention.
void state_paid_debt(const Circumstances& given, KeyCredited& credited) {
    const KeyState* key = given.state.key(credited.key);
    if (!key || key->is_customer() || !key->quota()) return;
    const std::int64_t left = quota_remaining(*key->quota(), given.state.use(key->id), given.now);
    if (left < 0) credited.spent = std::min(credited.units, static_cast<std::uint64_t>(-left));
}

// Whether the events charge or credit the key, as those of an adoption can. A
// recount doesn't see that, so stating a whole balance would undo it.
bool is_balance_drafted(const KeyId& key, std::span<const Draft> events) {
    return std::ranges::any_of(events, [&](const Draft& event) {
        if (const auto* used = get_if<KeysUsed>(&event.body))
            return std::ranges::count(used->rows, key, &UseRow::key) > 0;
        return holds_alternative<KeyCredited>(event.body) && event.stream.key == key;
    });
}

void recount_changed_key(const Circumstances& given, std::size_t place,
                         std::vector<Draft>& events) {
    auto& changed = get<KeyChanged>(events[place].body);  // until an event is appended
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
    if (!is_balance_drafted(key->id, events)) {
        changed.resting_debt = recount.debt_to_rest();
        return recount.append_balance(open_named_overage(use, given.now), events);
    }
    if (recount.must_close_window()) changed.window = 0;
    recount.append_lease(events);
}

// A PlanSet can't state one key's resting debt, so this adds a KeyChanged that changes no setting.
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
    own.resting_debt = recount.debt_to_rest();
    if (own.resting_debt > 0) events.push_back(on_key_stream(key, std::move(own)));
    recount.append_balance(overage, events);
}

// `seq` and `time` are those of the PlanSet, which an earlier command wrote if the recount is late.
// `use` is the balance after it. A next plan moves to the end of the new billing period.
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
    // PlanUsers leaves out closed and shared accounts. A plan that is small by that count gets no
    // late recounts, so this command allows for many such accounts besides.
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
    const Command& command = given.submission.command;
    const std::size_t drafted = events.size();
    for (std::size_t i = 0; i < drafted; ++i) {
        if (holds_alternative<KeyChanged>(events[i].body)) {
            if (!holds_alternative<RecountPlanUsers>(command))
                recount_changed_key(given, i, events);
        } else if (auto* credited = get_if<KeyCredited>(&events[i].body)) {
            state_paid_debt(given, *credited);
        } else if (holds_alternative<PlanSet>(events[i].body)) {
            const Draft event = events[i];  // appending moves the original
            recount_plan(given, event.workspace, get<PlanSet>(event.body), events);
        }
    }
    // Credits, and units that come back from a lease, pay a customer's debt too.
    const auto* credit = get_if<CreditKey>(&command);
    if (drafted == 0 || !(credit || holds_alternative<ReturnQuota>(command) ||
                          holds_alternative<ReclaimQuota>(command)))
        return;
    if (credit && !get<KeyCredited>(events[0].body).meter.empty()) return;
    const KeyState* payer = given.state.key(credit ? credit->key : *key_of_lease(events[0].body));
    KeyUse use = given.state.use(payer->id);
    for (const Draft& event : events) {
        if (const auto* leased = get_if<QuotaLeased>(&event.body)) evolve(use, *leased);
        if (const auto* returned = get_if<QuotaReturned>(&event.body)) evolve(use, *returned);
    }
    pay_customers_debt(given, payer, payer->quota(), use, events, credit ? credit->units : 0);
}

}  // namespace

void correct_count(const Circumstances& given, const KeyState& key, std::int64_t window,
                   std::uint64_t counted, std::uint64_t wanted, std::vector<Draft>& events) {
    if (wanted == counted) return;
    if (wanted > counted) {
        const QuotaLeased leased{.of_key = key.id,
                                 .holder = recount_holder,
                                 .units = wanted - counted,
                                 .until = given.now,
                                 .window = window,
                                 .key_revision = key.revision};
        events.push_back(on_uses_stream(key.workspace, leased));
    }
    const QuotaReturned returned{.of_key = key.id,
                                 .holder = recount_holder,
                                 .units = less_or_zero(counted, wanted),
                                 .spent = less_or_zero(wanted, counted)};
    events.push_back(on_uses_stream(key.workspace, returned));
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
