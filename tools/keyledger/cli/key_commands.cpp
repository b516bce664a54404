// The commands about keys, for the table (declared in command_rows.hpp).

#include "tools/keyledger/cli/command_rows.hpp"

namespace keyledger { inline namespace tools {

namespace {

constexpr CommandFlag workspace = {"workspace", "SLUG", "Workspace of the keys", true};
constexpr CommandFlag if_match = {"if-match", "REVISION",
                                  "Proceed only if the key is still at this revision"};
constexpr CommandFlag name_flag = {"name", "TEXT", "Display name"};
constexpr CommandFlag owner_flag = {"owner", "TEXT", "Owner of the key, such as a user or team"};
constexpr CommandFlag metadata = {"metadata", "JSON", "JSON object with your own data"};
constexpr CommandFlag expires = {"expires-at", "TIME",
                                 "Expiry: a time, a date, or relative, such as 30d"};
constexpr CommandFlag rate_limit = {"rate-limit", "N/WINDOW",
                                    "Maximum checks per time window, such as 300/1m"};
constexpr CommandFlag quota = {
    "quota", "N[/WINDOW]",
    "Exact usage limit: 10000/month, 10000/30d or 10000/never; an update keeps an omitted window"};
constexpr CommandFlag time_zone = {
    "time-zone", "ZONE",
    "Time zone of a quota per day, week or month, such as Europe/Madrid [UTC]"};
constexpr CommandFlag account = {"account", "ID", "Account whose limits the key shares"};
constexpr CommandFlag allowed_origin = {
    "allowed-origin", "URL",
    "Web origin that may use the key, such as https://*.example.com; repeatable"};
constexpr CommandFlag allowed_ips = {"allowed-ips", "LIST",
                                     "Allowed client addresses and ranges, comma-separated"};
constexpr CommandFlag all_scopes = {
    "all", "", "Confirm full access: in some workspaces a key without scopes has all of them"};
constexpr CommandFlag document = {
    "file", "FILE", "JSON file with these fields, named as in the API; - reads standard input"};
constexpr CommandFlag force = {"force", "", "Proceed even if no administrator key would remain"};
constexpr CommandFlag quiet = {"quiet", "", "Print only the token"};

constexpr CommandFlag resource = {"resource", "KIND/ID",
                                  "Bind the key to this one resource, such as agent/a1"};
constexpr CommandFlag not_before = {"not-before", "TIME", "Time from which the key is valid"};

constexpr CommandFlag create_flags[] = {
    {"workspace", "SLUG", "Workspace of the new key; required without --like or --like-ids-file"},
    {"like", "KEY",
     "Copy the settings of this key, even if it is revoked; other flags override them"},
    {"like-ids-file", "FILE",
     "File with one key ID per line; create a new key for each; - reads standard input"},
    {"like-owner", "TEXT",
     "Create a new key for each key that this owner had at --as-of and that is revoked now"},
    {"as-of", "SEQ|TIME", "Use the settings that the keys had at this time"},
    name_flag,
    {"environment", "NAME", "Environment, such as live"},
    {"scopes", "LIST", "Scopes, comma-separated, such as leads:read,leads:write"},
    all_scopes,
    owner_flag,
    resource,
    metadata,
    expires,
    not_before,
    rate_limit,
    quota,
    time_zone,
    account,
    allowed_ips,
    allowed_origin,
    document,
    quiet,
};
constexpr CommandFlag list_flags[] = {
    workspace,
    {"status", "LIST",
     "Only these statuses, comma-separated: active, suspended, expired, revoked, pending"},
    {"environment", "NAME", "Only this environment"},
    {"owner", "TEXT", "Only this owner"},
    {"account", "ID", "Only keys of this account"},
    {"scope", "SCOPE", "Only keys that may use this scope"},
    {"unused-since", "TIME", "Only keys not used since this time, such as -90d"},
    {"expires-before", "TIME", "Only keys that expire by this time, such as +14d"},
    {"rotated-before", "TIME", "Only keys not rotated since this time, such as -365d"},
    {"search", "TEXT", "Only keys with this text in their name, owner, ID or hint"},
    {"as-of", "SEQ|TIME", "As of this event or time, instead of now"},
    {"order", "oldest|newest", "Sort order: which come first [oldest]"},
};
constexpr CommandFlag get_flags[] = {
    {"as-of", "SEQ|TIME", "As of this event or time, instead of now"}};
constexpr CommandFlag update_flags[] = {
    name_flag, owner_flag, resource,    metadata,       expires,  not_before, rate_limit, quota,
    time_zone, account,    allowed_ips, allowed_origin, document, if_match,   force};
constexpr CommandFlag scopes_flags[] = {
    {"scopes", "LIST", "The new list of scopes, replacing the old one; '' for none", true},
    all_scopes,
    if_match,
    force,
};
constexpr CommandFlag rotate_flags[] = {
    {"grace", "DURATION", "How long the old token stays valid [0s]"}, quiet, if_match};
constexpr CommandFlag retire_flags[] = {if_match};
constexpr CommandFlag revoke_flags[] = {
    {"owner", "TEXT", "Revoke all keys of this owner; needs --workspace"},
    {"workspace", "SLUG", "Workspace of the keys; revokes them in one request"},
    {"ids-file", "FILE",
     "File with one key ID per line; needs --workspace; - reads standard input"},
    {"yes", "", "Skip the confirmation; required without a terminal"},
    if_match,
    force,
};
constexpr CommandFlag suspend_flags[] = {if_match, force};
constexpr CommandFlag resume_flags[] = {if_match};
constexpr CommandFlag import_flags[] = {
    workspace,
    {"environment", "NAME", "Environment of keys for which the file has none"},
    {"scopes", "LIST", "Scopes of keys for which the file has none, comma-separated"},
    all_scopes,
    {"encoding", "NAME",
     "Encoding of a table that is not in Unicode, such as windows-1252 [detected]"},
    {"skip-existing", "", "Skip and count keys whose digest already exists"},
    {"resume", "", "Continue where the last import of this file stopped"},
    {"state", "FILE", "File that records the progress [FILE.import-state, or in ~/.local/state]"},
};
constexpr CommandFlag compare_flags[] = {
    {"with", "DIR|FILE", "Other copy of the ledger: a data directory, a backup, or exported events",
     true},
    {"workspace", "SLUG", "Only keys of this workspace"},
    {"revoke", "", "Revoke the keys that are revoked in the other copy"},
    {"reason", "TEXT", "With --revoke: reason, recorded in the events"},
    {"yes", "", "Skip the confirmation; required without a terminal"},
    {.name = "output",
     .value = "FORMAT",
     .help = "json, ndjson or table [table on a terminal; otherwise ndjson]",
     .letter = 'o'},
};
constexpr CommandFlag events_flags[] = {
    {"uses", "", "Include checks of the key"},
    {"order", "oldest|newest", "Sort order: which come first [oldest]"},
};
constexpr CommandFlag usage_flags[] = {
    {"since", "TIME", "From this time on, such as 2026-12-22 or -7d [-24h]"},
    {"until", "TIME", "Before this time; a date includes the whole day"},
    {"bucket", "1m|1h|1d", "Time span of each line [1h]"},
};
constexpr CommandFlag find_flags[] = {
    {"file", "FILE", "File with tokens or digests anywhere in its text [standard input]"},
};

constexpr CommandFlag tokens_flags[] = {
    {"file", "FILE",
     "File with tokens or digests (sha256:HEX) anywhere in its text [standard input]"},
    {"yes", "", "Skip the confirmation; required without a terminal"},
    force,
};

constexpr CommandRow rows[] = {
    {Command::keys_create, "keys create", "Create a key and show its token, once",
     "With --quiet it prints only the token, ready to be piped into a file or secret store.\n\n"
     "--like-ids-file and --like-owner print one line for each new key as soon as it exists, with\n"
     "the ID of the old key in `like`. Wrong IDs are reported, and the other keys are still "
     "created.\n"
     "If keys were revoked by mistake, set --as-of to the moment just before that. With\n"
     "--like-owner, the new key of a suspended key is suspended too, and a key that had already\n"
     "expired gets none.\n",
     "keyledger keys create --workspace acme --name first --environment live --scopes leads:read\n"
     "keyledger keys create --workspace acme --file key.json --quiet > token\n"
     "keyledger keys create --workspace acme --name ci --environment test --expires-at +30d\n"
     "keyledger keys create --like key_01J00000000000000000000000 --quiet > token\n"
     "keyledger keys create --workspace acme --like-owner globex --as-of 2026-12-22T09:59:00Z\n",
     std::nullopt, create_flags, "", ClientUse::commands},
    {Command::keys_list, "keys list", "List keys", "",
     "keyledger keys list --workspace acme --owner ada\n"
     "keyledger keys list --workspace acme --unused-since -90d -o ndjson\n"
     "keyledger keys list --workspace acme --status active,suspended --order newest --limit 20\n"
     "keyledger keys list --workspace acme --rotated-before -365d --as-of 2026-01-01T00:00:00Z\n",
     std::nullopt, list_flags, "", ClientUse::lists},
    {Command::keys_get, "keys get", "Show a key, now or at an earlier time", "",
     "keyledger keys get key_01J00000000000000000000000\n"
     "keyledger keys get key_01J00000000000000000000000 --as-of -7d\n",
     std::nullopt, get_flags, "KEY", ClientUse::reads},
    {Command::keys_update, "keys update", "Update a key",
     "Fields that you leave out stay as they are. An empty value clears a field: --owner ''.\n"
     "Metadata is merged: set a member to null to remove it. The first change of --resource or\n"
     "--not-before raises the ledger to format 3, which older versions can't open; so does the\n"
     "first use of an account, a calendar quota or --allowed-origin. The origins that you give\n"
     "replace the key's list. A new quota window or time zone doesn't refill the quota.\n",
     "keyledger keys update key_01J00000000000000000000000 --name second --rate-limit 600/1m\n"
     "keyledger keys update key_01J00000000000000000000000 --quota 500/day --time-zone Asia/Tokyo\n"
     "keyledger keys update key_01J00000000000000000000000 --account '' --allowed-origin ''\n"
     "keyledger keys update key_01J00000000000000000000000 --expires-at '' --if-match 3\n",
     std::nullopt, update_flags, "KEY", ClientUse::commands},
    {Command::keys_scopes, "keys scopes", "Replace the scopes of a key", "",
     "keyledger keys scopes key_01J00000000000000000000000 --scopes leads:read,leads:write\n",
     std::nullopt, scopes_flags, "KEY", ClientUse::commands},
    {Command::keys_rotate, "keys rotate", "Give a key a new token, shown once",
     "The old token stops working immediately, or after --grace. `keys retire` ends it earlier.\n",
     "keyledger keys rotate key_01J00000000000000000000000 --grace 24h\n"
     "keyledger keys rotate key_01J00000000000000000000000 --quiet > token\n",
     std::nullopt, rotate_flags, "KEY", ClientUse::commands},
    {Command::keys_retire, "keys retire", "End the old tokens of a rotated key now",
     "The current token stays valid. Use it once nobody needs the old token any more, or if the\n"
     "old token leaked. `keys get` shows when each secret was last used.\n",
     "keyledger keys retire key_01J00000000000000000000000\n", std::nullopt, retire_flags, "KEY",
     ClientUse::commands},
    {Command::keys_revoke, "keys revoke", "Revoke keys permanently",
     "Asks for confirmation. Shows when each key was last used, and how often in the last 24\n"
     "hours if the server provides it. With --workspace, up to 10,000 keys are revoked in one\n"
     "request; without it, one by one. Keys that are already revoked stay as they are. Unknown "
     "IDs\n"
     "are reported and skipped. Exit code 3 if there were any, or if --owner has no keys.\n",
     "keyledger keys revoke key_01J00000000000000000000000 --reason leaked\n"
     "keyledger keys revoke --workspace acme --owner ada --yes\n"
     "keyledger keys revoke --workspace acme --ids-file ids.txt --yes\n",
     std::nullopt, revoke_flags, "[KEY...]", ClientUse::commands},
    {Command::keys_suspend, "keys suspend", "Disable a key until it is resumed", "",
     "keyledger keys suspend key_01J00000000000000000000000 --reason 'not paid'\n", std::nullopt,
     suspend_flags, "KEY", ClientUse::commands},
    {Command::keys_resume, "keys resume", "Re-enable a suspended key", "",
     "keyledger keys resume key_01J00000000000000000000000\n", std::nullopt, resume_flags, "KEY",
     ClientUse::commands},
    {Command::keys_import, "keys import", "Import existing keys by their SHA-256 hashes",
     "Each line of FILE (- reads standard input) is one key, in the format of the API's import:\n"
     "  {\"digest\": \"sha256:HEX\", \"name\": \"...\", \"environment\": \"live\", \"scopes\": "
     "[]}\n"
     "FILE can also be a table from a database or spreadsheet, with column names in the first "
     "line,\n"
     "or a list of digests. Digests are SHA-256 in hexadecimal or Base64; tokens of Laravel "
     "Sanctum\n"
     "(id|secret) are hashed locally.\n\n"
     "Keys that a table marks as revoked, disabled, suspended or deleted, in a column such as\n"
     "status, revoked_at or enabled, are left out. The whole table is read before the first key "
     "is\n"
     "imported: an unknown status, or a date that stays ambiguous, such as 03/04/2027, stops the\n"
     "import. A date without a time means 00:00 UTC.\n\n"
     "The file can have any size: it is sent in batches of at most 10,000 keys and 8 MiB, each\n"
     "imported completely or not at all. If a line is invalid, the command names it and imports\n"
     "nothing of its batch. Progress is saved in the state file; --resume continues from there.\n"
     "Running the same import again within 24 hours creates no duplicates.\n\n"
     "If a digest already belongs to a key, in any workspace, the import stops with exit code 5.\n"
     "With --skip-existing such keys are counted and skipped; this is faster if your own key\n"
     "also has the scope keys:read.\n",
     "keyledger keys import old-keys.ndjson --workspace acme\n"
     "keyledger keys import old-keys.ndjson --workspace acme --resume\n"
     "keyledger keys import api_keys.csv --workspace acme --environment live --scopes leads:read\n"
     "keyledger keys import all-keys.ndjson --workspace acme --skip-existing\n",
     std::nullopt, import_flags, "FILE|-", ClientUse::commands},
    {Command::keys_compare, "keys compare",
     "Find keys that another copy of the ledger has revoked, but this one accepts",
     "A ledger that was restored, or recovered on one node, lacks all changes made later. This\n"
     "command lists the keys that the other copy has revoked, suspended, rotated, or limited to\n"
     "fewer scopes, a shorter validity, a lower rate limit or quota, other addresses or origins,\n"
     "or an account, if that is not so here. The other copy is an old data directory, which is\n"
     "only read, or the output of `audit export`. --revoke repeats the revocations, in batches;\n"
     "running it again is safe, and lists what is left.\n",
     "keyledger keys compare --with /mnt/old/keyledger\n"
     "keyledger keys compare --with history.ndjson --revoke --yes\n",
     std::nullopt, compare_flags, "", ClientUse::reaches},
    {Command::keys_events, "keys events", "Show the history of a key", "",
     "keyledger keys events key_01J00000000000000000000000\n", std::nullopt, events_flags, "KEY",
     ClientUse::lists},
    {Command::keys_usage, "keys usage", "Show how often a key was checked, and with what results",
     "", "keyledger keys usage key_01J00000000000000000000000 --since -7d --bucket 1d\n",
     std::nullopt, usage_flags, "KEY", ClientUse::reads},
    {Command::tokens_find, "tokens find", "Find the owners of leaked tokens",
     "Finds tokens anywhere in a file or standard input: in logs, shell histories, configuration,\n"
     "URLs. Never pass them as arguments. sha256: followed by 64 digits is a digest. The command\n"
     "changes nothing and does not count as a check. Exit code 1 if a token, or a line that is a\n"
     "single word, matches no key.\n",
     "keyledger tokens find --file leaked.txt\n", std::nullopt, find_flags, "", ClientUse::reads},
    {Command::tokens_revoke, "tokens revoke", "Revoke the keys of leaked tokens",
     "Finds tokens anywhere in a file or standard input, like `tokens find`. If rotation already\n"
     "replaced a token, only that token is revoked, and the key keeps its newer one. Shows the\n"
     "result for each token, by digest. Exit code 1 if a token, or a line that is a single word,\n"
     "matches no key, 5 if the last administrator key was kept.\n",
     "keyledger tokens revoke --file leaked.txt --reason 'found on a forum'\n"
     "keyledger tokens revoke --yes < leaked.txt\n",
     std::nullopt, tokens_flags, "", ClientUse::commands},
};

}  // namespace

std::span<const CommandRow> key_command_rows() {
    return rows;
}

}}  // namespace keyledger::tools
