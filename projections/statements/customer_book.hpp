#pragma once
// What events do to one customer's open statements. Units are only ever moved, never dropped.
// `now` is the time of the event.

#include "ledger/rules/event.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace projections {

// The customer's plan must be resolved. `has_split` is whether the ledger has split_format.
BookTerms book_terms_of(const KeyState& customer, bool has_split);
KeyStatus status_under(const BookTerms& terms, Timestamp time);

// Opens the whole period that contains `since`.
CustomerBook first_book(const KeyId& customer, const BookTerms& terms, Timestamp since);

// Opens all periods up to the one that contains `time`, unless the customer is closed.
void open_periods(CustomerBook& book, Timestamp time);

// The ledger moves to split_format. The running period gets a split only if it has no units yet.
void begin_split(CustomerBook& book, const BookTerms& terms, Timestamp now);

// With `effective_at`, the change was scheduled for the end of a period, and recorded later. For a
// reopening, it is the start of a joined period that is still running.
void change_book_terms(CustomerBook& book, const BookTerms& terms, Timestamp now,
                       std::optional<Timestamp> effective_at = {});

// When the units that the row concerns were used.
Timestamp time_of_units(const UseRow& row, Timestamp now);
// The customer's plan at that time, unless it takes their history to tell.
std::optional<std::string> plan_in_book(const CustomerBook& book, const UseRow& row, Timestamp now);
std::optional<std::string> plan_in_book(const CustomerBook& book, Timestamp time);
// `plan` is empty below split_format.
void book_use(CustomerBook& book, const UseRow& row, Timestamp now, const std::string& plan = {});
// `change.used` is what a row adds to units that were used at `used_at`.
void book_meter(CustomerBook& book, MeterLine change, Timestamp used_at, Timestamp now);
void book_credits(CustomerBook& book, std::int64_t units, Timestamp now);

// Removes the oldest period. What it has beyond the `stated` numbers adjusts the next one.
// `had_split` is whether the ledger had split_format at `as_of`.
void book_final(CustomerBook& book, const Statement& stated, std::uint64_t as_of, Timestamp now,
                bool had_split = true);

}}  // namespace keyledger::projections
