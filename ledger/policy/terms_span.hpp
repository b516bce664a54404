#pragma once
// Bounds the units that a refund with a receipt may take (docs/contributing/metering.md, rule 6).
//
// A customer's *terms* are their plan, quotas and billing calendar. The *span* of a check is the
// time around it in which these didn't change. A refund can arrive before its check is recorded,
// and other units then stand in for the check's own. They must lie within the span, because any
// others would come off the bill of another plan.
//
// A customer moves from `free` to `pro` at 12:00:00. A check of 12:00:05 has the span from 12:00:00
// on, so its refund waits for units of `pro`, and takes none of those used at 11:59.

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

// A row sums up checks of one quarter of an hour, and has the time of the first. So the row that
// holds this check begins no earlier than that quarter.
inline Timestamp earliest_row_of(Timestamp check) {
    return check - check.time_since_epoch() % std::chrono::minutes(15);
}

// False if neither the customer nor their plan has changed since the customer was created. Then
// every span is unbounded, and the history needn't be read.
bool may_have_changed_terms(const KeyState& customer);
// The span around `time`, between two of the customer's `changes`. Changes from before they became
// a customer don't count, since the opening bill puts all earlier usage under their first terms.
TermsSpan terms_span_at(const KeyState& customer, std::span<const QuotaChange> changes,
                        Timestamp time);
// The same, with the changes read from the history. A check that is known to be recorded needs no
// units to stand in for it, so its span is unbounded.
TermsSpan terms_span_of(const Circumstances& given, const KeyState& customer,
                        const ShownCheck& check);

// A receipt has the time of its node's clock, so a check within two seconds of a change may be
// recorded on the other side of it. This widens the span to two seconds around the check. It
// returns nothing if the span is that wide anyway, or if connected nodes may still have to report
// the check, which may then turn up inside the span.
std::optional<TermsSpan> with_moment_of_change(TermsSpan span, Timestamp check, Timestamp now);

}}  // namespace keyledger::ledger
