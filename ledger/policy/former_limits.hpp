#pragma once
// Measures a late report against the limits that it would have met if it had come on time.
//
// A node that allows checks by itself reports them a second later, or days later if it was cut off.
// The customer's *terms*, which are their quotas and billing calendar, may have changed meanwhile.
// On time, the limit in force would have paid for the checks. If it had left overage, the next
// limit would have paid that, and so on, until a change came that closed the overage. The time of
// that change is the *horizon*. The report gets the most room that any limit before the horizon has
// left in its own window. Each window counts what limits paid in it up to the horizon, also after
// the checks, so the report and the later usage never share the same room.
//
// A customer has 8,000 a month, has used 100, and is downgraded to 40. A report of 850 older units
// finds room for 7,900, and is included. Another has a named quota of 700, and buys 8,000 with a
// new billing period. A named quota pays no overage of a period that has ended, so the purchase is
// the horizon, and 150 of 850 units stay overage.

#include "ledger/policy/circumstances.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

struct LateUnits {
    std::uint64_t included = 0;  // a limit pays these
    bool has_horizon = false;    // no later limit would have paid the others
};

// It serves one customer's rows of one report, in the order of their time.
class FormerLimits {
public:
    FormerLimits(const Circumstances& given, const KeyState& customer, Timestamp oldest)
        : given_(given),
          customer_(customer),
          terms_(given.state.history().terms_since(customer.id, oldest)) {}

    // The customer's `quota` then, or null.
    const QuotaLimit* quota_at(Timestamp time) const {
        const std::optional<QuotaLimit>& quota = terms_at(time)->quota;
        return quota ? &*quota : nullptr;
    }
    // Takes room for units of that time. `present` is the meter's main quota now, and `counted` is
    // what the balance holds against it in the window of that time. Returns nothing if that quota
    // hasn't changed since, so that the ordinary rule applies.
    std::optional<LateUnits> take(std::string_view meter, std::uint64_t units, Timestamp time,
                                  const QuotaLimit& present, std::uint64_t counted);

private:
    struct Taken {
        std::string meter;
        Timestamp time;
        std::uint64_t units;
    };

    std::vector<PastTerms>::const_iterator terms_at(Timestamp time) const;
    Timestamp window_end_at(const QuotaLimit& quota, Timestamp time) const;
    std::uint64_t paid_by_limits(std::string_view meter, Timestamp since) const;

    const Circumstances& given_;
    const KeyState& customer_;
    std::vector<PastTerms> terms_;
    std::vector<Taken> taken_;  // the history doesn't have these yet
};

}}  // namespace keyledger::ledger
