#pragma once
// Turns the tallies of all answering threads into the rows of one flush.

#include "ledger/rules/event.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <ratio>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

inline constexpr std::size_t use_rows_per_key_max = 16;  // for each slot and terms in a flush
// The scope of rows that were too many.
inline constexpr std::string_view other_scope = "other";

// Midnight is at a quarter of an hour in every time zone, so a row never spans one.
using QuarterHours = std::chrono::duration<std::int64_t, std::ratio<900>>;
using BillingSlot = std::chrono::sys_time<QuarterHours>;
inline BillingSlot billing_slot(Timestamp time) {
    return std::chrono::floor<QuarterHours>(time);
}

// A part of Tallies::texts.
struct TextRange {
    std::size_t begin = 0, size = 0;
};

// The checks of one key that look alike. A third of a UseRow's size and without strings, so that
// counting and sorting touch little memory.
struct Tally {
    KeyId key;
    std::uint32_t secret_version;
    Outcome outcome;
    std::uint32_t count, spent;
    std::uint64_t cost;
    Timestamp first, last;
    TextRange scope, resource;
    std::uint64_t terms = 0;  // as in CountedUse
    // Its meters in Tallies::uses. If a named limit has denied it, a further use has that name.
    std::uint32_t first_use = 0;
    std::uint16_t uses = 0;
    bool names_limit = false;
};

// Those of one thread.
struct Tallies {
    std::vector<Tally> rows;
    std::string texts;
    std::vector<MeterUse> uses;

    std::string_view text(TextRange range) const {
        return {texts.data() + range.begin, range.size};
    }
};

void fill(UseRow& row, const Tally& tally, std::string_view scope, std::string_view resource);

// Both have the same meters.
void add_meter_uses(std::span<MeterUse> sums, std::span<const MeterUse> more);

using RowSink = std::function<void(std::span<const UseRow>)>;

// Sorted by key. Rows that look alike become one, and a key has at most use_rows_per_key_max.
// If `early` is set, it gets the rows a few thousand at a time, so that they are never all in
// memory. The last ones, at least one, are still returned.
std::vector<UseRow> rows_of(std::span<const Tallies* const> threads, const RowSink& early);

}}  // namespace keyledger::replication
