#include "ledger/decide/flush_charges.hpp"

#include "ledger/decide/decide_uses.hpp"
#include "ledger/policy/billing.hpp"
#include "ledger/policy/customer_calendar.hpp"
#include "ledger/policy/customer_meters.hpp"
#include "ledger/policy/former_limits.hpp"
#include "ledger/policy/spending.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

// More accounts get events of their own, which are sorted throughout and pack better.
constexpr std::size_t accounts_beside_keys_max = 64;

std::vector<UseRow>& drafted_rows(Draft& event) {
    return get<KeysUsed>(event.body).rows;
}

// A flush has thousands of rows, but few different calendar windows.
class WindowEnds {
public:
    explicit WindowEnds(const Circumstances& given) : given_(given) {}

    Timestamp after(const QuotaLimit& quota, Timestamp time) {
        const auto calendar = std::tie(quota.anchor, quota.unit, quota.time_zone);
        auto found = known_.find(calendar);
        if (found == known_.end()) found = known_.emplace(calendar, EarliestByEnd{}).first;
        EarliestByEnd& windows = found->second;
        const auto window = windows.upper_bound(time);
        if (window != windows.end() && window->second <= time) return window->first;
        const Timestamp end = calendar_of(given_, quota)(time).value_or(time);
        windows[end] = time;
        return end;
    }

private:
    // The earliest time that is known to be in each window.
    using EarliestByEnd = std::map<Timestamp, Timestamp>;

    const Circumstances& given_;
    std::map<std::tuple<Anchor, CalendarUnit, std::string>, EarliestByEnd, std::less<>> known_;
};

bool merge_meters(UseRow& into, const UseRow& row) {
    const auto& uses = row.meters->uses;
    const auto fit = [](const MeterUse& one, const MeterUse& other) {
        return one.meter == other.meter && one.units + other.units <= credits_max;
    };
    if (!std::ranges::equal(into.meters->uses, uses, fit)) return false;
    if (!row.meters) return true;
    RowMeters& sum = into.meters.edit();
    sum.uncounted_checks += row.meters->uncounted_checks;
    for (std::size_t i = 0; i < uses.size(); ++i)
        for (const auto part : {&MeterUse::units, &MeterUse::from_credits, &MeterUse::overage})
            sum.uses[i].*part += uses[i].*part;
    return true;
}

// Usage counts by the minute of `last`, which must be the same for the account as for its keys.
bool merge_bills(UseRow& into, const UseRow& row) {
    using std::chrono::floor;
    using std::chrono::minutes;
    if (into.window != row.window || into.charged != row.charged || into.used_at != row.used_at ||
        (row.billed && into.billed->environment != row.billed->environment) ||
        floor<minutes>(into.last) != floor<minutes>(row.last) ||
        into.cost + row.cost > quota_limit_max || !merge_meters(into, row))
        return false;
    into.last = std::max(into.last, row.last);
    into.cost += row.cost;
    into.beyond_limit += row.beyond_limit;
    into.excess += row.excess;
    into.credits_spent += row.credits_spent;
    if (row.billed) {
        into.billed->checks += row.billed->checks;
        into.billed->units += row.billed->units;
        into.billed->from_credits += row.billed->from_credits;
        into.billed->overage += row.billed->overage;
    }
    return true;
}

bool ends_within_minutes(const NamedLimit& limit) {
    const auto& length = limit.allowance.window;
    return limit.is_quota() && length && *length % std::chrono::minutes(1) != Duration{};
}

// Appends the rows of accounts to a flush, and links them to each account's earlier events.
class AccountRows {
public:
    AccountRows(std::vector<Draft>& events, std::uint64_t first_seq, bool joins_last_event)
        : events_(events),
          first_seq_(first_seq),
          bytes_(joins_last_event ? 0 : use_rows_bytes_max) {
        unread_.reserve(events.size());
        for (Draft& event : events) unread_.emplace_back(drafted_rows(event));
        for (const UseRow& row : unread_.back()) bytes_ += stored_bytes(row) + row_widening_bytes;
    }

