// `keyledger erase` and `keyledger erasures ...`.

#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace erasure_commands {

constexpr CommandFlag erase_flags[] = {
    only_once({"owner", "TEXT", "Owner whose personal data to erase, in all workspaces"}),
    repeatable({"mention", "TEXT",
                "Erase values that contain this name or IP address; repeatable, up to 10"}),
    only_once({"account", "ID", "Erase this account's owner, name, metadata and reasons"}),
    only_once({"webhook", "ID",
               "Erase this webhook's earlier URLs and headers; all, if it was removed (its "
               "WebhookSet events have the ID)"}),
    {"dry-run", "", "Only show what would be erased, and what would remain"},
    {"revoke", "", "Also revoke the keys that are erased"},
    {"keep", "", "Let these keys work on, without an owner"},
    {"yes", "", "Skip the confirmation"},
    {"force", "", "Proceed even if no administrator key would remain"},
};
constexpr CommandFlag list_flags[] = {
    {"for-restore", "", "Print the list that `restore --erasures` reads"},
};

constexpr CommandRow rows[] = {
    {.run = via_api<erase_person>,
     .words = "erase",
     .summary = "Erase the personal data of a person",
     .about =
         "Erases the owner, names, metadata, reasons and addresses of all keys that the owner has\n"
         "or had, of the owner's accounts, and other texts that name the owner. All\n"
         "events remain, and so do their proofs. Asks for confirmation on a terminal.\n\n"
         "Without --owner, --account also erases all keys in the account, if the account has an\n"
         "owner or if you give --revoke or --keep.\n\n"
         "The output lists what remains, and what to do about it. The exit code is 5 if a\n"
         "value remains that is likely to name the person. It is 3 if there is nothing to\n"
         "erase, and 0 for any dry run.\n\n"
         "If the owner has keys that still work, --revoke or --keep is required. Every node then\n"
         "deletes the data from its files; `erasures list` shows when all have finished. The data\n"
         "remains in old backups and in log files.\n",
     .example = "keyledger erase --owner ada@example.com --revoke --reason 'request 2026-118'\n",
     .flags = erase_flags,
     .client = ClientUse::commands},
    {.run = via_api<list_past_erasures>,
     .words = "erasures list",
     .summary = "List erasures, and whether all nodes have deleted the data",
     .example = "keyledger erasures list\n"
                "keyledger erasures list --for-restore > erasures.txt\n",
     .flags = list_flags,
     .client = ClientUse::lists},
};

}  // namespace erasure_commands

std::span<const CommandRow> erasure_command_rows() {
    return erasure_commands::rows;
}

}}  // namespace keyledger::tools
