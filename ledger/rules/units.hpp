#pragma once
// The one question about past usage, and its answer: which units has a payer used since some time,
// and not got back?

#include "ledger/rules/event.hpp"
#include "ledger/values/paid_units.hpp"

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// Only customers' rows state it, and only since format 6.
enum class Paid : std::uint8_t { plan, credits, overage, unstated };

// Units that are alike, from one row or one bucket.
struct Lot {
    Timestamp first{}, last{};
    std::string environment{};  // unknown if `paid` is unstated
    Paid paid = Paid::unstated;
    std::uint64_t units = 0;
    bool is_opening = false;  // as in PaidUnits
};

struct LotFilter {
    std::optional<std::string> environment{};
    std::optional<Paid> paid{};
    Timestamp until = Timestamp::max();  // inclusive

    bool matches(const Lot& lot) const;
    friend auto operator<=>(const LotFilter&, const LotFilter&) = default;
};

// Lots in the order of their time, then of Paid, and then of their environment.
class LotList {
public:
    void add(Lot lot);
    // Removes the newest units that match, and returns how many it didn't find.
    std::uint64_t remove(const LotFilter& filter, std::uint64_t units);
    // Applies a refund or payment.
    void change(const PaidUnits& change);

    // Null if none matches.
    const Lot* newest(const LotFilter& filter) const;
    // The units that match, up to `enough`.
    std::uint64_t sum(const LotFilter& filter, std::uint64_t enough, Timestamp since = {}) const;
    // Some may have no units left.
    const std::vector<Lot>& all() const { return lots_; }

private:
    std::size_t end_at(Timestamp time) const;
    std::uint64_t take(const LotFilter& filter, std::uint64_t units, std::optional<Paid> becomes);

    std::vector<Lot> lots_;
};

std::int64_t& paid_part(PaidUnits& units, Paid paid);
// What a row with a split says.
PaidUnits paid_units_of(const UseRow& row);

enum class UnitsAsked : std::uint8_t {
    units,    // those that a refund can reach: of a plain account, only its own charges
    count,    // all that a quota counts, and how many of them credits paid
    lots,     // a customer's units that match `filter`, in order
    changes,  // only the changes of its quota
};

struct UnitsQuestion {
    KeyId key;
    Timestamp since{};
    bool in_account = false;                 // only since it joined its current account
    std::uint64_t enough = quota_limit_max;  // older units may be left out
    bool with_owner = false;                 // only since it left another owner or account
    UnitsAsked asked = UnitsAsked::units;
    std::uint64_t after_seq = 0;  // tells apart the rows of the millisecond of `since`
    LotFilter filter{};
    std::vector<Timestamp> cuts{};  // no lot spans one of these, or a change of plan
    std::string meter{};            // if set, it asks about the units and the split of that meter
    friend auto operator<=>(const UnitsQuestion&, const UnitsQuestion&) = default;
};

// A change of a payer's plan, quota or billing periods.
struct QuotaChange {
    Timestamp time{};
    std::uint64_t seq = 0;
    std::optional<QuotaLimit> before{}, after{};
    bool is_own = false;  // `after` is not a plan's
    std::uint64_t resting_debt = 0;
    std::uint64_t debt_refunded = 0;  // known only for the newest debt
    bool restarts_period = false;     // a new billing period begins with it
};

struct UnitsAnswer {
    std::uint64_t units = 0;   // at most `enough`
    std::uint64_t checks = 0;  // that were allowed; complete unless `units` is `enough`

    // For UnitsAsked::count. Units without a split may be unpaid, and so count as that.
    std::uint64_t from_credits = 0, unpaid = 0;
    // If rows don't state their credits: those at `since`, and all since. The missing ones paid.
    std::uint64_t credits_had = 0;
    bool knows_credits = true;  // false if retention has removed the balance at `since`
    bool lacks_import = false;  // retention has removed what an imported key had used before

    LotList lots{};  // for UnitsAsked::lots
    std::vector<QuotaChange>
        changes{};           // for UnitsAsked::lots and UnitsAsked::changes; oldest first
    bool is_unread = false;  // not read yet, or the read has failed
};

}}  // namespace keyledger::ledger
