#pragma once
// Bounds a refund by recorded usage. Each unit belongs to one key or account, which alone can get
// it back.

#include "ledger/rules/quota.hpp"
#include "projections/history/departures.hpp"
#include "projections/history/history.hpp"
#include "projections/indexes/event_index.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace keyledger { inline namespace projections {

// As exact as find_net_units(). The work doesn't grow with the number of checks.
std::uint64_t find_unrefunded_units(const History& history, UnitsQuestion question);

// What these keys used in the account that they left. Later refunds don't go back to that account.
std::uint64_t find_units_left_behind(const History& history, std::span<const Departure> departures,
                                     Timestamp since);

// What an imported key had used before: it counts against the quota, but is no usage, and can't be
// refunded. Nothing if retention may have removed the record.
std::optional<std::uint64_t> find_imported_units(const History& history, const KeyState& key);

// `since` is always rounded, and `enough` is ignored.
std::uint64_t find_allowed_checks(const History& history, UnitsQuestion question);

// Counts only charges to the account itself, because its keys can get their own units back. Usage
// buckets don't tell the two apart, so charges that retention has removed are not found.
std::uint64_t find_unrefunded_charges(const History& history, const EventIndex& index,
                                      UnitsQuestion question);

}}  // namespace keyledger::projections
