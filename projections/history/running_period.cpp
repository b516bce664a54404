#include "projections/history/running_period.hpp"

#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/statement_rows.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {
namespace {

// Of the revisions after its creation, the first that is later than `time`, or not before `end`.
std::uint64_t first_revision_after(const History& history, const KeyState& key, Timestamp time,
                                   std::uint64_t end = no_end) {
    std::uint64_t low = 2, high = key.revision + 1;
    // Mostly there is none, which the newest one shows.
    for (std::uint64_t probe = key.revision; low < high; probe = (low + high) / 2) {
        const std::optional<PastEvent> past = event_of_revision(history, key.id, probe);
        if (!past || past->event.envelope.time > time || past->event.envelope.seq >= end)
            high = probe;
        else
            low = probe + 1;
    }
    return low;
}

CalendarPeriod joined_period(const History& history, const KeyState& customer, Timestamp time) {
    const auto [from, until] = billing_period(customer, time);
    if (is_short_period(time, until)) {
        if (const auto start = find_joined_start(history, customer, until))
            return {*start, billing_period(customer, until).until};
    }
    return {find_joined_start(history, customer, from).value_or(from), until};
}

// Undoes a customer's events, newest first, until it finds the start of the period.
class PeriodStartSearch {
public:
    PeriodStartSearch(const History& history, KeyState customer, Timestamp calendar_start)
        : history_(history),
          customer_(std::move(customer)),
          start_(calendar_start),
          plan_until_(customer_.plan.seq) {}

    Timestamp find() {
        if (std::max(customer_.seq, plan_until_) == customer_.created_seq) return start_;
        const std::vector<std::uint64_t> seqs = history_.newest_key_events(
            customer_.id, customer_.seq + 1, SIZE_MAX, KeyEvents::life_cycle);
        for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq) {
            const std::optional<PastEvent> past = history_.event(*seq);
            if (!past) break;
            if (const auto found = undo(past->event)) return std::max(start_, *found);
        }
        return start_;
    }

    // The same, but only a change of the calendar starts a period.
    Timestamp find_change_of_calendar() {
        sees_closings_ = false;
        return find();
    }

private:
    bool is_closed() const { return sees_closings_ && customer_.is_closed(); }

    std::optional<Timestamp> undo(const Event& event) {
        const Envelope& envelope = event.envelope;
        if (!is_closed()) {
            if (const auto moved = moved_by_plan_after(envelope.seq)) return moved;
            if (envelope.time <= start_) return start_;
        }
        const auto* changed = get_if<KeyChanged>(&event.body);
        if (!changed) return {};
        if (changed->has(Setting::customer_since)) return start_;
        if (sees_closings_ && changed->before.closed_at) return envelope.time;
        KeySettings& settings = customer_.settings;
        const QuotaLimit after = billing_calendar(changed->quota_after(), settings.billing_anchor);
        assign_settings(settings, changed->before, changed->changed);
        plan_until_ = envelope.seq;
        if (sees_closings_ && changed->after.closed_at) {
            // Changes of the plan since then don't concern a closed customer.
            const auto plan = history_.plan_at(customer_.workspace, settings.plan, envelope.seq);
            apply_plan(customer_, plan ? &*plan : nullptr);
            customer_.seq = envelope.seq - 1;
            customer_.revision = envelope.stream_revision - 1;
            start_ = joined_period(history_, customer_, envelope.time).from;
        }
        if (is_closed() || (changed->changed & limit_settings) == 0 ||
            after == billing_calendar(changed->quota_before(), settings.billing_anchor))
            return {};
        return changed->effective_at.value_or(envelope.time);
    }

    std::optional<Timestamp> moved_by_plan_after(std::uint64_t oldest) {
        const KeySettings& settings = customer_.settings;
        if (settings.plan.empty() || plan_until_ <= oldest) return {};
        const auto calendar = [&](const PlanTerms& terms) {
            return billing_calendar(quota_under(terms, settings), settings.billing_anchor);
        };
        const std::vector<std::uint64_t> seqs = history_.plan_events(
            customer_.workspace, settings.plan, std::exchange(plan_until_, oldest));
        for (auto seq = seqs.rbegin(); seq != seqs.rend() && *seq > oldest; ++seq) {
            const std::optional<PastEvent> past = history_.event(*seq);
            const auto* set = past ? get_if<PlanSet>(&past->event.body) : nullptr;
            if (!set || past->event.envelope.time <= start_) break;
            if (calendar(set->before) != calendar(set->after)) return past->event.envelope.time;
        }
        return {};
    }

    const History& history_;
    KeyState customer_;
    Timestamp start_;
    std::uint64_t plan_until_;  // later events of the plan are dealt with
    bool sees_closings_ = true;
};

}  // namespace

std::optional<PastEvent> event_of_revision(const History& history, const KeyId& key,
                                           std::uint64_t revision) {
    const auto seq = history.log().row(Family::streams, stream_row_key(key, revision));
    return seq ? history.event(load_u64(*seq)) : std::nullopt;
}

CalendarPeriod running_period(const History& history, KeyState customer, const Plans& plans,
                              Timestamp now) {
    const std::optional<Timestamp> closed_at = customer.settings.closed_at;
    const std::optional<Timestamp> next_plan_at = customer.settings.next_plan_at;
    KeyUse use;
    anticipate_next_plan(customer, use, plans, now);
    if (next_plan_at && *next_plan_at <= now) {
        const bool may_join = split_format_seq(history.log()) != no_end;
        const Timestamp inside = *next_plan_at + (may_join ? short_period_max : Duration{});
        const auto [from, until] = billing_period(customer, std::max(now, inside));
        return {from <= inside ? *next_plan_at : from, until};
    }
    const auto [from, until] = joined_period(history, customer, closed_at.value_or(now));
    return {PeriodStartSearch(history, std::move(customer), from).find(),
            closed_at.value_or(until)};
}

std::optional<Timestamp> find_joined_start(const History& history, const KeyState& customer,
                                           Timestamp boundary) {
    const Timestamp before = boundary - short_period_max - Duration(1);
    for (std::uint64_t revision = first_revision_after(history, customer, before);
         revision <= customer.revision; ++revision) {
        const std::optional<PastEvent> past = event_of_revision(history, customer.id, revision);
        if (!past) break;
        const auto* changed = get_if<KeyChanged>(&past->event.body);
        const std::optional<Timestamp> start = changed ? changed->effective_at : std::nullopt;
        if (start && is_short_period(*start, boundary) &&
            past->event.envelope.seq > split_format_seq(history.log()) &&
            PeriodStartSearch(history, customer, before).find_change_of_calendar() == *start)
            return start;
        // A next plan that is due is recorded before any other change of the customer.
        if (past->event.envelope.time >= boundary) break;
    }
    return {};
}

std::optional<std::string> find_plan_at(const History& history, const KeyState& customer,
                                        Timestamp time, std::uint64_t end) {
    time = std::max(time, customer.settings.customer_since.value_or(time));
    for (std::uint64_t revision = first_revision_after(history, customer, time, end);
         revision <= customer.revision; ++revision) {
        const std::optional<PastEvent> past = event_of_revision(history, customer.id, revision);
        if (!past) return {};
        const auto* changed = get_if<KeyChanged>(&past->event.body);
        if (!changed || !changed->has(Setting::plan)) continue;
        if (past->event.envelope.seq >= end ||
            changed->effective_at.value_or(Timestamp::max()) > time)
            return changed->before.plan;
    }
    return customer.settings.plan;
}

}}  // namespace keyledger::projections
