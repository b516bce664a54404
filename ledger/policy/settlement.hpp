#pragma once
// Refunds a customer's units and pays their debts, in rows that say which units these are.
// It needs format 6.

#include "ledger/policy/circumstances.hpp"
#include "ledger/rules/units.hpp"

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
    // go first, as far as that leaves the same balance and cost.
    UseRow refund(std::uint64_t units, const std::string& named);
    // Pays the debt from room in the limit, and then from these credits. The rest of them stays.
    void pay_debt(std::uint64_t credits);

    // The units that a debt stands for: the newest overage up to that time. If it `lasts`, as that
    // of a quota without a window does, the overage of other quotas comes last.
    LotList units_of_debt(std::uint64_t debt, bool lasts, Timestamp until = Timestamp::max());

    const KeyUse& use() const { return use_; }
    // The refunded units from before the billing period.
    std::uint64_t refunded_late() const { return refunded_late_; }
    // States the balance unless `events` leave it anyway, as `replayed`, and appends the other
    // rows.
    void append_to(std::vector<Draft>& events, const KeyUse& replayed, bool new_windows = false);

private:
    struct Change {
        PaidUnits units;
        bool has_split = true;
    };

    LotList ask(const LotFilter& filter, std::uint64_t enough, Timestamp since);
    LotList& owed();
    void cut_debt_after(std::uint64_t paid);
    LotList& credited();
    bool is_of_lasting_quota(const Lot& lot) const;
    std::uint64_t owed_part(const Lot& lot);
    Timestamp start_of_equals(const Lot& lot) const;
    const Lot* newest_named();
    void trade(const std::map<std::string, std::uint64_t>& taken);
    void restore(Lot& lot, UseRow& row);
    void pass_payment(Lot& refunded, LotList& heirs, Paid paid);
    void change(const Lot& lot, std::optional<Paid> becomes);
    void merge_changes();
    void state(const Change& change, UseRow& row) const;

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
    std::optional<LotList> owed_, credited_;    // in the window; looked up when they are needed
    std::optional<LotList> named_lots_;         // likewise
    Timestamp named_until_ = Timestamp::max();  // none of them is left after it
    std::vector<Change> changes_;
    std::vector<UseRow> trades_;
};

}}  // namespace keyledger::ledger
