#pragma once
// The numbers that statements and daily sums are made of, read without decoding the event.
// leaf_links.cpp defines these functions, because they skip through a leaf in the same way.

#include "ledger/base/time.hpp"
#include "ledger/values/identifiers.hpp"

#include <cstdint>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// A part of UseRow and its BilledUse.
struct RowCounts {
    KeyId key{};
    Timestamp last{};
    std::uint32_t outcome = 0, count = 0, refunded = 0;
    std::uint64_t cost = 0, excess = 0;
    // The rest is read only from a customer's row.
    bool is_billed = false, has_split = false, has_meters = false;
    std::string_view environment{}, refunded_to{};  // they point into the leaf
    Timestamp first{}, used_at{};
    std::uint64_t billed_checks = 0, billed_units = 0, billed_refunds = 0;
    std::int64_t from_credits = 0, overage = 0;
};

// `rows` ends up empty unless the leaf is a KeysUsed. Any thread.
void read_row_counts(std::string_view leaf, std::vector<RowCounts>& rows);

// Whether the leaf creates a customer, or turns an account into one. Any thread.
bool leaf_begins_customer(std::string_view leaf);

// Whether it is a StatementsPosted or a UsageSummarized. Any thread.
bool leaf_states_sums(std::string_view leaf);

}}  // namespace keyledger::ledger
