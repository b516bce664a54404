#pragma once
// Finds the notices that no other event gives, in the log and the tables: checks pay nothing for
// it.

#include "ledger/base/result.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace keyledger { inline namespace replication {

// Made by a node when it begins to lead. It looks at what earlier leaders may have missed, and
// never repeats what the ledger has. Lives on one thread. `tables` and `history` outlive it.
class NoticeFinder {
public:
    // Commits the notices, and returns when the log has them; false if it may not have.
    using Raise = std::function<bool(std::vector<NoticeRaised>)>;

    NoticeFinder(const Tables& tables, const History& history, Raise raise)
        : tables_(tables), history_(history), raise_(std::move(raise)) {}

    // Does a slice of the work. True if more can be done at once.
    bool step(Timestamp now);
    const Result<void, LogFault>& status() const { return status_; }

private:
    // A key's newest event that added units within a window: a credit, or a quota where it had
    // none.
    struct Refill {
        std::uint64_t seq = 0;          // 0: it has no such event
        std::uint64_t top_up = 0;       // the units of its newest credit
        std::uint64_t unread_from = 0;  // the key's events before this one were read
    };

    bool follow_webhooks(Timestamp now);
    void read_events(std::uint64_t newest, Timestamp now);
    void look_at(const Event& event, Timestamp now);
    bool look_at_plan(const Event& event, Timestamp now);
    // `spent_seq` is an event that took units from a positive balance, or 0.
    void look_at_quota(const KeyId& id, std::uint64_t spent_seq);
    // Those whose balances the row states, or all of them without a row.
    void look_at_named_quotas(const KeyId& id, const Envelope& event, const UseRow* row = nullptr);
    void offer_reached(const NamedLimit& quota, const KeyUse& use, Timestamp time,
                       std::uint64_t spent_seq);
    // `meter` is empty for the key's `quota`.
    Refill newest_refill(const KeyState& key, const std::string& meter);
    void look_at_expiry(const KeyEntry& entry, Timestamp now);
    void walk_keys(Timestamp now);
    void look_at_reviews(Timestamp now);
    // Reads the key into `key_`; false if no webhook wants such a notice about it.
    bool read_wanted(const KeyEntry* entry, NoticeType type);
    // Keeps the notice if it is news. What was announced before the event `since` doesn't count.
    void offer(const NoticeRaised& notice, std::uint64_t since = 0);

    const Tables& tables_;
    const History& history_;
    const Raise raise_;
    Result<void, LogFault> status_;

    std::shared_ptr<const Webhooks> webhooks_;
    std::optional<std::uint64_t> next_seq_;  // nothing while no webhook wants such notices
    std::size_t next_key_ = 0;               // of the walk over all keys
    std::size_t next_of_plan_ = 0;           // in the keys of the workspace whose plan has changed
    Timestamp next_walk_{};
    Timestamp now_{};  // of the current step
    KeyState key_;
    // By key and meter: a cache, so that checks cause no reads of histories.
    std::map<std::pair<KeyId, std::string>, Refill> refills_;

    // Found in this step, and not committed yet.
    std::vector<NoticeRaised> found_;
    std::map<std::tuple<KeyId, NoticeType, std::string>, NoticeSubject> newest_found_;
};

}}  // namespace keyledger::replication
