#pragma once
// Reads what a review is about, as it was after any event.

#include "ledger/policy/reviewed_access.hpp"
#include "ledger/policy/reviewed_rules.hpp"
#include "projections/history/history.hpp"
#include "projections/history/standings.hpp"
#include "projections/tables/tables.hpp"

#include <cstdint>
#include <map>
#include <optional>

namespace keyledger { inline namespace projections {

// For one request and one workspace, on the history thread. The tables and the history outlive it.
// `seq` has been applied. An empty result means that an event can't be read.
class ReviewSubjects {
public:
    ReviewSubjects(const Tables& tables, const History& history)
        : tables_(tables), history_(history), standings_(history, tables) {}

    // See access_changed_at(). The key exists.
    std::uint64_t changed_at(const KeyId& id) const;
    // At the time of that event.
    std::optional<ReviewedAccess> access_at(const KeyId& id, std::uint64_t seq);
    std::optional<ReviewedRules> rules_at(std::uint64_t seq);
    // See RuleAuthors::edits().
    std::optional<std::vector<std::uint64_t>> rule_edits_at(std::uint64_t seq);

private:
    const Tables& tables_;
    const History& history_;
    Standings standings_;
    std::map<std::uint64_t, WorkspaceDocument> documents_;  // by the event that set each
    std::uint64_t documents_until_ = 0;
};

}}  // namespace keyledger::projections
