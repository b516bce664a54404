// The commands about keys, for the table.

#include "ledger/rules/key_fields.hpp"
#include "tools/keyledger/commands/commands.hpp"
#include "tools/keyledger/commands/offboard.hpp"
#include "tools/keyledger/compare/keys_compare.hpp"
#include "tools/keyledger/import/keys_import.hpp"
#include "tools/keyledger/leaks/leaks.hpp"
#include "tools/keyledger/program/commands_table.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

namespace key_commands {

constexpr CommandFlag workspace = {"workspace", "SLUG", "Workspace of the keys", true};
constexpr CommandFlag if_match = {"if-match", "REVISION",
                                  "Proceed only if the key is still at this revision"};
constexpr CommandFlag all_scopes = {
    "all", "", "Confirm full access: in some workspaces a key without scopes has all of them"};
constexpr CommandFlag force = {"force", "", "Proceed even if no administrator key would remain"};
constexpr CommandFlag quiet = {"quiet", "", "Print only the token"};
constexpr CommandFlag ids_file = repeatable(
    {"ids-file", "FILE",
     "File with one key ID per line; repeatable; needs --workspace; - reads standard input"});
constexpr CommandFlag workspace_of_many = {"workspace", "SLUG",
                                           "Workspace of the keys, to change several at once"};

constexpr CommandFlag field_flag(Setting setting, std::string_view value, std::string_view help) {
    return {field_facts[static_cast<std::size_t>(setting)].flag, value, help};
}

constexpr CommandFlag name_flag = field_flag(Setting::name, "TEXT", "Display name");
// `keys create` and `keys update` share these flags, and their help lists them in this order.
constexpr CommandFlag field_flags[] = {
    field_flag(Setting::owner, "TEXT", "Owner of the key, such as a user or team"),
    field_flag(Setting::resource, "KIND/ID", "Bind the key to this one resource, such as agent/a1"),
    field_flag(Setting::metadata, "JSON", "JSON object with your own data"),
    field_flag(Setting::expires_at, "TIME", "Expiry: a time, a date, or relative, such as 30d"),
    field_flag(Setting::not_before, "TIME", "Time from which the key is valid"),
    field_flag(Setting::rate_limit, "N/WINDOW", "Maximum checks per time window, such as 300/1m"),
    field_flag(Setting::quota, "N[/WINDOW]",
               "Usage limit: 10000/month, 10000/30d or 10000/never; an update keeps an "
               "omitted window"),
    time_zone_flag,
    anchor_flag,
    overdraft_flag,
    quota_lease_flag,
    field_flag(Setting::plan, "SLUG", "Plan whose limits apply where the key has none of its own"),
    field_flag(Setting::billing_anchor, "DATE",
               "A day on which the plan's calendar quota resets, such as 2026-03-17"),
    field_flag(Setting::account, "ID", "Account whose limits the key shares"),
    field_flag(Setting::allowed_ranges, "LIST",
               "Allowed client addresses and ranges, comma-separated"),
    repeatable(
        field_flag(Setting::allowed_origins, "URL",
                   "Web origin that may use the key, such as https://*.example.com; repeatable")),
};

constexpr CommandFlag new_key_flags[] = {
    {"workspace", "SLUG", "Workspace of the new key; required without --like or --like-ids-file"},
    {"like", "KEY",
     "Copy the settings of this key, even if it is revoked; other flags override them"},
    only_once({"like-ids-file", "FILE",
               "Create a new key for each key ID in this file, one per line; - reads standard "
               "input. Prints each key as soon as it exists, with the old ID in `like`, and "
               "reports wrong IDs without stopping"}),
    only_once(
        {"like-owner", "TEXT",
         "Create a new key for each key that this owner had at --as-of and that is revoked now, "
         "printed as with --like-ids-file. A suspended key's copy is suspended too. A key that had "
         "already expired or has been replaced gets none, so you can repeat it"}),
    {"as-of", "SEQ|TIME",
     "Use the settings that the keys had at this time, such as just before a mistaken revocation"},
    name_flag,
    {"environment", "NAME", "Environment, such as live"},
    {"scopes", "LIST", "Scopes, comma-separated, such as leads:read,leads:write"},
    all_scopes,
};
constexpr auto create_flags =
    concatenated(new_key_flags, field_flags, {fields_file_flag, quiet, no_wait_flag});
constexpr CommandFlag list_flags[] = {
    workspace,
    {"status", "LIST",
     "Only these statuses, comma-separated: active, suspended, expired, revoked, pending"},
    {"environment", "NAME", "Only this environment"},
    {"owner", "TEXT", "Only this owner"},
    {"account", "ID", "Only keys of this account"},
    {"plan", "SLUG", "Only keys with this plan"},
    {"ids", "LIST", "Only these keys: up to 100 IDs, comma-separated"},
    {"scope", "SCOPE", "Only keys that may use this scope"},
    {"unused-since", "TIME", "Only keys not used since this time, such as -90d"},
    {"expires-before", "TIME", "Only keys that expire by this time, such as +14d"},
    {"rotated-before", "TIME", "Only keys not rotated since this time, such as -365d"},
    {"old-hash", "", "Only imported keys that still have another system's hash"},
    {"search", "TEXT", "Only keys with this text in their name, owner, ID or hint"},
    {"used-since", "TIME", "Only keys used since this time, such as -7d"},
    {"never-expires", "", "Only keys without an expiry"},
    {"full-access", "", "Only keys that may use every scope"},
    {"quota-used", "PERCENT", "Only keys that have used at least this much of their quota"},
    {"refused", "", "Only keys that are being denied"},
    {"revoked-tried", "", "Only revoked keys that were tried in the last 24 hours"},
    {"old-secret-in-use", "", "Only keys whose replaced token is still in use"},
    as_of_flag,
    {"order", "ORDER", "oldest, newest, name, lastUsed, expires or quota; -name descends [oldest]"},
    {"health", "", "Also show the health of each key"},
    {"counts", "", "Show only how many keys match, and how many need attention"},
};
constexpr CommandFlag get_flags[] = {as_of_flag};
constexpr CommandFlag trust_flag =
    field_flag(Setting::trust, "JSON", "For a workload: changes to the tokens that it accepts");
constexpr auto update_flags =
    concatenated({name_flag}, field_flags,
                 {trust_flag, fields_file_flag, workspace_of_many, ids_file, if_match, force});

constexpr bool has_one_flag(const FieldFacts& field) {
    if (field.is_managed) return field.flag.empty();
    return !field.flag.empty() &&
           std::ranges::count(update_flags, field.flag, &CommandFlag::name) == 1;
}
static_assert(std::ranges::all_of(field_facts, has_one_flag),
              "Each field of a key needs a row in field_flags.");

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
    only_once({"owner", "TEXT", "Revoke all keys of this owner; needs --workspace"}),
    {"workspace", "SLUG", "Workspace of the keys; revokes them in one request"},
    ids_file,
    {"yes", "", "Skip the confirmation; required without a terminal"},
    if_match,
    force,
};
constexpr CommandFlag suspend_flags[] = {workspace_of_many, ids_file, if_match, force};
constexpr CommandFlag offboard_flags[] = {
    {"dry-run", "", "Only list what would happen"},
    {"customer-keys", "CHOICE", "keep, suspend or revoke; required without --dry-run"},
    {"end-widened", "", "Also end the administrators that they widened or resumed"},
    {"end-rules", "",
     "Also remove the sign-on rules that they wrote; signs all people out. If a rule stays as "
     "would_widen, all else ends, and the exit code is 5"},
    {"keep", "LIST", "IDs to leave alone, comma-separated"},
    {"since", "TIME", "Ignore what the administrator did before this time"},
    {"suspend", "", "Suspend the administrator instead of revoking them"},
    {"yes", "", "Skip the confirmation; required without a terminal"},
    force,
};
constexpr CommandFlag resume_flags[] = {workspace_of_many, ids_file, if_match, no_wait_flag};
constexpr CommandFlag import_flags[] = {
    workspace,
    {"environment", "NAME", "Environment of keys for which the file has none"},
    overridable({"scopes", "LIST", "Scopes of keys for which the file has none, comma-separated"}),
    all_scopes,
    {"encoding", "NAME",
     "Encoding of a file without a byte-order mark, such as windows-1252 [UTF-8]"},
    repeatable({"column", "FIELD=NAME", "Read the column NAME as this field; repeatable"}),
    repeatable({"ignore-column", "NAME", "Import the keys without this column; repeatable"}),
    {"dry-run", "", "Show what each column becomes, and import nothing"},
    {"customers", "", "Make each owner a customer, with the file's plan and billingAnchor"},
    {"tokens", "", "The file has tokens in the clear; only their digests are sent"},
    {"hash", "NAME", "Algorithm of plain hashes: sha256, sha512, sha512-unhex or hmac-sha256"},
    {"hash-skips-prefix", "", "Only the part of each token after its prefix was hashed"},
    {"units-per-dollar", "N", "Units of a quota for each dollar of a budget [100]"},
    {"exported-at", "TIME", "Time of the export, from which a ttl counts [the file's time]"},
    {"skip-existing", "", "Skip and count keys whose digest already exists"},
    {"batch-size", "N", "Keys in each request; use 500 while the server answers checks [10000]"},
    {"resume", "", "Continue where the last import of this file stopped"},
    {"state", "FILE", "File that records the progress [FILE.import-state, or in ~/.local/state]"},
    no_wait_flag,
};
constexpr CommandFlag compare_flags[] = {
    only_once({"with", "DIR|FILE",
               "Other copy: a data directory, a backup, exported events, or an edge's feed", true}),
    {"upstream-key", "KEY", "Verifier key that signed the other copy [the server's]"},
    {"workspace", "SLUG", "Only changes in this workspace"},
    {"revoke", "", "Repeat the other copy's revocations and other restrictions"},
    {"bring-back", "", "With --revoke: make the keys and tokens work that only it has"},
    {"bill", "",
     "Record the lost credits, usage and refunds, but not the number of checks; safe to repeat. "
     "Needs cluster:read to see that an idle edge has nothing left to report"},
    {"edges-gone", "", "With --bill: don't wait for the reports of absent light edges"},
    {"reason", "TEXT", "With --revoke or --bill: reason, recorded in the events"},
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
constexpr CommandFlag checks_flags[] = {denied_checks_flag, checks_since_flag, checks_limit_flag};
constexpr CommandFlag usage_flags[] = {
    {"since", "TIME", "From this time on, such as 2026-12-22 or -7d [-24h]"},
    {"until", "TIME", "Before this time; a date includes the whole day"},
    {"bucket", "1m|1h|1d", "Time span of each line [1h]"},
};
constexpr CommandFlag find_flags[] = {
    only_once(
        {"file", "FILE", "File with tokens or digests anywhere in its text [standard input]"}),
    {"quiet", "", "Print only the ID of each key, once"},
};

constexpr CommandFlag tokens_flags[] = {
    only_once({"file", "FILE",
               "File with tokens or digests (sha256:HEX) anywhere in its text [standard input]"}),
    {"yes", "", "Skip the confirmation; required without a terminal"},
    force,
};

constexpr CommandRow rows[] = {
    {.run = via_api<create_key>,
     .words = "keys create",
     .summary = "Create a key and show its token, once",
     .about =
         "With --quiet it prints only the token, ready to be piped into a file or secret store.\n",
     .example =
         "keyledger keys create --workspace acme --name first --environment live --scopes "
         "leads:read\n"
         "keyledger keys create --workspace acme --file key.json --quiet > token\n"
         "keyledger keys create --workspace acme --name ci --environment test --expires-at +30d\n"
         "keyledger keys create --like key_01J00000000000000000000000 --quiet > token\n"
         "keyledger keys create --workspace acme --like-owner globex --as-of "
         "2026-12-22T09:59:00Z\n",
     .flags = create_flags,
     .client = ClientUse::commands,
     .uses_default_workspace = true},
    {.run = via_api<list_keys>,
     .words = "keys list",
     .summary = "List keys",
     .example = "keyledger keys list --workspace acme --owner ada\n"
                "keyledger keys list --workspace acme --unused-since -90d -o ndjson\n"
                "keyledger keys list --workspace acme --status active,suspended --order newest "
                "--limit 20\n"
                "keyledger keys list --workspace acme --rotated-before -365d --as-of "
                "2026-01-01T00:00:00Z\n",
     .flags = list_flags,
     .client = ClientUse::lists,
     .uses_default_workspace = true},
    {.run = via_api<get_key>,
     .words = "keys get",
     .summary = "Show a key, now or at an earlier time",
     .example = "keyledger keys get key_01J00000000000000000000000\n"
                "keyledger keys get key_01J00000000000000000000000 --as-of -7d\n",
     .flags = get_flags,
     .argument = "KEY",
     .client = ClientUse::reads},
    {.run = via_api<update_key>,
     .words = "keys update",
     .summary = "Update a key",
     .about =
         "Fields that you leave out stay as they are. To remove one, write `unlimited` for a "
         "limit,\n"
         "`never` for the expiry, `any` for an allow list, `none` for --not-before, `-` for an\n"
         "owner, plan, account or resource, and '' for the others.\n"
         "--metadata and --trust are merged: set a member or claim to null to remove it.\n"
         "The origins that you give with --allowed-origin replace the key's list.\n"
         "A new quota window or time zone doesn't refill the quota.\n"
         "For several keys at once, only --expires-at can be changed.\n"
         "To change the scopes, use `keyledger keys scopes`.\n",
     .example =
         "keyledger keys update key_01J00000000000000000000000 --name second --rate-limit 600/1m\n"
         "keyledger keys update key_01J00000000000000000000000 --quota 500/day --time-zone "
         "Asia/Tokyo\n"
         "keyledger keys update key_01J00000000000000000000000 --account - --allowed-origin any\n"
         "keyledger keys update key_01J00000000000000000000000 --expires-at never --if-match 3\n",
     .flags = update_flags,
     .argument = "[KEY...]",
     .client = ClientUse::commands},
    {.run = via_api<set_key_scopes>,
     .words = "keys scopes",
     .summary = "Replace the scopes of a key",
     .example =
         "keyledger keys scopes key_01J00000000000000000000000 --scopes leads:read,leads:write\n",
     .flags = scopes_flags,
     .argument = "KEY",
     .client = ClientUse::commands},
    {.run = via_api<rotate_key>,
     .words = "keys rotate",
     .summary = "Give a key a new token, shown once",
     .about = "The old token stops working immediately, or after --grace. `keys retire` ends it "
              "earlier.\n\n"
              "Only the token changes. If the key or its customer is expired, suspended or not\n"
              "valid yet, the new token is denied too, and a warning names the cause.\n",
     .example = "keyledger keys rotate key_01J00000000000000000000000 --grace 24h\n"
                "keyledger keys rotate key_01J00000000000000000000000 --quiet > token\n",
     .flags = rotate_flags,
     .argument = "KEY",
     .client = ClientUse::commands},
    {.run = via_api<retire_secrets>,
     .words = "keys retire",
     .summary = "End the old tokens of a rotated key now",
     .about = "The current token stays valid. Use it once nobody needs the old token any more, or "
              "if the\n"
              "old token leaked. `keys get` shows when each token was last used.\n",
     .example = "keyledger keys retire key_01J00000000000000000000000\n",
     .flags = retire_flags,
     .argument = "KEY",
     .client = ClientUse::commands},
    {.run = via_api<revoke_keys>,
     .words = "keys revoke",
     .summary = "Revoke keys permanently",
     .about =
         "Asks for confirmation. Shows when each key was last used, and how often in the last 24\n"
         "hours if the server provides it. With --workspace, up to 10,000 keys are revoked in one\n"
         "request; without it, one by one. Keys that are already revoked stay as they are. Unknown "
         "IDs\n"
         "are reported and skipped. Exit code 3 if there were any, or if --owner has no keys.\n",
     .example = "keyledger keys revoke key_01J00000000000000000000000 --reason leaked\n"
                "keyledger keys revoke --workspace acme --owner ada --yes\n"
                "keyledger keys revoke --workspace acme --ids-file ids.txt --yes\n",
     .flags = revoke_flags,
     .argument = "[KEY...]",
     .client = ClientUse::commands},
    {.run = via_api<suspend_key>,
     .words = "keys suspend",
     .summary = "Disable keys until they are resumed",
     .about = "Several keys need --workspace. Each 1,000 are changed together or not at all.\n",
     .example = "keyledger keys suspend key_01J00000000000000000000000 --reason 'not paid'\n",
     .flags = suspend_flags,
     .argument = "[KEY...]",
     .client = ClientUse::commands},
    {.run = via_api<run_keys_offboard>,
     .words = "keys offboard",
     .summary = "End a person, workload or admin key, and all access that came from it",
     .about = "Follows admin keys, invitations and workloads to any depth, and also ends the edge\n"
              "groups' tokens and the webhooks that they set up. It is safe to repeat.\n",
     .example = "keyledger keys offboard key_01J00000000000000000000000 --dry-run\n"
                "keyledger keys offboard key_01J00000000000000000000000 --customer-keys keep\n",
     .flags = offboard_flags,
     .argument = "KEY",
     .client = ClientUse::commands},
    {.run = via_api<resume_key>,
     .words = "keys resume",
     .summary = "Re-enable suspended keys",
     .example = "keyledger keys resume key_01J00000000000000000000000\n",
     .flags = resume_flags,
     .argument = "[KEY...]",
     .client = ClientUse::commands},
    {.run = via_api<import_keys>,
     .words = "keys import",
     .summary = "Import existing keys from another system",
     .about =
         "Each line of FILE (- reads standard input) is one key, in the format of the API's "
         "import:\n"
         "  {\"digest\": \"sha256:HEX\", \"name\": \"...\", \"environment\": \"live\", \"scopes\": "
         "[]}\n"
         "FILE can also be a table with column names in the first line, other JSON, or a list of\n"
         "digests. The exports of Unkey, better-auth, LiteLLM, Kong, Laravel Sanctum,\n"
         "djangorestframework-api-key and django-rest-knox are recognized. Hashes can be SHA-256,\n"
         "SHA-512, HMAC-SHA-256, bcrypt, PBKDF2, scrypt or Argon2.\n"
         "Kong's declarative kong.yml is read too. A consumer's ACL groups become the column\n"
         "acls, and the names of its and its consumer groups' plugins the column plugins.\n"
         "\n"
         "A value in a column that isn't understood, and could end or restrict a key, stops the\n"
         "import. Start with --dry-run, then map it with --column. --ignore-column lifts whatever\n"
         "a column restricts, so use it only for one that the old system never checked. FIELD is:\n"
         "  a field of a key as the API names it, such as owner, scopes, expiresAt or allowedIps\n"
         "  digest, token, prefix, revoked, enabled, status, ttl, ownerType, metadata.MEMBER\n"
         "  rateLimit[/WINDOW], rateLimit.window, quota[/WINDOW], quota.window, remaining, used\n"
         "  budget[/WINDOW], spend, scopes/RESOURCE, createdAt, lastUsedAt, hint\n"
         "  with --customers: customer.name, .metadata, .expiresAt, .rateLimit, .quota, "
         ".remaining\n"
         "\n"
         "Keys that a table marks as revoked, disabled, suspended or deleted, in a column such as\n"
         "status, revoked_at or enabled, are left out. The whole table is read before the first "
         "key is\n"
         "imported: an unknown status, or a date that stays ambiguous, such as 03/04/2027, stops "
         "the\n"
         "import. A date without a time means 00:00 UTC.\n\n"
         "The file can have any size: it is sent in batches of at most 10,000 keys and 8 MiB, "
         "each\n"
         "imported completely or not at all. If a line is invalid, the command names it and "
         "imports\n"
         "nothing of its batch. Progress is saved in the state file; --resume continues from "
         "there.\n"
         "Running the same import again within 24 hours creates no duplicates.\n\n"
         "If a digest already belongs to a key, in any workspace, the import stops with exit code "
         "5.\n"
         "With --skip-existing such keys are counted and skipped; this is faster if your own key\n"
         "also has the scope keys:read.\n",
     .example = "keyledger keys import old-keys.ndjson --workspace acme\n"
                "keyledger keys import old-keys.ndjson --workspace acme --resume\n"
                "keyledger keys import api_keys.csv --workspace acme --environment live --scopes "
                "leads:read\n"
                "keyledger keys import all-keys.ndjson --workspace acme --skip-existing\n",
     .flags = import_flags,
     .argument = "FILE|-",
     .client = ClientUse::commands},
    {.run = via_api<compare_keys>,
     .words = "keys compare",
     .summary = "List what only another copy of the ledger has, and repeat its restrictions",
     .about = "A ledger that was restored, or recovered on one node, lacks all later changes.\n"
              "This command lists them, from an old data directory, which is only read, or from\n"
              "the output of `audit export`. --revoke repeats those that restricted access:\n"
              "revocations, suspensions, ended tokens, narrower scopes and lower limits. It\n"
              "never widens access, and running it again changes nothing. It exits with 5 if\n"
              "a restriction is left for you to repeat.\n"
              "--bring-back then adds the lost tokens, from a directory or an edge's feed whose\n"
              "signature it has verified. A key that was created since gets a new ID.\n"
              "In JSON, `missing` names the restrictions that this ledger lacks, `manual` those\n"
              "left to you, and `lost` other changes; `there` has the other copy's values.\n"
              "It exits with 1 if an event isn't understood.\n",
     .example = "keyledger keys compare --with /mnt/old/keyledger\n"
                "keyledger keys compare --with history.ndjson --revoke --bill --yes\n",
     .flags = compare_flags,
     .client = ClientUse::reaches},
    {.run = via_api<list_key_events>,
     .words = "keys events",
     .summary = "Show the history of a key",
     .example = "keyledger keys events key_01J00000000000000000000000\n",
     .flags = events_flags,
     .argument = "KEY",
     .client = ClientUse::lists},
    {.run = via_api<list_key_checks>,
     .words = "keys checks",
     .summary = "List the recent checks of a key",
     .about = "Shows the newest first, with charges and refunds. Identical checks that were\n"
              "recorded together share a line, whose cost is their sum. JSON and CSV have more\n"
              "fields than the table. With the ID of an account, it lists the checks of its keys.\n"
              "It warns if checks may be missing, or were removed by the retention rule. Without\n"
              "--since, --denied stops early in a long history, and says how far it has searched.\n"
              "Needs the scopes events:read and keys:read.\n",
     .example = "keyledger keys checks key_01J00000000000000000000000\n"
                "keyledger keys checks key_01J00000000000000000000000 --denied --since -1h\n",
     .flags = checks_flags,
     .argument = "KEY",
     .client = ClientUse::reads,
     .more_outputs = csv_output},
    {.run = via_api<show_key_usage>,
     .words = "keys usage",
     .summary = "Show how often a key was checked, and with what results",
     .example = "keyledger keys usage key_01J00000000000000000000000 --since -7d --bucket 1d\n",
     .flags = usage_flags,
     .argument = "KEY",
     .client = ClientUse::reads,
     .more_outputs = csv_output},
    {.run = via_api<find_tokens>,
     .words = "tokens find",
     .summary = "Find the owners of leaked tokens",
     .about =
         "Finds tokens anywhere in a file or standard input: in logs, shell histories,\n"
         "configuration, URLs. Never pass them as arguments. sha256: followed by 64 digits is\n"
         "a digest. The command changes nothing and does not count as a check.\n\n"
         "It sends the server only digests, so that the tokens spread no further, except to\n"
         "find an imported key with another kind of hash.\n\n"
         "Exit code 1 if a token, or a line that is a single word, matches no key. It is also\n"
         "1 if the file may hide tokens: it has masked findings, is cut off, compressed or not\n"
         "text, reports errors of the scanner, or has no token and an unknown layout. To\n"
         "search a file such as package.json as plain text, pipe it through `grep -H ''`.\n\n"
         "The command lists the keys that might match a masked token. If only a few characters\n"
         "are visible, that needs keys:read, so that a scanner's key can't list all keys.\n",
     .example = "keyledger tokens find --file leaked.txt\n"
                "keyledger tokens find --quiet < token.txt\n",
     .flags = find_flags,
     .client = ClientUse::reads,
     .reads_token = true,
     .more_outputs = csv_output},
    {.run = via_api<revoke_tokens>,
     .words = "tokens revoke",
     .summary = "Revoke the keys of leaked tokens",
     .about = "Finds tokens anywhere in a file or standard input, like `tokens find`. If rotation\n"
              "already replaced a token, only that token is revoked, and the key keeps its newer\n"
              "one. Shows the result for each token, by digest.\n\n"
              "It normally sends only digests. It sends the token of an imported key with another\n"
              "kind of hash, and that of an administrator key with scopes that you lack, because\n"
              "only the token proves the leak.\n\n"
              "Exit code 1 if a token, or a line that is a single word, matches no key, or if the\n"
              "file may hide tokens, such as masked ones (see `help tokens find`); 5 if the last\n"
              "administrator key was kept.\n",
     .example = "keyledger tokens revoke --file leaked.txt --reason 'found on a forum'\n"
                "keyledger tokens revoke --yes < leaked.txt\n",
     .flags = tokens_flags,
     .client = ClientUse::commands,
     .reads_token = true},
};

}  // namespace key_commands

std::span<const CommandRow> key_command_rows() {
    return key_commands::rows;
}

}}  // namespace keyledger::tools
