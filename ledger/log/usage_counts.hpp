#pragma once
// How often a key was checked in a stretch of time, by outcome: the value of a `usage` row.

#include "ledger/base/time.hpp"
#include "ledger/values/identifiers.hpp"
#include "ledger/values/outcome.hpp"
#include "ledger/values/paid_units.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

struct UsageCounts {
    std::array<std::uint64_t, outcomes_count> by_outcome{};
    std::uint64_t cost = 0;
    std::uint64_t refunded = 0;  // not taken off `cost`
    std::uint64_t excess = 0;    // the part of `cost` that an overdraft allowed beyond a quota
    std::vector<PaidUnits> paid{};  // of a customer's rows with a split; sorted, and none is empty

    void add(const UsageCounts& other, int sign = 1);
    void add_paid(const PaidUnits& more, int sign = 1);
    friend bool operator==(const UsageCounts&, const UsageCounts&) = default;
};

// An unknown outcome number (of a later version) is kept out; nothing if the bytes are no such
// value.
std::string encode(const UsageCounts& counts);
void append_encoded(std::string& out, const UsageCounts& counts);
std::optional<UsageCounts> decode_usage_counts(std::string_view value);

// The value of a row to which both were added. A value that can't be read is
// not dropped: the sum is then that one, the older if both can't, so that whoever reads it next
// sees it.
std::string merged_usage(std::string_view older, std::string_view newer);

// Kept 7 days, 90 days and for ever, unless a rule removes details earlier (expiry.hpp). Then days
// are what summaries have stated of them.
enum class BucketWidth : std::uint8_t { minute = 'm', hour = 'h', day = 'd', stated_day = 's' };
Duration length_of(BucketWidth width);

// key id, width, then the bucket's first second since the epoch, u64be.
std::string usage_row_key(const KeyId& key, BucketWidth width, Timestamp bucket_start);
void append_usage_row_key(std::string& out, const KeyId& key, BucketWidth width,
                          Timestamp bucket_start);
struct UsageRowKey {
    KeyId key;
    BucketWidth width;
    Timestamp start;
};
std::optional<UsageRowKey> parse_usage_row_key(std::string_view row_key);
Timestamp bucket_start(Timestamp time, BucketWidth width);

}}  // namespace keyledger::ledger
