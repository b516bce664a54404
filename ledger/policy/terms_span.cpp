#include "ledger/policy/terms_span.hpp"

#include <algorithm>
#include <chrono>

namespace keyledger { inline namespace ledger {

bool may_have_changed_terms(const KeyState& customer) {
    return customer.revision > 1 || customer.plan.seq > customer.created_seq;
}

TermsSpan terms_span_at(const KeyState& customer, std::span<const QuotaChange> changes,
                        Timestamp time) {
    const Timestamp since = *customer.settings.customer_since;
    TermsSpan span;
    if (time < since) return span;
    for (const QuotaChange& change : changes) {
        if (change.time <= since) continue;
        if (change.time <= time)
            span.first = std::max(span.first, change.time);
        else
            span.last = std::min(span.last, change.time - Duration(1));
    }
    return span;
}

TermsSpan terms_span_of(const Circumstances& given, const KeyState& customer,
                        const ShownCheck& check) {
    if (check.is_recorded || !may_have_changed_terms(customer)) return {};
    const UnitsAnswer found =
        given.state.history().units({.key = customer.id, .asked = UnitsAsked::changes});
    return terms_span_at(customer, found.changes, check.time);
}

std::optional<TermsSpan> with_moment_of_change(TermsSpan span, Timestamp check, Timestamp now) {
    // A connected node reports within `usage.flush_interval`, which is at most 10 seconds.
    constexpr std::chrono::seconds skew(2), reported_after(15);
    const TermsSpan wider{std::min<Timestamp>(span.first, check - skew),
                          std::max<Timestamp>(span.last, check + skew)};
    if (now < check + reported_after || (wider.first == span.first && wider.last == span.last))
        return {};
    return wider;
}

}}  // namespace keyledger::ledger
