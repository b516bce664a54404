#pragma once
// What a customer has used of their meters, and what a row of usage says about that. The leader
// states each new balance in the customer's row, so a replay needs neither plans nor time zones.

#include "ledger/base/time.hpp"

#include <absl/container/inlined_vector.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

// A meter's usage in one window of one calendar.
struct MeterCount {
    std::uint64_t counter = 0;  // NamedLimit::counter
    std::int64_t window = 0;    // its end in milliseconds; 0 if it has none
    std::uint64_t used = 0;
    std::uint64_t from_credits = 0, overage = 0;  // parts of `used`; the overage is still open
    // The newest earlier window with usage, and its units that credits didn't pay, for late
    // reports. Equal to `window` if that isn't known.
    std::int64_t ended_window = 0;
    std::uint64_t ended_spent = 0;
    bool awaits_recount = false;  // it may lack usage from before the customer got this calendar
    bool is_main = false;         // the other counts keep only `window` and `used`

    bool has_ended(Timestamp now) const {
        return window != 0 && window <= now.time_since_epoch().count();
    }
    // What it holds against the main quota's limit.
    std::uint64_t spent() const { return used - std::min(used, from_credits + overage); }
    void forget_ended() {
        ended_window = window;
        ended_spent = 0;
    }
    friend bool operator==(const MeterCount&, const MeterCount&) = default;
};

struct MeterBalance {
    std::string meter{};
    std::uint64_t credits = 0;  // of `cost`: restates KeyUse::credits if a count is the main one
    // For the calendars of its quotas when it last changed.
    absl::InlinedVector<MeterCount, 2> counts{};

    const MeterCount* find(std::uint64_t counter) const {
        const auto found = std::ranges::find(counts, counter, &MeterCount::counter);
        return found == counts.end() ? nullptr : found;
    }
    friend bool operator==(const MeterBalance&, const MeterBalance&) = default;
};

// A workspace's meter without a balance was never used, unless the list is full. Copies share their
// memory.
class MeterBalances {
public:
    MeterBalances() = default;
    explicit MeterBalances(std::vector<MeterBalance> balances);

    bool empty() const { return !all_; }
    // It then stays full, and may lack any balance without credits and counts.
    bool is_full() const;
    // Sorted by meter.
    std::span<const MeterBalance> all() const {
        return all_ ? *all_ : std::span<const MeterBalance>();
    }
    const MeterBalance* find(std::string_view meter) const;
    // Only if it has any. Inlined, because GCC drops a call that only prefetches.
    [[gnu::always_inline]] void fetch_ahead() const {
        // The reference count comes just before the list.
        const char* const first = reinterpret_cast<const char*>(all_.get()) - sizeof(void*);
        for (std::size_t at = 0; at < sizeof(List) + 64; at += 64) __builtin_prefetch(first + at);
    }
    // Adds or replaces these.
    void restate(std::span<const MeterBalance> balances);

    friend bool operator==(const MeterBalances& one, const MeterBalances& other) {
        return one.all_ == other.all_ || std::ranges::equal(one.all(), other.all());
    }

private:
    using List = absl::InlinedVector<MeterBalance, 1>;
    void assign(std::span<const MeterBalance> balances);

    std::shared_ptr<const List> all_;
};

// What a row counts on one meter.
struct MeterUse {
    std::string meter{};
    std::int64_t units = 0;    // negative in a refund, and 0 in a payment or a free environment
    std::uint64_t places = 0;  // in a key's row: the weight that rate limits have counted
    // In a customer's row: what it adds to the units that credits paid, and to the overage.
    std::int64_t from_credits = 0, overage = 0;
    Timestamp used_at{};  // as in PaidUnits
    friend bool operator==(const MeterUse&, const MeterUse&) = default;
};

struct RowMeters {
    // Sorted by meter. All checks of a key's row count on the same meters. Only a customer's row
    // names `checks`, while they have a named quota on it. BilledUse has the split of `cost`.
    absl::InlinedVector<MeterUse, 1> uses{};
    std::vector<MeterBalance> balances{};  // of a customer: those that have changed
    std::string exceeded{};                // the named limit that has denied the row's checks
    // For recounts. A customer's row that doesn't name `checks` counts its billed checks there,
    // less these: free and further checks, those that only read, or one that it takes back.
    std::uint64_t uncounted_checks = 0;

    std::size_t stored_bytes() const;  // at most
    friend bool operator==(const RowMeters&, const RowMeters&) = default;
};

}}  // namespace keyledger::ledger
