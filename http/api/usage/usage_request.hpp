#pragma once
// What the ranking and the export of usage have in common.

#include "http/door/admin_door.hpp"
#include "ledger/base/json_writer.hpp"
#include "projections/usage/usage_index.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// Reads `by`, the filters and the period, which it widens to whole days.
UsageSelection read_usage_selection(QueryReader& query, const WorkspaceEntry& workspace,
                                    Timestamp now);

// Brings the index up to date, and sets the selection's moment. Null if it isn't ready.
boost::asio::awaitable<UsageIndex*> current_usage_index(AdminDoor& door, UsageSelection& selection);

// The same keys in another period, with the owners and accounts that they had at its end.
UsageSelection for_period(UsageSelection selection, DayRange days);

// "keyId", "owner" or "account".
std::string_view subject_member(UsageSubject by);
// The ID or owner at a SubjectUsage::place; empty for an owner who was erased since.
std::optional<std::string> subject_text(UsageIndex& index, const UsageSelection& selection,
                                        std::uint32_t place);

void write_usage_sums(JsonWriter& writer, const UsageSums& sums);
void write_usage_period(JsonWriter& writer, DayRange days);

}}  // namespace keyledger::http
