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
    {"yes", "",
     "Don't ask; required to shorten retention, to replace or remove an identity provider, or to "
     "prune without a terminal"},
    {"reason", "TEXT", "Why; recorded with every change"},
    {"export", "", "Print the current configuration as YAML, without secrets"},
};

constexpr CommandRow rows[] = {
    {.run = via_api<apply_configuration>,
     .words = "apply",
     .summary = "Configure the ledger from a file, or export its configuration",
     .about =
         "The sections are workspaces, plans, edgeGroups, webhooks, retention and identity,\n"
         "with the API's field names. An omitted section stays as it is; an omitted field gets\n"
         "its default. The command validates the file and shows the differences before it\n"
         "writes. A concurrent change ends it with exit code 5.\n\n"
         "In a directory it reads the .yaml, .yml and .json files, but no hidden files or\n"
         "subdirectories. Files are UTF-8 or UTF-16, up to 16 MiB (128 MiB with YAML anchors\n"
         "expanded; top-level x- fields can hold anchors). Each object may appear once. Files\n"
         "have no variables, and tags such as !include are refused.\n\n"
         "Values are compared by meaning, so 60s equals 1m. Quote texts like 2026 or true. A\n"
         "blank value that would lift a limit or remove a credential is refused. A plan's\n"
         "timeZone must be known on this machine too. The workspace `system` takes only name\n"
         "and locale.\n\n"
         "A webhook takes urlFile, headersFile and basicAuthFile (USER:PASSWORD). Comparing\n"
         "them needs workspaces:write even with --dry-run, or a reader could test guesses.\n\n"
         "Meters are added before plans change and removed afterward, so a workspace can\n"
         "appear twice in the differences. `identity` is written last, because it may sign you\n"
         "out.\n\n"
         "--dry-run warns of changes that move money. It can't foresee a full disk, an\n"
         "unfinished upgrade, a wrong breakGlass key, a meter that is still in use, or named\n"
         "limits on a plan that keys or plain accounts have.\n",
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
