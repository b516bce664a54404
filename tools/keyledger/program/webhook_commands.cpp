// `keyledger webhooks ...` and `keyledger leaks report`.

#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/leaks/leaks.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace webhook_commands {

constexpr CommandFlag to = {"to", "URL", "URL of the receiver"};
constexpr CommandFlag to_file = {
    "to-file", "FILE", "File with the receiver's URL, if it holds a secret; - is standard input"};
constexpr CommandFlag headers_file = {
    "headers-file", "FILE", "File with headers, one NAME: VALUE a line; - is standard input"};
constexpr CommandFlag basic_auth_file = {
    "basic-auth-file", "FILE", "File with USER:PASSWORD for the receiver; - is standard input"};
constexpr CommandFlag if_match = {"if-match", "REVISION",
                                  "Proceed only if the webhook is still at this revision"};
constexpr CommandFlag yes = {"yes", "", "Skip the confirmation; required without a terminal"};

constexpr CommandFlag create_flags[] = {
    {"name", "NAME", "A unique name, by which `keyledger apply` finds the webhook"},
    to,
    to_file,
    headers_file,
    basic_auth_file,
    {"workspace", "SLUG", "Send only the notices of this workspace [all]"},
    {"types", "LIST", "Send only these types of notices, comma-separated [all api_key.*]"},
    {"quiet", "", "Print only the signing secret"},
};
constexpr CommandFlag change_flags[] = {
    {"name", "NAME", "The new name; an empty one removes it"},
    to,
    to_file,
    headers_file,
    basic_auth_file,
    {"no-headers", "", "Remove the headers and Basic credentials"},
    {"types", "LIST", "The new list of types, comma-separated, or all for all api_key.*"},
    {"after", "SEQ|now", "Continue after this event: send notices again, or skip them"},
    if_match,
};
constexpr CommandFlag rotate_flags[] = {
    {"grace", "DURATION", "How long the old secret signs too, at most 30d [24h]"},
    {"quiet", "", "Print only the new secret"},
    if_match,
};
constexpr CommandFlag remove_flags[] = {yes, if_match};
constexpr CommandFlag report_flags[] = {
    {"source", "TEXT", "Who found the tokens, such as gitleaks; recorded in the events"},
    yes,
    {"force", "", "Proceed even if no administrator key would remain"},
};

