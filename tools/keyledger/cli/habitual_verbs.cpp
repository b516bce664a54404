#include "tools/keyledger/cli/habitual_verbs.hpp"

#include <sstream>
#include <string>

namespace keyledger { inline namespace tools {
namespace {

// Each member is a list of words.
struct VerbHabit {
    std::string_view typed;
    std::string_view verbs;       // the first one that the noun has is meant
    std::string_view of_nouns{};  // if set, it applies only to these, and the verbs are of `keys`
};

constexpr VerbHabit verb_habits[] = {
    {"create add new make issue", "create set invite add generate"},
    {"delete remove rm del destroy", "delete revoke close remove forget cancel"},
    {"revoke cancel", "close"},
    {"list ls", "list status"},
    {"get show describe view info", "get status list"},
    {"update edit change modify set", "update set"},
    {"disable block pause", "suspend"},
    {"enable unblock unsuspend", "resume"},
    {"renew regenerate roll", "rotate"},
    {"history log logs", "events"},
    // People and workloads are keys of the workspace `system`.
    {"delete remove rm del destroy revoke offboard", "offboard", "people workloads"},
    {"disable block pause suspend", "suspend", "people workloads"},
    {"enable unblock unsuspend resume", "resume", "people workloads"},
};

bool has_habit_word(std::string_view words, std::string_view word) {
    std::istringstream rest{std::string(words)};
    for (std::string next; rest >> next;)
        if (next == word) return true;
    return false;
}

}  // namespace

const CommandRow* command_for_habit(CommandTable table, std::string_view noun,
                                    std::string_view verb) {
    for (const VerbHabit& habit : verb_habits) {
        if (!has_habit_word(habit.typed, verb)) continue;
        if (!habit.of_nouns.empty() && !has_habit_word(habit.of_nouns, noun)) continue;
        const std::string prefix = std::string(habit.of_nouns.empty() ? noun : "keys") + " ";
        std::istringstream verbs{std::string(habit.verbs)};
        for (std::string meant; verbs >> meant;) {
            if (const CommandRow* row = find_command(table, prefix + meant)) return row;
        }
    }
    return nullptr;
}

}}  // namespace keyledger::tools
