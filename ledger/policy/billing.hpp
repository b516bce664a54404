#pragma once
// The rows that put usage on a customer's statement. The leader writes them beside the rows of
// keys, so a later move of a key changes no bill.

#include "ledger/policy/circumstances.hpp"

#include <span>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// Begins the request ID of a credit or charge that only moves a balance to a new customer.
inline constexpr std::string_view carried_request_prefix = "carried:";

// Completes the rows of a check or charge, which begin with that of `key`: adds the account's part,
// and bills the customer.
void add_account_part(const Circumstances& given, const KeyState& key, std::vector<UseRow>& rows);

// States how the bill's units are paid, of which `beyond_limit` don't fit into the limit.
void state_split(BilledUse& bill, std::uint64_t beyond_limit, std::int64_t credits);

// Appends rows that only change the customer's statement. They have `billed`, and it completes
// them. `events` are all of the decision so far.
void append_bills(const Circumstances& given, const KeyId& payer, std::vector<UseRow> rows,
                  std::vector<Draft>& events);

// When the payer's window that contains `time` began.
Timestamp window_start(const Circumstances& given, const KeyState& payer, const QuotaLimit& quota,
                       Timestamp time);

// When the billing period that is under way began, by the customer's present calendar.
Timestamp billing_period_start(const Circumstances& given, const KeyState& customer);

// Appends an event that bills a new customer for what they have used so far in this period, and
// takes nothing from their quota. `customer` is as `events` leave it, with its plan resolved, and
// `keys`, revoked ones too, are as they were before. `events` are all of the decision so far.
// The debt and the spent credits of `use` decide the split.
void opening_bill(const Circumstances& given, const KeyState& customer, const KeyUse& use,
                  std::span<const KeyState> keys, std::vector<Draft>& events);

}}  // namespace keyledger::ledger
