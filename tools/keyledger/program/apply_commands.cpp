// `keyledger apply`.

#include "tools/keyledger/apply/apply.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace apply_commands {

constexpr CommandFlag flags[] = {
    repeatable({"file", "FILE", "YAML or JSON file, or a directory of them; - is standard input"}),
    {"dry-run", "", "Only show the differences; exit code 8 if there are any"},
    {"prune", "", "Remove plans, named webhooks and edge groups that their sections lack"},
    {"secrets-to", "DIR", "Directory for new webhooks' secrets and edge groups' tokens"},
    {"yes", "", "Don't ask; required to keep less, or to prune without a terminal"},
    {"reason", "TEXT", "Why; recorded with every change"},
    {"export", "", "Print the current configuration as YAML, without secrets"},
};

constexpr CommandRow rows[] = {
    {.run = via_api<apply_configuration>,
     .words = "apply",
     .summary = "Configure the ledger from a file, or export its configuration",
     .about =
         "The sections are workspaces, plans, edgeGroups, webhooks, retention and identity, with\n"
         "the API's field names. An omitted section stays as it is; an omitted field gets its\n"
         "default. The command validates the file and shows the differences before it writes.\n"
         "A concurrent change ends it with exit code 5. A shorter retention rule needs --yes.\n"
         "In a directory it reads the .yaml, .yml and .json files, but no hidden files or\n"
         "subdirectories. Files are UTF-8 or UTF-16, up to 16 MiB (128 MiB with YAML\n"
         "anchors expanded; top-level x- fields can hold anchors). Each object may appear\n"
         "once. Tags such as !include are refused. Quote texts like 2026 or true. A plan's\n"
         "timeZone must be known on this machine too.\n",
     .example = "keyledger apply --export > keyledger.yaml\n"
                "keyledger apply -f keyledger.yaml --dry-run\n"
                "keyledger apply --file config --prune --secrets-to secrets --yes\n",
     .flags = flags,
     .client = ClientUse::reaches},
};

}  // namespace apply_commands

std::span<const CommandRow> apply_command_rows() {
    return apply_commands::rows;
}

}}  // namespace keyledger::tools
