// `keyledger retention ...` and `keyledger archive ...`.

#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace retention_commands {

constexpr CommandFlag set_flags[] = {
    {"details", "DURATION", "Keep the details of checks for this long, at least 1d; or forever"},
    {"reads", "DURATION",
     "Keep the records of who has read the history for this long, or forever [400d]"},
    {"archive", "optional|required", "Whether to keep details until an archive has them"},
    {"if-match", "REVISION", "Change the rule only if it is still at this revision"},
};
constexpr CommandFlag confirm_flags[] = {
    {"until", "SEQ", "The archive has all events before this one: `size` in its manifest.json",
     true},
    {"label", "TEXT", "Where the archive is, for the people who will look for it", true},
};

constexpr CommandRow rows[] = {
    {.run = via_api<show_retention_rule>,
     .words = "retention get",
     .summary = "Show how long details are kept, and what was removed",
     .example = "keyledger retention get\n",
     .client = ClientUse::reads},
    {.run = via_api<set_retention_rule>,
     .words = "retention set",
     .summary = "Set how long the details of checks are kept",
     .about =
         "By default they are kept forever. Totals and daily counts of each key always are, and "
         "so\n"
         "is every change of a key. Flags that you omit leave that part of the rule as it is.\n\n"
         "Details are removed about once a day, and not in the first hour after a change of the\n"
         "rule. What was removed can only be found in an archive.\n",
     .example = "keyledger retention set --details 90d --reason 'our privacy policy'\n"
                "keyledger retention set --archive required\n"
                "keyledger retention set --details forever --reason 'legal hold 2026-17'\n",
     .flags = set_flags,
     .client = ClientUse::commands},
    {.run = via_api<confirm_events_archived>,
     .words = "archive confirm",
     .summary = "Record that an archive has events, so that details can be removed",
     .about = "Only needed after `retention set --archive required`. First copy an export to the "
              "archive,\n"
              "and verify the copy.\n",
     .example = "keyledger archive confirm --until 812032 --label s3-frankfurt\n",
     .flags = confirm_flags,
     .client = ClientUse::commands},
};

}  // namespace retention_commands

std::span<const CommandRow> retention_command_rows() {
    return retention_commands::rows;
}

}}  // namespace keyledger::tools
