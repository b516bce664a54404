#pragma once
// One pass over the sums of a workspace, which credits each use to the owner and account that had
// the key at the time.
//
// A *move* changes a key's owner or account. The index has each key's total, and what it used after
// each move. If a key has 90 units in the period, 60 of them after it moved from Ann to Bob, the
// pass gives Bob 60, undoes the move in the key's label, and gives Ann the other 30.

#include "projections/usage/period_margins.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace keyledger { inline namespace projections {

enum class UsageSubject : std::uint8_t { key, owner, account };

struct UsageSelection {
    const WorkspaceEntry* workspace = nullptr;
    UsageSubject by = UsageSubject::key;
    UsagePeriod period{};
    std::shared_ptr<const PeriodMargins> margins{};  // unless it has whole quarters of an hour
    std::uint64_t seq = 0;  // the index had read the events before it when the question was asked
    std::optional<std::string> environment{}, owner{};  // `owner` is tidied()
    std::optional<KeyId> account{};
    std::optional<std::vector<KeyId>> keys{};
    bool only_excess = false;  // then the cost is the excess, and there are no checks
};

struct SubjectUsage {
    // With this bit, `place` is the position of the move that took the key from the owner.
    static constexpr std::uint32_t moved_away = 1U << 31;

    // Identifies it within the process; 0 for "no owner" or "no account".
    std::uint32_t subject = 0;
    std::uint32_t place = 0;  // of the key, the account, or the owner's first key with usage
    UsageSums sums{};
};

using TakeSubjects = std::function<void(std::span<const SubjectUsage>)>;

// Passes each subject that has usage to `take`. False if the ledger is damaged, or if retention has
// removed the details that an end of the period needs.
bool sum_by_subject(const DailyFeed::Sources& sources, const DailySums& sums,
                    const UsageSelection& selection, const TakeSubjects& take);

}}  // namespace keyledger::projections