    // Accounts come in ascending order. No check names one, but a faulty edge's report can.
    void begin(const KeyId& account, const KeyUse& use) {
        tip_ = {.total = use.total, .seq = use.last_seq};
        for (; reading_ < unread_.size(); ++reading_) {
            for (auto& rows = unread_[reading_]; !rows.empty(); rows = rows.subspan(1)) {
                const UseRow& row = rows.front();
                if (row.key > account) return;
                if (row.key == account) tip_ = {row.total, first_seq_ + reading_, row.prev_seq};
            }
        }
    }

    void add(UseRow row) {
        const std::size_t bytes = stored_bytes(row) + row_widening_bytes;
        if (bytes_ + bytes > use_rows_bytes_max) begin_event(use_rows_bytes_max / bytes);
        const std::uint64_t seq = first_seq_ + events_.size() - 1;
        if (tip_.seq != seq) tip_.prev_seq = std::exchange(tip_.seq, seq);
        row.prev_seq = tip_.prev_seq;
        row.total = ++tip_.total;
        bytes_ += bytes;
        drafted_rows(events_.back()).push_back(std::move(row));
    }

private:
    void begin_event(std::size_t rows_max) {
        const Draft& first = events_.front();
        KeysUsed used{.flush = get<KeysUsed>(first.body).flush, .rows = {}};
        used.rows.reserve(rows_max);
        events_.push_back(
            {.workspace = first.workspace, .stream = first.stream, .body = std::move(used)});
        bytes_ = 0;
    }

    struct Tip {
        std::uint64_t total = 0, seq = 0, prev_seq = 0;
    };
    std::vector<Draft>& events_;
    std::uint64_t first_seq_;
    std::size_t bytes_;                            // in the last event
    std::vector<std::span<const UseRow>> unread_;  // the keys' rows, by event
    std::size_t reading_ = 0;
    Tip tip_;
};

class FlushCharger {
public:
    explicit FlushCharger(const Circumstances& given) : given_(given), ends_(given) {}

    void charge(std::vector<Draft>& events) {
        // Bills point to rows, which must not move when those of accounts are appended.
        std::vector<UseRow>& last = drafted_rows(events.back());
        last.reserve(last.size() + 2 * accounts_beside_keys_max);
        const bool has_customers = given_.state.has_customers();
        const Timestamp removed_before = given_.state.retention().removal(Details::uses).before;
        std::vector<Bill> of_keys;
        for (Draft& event : events) {
            for (UseRow& row : drafted_rows(event)) {
                if (!row.overdrawn && !(has_customers && row.is_valid_check())) continue;
                // No summary states a removed day again, so today's bucket keeps the units.
                if (row.last < removed_before && (row.cost > 0 || row.meters))
                    row.used_at = given_.now;
                of_keys.push_back({row.key, row.first, &row});
                oldest_ = std::min(oldest_, row.first);
            }
        }
        of_accounts_.reserve(of_keys.size());
        each_payer(of_keys, [&](const KeyState& key, Bills bills) { charge_key(key, bills); });
        AccountRows rows(events, given_.state.next_seq(),
                         of_accounts_.size() <= accounts_beside_keys_max);
        each_payer(of_accounts_, [&](const KeyState& account, Bills bills) {
            charge_account(account, bills, rows);
        });
    }

private:
    struct Bill {
        KeyId payer;
        Timestamp time;
        UseRow* checks;
        const std::string* environment = nullptr;  // in the bills of accounts
    };
    using Bills = std::span<const Bill>;

    void each_payer(std::vector<Bill>& bills, const auto& visit) {
        const auto order = [](const Bill& bill) { return std::tie(bill.payer, bill.time); };
        if (!std::ranges::is_sorted(bills, {}, order)) std::ranges::stable_sort(bills, {}, order);
        std::size_t expected_until = 0;
        for (std::size_t first = 0, end = 0; first < bills.size(); first = end) {
            if (first >= expected_until)
                expected_until = first + expect(Bills(bills).subspan(first));
            while (end < bills.size() && bills[end].payer == bills[first].payer) ++end;
            visit(given_.state.peek_key(bills[first].payer, room_),
                  Bills(bills).subspan(first, end - first));
        }
    }

