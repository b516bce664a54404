#pragma once
// The newest uses, in memory, until there are enough of them to be written in order.
//
// A use is in its event, durable, from the start. The rows by which a key's uses are found again
// (`history`) and summed (`usage`) are four a use, each at a place of its own: written with the
// event they would cost several times what the event does. So they are written later, many at once
// and in order (write_use_rows), and until then questions look here. A crash loses nothing: a start
// fills the tail again from the events that the rows do not hold yet.

#include "ledger/base/result.hpp"
#include "ledger/base/time.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/log/usage_counts.hpp"
#include "ledger/rules/event.hpp"
#include "projections/indexes/key_sieve.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

namespace keyledger { inline namespace projections {

// A row of a KeysUsed event, as far as it is asked for.
struct RecordedUse {
    KeyId key;
    std::uint64_t seq = 0;  // of its event
    Timestamp last{};
    std::uint64_t cost = 0;
    std::uint32_t count = 0;
    Outcome outcome = Outcome::valid;
    // From `plan` on, `cost` is a signed part of a PaidUnits, and `count` holds either the minute
    // of its `used_at` or `opening`.
    enum class Units : std::uint8_t {
        used,
        overdrawn,
        refunded,
        excess,
        plan,
        credits,
        overage,
        reported  // for a removed day; `length` has the time within the minute
    };
    static constexpr std::uint32_t opening = UINT32_MAX;
    Units units = Units::used;  // what `cost` counts
    // Milliseconds since its first check, in bytes that would be padding.
    static constexpr std::uint16_t too_long = 0xffff;
    std::uint16_t length = 0;
    // Of a part of a split, or of a customer's use that their plan has paid whole.
    const std::string* environment = nullptr;

    bool is_split() const { return units >= Units::plan; }
    bool knows_first() const { return length != too_long; }
    Timestamp first() const { return last - Duration(length); }
};

// The same name, at an address that lasts as long as the process. Any thread.
const std::string* lasting_environment(const std::string& name);
std::vector<RecordedUse> recorded_split(const UseRow& row, std::uint64_t seq);
// In a buffer of this thread, until its next call.
std::span<const RecordedUse> recorded_meters(const UseRow& row, std::uint64_t seq);

// Excess and credits are rare, so they are further uses instead of members of each.
void each_recorded_use(const UseRow& row, std::uint64_t seq, const auto& take) {
    using Units = RecordedUse::Units;
    const auto length = static_cast<std::uint16_t>(
        std::clamp<std::int64_t>((row.last - row.first).count(), 0, RecordedUse::too_long));
    const bool has_split = row.billed && row.billed->has_split;
    const bool is_from_plan = has_split && row.cost > 0 && row.used_at == Timestamp{} &&
                              row.billed->from_credits == 0 && row.billed->overage == 0;
    const auto part = [&](Units units, std::uint64_t cost, std::uint32_t count,
                          const std::string* environment = nullptr) {
        take(RecordedUse{row.key, seq, row.last, cost, count, row.outcome, units, length,
                         environment});
    };
    if (row.refunded > 0) {
        part(Units::refunded, row.refunded, row.count);
    } else {
        part(row.overdrawn ? Units::overdrawn : Units::used, row.cost, row.count,
             is_from_plan ? lasting_environment(row.billed->environment) : nullptr);
    }
    if (row.excess > 0) part(Units::excess, row.excess, 0);
    if (row.meters ||
        (has_split && (row.billed->checks != row.billed->units || row.used_at != Timestamp{})))
        for (const RecordedUse& use : recorded_meters(row, seq)) take(use);
    if (has_split ? is_from_plan : row.used_at == Timestamp{} && row.credits_spent == 0) return;
    for (const RecordedUse& use : recorded_split(row, seq)) take(use);
}

void add(UsageCounts& counts, const RecordedUse& use, BucketWidth width);

// The sums of a UseRow or a DayOfUse, without `paid`.
UsageCounts counts_of_entry(const auto& entry) {
    UsageCounts counts{.cost = entry.cost, .refunded = entry.refunded, .excess = entry.excess};
    counts.by_outcome[static_cast<std::size_t>(entry.outcome)] = entry.count;
    return counts;
}

// Filled by the ledger thread, read by any. The lock is held to hand over pointers and at most one
// block's copy.
class UseTail {
public:
    struct Block {
        std::vector<RecordedUse> uses;  // in the log's order
        KeySieve keys;
    };
    using Blocks = std::vector<std::shared_ptr<const Block>>;  // oldest first

    // Events before `seq` are passed over: the rows hold them. Before the first `add`.
    void begin_at(std::uint64_t seq) { begin_ = seq; }
    void add(std::uint64_t seq, const KeysUsed& used);

    // All that is here, with all rows of an event or none. The blocks are shared because whoever
    // reads them may do so longer than they are needed here.
    // Blocks that begin at the event `end` or later are left out.
    Blocks blocks(std::uint64_t end = UINT64_MAX) const;
    std::size_t size() const;
    // Forgets the uses of events before `seq`, which ends an event that blocks() gave.
    void drop_before(std::uint64_t seq);

private:
    std::uint64_t begin_ = 0;

    mutable std::mutex mutex_;  // guards what follows
    std::deque<std::shared_ptr<const Block>> full_;
    Block open_;
    mutable std::shared_ptr<const Block> open_copy_;  // readers share it until `open_` changes
    std::size_t size_ = 0;
};

// Those of `keys` in events from `seq` on, oldest first.
std::vector<RecordedUse> uses_of(std::span<const KeyId> keys, const UseTail::Blocks& blocks,
                                 std::uint64_t seq);

// How many uses make an ordered write worth its while: the more there are, the more are of the same
// key and minute, and become one row. They take 29 MB, and as much again while they are written.
inline constexpr std::size_t use_rows_worth_writing = 524'288;

// The first seq whose uses the rows do not hold yet; and the row that says so.
std::uint64_t use_rows_end(const EventLog& log);
Row use_rows_end_row(std::uint64_t end);

// Writes the rows of all that the tail has, and the new end, and drops it from the tail. By one
// thread at a time, any.
Result<void, LogFault> write_use_rows(EventLog& log, UseTail& tail);
// The same in many small writes, none of which makes commits wait for the disk.
Result<void, LogFault> write_use_rows_in_slices(EventLog& log, UseTail& tail);

}}  // namespace keyledger::projections
