// `keyledger erase` and `keyledger erasures ...` (declared in command_rows.hpp).

#include "tools/keyledger/cli/command_rows.hpp"

namespace keyledger { inline namespace tools {

namespace {

constexpr CommandFlag erase_flags[] = {
    {"owner", "TEXT", "Owner whose personal data to erase, in all workspaces", true},
    {"revoke", "", "Also revoke the owner's keys"},
    {"keep", "", "Let the owner's keys work on, without an owner"},
    {"yes", "", "Skip the confirmation"},
    {"force", "", "Proceed even if no administrator key would remain"},
};
constexpr CommandFlag list_flags[] = {
    {"for-restore", "", "Print the list that `restore --erasures` reads"},
};

constexpr CommandRow rows[] = {
    {.command = Command::erase,
     .words = "erase",
     .summary = "Erase the personal data of a person",
     .about =
         "Erases owner, names, metadata, reasons and client addresses of all keys that the owner "
         "has\n"
         "or had. All events remain, and so do their proofs. Asks for confirmation on a "
         "terminal.\n\n"
         "If the owner has keys that still work, --revoke or --keep is required. Every node then\n"
         "deletes the data from its files; `erasures list` shows when all have finished. The data\n"
         "remains in old backups and in log files.\n",
     .example = "keyledger erase --owner ada@example.com --revoke --reason 'request 2026-118'\n",
     .settings = std::nullopt,
     .flags = erase_flags,
     .argument = "",
     .client = ClientUse::commands},
    {.command = Command::erasures_list,
     .words = "erasures list",
     .summary = "List erasures, and whether all nodes have deleted the data",
     .about = "",
     .example = "keyledger erasures list\n"
                "keyledger erasures list --for-restore > erasures.txt\n",
     .settings = std::nullopt,
     .flags = list_flags,
     .argument = "",
     .client = ClientUse::lists},
};

}  // namespace

std::span<const CommandRow> erasure_command_rows() {
    return rows;
}

}}  // namespace keyledger::tools