    std::size_t expect(Bills bills) const {
        std::array<KeyId, uses_expected_at_once> payers;
        bills = bills.first(std::min(bills.size(), payers.size()));
        std::ranges::transform(bills, payers.begin(), &Bill::payer);
        for (const Bill& bill : bills)
            if (bill.environment) __builtin_prefetch(bill.checks->meters->uses.begin());
        given_.state.expect_keys(std::span(payers).first(bills.size()));
        return bills.size();
    }

    void charge_key(const KeyState& key, Bills bills) {
        if (!key.has_token() || key.workspace == system_slug) return;
        if (const auto& quota = key.quota()) {
            KeyUse use = given_.state.use(key.id);
            for (const Bill& bill : bills)
                if (bill.checks->overdrawn) take(key, *quota, use, *bill.checks);
        }
        const bool may_have_moved = key.seq != key.created_seq && is_after_a_check(key.seq);
        for (const Bill& bill : bills) {
            const std::optional<KeyId> account =
                may_have_moved ? given_.state.history().account_at(key.id, bill.time)
                               : key.settings.account;
            if (!account) continue;
            const std::string& environment = *environments_.insert(key.environment).first;
            of_accounts_.push_back({*account, bill.time, bill.checks, &environment});
        }
    }

    bool is_after_a_check(std::uint64_t seq) {
        if (!oldest_seq_) oldest_seq_ = given_.state.history().seq_at(oldest_);
        return seq > *oldest_seq_;
    }

    void charge_account(const KeyState& account, Bills bills, AccountRows& rows) {
        const auto& quota = account.quota();
        if (!quota && !account.is_customer()) return;
        const bool may_have_changed =
            account.is_customer() && is_after_a_check(std::max(account.seq, account.plan.seq));
        // A change between two rows may have ended a billing period.
        const bool may_merge =
            !may_have_changed && std::ranges::none_of(account.named_limits(), ends_within_minutes);
        std::optional<FormerLimits> changed;
        if (may_have_changed && (quota || !account.named_limits().empty()))
            changed.emplace(given_, account, bills.front().time);
        FormerLimits* const former = changed ? &*changed : nullptr;
        KeyUse use = given_.state.use(account.id);
        rows.begin(account.id, use);
        CustomerMeters meters(given_, account, use, [this](const QuotaLimit& one, Timestamp time) {
            return ends_.after(one, time);
        });
        std::optional<UseRow> last;
        std::size_t own_rows = 0;
        for (const Bill& bill : bills) {
            UseRow& checks = *bill.checks;
            const bool takes_units = quota && checks.overdrawn;
            if (!takes_units && !account.is_customer()) continue;
            UseRow row;
            row.key = account.id;
            row.secret_version = account.secrets.back().version;
            row.cost = checks.cost;
            row.first = checks.first;
            row.last = checks.last;
            row.used_at = checks.used_at;
            row.overdrawn = true;
            const std::int64_t credits = use.credits;
            // Checks from before a change count in the new quota, even if there was none then. If
            // there was one, and they aren't overdrawn, a lease has paid for them.
            std::uint64_t beyond_limit = 0;
            if (takes_units || (quota && former && row.cost > 0 && !former->quota_at(row.first)))
                beyond_limit = take(account, *quota, use, row, former);
            if (account.is_customer()) {
                row.billed = {
                    .environment = *bill.environment, .checks = checks.count, .units = checks.cost};
                state_split(*row.billed, beyond_limit, credits);
                meters.spend(checks, row.cost == 0 && is_free(account, bill), row, former);
                if (checks.is_of_removed_day()) {
                    row.used_at = row.first;
                    row.last = given_.now;
                }
            }
            // A unit that exceeds both quotas counts once.
            checks.excess = std::max(checks.excess, row.excess);
            if (last && may_merge && merge_bills(*last, row)) continue;
            if (last) rows.add(*std::move(last));
            last = std::move(row);
            ++own_rows;
        }
        if (!last) return;
        std::vector<UseRow> further = meters.state(&*last, own_rows);
        for (UseRow& row : further) {
            row.key = account.id;
            row.secret_version = last->secret_version;
            row.first = row.last = given_.now;
            row.overdrawn = true;
        }
        rows.add(*std::move(last));
        for (UseRow& row : further) rows.add(std::move(row));
    }

