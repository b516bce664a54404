#pragma once
// Counts checks on the threads that answer them, until the ledger thread takes the counts.

#include "ledger/rules/event.hpp"
#include "ledger/values/usage_detail.hpp"
#include "projections/tables/tables.hpp"
#include "replication/leases/overdrafts.hpp"
#include "replication/sequencer/flush_parts.hpp"
#include "replication/sequencer/use_tallies.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

inline constexpr std::size_t use_rows_per_thread_max = 65'536;

// One check, as it is counted. The views last for the call.
struct CountedUse {
    const KeyEntry* key = nullptr;
    std::uint32_t secret_version = 0;
    Outcome outcome = Outcome::valid;
    std::string_view scope;     // comma-separated, as asked for
    std::string_view resource;  // "kind/id"; left out of denials
    const Address* address = nullptr;
    bool spends = false;     // its rate window counted it
    std::uint64_t cost = 0;  // 0 unless it spends
    Timestamp time{};
    // Checks with the same value are charged alike: the seq of the newest change of the key, its
    // account or their plan, into which the batcher mixes windows and meters. A mark for derived
    // tokens is added, which keeps their rows apart at no cost to other checks.
    std::uint64_t terms = 0;
    const RowMeters* meters = nullptr;  // of this one check; null if it has none
    bool is_leased = false;  // a lease has paid its cost, so its row must not be overdrawn
};

// `count` on the thread that its number names, and on no other; `take` on the ledger thread. A
// thread's counts are behind a lock of its own, which it shares with `take` alone and for a few
// instructions.
class UseBatcher {
public:
    UseBatcher(std::size_t threads, UsageDetail detail);
    ~UseBatcher();
    UseBatcher(const UseBatcher&) = delete;
    UseBatcher& operator=(const UseBatcher&) = delete;

    void count(std::size_t thread, const CountedUse& use);
    // Counts the check only if the overdrafts pay for it. Each `take` seals them, and whoever takes
    // settles them.
    Payment count_if_paid(std::size_t thread, CountedUse use, std::span<Payer> payers,
                          const BalanceWatch* watch);
    Overdrafts& overdrafts() { return overdrafts_; }

    // All that was counted since the last call: rows that look alike folded, at most
    // use_rows_per_key_max a key (the rest as scope "other"), without totals. See rows_of() for
    // `early`.
    std::vector<UseRow> take(const RowSink& early = {});
    // The same, but the time that it takes doesn't depend on the number of unfolded rows.
    void take_into(FlushParts& parts);

    // How many rows the threads hold, before `take` folds them. Any thread.
    std::size_t rows_waiting() const;
    // How often `count` was called. Any thread.
    std::uint64_t checks_counted() const;

    UsageDetail detail() const { return detail_; }

private:
    struct Shard;
    std::vector<UseRow> take_folded(const RowSink& early);

    std::vector<std::unique_ptr<Shard>> shards_;
    UsageDetail detail_;
    Overdrafts overdrafts_;
};

}}  // namespace keyledger::replication
