// The commands that ask a server about other things than keys.

#include "ledger/rules/workspace.hpp"
#include "tools/keyledger/cli/command_settings.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/doctor/doctor.hpp"
#include "tools/keyledger/doctor/health.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/store/bucket.hpp"

namespace keyledger { inline namespace tools {

namespace client_commands {

constexpr CommandFlag document = {
    "file", "FILE", "JSON document, or for `update` a JSON merge patch; - reads standard input"};
constexpr CommandFlag workspace = {"workspace", "SLUG", "Workspace to search"};
constexpr CommandFlag environment = {"environment", "NAME",
                                     "Environment that the key must belong to"};
constexpr CommandFlag scopes = {"scopes", "LIST", "Scopes that the request needs, comma-separated"};
constexpr CommandFlag resource = {"resource", "KIND/ID",
                                  "Resource that the request is for, such as agent/a1"};
constexpr CommandFlag address = {"ip", "ADDRESS", "Client address that the request comes from"};
constexpr CommandFlag web_origin = {
    "origin", "URL", "Web origin that the request comes from, such as https://shop.example.com"};

// `workspaces create` and `workspaces update` share these flags, and help lists them in this order.
constexpr CommandFlag field_flags[] = {
    repeatable({"resource-scopes", "KIND=LIST",
                "Limit the scopes of keys for such a resource; repeatable"}),
    {"max-key-lifetime", "DURATION", "Longest validity of new and changed keys, such as 90d"},
    {"suspend-unused-after", "DURATION", "Suspend keys that are unused for this long, such as 90d"},
    {"on-stale", "deny|serve", "Whether a node that is cut off denies checks or answers them"},
    {"stale-for", "DURATION",
     "With --on-stale serve: for how long at most, such as 15m, or unlimited"},
    {"require-customer", "true|false",
     "Whether every new key needs a customer [if it has an owner, and there are customers]"},
    {"derived-tokens", "DURATION", "Allow derived tokens that last up to this long, such as 1h"},
    repeatable({"token-from", "PLACE",
                "Where else gateways find tokens: header:NAME[:SCHEME] or query:NAME; repeatable"}),
    {"free", "LIST",
     "All environments whose checks cost nothing, comma-separated; '' makes none free"},
    repeatable({"meter", "NAME[=SCOPES]", "A meter, and the scopes that count on it; repeatable"}),
};
constexpr CommandFlag create_only_flags[] = {
    {"profile", "NAME", "Start from this built-in profile, such as hostreach"},
    {"name", "TEXT", "Display name"},
    {"prefix", "PREFIX", "Prefix of all its tokens"},
    repeatable({"environment", "NAME[:TAG]", "An environment, and its tag in tokens; repeatable"}),
    overridable({"scopes", "LIST", "Scopes that its keys can have, comma-separated"}),
};
constexpr auto create_flags = concatenated({document}, create_only_flags, field_flags);
constexpr CommandFlag get_flags[] = {
    {"counts", "", "Also count its keys by status, and those that expire soon or are unused"},
};
constexpr CommandFlag update_only_flags[] = {
    repeatable({"remove-meter", "NAME", "Remove a meter that no limit uses; repeatable"}),
    {"default-plan", "SLUG", "Make each new owner a customer on this plan"},
    repeatable({"portal-origin", "URL", "A site that may show the portal in a frame; repeatable"}),
    {"portal-max-grace", "DURATION", "How long a customer's old token may outlast its rotation"},
    {"portal-statements", "true|false",
     "Show customers their statements [with meters, named limits or overage]"},
    {"portal-color", "COLOR", "Main color of the portal, such as '#5b3df5'"},
    {"portal-font", "NAMES", "Fonts of the portal, such as 'Inter, sans-serif'"},
    {"portal-radius", "PIXELS", "Radius of the portal's corners, from 0px to 24px"},
    {"portal-logo", "FILE", "Logo of the portal: PNG, JPEG, WebP or SVG"},
    {"portal-dark-logo", "FILE", "Logo for the portal's dark scheme"},
    {"if-match", "REVISION", "Update only if the workspace is still at this revision"},
};
constexpr auto update_flags =
    concatenated({document, {"name", "TEXT", "Display name"}}, field_flags, update_only_flags);
constexpr bool has_help(const WorkspaceField& field) {
    return field.flag.empty() || std::ranges::count(create_flags, field.flag, &CommandFlag::name) ||
           std::ranges::count(update_flags, field.flag, &CommandFlag::name);
}
static_assert(std::ranges::all_of(workspace_table, has_help), "Add the flag to field_flags.");
constexpr CommandFlag verify_flags[] = {
    {"file", "FILE", "File to read the token from [standard input]"},
    workspace,
    environment,
    scopes,
    resource,
    address,
    web_origin,
    {"cost", "NUMBER", "Quota units to consume [1]"},
    meter_units_flag,
    {"durable", "", "Record an allowed check before answering; for denials, see above"},
};
constexpr CommandFlag accept_gap{
    "accept-gap", "SEQ", "Continue although retention has removed details before this event"};
constexpr CommandFlag forward_flags[] = {
    {"otlp", "URL", "The collector's OTLP/HTTP address, such as http://localhost:4318", true},
    {"state", "FILE", "File that records how far events were delivered", true},
    {"checks", "denied|all|none", "Which checks to send [denied]"},
    {"header-file", "FILE", "File with a line NAME: VALUE for each header to send"},
    {"personal", "", "Also send names, owners, addresses and other personal data"},
    {"from", "SEQ", "First event to send, if the state file doesn't exist yet [0]"},
    accept_gap,
};
constexpr std::string_view event_outputs[] = {"ocsf", "cloudevents"};
constexpr CommandFlag events_flags[] = {
    {"follow", "",
     "Keep printing new events until Ctrl-C or --until; reconnects without gaps or duplicates"},
    {"from", "SEQ", "First event to show"},
    {"type", "LIST", "Only these event types, such as KeyRevoked,KeySuspended"},
    {"order", "oldest|newest", "Sort order: which come first [oldest]"},
    {"key", "KEY", "Only events of this key"},
    workspace,
    {"actor", "KEY", "Only events caused by this admin key, person or workload"},
    {"address", "IP|CIDR", "Only requests, changes and checks from this address or range"},
    {"refused", "", "Only refused admin requests, and any other types in --type"},
    {"since", "TIME", "From this time on, such as -1h"},
    {"until", "TIME", "Before this time; a date includes the whole day"},
    {"checks", "denied|all|none", "Which checks to show [all]"},
    {"no-personal", "", "Leave out names, owners, addresses and other personal data"},
    {"state", "FILE", "With --follow: continue where the last run with this file stopped"},
    accept_gap,
};
constexpr CommandFlag access_flags[] = {
    {"workspace", "SLUG", "Workspace to search", true},
    {"scope", "SCOPE", "Scope to look up", true},
    resource,
    {"as-of", "SEQ|TIME", "As of this event or time, instead of now"},
    {"since", "TIME", "Access at any time from then on, such as 2026-12-22"},
    {"until", "TIME", "Access at any time before then; a date includes the whole day"},
    {"include-instants", "", "In a period, also access that began and ended in one millisecond"},
};
constexpr CommandFlag explain_flags[] = {
    {"at", "SEQ|TIME", "As of this event or time, instead of now; can be in the future"},
    {"secret", "NUMBER", "Version of the key's token to explain [newest]"},
    {"derived", "FILE", "Explain the derived token in this file; - is standard input"},
    {"cost", "NUMBER", "Quota units that the check would consume [1]"},
    {"meter", "LIST", "Units of meters, such as emails=3; a name alone counts 1"},
    scopes,
    resource,
    environment,
    workspace,
    address,
    web_origin,
};

constexpr CommandFlag doctor_flags[] = {
    {"backups", "URL", "Download and check the newest backup in s3://BUCKET/PREFIX"},
    {"identity", "FILE", "With --backups: secret key from age-keygen"},
    credentials_command_flag,
    text_output_flag,
};

constexpr CommandFlag health_flags[] = {
    {"url", "URL", "The server: http[s]://HOST[:PORT][/PREFIX] or unix:/PATH"},
};

constexpr CommandRow rows[] = {
    {.run = via_api<create_workspace>,
     .words = "workspaces create",
     .summary = "Create a workspace",
     .about =
         "A workspace is a product or a tenant, with its own prefix, environments and scopes.\n"
         "SLUG identifies it in paths and in --workspace. Without --file or --profile, it\n"
         "needs SLUG, --name, --prefix and --environment.\n",
     .example = "keyledger workspaces create --file workspace.json\n"
                "keyledger workspaces create acme --profile hostreach --name Acme --prefix ac\n"
                "keyledger workspaces create app --name App --prefix ap --environment live "
                "--require-customer true\n",
     .flags = create_flags,
     .argument = "[SLUG]",
     .client = ClientUse::commands},
    {.run = via_api<list_workspaces>,
     .words = "workspaces list",
     .summary = "List workspaces",
     .example = "keyledger workspaces list\n",
     .client = ClientUse::lists},
    {.run = via_api<get_workspace>,
     .words = "workspaces get",
     .summary = "Show a workspace",
     .example = "keyledger workspaces get acme -o json\n"
                "keyledger workspaces get acme --counts\n",
     .flags = get_flags,
     .argument = "WORKSPACE",
     .client = ClientUse::reads},
    {.run = via_api<update_workspace>,
     .words = "workspaces update",
     .summary = "Update a workspace",
     .about =
         "The file is a JSON merge patch (RFC 7396): fields that it leaves out stay as they are.\n"
         "--max-key-lifetime unlimited removes the maximum. Existing keys keep their expiry;\n"
         "`audit report over-lifetime` lists those that outlive the maximum.\n"
         "--suspend-unused-after '' stops warnings and suspensions, but resumes no key.\n",
     .example = "keyledger workspaces update acme --file patch.json --if-match 2\n"
                "keyledger workspaces update acme --max-key-lifetime 90d\n",
     .flags = update_flags,
     .argument = "WORKSPACE",
     .client = ClientUse::commands},
    {.run = via_api<verify_token>,
     .words = "verify",
     .summary = "Check a token, as your gateway or app would",
     .about =
         "Exit code 0 if the token is valid for the request, 4 if it is not. This is a real "
         "check:\n"
         "it counts toward usage, rate limit and quota. On the server's own machine you need no\n"
         "KEYLEDGER_TOKEN.\n"
         "With --durable, a denial is also recorded first, unless that takes over 1.5 s or\n"
         "the node is stale or short of disk space. Unknown tokens leave no record.\n",
     .example = "keyledger verify --workspace acme --environment live < token.txt\n"
                "keyledger verify --file token.txt --workspace acme --environment live --scopes "
                "leads:read\n",
     .flags = verify_flags,
     .client = ClientUse::reads,
     .reads_token = true},
    {.run = via_api<show_events>,
     .words = "events list",
     .summary = "List events",
     .about = "With --follow it shows new events as they happen, starting at --from or --since if "
              "given.\n"
              "With a new --state file it starts at the first event by default.\n"
              "For a SIEM, use -o ocsf, -o cloudevents, or `keyledger events forward`.\n",
     .example = "keyledger events list --since -1h\n"
                "keyledger events list --type KeyRevoked --workspace acme -o ndjson\n"
                "keyledger events list --order newest --limit 10\n"
                "keyledger events list --follow --from 120\n"
                "keyledger events list --follow -o ocsf --no-personal --checks denied --state "
                "events.state\n",
     .flags = events_flags,
     .client = ClientUse::lists,
     .more_outputs = event_outputs},
    {.run = via_api<forward_events>,
     .words = "events forward",
     .summary = "Send events to an OpenTelemetry collector",
     .about = "Runs until it is stopped, and needs the scope events:read. Each event arrives at\n"
              "least once, as a log record with an OCSF document as its body. Records that the\n"
              "collector rejects are reported, and left out.\n"
              "If the collector has a private CA, name its file in SSL_CERT_FILE.\n",
     .example = "keyledger events forward --otlp http://localhost:4318 --state siem.state\n",
     .flags = forward_flags,
     .client = ClientUse::reaches},
    {.run = via_api<list_access>,
     .words = "access",
     .summary = "List the keys that could use a scope, and since when",
     .example =
         "keyledger access --workspace acme --scope leads:read\n"
         "keyledger access --workspace acme --scope agents:run --resource agent/a1 --as-of -30d\n"
         "keyledger access --workspace acme --scope leads:read --since 2026-12-22 --until "
         "2026-12-22\n",
     .flags = access_flags,
     .client = ClientUse::lists},
    {.run = via_api<explain_key>,
     .words = "explain",
     .summary = "Explain why a key is allowed or denied",
     .about =
         "Evaluates a check, now or at another time, and shows the result of each rule with the\n"
         "event behind it. Does not count as a check. On a terminal, a denial shows only the rule\n"
         "that failed; -o table shows them all.\n",
     .example = "keyledger explain key_01J00000000000000000000000 --scopes leads:read\n"
                "keyledger explain key_01J00000000000000000000000 --at -2h --ip 192.0.2.7\n",
     .flags = explain_flags,
     .argument = "KEY",
     .client = ClientUse::reads},
    {.run = via_api<print_console_link>,
     .words = "console",
     .summary = "Print a link that signs you in to the web console",
     .about = "The link works once, within 10 minutes. The session may do what your key may.\n",
     .example = "keyledger console\n"
                "keyledger console --url https://keys.example.com --token-file admin.key\n",
     .client = ClientUse::reaches},
    {.run = with_settings<run_doctor>,
     .words = "doctor",
     .summary = "Diagnose problems and suggest fixes",
     .about =
         "Checks the data directory of --data (disk, free space, permissions, clock), the TLS\n"
         "certificate, and the server at --url or KEYLEDGER_URL. With a token it also checks the\n"
         "cluster and its edges (scope cluster:read), the webhooks (events:read), and the time\n"
         "zones of the newest keys' quotas (workspaces:read and keys:read). With a light edge's\n"
         "settings, it tries each upstream URL. It changes nothing: its one temporary file is\n"
         "deleted. Each line starts with ok, warn or fail; exit code 1 if any line says fail.\n\n"
         "It shows each workspace's onStale, and warns if\n"
         "  - backups are missing, or the newest is older than three times the job's --every\n"
         "    (27 hours without it)\n"
         "  - checkpoint_copy is unset, unwritable or in the data directory\n"
         "  - the signing key is in the data directory\n"
         "  - `serve --dev` created the ledger\n"
         "  - a workspace has plans, but neither requires customers nor has a default plan\n"
         "With --url, the facts about the server's files and backups come from its metrics.\n",
     .example = "keyledger doctor --data /var/lib/keyledger\n"
                "keyledger doctor --config /etc/keyledger.toml --url https://keys.example.com\n",
     .settings = SettingsUse::doctor,
     .flags = doctor_flags,
     .client = ClientUse::reaches},
    {.run = with_settings<run_health>,
     .words = "health",
     .summary = "Say whether a server is ready",
     .about = "For health checks of containers. Without --url or KEYLEDGER_URL it asks the server "
              "that runs\n"
              "here with the same settings, by its first `listen`. Exit code 0 if it is ready, "
              "else 7.\n",
     .example = "keyledger health\n"
                "keyledger health --config /etc/keyledger/keyledger.toml\n",
     .settings = SettingsUse::health,
     .flags = health_flags},
};

}  // namespace client_commands

std::span<const CommandRow> client_command_rows() {
    return client_commands::rows;
}

}}  // namespace keyledger::tools
