#pragma once
// A customer's billing period as their statement has it.

#include "ledger/rules/billing_period.hpp"
#include "projections/history/history.hpp"

namespace keyledger { inline namespace projections {

// The event that gave the key this revision.
std::optional<PastEvent> event_of_revision(const History& history, const KeyId& key,
                                           std::uint64_t revision);

// The period that is running at `now`, or that the closing has ended. It begins later than the
// calendar's after a change of the calendar or a reopening. `customer` is as their events have left
// them, even if a next plan is due.
CalendarPeriod running_period(const History& history, KeyState customer, const Plans& plans,
                              Timestamp now);

// If the customer's present calendar lacks this boundary: when the next plan began, whose short
// first period it would have ended.
std::optional<Timestamp> find_joined_start(const History& history, const KeyState& customer,
                                           Timestamp boundary);

// The customer's plan at `time`, as the events before `end` tell it. Nothing if one is unreadable.
std::optional<std::string> find_plan_at(const History& history, const KeyState& customer,
                                        Timestamp time, std::uint64_t end);

}}  // namespace keyledger::projections
