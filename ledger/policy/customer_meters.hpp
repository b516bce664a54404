#pragma once
// Changes the balances of one customer's meters during one decision, and states them in rows.
// payments.hpp has the terms and the arithmetic.
//
// A meter's *balance* has its credits, and a *count* of the current window for each calendar of its
// named quotas. The quota with the longest window is the *main* one. Only its count tells apart how
// the units were paid, and knows the *open* overage, which can still be paid. The other quotas only
// deny. A *recount* fills a new calendar's count from the history.
//
// Only the leader does this work. Its rows state each new balance, and the other nodes copy it.
//
// A customer has 100 emails a day, 3,000 a month, and 20 credits. After 3,030 emails, 40 of them
// today, the daily count is {used 40}, and the monthly one {used 3,030, from_credits 20, overage
// 10}. A new limit of 5,000 pays the 10: one row states that payment, and the count with overage 0.

#include "ledger/policy/circumstances.hpp"
#include "ledger/policy/former_limits.hpp"
#include "ledger/policy/payments.hpp"
#include "ledger/rules/meter_quota.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// Whatever touches a meter first recounts the calendars that its balance lacks, and drops the
// counts that no quota needs. So a count that exists has missed no unit.
class CustomerMeters {
public:
    using WindowEnd = std::function<Timestamp(const QuotaLimit&, Timestamp)>;
    // `customer` has the limits that the decision leaves. `end_after` may cache the calendars.
    CustomerMeters(const Circumstances& given, const KeyState& customer, KeyUse use,
                   WindowEnd end_after = {});

    // For a check, whose decision can't wait. A count that is missing then awaits its recount.
    void read_nothing() { may_read_ = false; }

    // Counts the checks or the charge of a key's row, and states how they are paid in the
    // customer's `own` row. Rows come in the order of their time. `former` is null unless the
    // customer's terms may have changed since.
    void spend(const UseRow& of_key, bool is_free, UseRow& own, FormerLimits* former = nullptr);
    // Takes back up to that many of the newest units, or of those in the windows, period and terms
    // of a check, and returns how many.
    std::uint64_t refund(std::string_view name, std::uint64_t units,
                         const std::optional<ShownCheck>& check);
    // Takes note of the refund of `cost` that a Settlement has put into these events.
    void follow_refund(std::span<const Draft> events);
    // Adds or withdraws credits.
    void credit(std::string_view meter, std::int64_t units);
    // Recounts, and pays open overage as far as the limit and the credits go.
    void settle(std::string_view meter) { pay(open(meter)); }
    // Has the balances of the built-in meters stated, if they have named quotas.
    void open_built_in();

    // States balances, refunds and payments in `own`, if there is such a row, and returns further
    // rows for the rest. `own` is the last of `own_rows`. It must be the last call.
    std::vector<UseRow> state(UseRow* own, std::size_t own_rows = 1);

private:
    struct Open {
        MeterBalance balance{};
        // One for each count; a main one is the first.
        absl::InlinedVector<const NamedLimit*, 2> quotas{};
        std::vector<UnitChange> changes{};                      // refunds and payments
        std::size_t changes_stated = 0;                         // by a Settlement
        std::map<std::int64_t, std::uint64_t> spent_earlier{};  // by window, as `ended_spent`
        bool is_shown = false;  // the answer needs it, even if it is unchanged
        MeterCount* main() {
            return !quotas.empty() && quotas[0]->is_main ? balance.counts.begin() : nullptr;
        }
    };

    bool follows(std::string_view meter) const;
    Open& open(std::string_view meter);
    MeterCount current_count(const NamedLimit& quota) const;
    CalendarLookup calendar(const QuotaLimit& quota) const;
    std::int64_t window_at(const QuotaLimit& quota, const MeterCount& count, Timestamp time) const;
    Timestamp start_at(const QuotaLimit& quota, Timestamp time) const;
    Timestamp period_start(Timestamp time) const;
    Timestamp running_period_start(std::span<const QuotaChange> changes) const;
    UnitsAnswer ask(std::string_view meter, UnitsQuestion question) const;
    std::vector<Timestamp> cuts_of(const Open& meter) const;
    MeterUse take(std::string_view name, std::uint64_t units, Timestamp time, FormerLimits* former);
    std::uint64_t& spent_in_ended(Open& meter, std::int64_t window, Timestamp time);
    UnitsAnswer lots_of(const Open& meter, const UnitsQuestion& question) const;
    void add_changes(Open& meter, std::span<const UnitChange> changes,
                     std::span<const QuotaChange> terms);
    void take_back(Open& meter, std::vector<UnitChange> refunds, Timestamp since);
    void pay(Open& meter);
    void return_credits(Open& meter, std::uint64_t freed, UnitsQuestion question);

    const Circumstances& given_;
    const KeyState& customer_;
    KeyUse use_;
    WindowEnd end_after_;
    bool may_read_ = true;
    std::map<std::string, Open, std::less<>> open_;
};

// The customer whose quotas must be recounted before this check is decided; null if there is none.
// With `only_bounded`, quotas with unlimited overage don't matter.
const KeyState* customer_to_recount(const LedgerView& state, const UseKey& check, Timestamp now,
                                    bool only_bounded = false);

// The overage on `cost` in the window that `former` had at `until`; 0 if that has ended. It serves
// the late recounts of a large plan, by when the balance no longer has it.
std::uint64_t overage_left_by(const Circumstances& given, const KeyState& customer,
                              const QuotaLimit& former, Timestamp until);

// Refuses a meter that the key's workspace doesn't have.
Result<void> require_meters_of(const Circumstances& given, const KeyState& key,
                               const MeterAmounts& amounts);

// Appends the recounts and payments that follow from the changes and credits among the events.
void settle_meters(const Circumstances& given, std::vector<Draft>& events);

}}  // namespace keyledger::ledger
