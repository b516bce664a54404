#pragma once
// Collects the refused checks of one customer's keys, grouped by their cause.

#include "projections/history/refusal_cause.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace keyledger { inline namespace projections {

// Exactly one member is set. Keys count for the owner and account that they have now.
struct RefusedSubject {
    std::optional<KeyId> key{}, account{};
    std::optional<std::string> owner{};  // tidied()
};

// Works in short turns, on one thread. The arguments outlive it.
class RefusalSearch {
public:
    // These bound the work for a customer with very many keys.
    static constexpr std::size_t keys_max = 2000, groups_max = 100, weighed_keys_max = 200;

    struct Period {
        Timestamp since{}, now{};
    };
    RefusalSearch(const Tables& tables, const History& history, const WorkspaceEntry& workspace,
                  RefusedSubject subject, Period period);

    // False once the causes are ready.
    bool go_on();

    // The most pressing comes first.
    const std::vector<RefusalCause>& causes() const { return causes_; }
    bool is_complete() const { return is_complete_; }

private:
    using Timeline = std::map<Timestamp, std::uint64_t>;
    struct Member {
        KeyId key;
        Timestamp last{};
        std::uint64_t refused = 0;
    };
    struct Group {
        Timeline refused, allowed;
        std::vector<Member> members;
    };
    // Keys share a group only if their present state shows the same cause. The ID is that of the
    // refusing account, or of a key that has a group of its own. Those groups come last.
    using GroupName = std::tuple<bool, Outcome, std::optional<KeyId>>;

    std::vector<KeyId> keys_used(const RefusedSubject& subject, Timestamp since) const;
    KeyStanding standing_now(const KeyId& key) const;
    Timestamp end_of(Timestamp bucket) const;
    void count(const KeyId& key);
    RefusalCause newest_run(Outcome code, const Group& group) const;
    void explain_next();
    void weigh(const KeyId& key);
    void sort();

    const Tables& tables_;
    const History& history_;
    const WorkspaceEntry& workspace_;
    const RefusedSubject subject_;
    const Period period_;
    Timestamp minutes_from_{};  // earlier checks are counted by day
    std::size_t explained_ = 0;
    bool has_begun_ = false, is_complete_ = true;
    std::vector<KeyId> to_count_, to_weigh_;
    std::map<GroupName, Group> groups_;
    std::vector<RefusalCause> causes_;
};

}}  // namespace keyledger::projections
