#pragma once
// Chooses the units of a customer's refund of `cost`, and those that their debt under `quota`
// stands for. payments.hpp has the terms and the arithmetic.
//
// The balance (KeyUse) is only three numbers: the *count* that the window holds against the limit,
// the credits that the window has spent, and the credits that are left, or the *debt*. Statements
// also need the plan and environment of each unit, so this reads the lots from the history. The
// invariant is that the balance and the lots change by the same amounts. A debt of 10 stands for
// the window's 10 newest units of overage.
//
// A refund has three steps. Take a limit of 100, a check of 30, and then a charge of 100 that took
// 20 credits and left a debt of 10. The check is refunded:
//
//   1. Its units leave the count, the spent credits or the debt, whichever has paid for them.
//      The count falls to 70.
//   2. Room and returned credits pay the debt. The count is 80, and the debt 0.
//   3. The room that is left takes over from credits that were spent after the refunded units.
//      The count is 100, and 20 credits return.
//
// If the limit had been lowered to 50 in between, step 1 would make no room, and nothing would
// follow. docs/contributing/metering.md works through a whole month.

#include "ledger/policy/circumstances.hpp"
#include "ledger/policy/payments.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// What is left of the debt of a quota without a window, since another quota has replaced it.
struct RestingDebt {
    std::uint64_t units = 0;
    Timestamp since{};
    std::uint64_t seq = 0;

    // Takes `units` off the debt.
    UseRow refund_row() const;
};
// After the last of the payer's `changes`.
RestingDebt resting_debt(const std::vector<QuotaChange>& changes);

// Of a payer that is no customer, it changes only the balance, and states the spent credits.
class Settlement {
public:
    // `use` are the counts under `quota`, which the command may just have set.
    Settlement(const Circumstances& given, const KeyState& payer,
               const std::optional<QuotaLimit>& quota, const KeyUse& use);
    Settlement(const Circumstances& given, const KeyState& payer)
        : Settlement(given, payer, payer.quota(), given.state.use(payer.id)) {}

    // Looks up the newest units that match, and returns how many there are, up to `enough`.
    std::uint64_t find(LotFilter filter, std::uint64_t enough, Timestamp since = {});
    // Takes the units of a check from its row instead.
    void find(const UseRow& charged);
    // Refunds up to that many of the units that were found last, and returns the customer's row.
    // `named` is the environment of the key that the refund names, if it names one. Its units
    // go before newer ones of the same window and billing period.
    UseRow refund(std::uint64_t units, const std::string& named);
    // Pays the debt from room in the limit, and then from these credits. The rest of them stays.
    void pay_debt(std::uint64_t credits);

    // The units that a debt stands for: the newest overage up to that time. If it `lasts`, as that
    // of a quota without a window does, the overage of other quotas comes last.
    LotList units_of_debt(std::uint64_t debt, bool lasts, Timestamp until = Timestamp::max());

    const KeyUse& use() const { return use_; }
    // The refunded units from before the billing period.
    std::uint64_t refunded_late() const { return refunded_late_; }
    // Appends the remaining rows. `replayed` is the balance that nodes will compute from `events`.
    // If that differs from use(), it also appends an event that states the balance.
    void append_to(std::vector<Draft>& events, const KeyUse& replayed, bool new_windows = false);

private:
    LotList ask(const LotFilter& filter, std::uint64_t enough, Timestamp since);
    LotList owed();
    bool is_of_lasting_quota(const Lot& lot) const;
    Timestamp start_of_equals(const Lot& lot) const;
    const Lot* newest_named();
    void trade(const std::map<std::string, std::uint64_t>& taken);
    void take(const Lot& lot);
    std::uint64_t uncount(const Lot& lot);
    void pay(std::uint64_t credits);
    void return_credits(std::uint64_t freed);
    void state(const UnitChange& change, UseRow& row) const;

    const Circumstances& given_;
    const KeyState& payer_;
    std::optional<QuotaLimit> quota_;
    KeyUse use_;
    bool is_counting_;  // a window is open
    Timestamp window_start_{}, period_start_{}, previous_start_{};
    std::vector<Timestamp> named_starts_;  // of the windows of named quotas on `cost`
    std::vector<Timestamp> cuts_;          // as in UnitsQuestion
    std::vector<QuotaChange> quota_changes_;
    LotFilter filter_;
    std::uint64_t enough_ = 0, returned_credits_ = 0, refunded_late_ = 0;
    std::string named_;
    std::vector<UseRow> notes_;  // rows that bill nothing
    LotList found_;
    std::optional<LotList> named_lots_;         // looked up when they are needed
    Timestamp named_until_ = Timestamp::max();  // none of them is left after it
    Timestamp freed_since_ = Timestamp::max();  // the oldest refunded unit that has left the count
    std::vector<UnitChange> changes_;
    std::vector<UseRow> trades_;
};

}}  // namespace keyledger::ledger
