#include "projections/integrity/backup_check.hpp"

#include "ledger/base/thread_pace.hpp"
#include "projections/integrity/verify.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {
namespace {

// Well below the time that clients and proxies wait for the next byte.
constexpr std::chrono::seconds backup_check_turn{3};

}  // namespace

BackupCheck backup_check(const BackupCopy& copy) {
    auto verifier = std::make_shared<LogVerifier>(copy.log(), std::vector{copy.signed_tree()});
    return [verifier]() -> std::optional<std::string> {
        const auto until = std::chrono::steady_clock::now() + backup_check_turn;
        while (verifier->step()) {
            if (std::chrono::steady_clock::now() >= until) return std::nullopt;
            give_way();
        }
        const std::optional<Flaw> wrong = verifier->result().wrong;
        return wrong ? to_text(*wrong) : std::string();
    };
}

void BackupCheckSchedule::note(TimePoint began, TimePoint ended, bool has_passed) {
    constexpr int rest_factor = 20;
    constexpr TimePoint::duration rest_max = std::chrono::days(1);
    due_ = has_passed ? ended + std::min((ended - began) * rest_factor, rest_max) : ended;
}

BackupCheck BackupCheckSchedule::begin(const BackupCopy& copy) {
    return [this, check = backup_check(copy), began = std::chrono::steady_clock::now()] {
        std::optional<std::string> verdict = check();
        if (verdict) note(began, std::chrono::steady_clock::now(), verdict->empty());
        return verdict;
    };
}

}}  // namespace keyledger::projections
