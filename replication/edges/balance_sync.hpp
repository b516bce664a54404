#pragma once
// Keeps a light edge's balances of quotas with an overdraft up to date, through
// POST /v1/edge/balances. Any voter can answer it.

#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

inline constexpr std::size_t balance_page_keys_max = 10'000;

struct QuotaCounts {
    KeyId key{};
    std::uint64_t revision = 0, plan_revision = 0;
    std::uint64_t spent = 0;
    std::int64_t window = 0, credits = 0;
    bool is_running_out = false;
    // Only of a customer with named limits. Their standings depend on KeyUse::total too.
    std::uint64_t total = 0;
    MeterBalances meters{};
    std::vector<std::uint64_t> running_out{};  // by NamedLimit::counter

    bool has_meters() const { return total > 0 || !meters.empty(); }
};

// Where a list goes on. Only the same run of the same voter can use it.
struct BalanceCursor {
    std::uint64_t node = 0, boot = 0;
    WatchPosition position{};
};

struct BalanceRequest {
    std::uint64_t from_seq = 0;  // the edge has the changes of all earlier events
    std::optional<BalanceCursor> cursor{};
    std::vector<KeyId> keys{};  // wanted even if they haven't changed
};

struct BalancePage {
    std::uint64_t seq = 0;  // the counts reflect at least this event
    std::vector<QuotaCounts> counts{};
    std::optional<BalanceCursor> next{};
};

std::string encode_balances(const BalanceRequest& request);
std::string encode_balances(const BalancePage& page);
std::optional<BalanceRequest> decode_balance_request(std::string_view bytes);
std::optional<BalancePage> decode_balance_page(std::string_view bytes);

// The caller holds a ReadGuard. `key` is the entry's state.
QuotaCounts counts_of(const KeyEntry& entry, const KeyState& key);
// Stores the counts in an edge's tables, which have the key.
void restate_counts(Tables& tables, const KeyEntry& entry, const QuotaCounts& counts);

// The voter's side.
BalancePage list_balances(const Tables& tables, const EdgeGroup& group,
                          const BalanceRequest& request, Timestamp now,
                          std::size_t keys_max = balance_page_keys_max);

// The edge's side. It lives on the thread that writes the tables, and makes one request at a time.
class BalanceSync {
public:
    explicit BalanceSync(Tables& tables) : tables_(tables) {}

    BalanceRequest request();
    // Applies the answer, and leaves in it what was applied. Returns false, and applies nothing, if
    // the voter is behind the one that answered before. If that lasts, the ledger was restored,
    // and the list starts over.
    bool take(BalancePage& page, Timestamp now);

    bool has_more() const { return cursor_.has_value(); }
    // Whether the tables have the changes up to this event, except for those of `unshown` keys.
    bool shows(std::uint64_t seq) const { return seq < from_seq_; }
    std::vector<const KeyEntry*> unshown() const;

private:
    Tables& tables_;
    std::uint64_t from_seq_ = 0;
    std::optional<Timestamp> behind_since_;
    std::optional<BalanceCursor> cursor_;
    // Keys whose counts were for another revision than the feed had brought.
    std::set<KeyId> unshown_;
    std::vector<KeyId> asked_;
};

}}  // namespace keyledger::replication