constexpr CommandRow rows[] = {
    {.run = via_api<create_webhook>,
     .words = "webhooks create",
     .summary = "Create a webhook and show its signing secret, once",
     .about =
         "From now on the server posts notices about keys to the URL, signed as the Standard\n"
         "Webhooks specification describes. Needs --to or --to-file; --url is the keyledger\n"
         "server, as in every command. Only the URL's scheme, host and port are shown later.\n"
         "http:// and private addresses need the server's setting notices.allowed_networks.\n\n"
         "Types: api_key.created, api_key.updated, api_key.rotated, api_key.suspended,\n"
         "api_key.resumed, api_key.revoked, api_key.expiring, api_key.quota_reached,\n"
         "api_key.used_after_end, api_key.unused, review.overdue, identity.break_glass_used.\n\n"
         "Creating, changing, testing and removing webhooks needs the scopes workspaces:write and\n"
         "events:read.\n",
     .example = "keyledger webhooks create --to https://hooks.example.com/keyledger\n"
                "keyledger webhooks create --to-file url.txt --workspace acme --quiet > secret\n"
                "keyledger webhooks create --to-file - --types api_key.revoked,api_key.expiring\n",
     .flags = create_flags,
     .client = ClientUse::commands},
    {.run = via_api<list_webhooks>,
     .words = "webhooks list",
     .summary = "List webhooks, and how far behind they are",
     .about =
         "Needs the scope events:read. States:\n"
         "  ok              no notice is waiting for another attempt\n"
         "  retrying        some notices failed and were set aside; newer ones are sent\n"
         "  blocked         so many failed that newer ones wait\n"
         "  gone            the receiver answered 410; new notices try again, with a back-off\n"
         "  secret_missing  the leader lacks the log key that the secret is derived from\n",
     .example = "keyledger webhooks list\n",
     .client = ClientUse::reads,
     .more_outputs = csv_output},
    {.run = via_api<show_webhook>,
     .words = "webhooks get",
     .summary = "Show a webhook, and the notices that failed",
     .about = "Lists the notices that are set aside for another attempt, and the newest 100 that\n"
              "were given up. `webhooks update --after` sends them again.\n",
     .example = "keyledger webhooks get wh_01J00000000000000000000000\n",
     .argument = "WEBHOOK",
     .client = ClientUse::reads},
    {.run = via_api<change_webhook>,
     .words = "webhooks update",
     .summary = "Change a webhook, send notices again, or skip them",
     .about =
         "What you leave out stays as it is. Headers and Basic credentials are replaced together,\n"
         "and a new URL needs them again, or --no-headers.\n\n"
         "--after continues with the first notice after that event, and forgets those that were\n"
         "set aside. An earlier event sends notices again, with the same webhook-id; `now` skips\n"
         "all that are waiting.\n\n"
         "If the server's URL has a path prefix, give it in KEYLEDGER_URL, so that it can't be\n"
         "mistaken for the receiver's.\n",
     .example = "keyledger webhooks update wh_01J00000000000000000000000 --to-file url.txt\n"
                "keyledger webhooks update wh_01J00000000000000000000000 --types api_key.revoked\n"
                "keyledger webhooks update wh_01J00000000000000000000000 --after 48210\n"
                "keyledger webhooks update wh_01J00000000000000000000000 --after now\n",
     .flags = change_flags,
     .argument = "WEBHOOK",
     .client = ClientUse::commands},
    {.run = via_api<rotate_webhook>,
     .words = "webhooks rotate",
     .summary = "Replace a webhook's signing secret and show the new one, once",
     .about =
         "During the grace period each request is signed with the old secrets too, so the\n"
         "receiver may have any of them. Rotating again never extends an earlier grace period.\n",
     .example = "keyledger webhooks rotate wh_01J00000000000000000000000 --grace 7d\n",
     .flags = rotate_flags,
     .argument = "WEBHOOK",
     .client = ClientUse::commands},
    {.run = via_api<remove_webhook>,
     .words = "webhooks delete",
     .summary = "Remove a webhook",
     .about = "Asks for confirmation. Notices that are still waiting are not sent.\n",
     .example = "keyledger webhooks delete wh_01J00000000000000000000000 --reason replaced\n",
     .flags = remove_flags,
     .argument = "WEBHOOK",
     .client = ClientUse::commands},
    {.run = via_api<test_webhook>,
     .words = "webhooks test",
     .summary = "Send a signed ping to a webhook's receiver",
     .about = "Exit code 1 if it was not delivered, with the cause and what to do about it. If it\n"
              "was, notices that are set aside are retried at once. At most 10 tests a minute.\n",
     .example = "keyledger webhooks test wh_01J00000000000000000000000\n",
     .argument = "WEBHOOK",
     .client = ClientUse::reads},
    {.run = via_api<report_leaked_tokens>,
     .words = "leaks report",
     .summary = "Report leaked tokens, which revokes them",
     .about =
         "Finds tokens anywhere in FILE (- reads standard input): a list, a log, or the output of\n"
         "a secret scanner. A key's current token revokes the key; a token that rotation has\n"
         "replaced ends alone. The reason of a revocation names --source, the file and the line.\n"
         "Asks for confirmation.\n\n"
         "Needs only the scope keys:verify, because it sends the tokens themselves, along with\n"
         "every word that could be an imported token. `tokens revoke` prefers digests, and\n"
         "needs keys:write.\n\n"
         "Exit code 0 also if the file has no tokens; 1 if a token with a valid checksum matches\n"
         "no key, or if the file may hide tokens, such as masked ones (see `help tokens find`);\n"
         "5 if the last administrator key was kept.\n",
     .example = "keyledger leaks report build.log --source 'CI logs'\n"
                "keyledger leaks report - --source gitleaks --yes < findings.json\n",
     .flags = report_flags,
     .argument = "FILE|-",
     .client = ClientUse::reads},
};

}  // namespace webhook_commands

std::span<const CommandRow> webhook_command_rows() {
    return webhook_commands::rows;
}

}}  // namespace keyledger::tools
