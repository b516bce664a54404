#pragma once
// The units that this node has allowed from overdrafts, until its tables show that the ledger has
// charged them. docs/contributing/leases.md explains the bound that follows.

#include "ledger/rules/meter_quota.hpp"
#include "projections/tables/tables.hpp"

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace keyledger { inline namespace replication {

// A quota of a key or account that has an overdraft or unlimited overage, and a check's part in it.
struct Payer {
    const KeyEntry* entry = nullptr;
    const QuotaLimit* quota = nullptr;
    const NamedLimit* named = nullptr;
    std::int64_t units = 0;
    Timestamp window_end{};     // if unset, it follows from `standing`
    std::uint64_t overage = 0;  // in force
    QuotaStanding standing{};   // Overdrafts::pay sets it for the answer
};

// CountedUse::terms of a check that they have paid. If it took any units, it is overdrawn, and the
// terms also change when a window of any payer ends.
std::uint64_t overdraft_terms(std::span<const Payer> payers, std::uint64_t terms);
inline constexpr std::uint64_t overdrawn_terms = std::uint64_t{1} << 63;
inline constexpr std::uint64_t derived_terms = std::uint64_t{1} << 62;

struct Payment {
    // A quota that is `running_out` is better left to the leader, but the overdraft could pay.
    enum class Kind : std::uint8_t { paid, used_up, running_out, ask_leader } kind = Kind::paid;
    const Payer* refused_by = nullptr;
};

// What a node's tables say about balances. Those of a full node are always `known`.
enum class BalanceKnowledge : std::uint8_t {
    known,
    unheard,  // a new light edge: cut off, it takes each quota to have an overdraft left
    lost,     // it may have spent overdrafts that it no longer knows of
};

// Units are `open` until a seal, and are then settled together. Any thread may call `pay` and
// the const functions, under a ReadGuard if they take a payer. Only one thread at a time may call
// the others.
class Overdrafts {
public:
    Overdrafts();
    ~Overdrafts();
    Overdrafts(const Overdrafts&) = delete;
    Overdrafts& operator=(const Overdrafts&) = delete;

    // Takes the units of all payers or of none. With a `watch`, the node can reach its leader, and
    // leaves quotas that are running out to it. No seal may come before the check is counted.
    Payment pay(std::span<Payer> payers, Timestamp now, const BalanceWatch* watch);
    // What is left after this node's own units: of the leader's word, or else of the tables.
    QuotaStanding standing(Payer payer, std::optional<QuotaStanding> in_ledger,
                           Timestamp now) const;

    // Adds the rows that an earlier run left unreported. Call it before the first check.
    void recover(const Tables& tables, std::span<const UseRow> rows, Timestamp now);
    // The balances of `outdated` keys are from before their last change, such as a credit.
    void set_knowledge(BalanceKnowledge knowledge, std::span<const KeyEntry* const> outdated = {});
    BalanceKnowledge knowledge() const { return knowledge_; }
    // How many payments have ended with `ask_leader`.
    std::uint64_t misses() const;

    // Called when the counted checks are taken for the ledger. It seals the open units, unless the
    // last seal isn't settled yet.
    void seal();
    bool is_sealed() const { return is_sealed_; }
    // Forgets the sealed units, which the tables now show, apart from those of `unshown` keys.
    void settle(std::span<const KeyEntry* const> unshown = {});

private:
    struct Shard;
    struct Estimate;
    Shard& shard_of(const KeyEntry* entry) const;
    Payment::Kind pay_one(Shard& shard, Payer& payer, const KeyUse& use, Timestamp now,
                          const BalanceWatch* watch);
    void take_back(std::span<const Payer> payers);

    std::vector<std::unique_ptr<Shard>> shards_;
    std::atomic<BalanceKnowledge> knowledge_{BalanceKnowledge::known};
    std::atomic<bool> was_used_{false}, is_sealed_{false};
};

}}  // namespace keyledger::replication
