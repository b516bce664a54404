#pragma once
// The time around a check in which its customer had the same plan and limits. A refund can arrive
// before its check is recorded, and only units of that time may then stand in for the check's own:
// any others would come off the bill of another plan.

#include "ledger/policy/circumstances.hpp"
#include "ledger/rules/units.hpp"

#include <chrono>
#include <optional>
#include <span>

namespace keyledger { inline namespace ledger {

struct TermsSpan {
    Timestamp first{}, last = Timestamp::max();  // both are included

    bool is_bounded() const { return first != Timestamp{} || last != Timestamp::max(); }
};

// The row that has a check begins no earlier.
inline Timestamp earliest_row_of(Timestamp check) {
    return check - check.time_since_epoch() % std::chrono::minutes(15);
}

// Whether it is worth asking for the customer's changes.
bool may_have_changed_terms(const KeyState& customer);
// `changes` are the customer's. What they had used before they became one counts as under their
// first terms, as on the opening bill.
TermsSpan terms_span_at(const KeyState& customer, std::span<const QuotaChange> changes,
                        Timestamp time);
// It is unbounded if the check is known to be recorded.
TermsSpan terms_span_of(const Circumstances& given, const KeyState& customer,
                        const ShownCheck& check);

// A receipt has its node's time, so a check at the moment of a change may be recorded on the other
// side of it. This returns the span with that moment, once every connected node has reported.
std::optional<TermsSpan> with_moment_of_change(TermsSpan span, Timestamp check, Timestamp now);

}}  // namespace keyledger::ledger
