#pragma once
// Holds reads of the history and admin requests until the ledger thread records them. A poller must
// not feed itself, so alike ones share a fold: one event at once, and one at the end of the hour
// that counts the rest. Refusals are counted every minute. docs/contributing/audit-records.md
// states the bounds.

#include "ledger/rules/event.hpp"
#include "replication/sequencer/record_budget.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace keyledger { inline namespace replication {

// Reads of one key and its sessions that are kept apart for an hour. Those beyond get the filter
// "other", and after as many again they lose session and address. Nobody's reads fold another's.
inline constexpr std::size_t folded_reads_max = 10'000;
inline constexpr Duration reads_folded_for = std::chrono::hours(1);

// All that one actor has read and requested.
struct ActorReads {
    Actor actor;
    std::vector<HistoryRead> reads{};
    std::vector<RequestAnswered> requests{};
};

// Any thread.
class ReadBatcher {
public:
    // One request, or one stream that was opened. The count and the times are filled in here.
    void note(const Actor& actor, HistoryRead read, Timestamp now,
              const std::optional<KeyId>& signed_in = {});
    // `payer` is the key or person behind the actor, so that their sessions share one budget. It is
    // all zeros for anonymous callers. A request beyond the budget loses details, but is counted.
    void note(Actor actor, const KeyId& payer, RequestAnswered request, Timestamp now);

    // Call it before each take. A count from before an erasure must not bring an erased address
    // back, so all such counts become due without one. The first event of their fold has it.
    void follow_erasures(std::uint64_t erased_until);
    // What is due at `now`.
    std::vector<ActorReads> take(Timestamp now);
    // All that is left, for a stop.
    std::vector<ActorReads> take_all();

private:
    // The actor, its address, the key that was asked about, and all else that sets it apart.
    using Fold = std::tuple<KeyId, std::string, KeyId, std::string>;
    // The payer, whether it was refused, and whether it came through the portal.
    using Account = std::tuple<KeyId, bool, bool>;
    struct Budgets {
        RecordBudget folds, counts;
    };
    struct Folded {
        Actor actor;
        std::variant<HistoryRead, RequestAnswered> sum;  // not taken yet; its count may be 0
        std::int64_t hour = 0;                           // the window_index of its opening
        std::optional<Timestamp> taken_at{};
        Account account{};
        bool predates_erasure = false;
    };

    static Fold fold_of(const Actor& actor, const HistoryRead& read);
    static Fold fold_of(const Actor& actor, const RequestAnswered& request);
    template <class Record>
    Folded& add_to_fold(const Actor& actor, Record record, Timestamp now);
    void fit_named(Budgets& budgets, const KeyId& payer, Actor& actor, RequestAnswered& request);
    bool pay_for_anonymous(Budgets& budgets, const std::string& address);
    bool pay_for_early_count(const Folded& folded, Timestamp now);
    std::vector<ActorReads> taken(Timestamp now, bool all);

    std::mutex mutex_;
    std::map<Fold, Folded> folds_;
    std::map<KeyId, std::size_t> read_folds_of_;  // by payer
    std::map<Account, Budgets> budgets_;
    std::map<std::string, RecordBudget> reserve_shares_;  // by anonymous address
    std::uint64_t erased_until_ = 0;
    bool has_new_ = false;
    // Budgets refill by this time, so memory is bounded for as long as nothing can be recorded.
    Timestamp looked_at_{};
};

}}  // namespace keyledger::replication
