#pragma once
// What this node holds of keys' exact quotas: units that the ledger has leased to it
// (ledger/rules/quota_lease.hpp), which checks spend here without waiting for anybody.

#include "ledger/rules/command.hpp"
#include "projections/tables/tables.hpp"
#include "replication/leases/boot_clock.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace keyledger { inline namespace replication {

// What became of a check that would spend from a lease.
struct QuotaPayment {
    enum class Kind : std::uint8_t {
        none,          // nothing was spent: the ledger must decide
        rate_limited,  // nothing was spent, since the key's rate window is full
        paid
    } kind = Kind::none;
    std::uint64_t left = 0;       // of what this node holds
    std::uint32_t rate_left = 0;  // of the rate window, if there is one
};

// `pay` is for any thread; the rest lives on the ledger thread. A key's purse is behind a lock that
// it shares with few others, and for a few instructions.
class QuotaPurses {
public:
    explicit QuotaPurses(const BootClock& clock);  // outlives it
    ~QuotaPurses();
    QuotaPurses(const QuotaPurses&) = delete;
    QuotaPurses& operator=(const QuotaPurses&) = delete;

    // Takes a place in the rate window and `cost` units, or neither. `state` is the key as the
    // check found it at `now`: units that were leased for another revision of it are not for this
    // check.
    QuotaPayment pay(const KeyEntry& key, const KeyState& state, const RateLimit* rate,
                     std::uint64_t cost, Timestamp now);

    // What the node has to say now: it asks for units where checks want them, before those that it
    // has run out, and gives back what nobody wants or what is over. Each must be said in this
    // order, and `said` called with its key once it is in the ledger.
    std::vector<Command> tend(const Tables& tables, Timestamp now);
    void said(const KeyId& key);

    // Spends no more, for ever; what is then to be said.
    std::vector<Command> close(const Tables& tables);

private:
    struct Purse;
    struct Shard;
    Shard& shard_of(const KeyId& key) const;
    std::optional<Command> next_word(const Tables& tables, Purse& purse, Timestamp now);
    Command give_back(const Tables& tables, Purse& purse);

    const BootClock& clock_;
    std::vector<std::unique_ptr<Shard>> shards_;
    std::uint64_t number_ = 0;  // of the newest ask of this start
};

}}  // namespace keyledger::replication
