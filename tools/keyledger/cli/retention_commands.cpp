// `keyledger retention ...` and `keyledger archive ...` (declared in command_rows.hpp).

#include "tools/keyledger/cli/command_rows.hpp"

namespace keyledger { inline namespace tools {

namespace {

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
    {.command = Command::retention_show,
     .words = "retention show",
     .summary = "Show how long details are kept, and what was removed",
     .about = "",
     .example = "keyledger retention show\n",
     .settings = std::nullopt,
     .flags = {},
     .argument = "",
     .client = ClientUse::reads},
    {.command = Command::retention_set,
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
     .settings = std::nullopt,
     .flags = set_flags,
     .argument = "",
     .client = ClientUse::commands},
    {.command = Command::archive_confirm,
     .words = "archive confirm",
     .summary = "Record that an archive has events, so that details can be removed",
     .about = "Only needed after `retention set --archive required`. First copy an export to the "
              "archive,\nand verify the copy.\n",
     .example = "keyledger archive confirm --until 812032 --label s3-frankfurt\n",
     .settings = std::nullopt,
     .flags = confirm_flags,
     .argument = "",
     .client = ClientUse::commands},
};

}  // namespace

std::span<const CommandRow> retention_command_rows() {
    return rows;
}

}}  // namespace keyledger::tools
