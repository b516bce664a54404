#pragma once
// The leader's work on plans, in commands so small that checks fit in between: it starts the next
// plans that no request has started yet, recounts the users of a large plan with new windows, and
// pays debts from a higher limit. It does the same for named quotas.

#include "ledger/rules/command.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace replication {

// It keeps nothing that a new leader would miss.
class PlanKeeper {
public:
    using Commit = std::function<bool(Command)>;
    PlanKeeper(const Tables& tables, const History& history, Commit commit)
        : tables_(tables), history_(history), commit_(std::move(commit)) {}

    // True if there is more to do at once.
    bool step(Timestamp now);

private:
    struct Scan {
        std::optional<RecountPlanUsers> command{};
        std::size_t place = 0;  // among the workspace's keys
        bool only_debtors = false;
    };
    struct Progress {
        std::uint64_t seen_seq = 0;  // of the plan's newest event
        Scan recount{}, payment{};
    };
    struct MeterScan {
        std::uint64_t seen_seq = 0;  // of the newest change to any plan
        std::size_t left = 0;        // so many of the workspace's first keys
    };

    bool settle_some(const WorkspaceEntry& workspace, Timestamp now);
    bool recount_plans(const WorkspaceEntry& workspace, Timestamp now);
    void find_change(const WorkspaceEntry& workspace, const Plan& plan, Timestamp oldest,
                     Progress& progress) const;
    bool recount_some(const WorkspaceEntry& workspace, Scan& scan);

    const Tables& tables_;
    const History& history_;
    Commit commit_;
    std::map<std::size_t, MeterScan> meters_;                        // by workspace
    std::map<std::pair<std::size_t, std::string>, Progress> plans_;  // by workspace and slug
};

}}  // namespace keyledger::replication
