// The commands of `keyledger audit`.

#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/store/bucket.hpp"

namespace keyledger { inline namespace tools {

namespace audit_commands {

constexpr CommandFlag from_export_flag =
    only_once({"export", "DIR", "Verify and read this tiles export; needs --key VKEY"});

constexpr CommandFlag replay_flags[] = {
    {"data", "DIR", "Data directory"},
    from_export_flag,
    {"until", "SEQ|TIME", "As of this event or time [now]"},
    {"id", "KEY", "Only this key"},
    {"key", "VKEY", "With --export: verifier key of the ledger"},
    {"signing-key", "FILE", "Signing key, if not DIR/log.key"},
};

constexpr CommandFlag export_flags[] = {
    {"data", "DIR", "Data directory"},
    {"format", "FORMAT", "ndjson, cloudevents, ocsf, or tiles [ndjson]"},
    {"from", "SEQ|TIME", "First event, or the first one at or after this time"},
    {"until", "SEQ|TIME", "Last event, or the last one at or before this time"},
    {"to", "FILE",
     "New file to write [standard output]; for tiles, a new directory or s3://BUCKET/PREFIX"},
    {"archive", "DIR", "For tiles: earlier export to extend; otherwise: export to read from"},
    {"allow-removed", "", "For tiles: export events that retention removed as their hashes"},
    {"signing-key", "FILE", "Signing key, if not DIR/log.key; exit code 3 if FILE is missing"},
    credentials_command_flag,
    {"confirm", "", "After an upload, tell the server that these events are archived"},
    {"label", "TEXT", "For --confirm: where the archive is [the value of --to]"},
    {"url", "URL", "For --confirm: the server [KEYLEDGER_URL]"},
    {"ca", "FILE", "For --confirm: CA certificates to trust [KEYLEDGER_CA]"},
    {"token-file", "FILE", "For --confirm: key with the scope cluster:write [KEYLEDGER_TOKEN]"},
};

constexpr CommandFlag linking_archive_flag = only_once(
    {"archive", "DIR",
     "Newer export that must contain the file's tree; needed if a retired key signed it"});

constexpr CommandFlag saved_encoding_flag = {
    "encoding", "NAME",
    "Encoding of a file saved again without a byte-order mark, such as windows-1252 [UTF-8]"};

constexpr CommandFlag verify_flags[] = {
    {"data", "DIR", "Data directory"},
    only_once({"file", "FILE",
               "Verify this instead: an export (directory or s3://), receipt, key proof or review "
               "report"}),
    {"key", "VKEY", "Verifier key of the ledger, repeatable; without it, the directory's own key"},
    only_once(
        {"checkpoint", "FILE",
         "Checkpoint that you kept elsewhere; the ledger, export or proof must not be older"}),
    linking_archive_flag,
    saved_encoding_flag,
    {"id", "KEY", "For a proof: the key that it must be about"},
    {"max-age", "DURATION", "For a proof: fail with exit code 6 if it is older than this"},
    {"since", "TIME", "For a proof: it must have all checks from this time on"},
    {"until", "TIME",
     "For a proof: it must have all checks before this time; a date includes the whole day"},
    {"derived", "", "Also verify indexes and snapshots against the events"},
    {"signing-key", "FILE",
     "Signing key, if not DIR/log.key; not needed with --key. Exit code 3 if FILE is missing"},
    credentials_command_flag,
};

constexpr CommandFlag prove_flags[] = {
    {"to", "FILE", "New file for the proof, one page per line [don't save it]"},
    {"since", "TIME", "Only the checks from this time on, such as -30d"},
    {"until", "TIME", "Only the checks before this time; a date includes the whole day"},
    {"no-checks", "", "Only the key's changes"},
    {"as-of", "SEQ|TIME", "Accept an older seal, if it covers this event or time [now]"},
    {"key", "VKEY", "Current verifier key of the ledger [the server's]; repeatable"},
};

constexpr CommandFlag receipt_flags[] = {
    {"key", "VKEY", "Current verifier key of the ledger; repeatable"},
    linking_archive_flag,
    saved_encoding_flag,
    {"witness", "VKEY",
     "Verifier key of a witness that must have cosigned, such as a cluster node; repeatable"},
    {"quorum", "N", "How many of these witnesses are enough [all]"},
};

constexpr CommandFlag watch_flags[] = {
    {"state", "FILE", "File that keeps the last verified checkpoint"},
    {"key", "VKEY", "Verifier key of the ledger [the one that the server gives the first time]"},
    {"once", "", "Check once and exit, for cron"},
    {"max-age", "DURATION",
     "Fail with exit code 6 if the ledger has not grown for this long [never]"},
    {"interval", "DURATION", "Time between checks [10s]"},
    {"archive", "DIR", "Export with the events whose details the server has removed"},
    credentials_command_flag,
};

constexpr std::string_view report_outputs[] = {"csv"};
constexpr CommandFlag report_flags[] = {
    // `audit report` takes all but these first two.
    {"strict", "", "Also fail if the folder lacks salts or unknown periods, or has added notes"},
    saved_encoding_flag,
    from_export_flag,
    {"workspace", "SLUG", "Only this workspace"},
    {"since", "TIME",
     "For revocations, access, access-log, requests, statements and unknown: from this time on"},
    {"until", "TIME", "For the same reports as --since: before this time"},
    {"actor", "KEY", "For requests: only those of this key, person or workload"},
    {"refused", "", "For requests: only those that were refused"},
    {"unused-since", "TIME", "For dormant: not used since this time [-90d]"},
    {"rotated-before", "TIME", "For over-age: not rotated since this time [-365d]"},
    {"scope", "LIST",
     "For access and privileged: these scopes, instead of all or the privileged ones"},
    {"key", "VKEY", "Current verifier key of the ledger [the server's]; repeatable"},
    {"witness", "VKEY",
     "For integrity: verifier key of a witness whose cosignature to check; repeatable"},
    // `audit verify-reports` takes all but these last six.
    {"as-of", "SEQ|TIME",
     "As of this event or time, instead of now; exit code 3 if that is after the newest event of "
     "--export"},
    {"address", "IP|CIDR", "For requests: only those from this address or range"},
    only_once(
        {"checkpoint", "FILE", "For integrity: an earlier checkpoint that the ledger must extend"}),
    {"to", "DIR", "New directory for the reports, one file each, with their SHA-256 hashes"},
    {.name = "output",
     .value = "FORMAT",
     .help = "json, ndjson, csv or table [table on a terminal; otherwise json]",
     .letter = 'o'},
    {"excel", "", "CSV for Excel: tab-separated, UTF-16, with IDs and names like 1-2 kept as text"},
};

constexpr CommandFlag rotate_flags[] = {
    {"data", "DIR", "Data directory"},
    {"overlap", "DURATION", "How long the old key also signs checkpoints [30d]"},
    {"signing-key", "FILE", "Signing key, if not DIR/log.key"},
};

constexpr CommandRow rows[] = {
    {.run = run_audit_replay,
     .words = "audit replay",
     .summary = "Show keys as of any event or time, from a stopped server or an export",
     .about = "Rebuilds the keys from the events in a data directory that no server is using. "
              "Prints one\n"
              "JSON document per line, in the format of GET /v1/keys/{id}. Also verifies that the "
              "events\n"
              "form unbroken chains: exit code 6 names the first one that does not fit. Changes no "
              "files.\n",
     .example = "keyledger audit replay --data /var/lib/keyledger --until 2026-11-21T20:53:04Z\n"
                "keyledger audit replay --data /var/lib/keyledger --until 1042 --id key_...\n"
                "keyledger audit replay --export export --key keys.example.com/ledger+1c2d...\n",
     .flags = replay_flags},
    {.run = run_audit_export,
     .words = "audit export",
     .summary = "Export the event history, one event per line",
     .about =
         "Prints one JSON document per line: events in the format of GET /v1/events (ndjson),\n"
         "CloudEvents 1.0, or OCSF 1.8.0. For these formats, it reads a data directory that no\n"
         "server is using. Changes no files.\n\n"
         "--format tiles exports the whole signed ledger, even while a server runs, as a C2SP\n"
         "tlog-tiles directory with checkpoint and key. tools/verify_export.py and other C2SP "
         "tools\n"
         "can verify it. It leaves out erasable values, such as names and addresses.\n\n"
         "--archive takes what an earlier export has from there, with hard links where possible, "
         "and\n"
         "doesn't change it. You need this once a retention rule has removed old details from the\n"
         "ledger. With the other formats and without --data, it prints the events of that "
         "export.\n\n"
         "Printing an export stops with exit code 6 before an event that doesn't match its\n"
         "checkpoint. To verify who signed that checkpoint, use `audit verify --key`.\n\n"
         "With --to s3://BUCKET/PREFIX, it uploads the tiles that the bucket lacks, and then the\n"
         "checkpoint. It reads AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN,\n"
         "AWS_REGION and AWS_ENDPOINT_URL. --archive can name a bucket too.\n",
     .example =
         "keyledger audit export --data /var/lib/keyledger > history.ndjson\n"
         "keyledger audit export --data /var/lib/keyledger --format ocsf --from -30d --to "
         "ocsf.ndjson\n"
         "keyledger audit export --data /var/lib/keyledger --format tiles --to export-2026-11\n"
         "keyledger audit export --data /var/lib/keyledger --format tiles --archive 2026-11 --to "
         "2026-12\n"
         "keyledger audit export --data /var/lib/keyledger --format tiles --to s3://acme/log "
         "--confirm\n"
         "keyledger audit export --archive 2026-12 --from 2026-11-03 --until 2026-11-03\n",
     .flags = export_flags},
    {.run = run_audit_verify,
     .words = "audit verify",
     .summary = "Verify a ledger, an export or a receipt offline",
     .about =
         "Recomputes every hash, compares it with the stored tree and the signed checkpoint, and\n"
         "follows the event chain of every key. Changes nothing. If anything does not match, it\n"
         "names the first wrong event or file and exits with code 6.\n\n"
         "Pass a --checkpoint that you kept elsewhere to detect a directory replaced by an older\n"
         "copy. Without --key, an export is verified with the key that it contains, which anyone\n"
         "could have put there: compare the key in the output with one that you trust.\n",
     .example =
         "keyledger audit verify --data /var/lib/keyledger\n"
         "keyledger audit verify --data /var/lib/keyledger --checkpoint kept/checkpoint\n"
         "keyledger audit verify --file export-2026-11 --key keys.example.com/ledger+1c2d...\n",
     .flags = verify_flags},
    {.run = run_audit_prove,
     .words = "audit prove",
     .summary = "Fetch, verify and save the proof of a key's history",
     .about =
         "Fetches the proof page by page, so a history can be of any length. Exit code 6 if the\n"
         "proof is invalid. `audit verify --file` verifies a saved proof offline. Your key needs\n"
         "the scope events:read; if it is bound to a workspace, add --no-checks.\n",
     .example = "keyledger audit prove key_01J00000000000000000000000 --to proof.json\n"
                "keyledger audit prove key_01J00000000000000000000000 --since -30d\n",
     .flags = prove_flags,
     .argument = "KEY",
     .client = ClientUse::reaches},
    {.run = run_audit_verify_receipt,
     .words = "audit verify-receipt",
     .summary = "Verify a receipt, using only the ledger's verifier key",
     .about = "A receipt (C2SP tlog-proof) holds an event, its position in the tree, and the "
              "signed root.\n"
              "GET /v1/ledger/key returns the verifier key: save it at a time when you trust the "
              "server.\n",
     .example =
         "keyledger audit verify-receipt --key keys.example.com/ledger+1c2d... 1042.tlog-proof\n",
     .flags = receipt_flags,
     .argument = "FILE"},
    {.run = run_audit_watch,
     .words = "audit watch",
     .summary = "Monitor a server: verify new events, and that its ledger only grows",
     .about =
         "Keeps the newest checkpoint in the --state file, and makes the server prove that each\n"
         "later one extends it. If the proof fails, the ledger's history was changed, or other\n"
         "clients see a different one: the exit code is 6, and FILE.fork has both checkpoints and\n"
         "the server's answer. A signed checkpoint without a proof is kept in FILE.pending; after\n"
         "five attempts it counts as a failure. Key rotations are followed while both keys "
         "sign.\n\n"
         "With an API key that has the scope events:read for all workspaces (KEYLEDGER_TOKEN), it\n"
         "also reads all events, and then each new one: each must be the one that was signed, and\n"
         "continue the history of its key, and each seal must match the events before it. If not,\n"
         "the exit code is 6, and FILE.mismatch has the evidence. FILE.heads remembers what was\n"
         "verified; without it, all events are read again. If the key stops working, the exit "
         "code\n"
         "is 4 with --once. If a retention rule has removed events that were not verified yet, "
         "use\n"
         "--archive.\n\n"
         "Each line of output has the signed `size` and `root`, and `events_verified`. The\n"
         "newest events can wait a minute or longer, because the watch's own reads are events\n"
         "too.\n\n"
         "A server can hide new events by repeating an old checkpoint. --max-age detects this, if\n"
         "you know that the ledger grows more often: each check of a key adds an event.\n\n"
         "Run it where the server's operator can't change the files. If the server does not "
         "answer,\n"
         "that is reported once, then every ten minutes, and again when it is back.\n",
     .example =
         "keyledger audit watch --url https://keys.example.com --state ledger.state\n"
         "keyledger audit watch --url https://keys.example.com --state ledger.state --once\n",
     .flags = watch_flags,
     .client = ClientUse::reaches},
    {.run = run_audit_report,
     .words = "audit report",
     .summary = "Create audit reports, each tied to a signed checkpoint",
     .about =
         "REPORT is one of\n"
         "  inventory      all keys: owner, purpose, status, created, used, rotated, expiry\n"
         "  dormant        usable keys that were not used since --unused-since\n"
         "  over-age       usable keys that were not rotated since --rotated-before\n"
         "  no-expiry      usable keys that never expire\n"
         "  over-lifetime  usable keys that outlive the maxKeyLifetime of their workspace\n"
         "  privileged     who had wildcard scopes, scopes of `system`, or those of --scope, at\n"
         "                 one moment; for keys that have since been revoked, see `access`\n"
         "  revocations    who revoked keys, when and why; later checks of these keys, and\n"
         "                 whether any of them was allowed\n"
         "  access-log     who read the history, from where, and which part\n"
         "  integrity      signatures, cosignatures, and proof that an earlier checkpoint was "
         "extended\n"
         "  access         which keys could use which scopes between --since and --until; if the\n"
         "                 access continues, `to` is the end of the report's period\n"
         "  requests       admin requests and sign-ins: caller, address, route and outcome; its\n"
         "                 title and `remark` name the periods that it may lack, and after a\n"
         "                 flood or an erasure, some requests have no address\n"
         "  all            all of the above, as files (--to); if your key is bound to a\n"
         "                 workspace, it leaves out `requests`, and warns\n"
         "  statements     final statements, to compare with invoices: a row for `cost`, and\n"
         "                 one for each other meter; --since and --until select the periods\n"
         "                 that overlap them, and never cut one\n"
         "  unknown        periods for which the ledger may lack something, as after a restore;\n"
         "                 the title of every other report names those that affect it\n"
         "  key KEY        the full history of one key, each event verified against its proof;\n"
         "                 texts and addresses appear in the proof only as commitments\n"
         "  review ID      a signed access review; as JSON or NDJSON it has only proved values\n"
         "                 and their receipts, and `audit verify --file` verifies it offline\n\n"
         "Each report starts with the ledger's origin, the size and root of the checkpoint, the\n"
         "event and time it refers to, who asked and when, and the filters. An incomplete report\n"
         "ends with an error, and without the final count. Relative times such as -90d count from\n"
         "--as-of. Your key needs the scopes keys:read and events:read, and workspaces:read "
         "unless\n"
         "you give --workspace. Exit code 6 if a proof or signature is invalid.\n\n"
         "In the report `key`, checks of a replaced token are marked `older token`, or\n"
         "`partly older` if only some of a record's checks came after the rotation.\n\n"
         "The command warns of a --scope that no key has had by name and no workspace lists,\n"
         "after searching at most ten pages of keys.\n",
     .example =
         "keyledger audit report inventory --as-of 2026-01-01T00:00:00Z -o csv > inventory.csv\n"
         "keyledger audit report revocations --workspace acme --since -30d\n"
         "keyledger audit report key key_01J00000000000000000000000 --to key-2026\n"
         "keyledger audit report all --to audit-2026 --checkpoint kept/checkpoint\n",
     .flags = std::span(report_flags).subspan(2),
     .argument = "REPORT [ID]",
     .client = ClientUse::reaches,
     .argument_words = "inventory dormant over-age no-expiry over-lifetime privileged revocations "
                       "access-log integrity access requests statements unknown key review all",
     .more_outputs = report_outputs},
    {.run = run_audit_verify_reports,
     .words = "audit verify-reports",
     .summary = "Check a folder of reports against an export",
     .about =
         "Recomputes the reports that `audit report --to FOLDER` wrote, without a server. Names\n"
         "each changed, missing or added row or file, and then exits with code 6. Names and\n"
         "addresses are checked with the salts in the folder's index.json. The export must be\n"
         "newer than the reports. Repeat the filters that you asked for, such as --workspace.\n"
         "--encoding applies to the files whose SHA-256 differs from that in index.json.\n",
     .example = "keyledger audit verify-reports audit-2026 --export export --key example+1c2d...\n",
     .flags = std::span(report_flags).first(std::size(report_flags) - 6),
     .argument = "FOLDER"},
    {.run = run_audit_rotate_key,
     .words = "audit rotate-key",
     .summary = "Give a stopped ledger a new signing key",
     .about =
         "Replaces log.key and prints the new verifier key. The next start records the change in "
         "the\n"
         "ledger, as LogKeyRotated. Until --overlap ends, both keys sign checkpoints, so that "
         "anyone\n"
         "who knows only the old key can still verify them; then the old key is deleted. Rotating\n"
         "again during the overlap deletes the oldest key immediately: there are never more than\n"
         "two.\n\n"
         "The secrets of webhooks are derived from the key that was current when they were\n"
         "created, and end with it. Before the overlap ends, run `webhooks rotate` for each\n"
         "webhook, and give the receiver its new secret. `doctor` lists them.\n",
     .example = "keyledger audit rotate-key --data /var/lib/keyledger --overlap 90d\n",
     .flags = rotate_flags},
    {.run = run_audit_signing_key,
     .words = "audit signing-key",
     .summary = "Print the secret signing key, to save it from a container",
     .about = "Prints DIR/log.key, which `restore --log-key` needs. The server may be running.\n"
              "Store it like a password, and never give it to auditors: they need only the\n"
              "verifier key.\n",
     .example = "keyledger audit signing-key --data /var/lib/keyledger > saved-log.key\n",
     .flags = std::span(rotate_flags).first(1)},
};

}  // namespace audit_commands

std::span<const CommandRow> audit_command_rows() {
    return audit_commands::rows;
}

}}  // namespace keyledger::tools