    bool is_free(const KeyState& customer, const Bill& bill) const {
        const WorkspaceDocument& workspace = given_.state.workspace(customer.workspace)->document;
        const Environment* environment = find_environment(workspace, *bill.environment);
        return environment && environment->is_free;
    }

    // An account's row that seems to be of an earlier window may be of one that has joined the
    // next.
    void follow_joined_window(const QuotaLimit& quota, const KeyUse& use, UseRow& row) {
        if (row.window >= use.quota_window || row.count > 0 || quota.unit < CalendarUnit::week)
            return;
        const KeyState& payer = *given_.state.key(row.key);
        // Only a join opens a window early, so a flush in those hours needn't read any history.
        const bool is_joined = payer.is_customer() &&
                               !is_window_over(quota, row.window, given_.now) &&
                               !is_after_a_check(payer.seq);
        row.window =
            is_joined ? use.quota_window
                      : window_of_check(quota, use, row.first, calendar_of(given_, payer, quota));
    }

    // Returns the units that no limit pays.
    std::uint64_t take(const KeyState& payer, const QuotaLimit& quota, KeyUse& use, UseRow& row,
                       FormerLimits* former = nullptr) {
        row.charged = true;
        row.window = window_of_check(quota, use, row.first,
                                     [&](Timestamp time) { return ends_.after(quota, time); });
        follow_joined_window(quota, use, row);
        const std::int64_t credits = balance_in_window(quota, use, row.window).credits;
        const std::uint64_t counted = spent_in_window(use, row.window);
        const std::optional<LateUnits> late =
            former ? former->take(cost_meter, row.cost, row.first, quota, counted) : std::nullopt;
        const std::uint64_t room = late ? late->included : less_or_zero(quota.limit, counted);
        const std::uint64_t beyond_limit = less_or_zero(row.cost, room);
        const std::uint64_t unpaid = less_or_zero(beyond_limit, credits_of(use));
        // A debt that a change would have ended counts as usage of the present window.
        const bool has_ended = late && late->has_horizon && row.window >= use.quota_window;
        row.beyond_limit = beyond_limit - (has_ended ? unpaid : 0);
        // Excess is what even the allowed overage doesn't cover. A later debt takes nothing from a
        // former limit.
        const QuotaLimit* then = former ? former->quota_at(row.first) : nullptr;
        const std::int64_t allowed =
            QuotaStanding{.balance = static_cast<std::int64_t>(room) + credits}.room(
                capped_overage(std::max(quota.overage, then ? then->overage : 0),
                               payer.settings.overage_caps, cost_meter));
        row.excess =
            less_or_zero(row.cost, static_cast<std::uint64_t>(std::max<std::int64_t>(allowed, 0)));
        if (late) row.excess = std::min(row.excess, unpaid);
        take_overdrawn_units(use, row.window, row.cost, row.beyond_limit);
        if (credits > 0) state_spent_credits(payer, credits, use.credits, row);
        return beyond_limit;
    }

    const Circumstances& given_;
    WindowEnds ends_;
    KeyState room_;
    std::vector<Bill> of_accounts_;
    std::set<std::string> environments_;
    Timestamp oldest_ = Timestamp::max();  // of the checks that it settles
    std::optional<std::uint64_t> oldest_seq_;
};

}  // namespace

void charge_flush(const Circumstances& given, std::vector<Draft>& events) {
    FlushCharger(given).charge(events);
}

}}  // namespace keyledger::ledger
