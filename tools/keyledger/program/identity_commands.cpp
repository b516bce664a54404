// `keyledger login`, `logout`, `whoami`, `people`, `workloads` and `identity`.

#include "tools/keyledger/apply/apply.hpp"
#include "tools/keyledger/commands/identities.hpp"
#include "tools/keyledger/commands/login.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace identity_commands {

constexpr CommandFlag role = {"role", "NAME", "A role from `keyledger identity roles`"};
constexpr CommandFlag scopes = {"scopes", "LIST", "Scopes instead of a role, comma-separated"};
constexpr CommandFlag workspace = {"workspace", "SLUG", "Allow only this workspace [all]"};
constexpr CommandFlag expires = {"expires-at", "TIME", "When the access ends [never]"};
constexpr CommandFlag quiet = {"quiet", "", "Print only the ID"};

constexpr CommandFlag login_flags[] = {{"no-browser", "", "Only print the page's address"}};
constexpr CommandFlag invite_flags[] = {
    role, scopes, workspace, expires, {"name", "TEXT", "Name until the first sign-in [EMAIL]"},
    quiet};
constexpr CommandFlag workload_flags[] = {
    {"name", "TEXT", "Name that events show", true},
    {"issuer", "URL", "One of the identity document's issuers", true},
    repeatable(
        {"claim", "NAME=VALUE", "Required claim; can be repeated, and VALUE may end in *", true}),
    {"audience", "TEXT", "Required audience [the server's URL]"},
    role,
    scopes,
    workspace,
    expires,
    {"session-lifetime", "DURATION", "From 1m to 1h [15m]"},
    {"rate-limit", "N/WINDOW", "Limits exchanges, and each session's requests"},
    {"allowed-ips", "LIST", "Addresses or networks that may use it, comma-separated"},
    quiet,
};
constexpr CommandFlag set_flags[] = {
    {"if-match", "REVISION", "Fail unless the document has this revision"}};

constexpr CommandRow rows[] = {
    {.run = via_api<log_in>,
     .words = "login",
     .summary = "Sign in through the browser, and save the session",
     .about =
         "Opens a page of the console, and asks for the code that it shows. The browser may be on\n"
         "another machine. Standard input or --token-file can supply the code instead. Later\n"
         "commands for the same URL use the session, unless KEYLEDGER_TOKEN or\n"
         "KEYLEDGER_WORKLOAD is set.\n\n"
         "The code works once, within 10 minutes. Without a terminal, end it with Enter\n"
         "and Ctrl-D. The session is saved in $XDG_STATE_HOME/keyledger/sessions; a file\n"
         "that others can read is ignored.\n\n"
         "The session also ends when you sign out in that browser. It may make 200 requests in\n"
         "10 seconds, and commands wait at that limit.\n",
     .example = "keyledger login\n"
                "keyledger login --url https://keys.example.com --no-browser\n",
     .flags = login_flags,
     .client = ClientUse::reaches,
     .reads_token = true},
    {.run = via_api<log_out>,
     .words = "logout",
     .summary = "End the saved session",
     .about = "Deletes the session's file even if the server can't be reached. It never revokes\n"
              "the token in KEYLEDGER_TOKEN or --token-file.\n",
     .example = "keyledger logout\n",
     .client = ClientUse::reaches},
    {.run = via_api<show_own_identity>,
     .words = "whoami",
     .summary = "Show the person, workload or key that commands act as",
     .example = "keyledger whoami\n",
     .client = ClientUse::reads},
    {.run = via_api<run_people_list>,
     .words = "people list",
     .summary = "List people and invitations",
     .about = "To block a person, give their ID to `keyledger keys suspend` or `keys offboard`.\n",
     .example = "keyledger people list\n",
     .client = ClientUse::lists},
    {.run = via_api<run_people_invite>,
     .words = "people invite",
     .summary = "Give a role to an email address",
     .about = "No mail is sent. The first sign-in with this verified address gets the role.\n",
     .example = "keyledger people invite ada@example.com --role auditor\n",
     .flags = invite_flags,
     .argument = "EMAIL",
     .client = ClientUse::commands},
    {.run = via_api<run_workloads_list>,
     .words = "workloads list",
     .summary = "List workloads",
     .about = "Change one with `keyledger keys update --trust`, `keys suspend` or `keys revoke`.\n",
     .example = "keyledger workloads list\n",
     .client = ClientUse::lists},
    {.run = via_api<run_workloads_create>,
     .words = "workloads create",
     .summary = "Let a CI job or pod sign in with its platform's token",
     .about = "In the job, set KEYLEDGER_WORKLOAD to the new ID. Commands then get a token from\n"
              "GitHub Actions, or from the file that KEYLEDGER_IDENTITY_TOKEN_FILE names.\n"
              "KEYLEDGER_IDENTITY_AUDIENCE sets the audience to ask GitHub for; the default is\n"
              "the server's URL.\n",
     .example = "keyledger workloads create --name ci --role support --issuer https://ci.example "
                "--claim sub=app\n",
     .flags = workload_flags,
     .client = ClientUse::commands},
    {.run = via_api<run_identity_show>,
     .words = "identity get",
     .summary = "Show the configuration of single sign-on and workloads",
     .example = "keyledger identity get > identity.json\n",
     .client = ClientUse::reads},
    {.run = via_api<run_identity_set>,
     .words = "identity set",
     .summary = "Replace the configuration of single sign-on and workloads",
     .about = "FILE is JSON or YAML; - is standard input. It replaces the whole configuration, so\n"
              "whatever it leaves out is removed. If it has the `revision` that `identity get`\n"
              "prints, a change made since then gives exit code 5. Any change of `sso` signs all\n"
              "people out.\n",
     .example = "keyledger identity set identity.json\n",
     .flags = set_flags,
     .argument = "FILE",
     .client = ClientUse::commands},
    {.run = via_api<run_identity_test>,
     .words = "identity test",
     .summary = "Have the server call the identity providers",
     .about = "Checks discovery, signing keys and the client secret. Exit code 1 if one fails.\n",
     .example = "keyledger identity test\n",
     .client = ClientUse::reads},
    {.run = via_api<run_identity_roles>,
     .words = "identity roles",
     .summary = "List the roles and their scopes",
     .example = "keyledger identity roles\n",
     .client = ClientUse::reads,
     .more_outputs = csv_output},
};

}  // namespace identity_commands

std::span<const CommandRow> identity_command_rows() {
    return identity_commands::rows;
}

}}  // namespace keyledger::tools
