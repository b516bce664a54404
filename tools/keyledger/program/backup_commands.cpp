// `keyledger backups create`, `restore` and `recover`.

#include "tools/keyledger/backup/backup.hpp"
#include "tools/keyledger/backup/recover.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/store/bucket.hpp"

namespace keyledger { inline namespace tools {

namespace backup_commands {

constexpr CommandFlag backup_flags[] = {
    {"to", "DIR", "New directory, s3://BUCKET/PREFIX, or - for a tar archive on standard output",
     true},
    repeatable(
        {"encrypt-to", "RECIPIENT", "For a bucket: public key from age-keygen; may be repeated"}),
    {"unencrypted", "", "For a bucket: store plain text"},
    {"every", "DURATION", "For a bucket: keep running, and back up this often, such as 5m"},
    {"keep", "DURATION",
     "For a bucket: delete backups that are older, such as 30d, and the erased data in them; warns "
     "if it deletes the last verified one [keep all]"},
    credentials_command_flag,
    {"no-verify", "", "Skip the verification, which takes the node time and memory"},
    {"data", "DIR",
     "Back up this data directory of a stopped server, instead of asking a server; if its disk is "
     "read-only, the target needs room for two copies of the ledger"},
    {"with-log-key", "", "With --data: include the signing key. Protect the backup accordingly"},
    {"signing-key", "FILE", "With --data: signing key, if not DIR/log.key"},
    text_output_flag,
    {"curl", "",
     "Print the equivalent curl command, which returns a tar archive, without running it"},
};

constexpr CommandFlag backup_list_flags[] = {
    {"from", "URL", "s3://BUCKET/PREFIX", true},
    {"limit", "NUMBER", "Show only this many of the newest backups [all]"},
    {.name = "output",
     .value = "FORMAT",
     .help = "json, ndjson or table [table on a terminal; otherwise ndjson]",
     .letter = 'o'},
    credentials_command_flag,
};

constexpr CommandFlag restore_flags[] = {
    {"from", "DIR", "Backup directory, s3://BUCKET/PREFIX, tar archive, or - for standard input",
     true},
    {"data", "DIR", "New data directory", true},
    {"log-key", "FILE",
     "Signing key for checkpoints; copied to DIR/log.key. Refused for a separate ledger, except "
     "with --trial"},
    {"until", "SEQ|TIME",
     "Restore only up to this event or time; in a bucket, from the first backup that contains it, "
     "or else the newest"},
    repeatable({"with", "DIR|FILE",
                "Newer copy whose restrictions and erasures to repeat: a data directory, a backup, "
                "an export or a light edge's feed; may be repeated"}),
    {"undo-restrictions", "",
     "Only list the newer copies' revocations and other restrictions, to undo a mistaken one; "
     "erasures are still repeated"},
    only_once({"erasures", "FILE",
               "Erase personal data again that was erased after the backup: `erasures list "
               "--for-restore`"}),
    {"origin", "NAME", "Make it a separate ledger, with this name and a new signing key"},
    {"trial", "", "Make a separate ledger that calls no webhooks or witnesses; checks --log-key"},
    {"identity", "FILE", "For a bucket: secret key from age-keygen"},
    {"backup", "NAME",
     "For a bucket: a name from `backups list` [the newest, or as --until needs]"},
    credentials_command_flag,
};

constexpr CommandFlag recover_flags[] = {
    {"data", "DIR", "Data directory of the remaining node, with its server stopped", true},
    {"force-new-cluster", "", "Confirm that the other nodes are permanently lost"},
    {"config", "FILE",
     "The node's settings file; its certificate is needed to ask whether other nodes run"},
    {"peer-cert", "FILE", "The node's certificate, if its settings are not in a file"},
    {"peer-key", "FILE", "Private key of --peer-cert"},
    {"beside-live-cluster", "",
     "Proceed while other nodes run: creates a second ledger, which accepts keys that theirs "
     "revokes"},
    {"before-damage", "",
     "The write-ahead log is damaged: continue with the events before the damage"},
    {"lost-log-key", "", "The signing key is lost: continue as a separate ledger with a new key"},
    {"lost-checkpoint", "", "The last checkpoint is lost: sign a new one for the existing events"},
    repeatable(
        {"checkpoint", "FILE", "Also verify the remaining events against this saved checkpoint"}),
    {"signing-key", "FILE", "Signing key, if not DIR/log.key"},
    {"origin", "NAME", "New name of the ledger; generated if not given"},
};

constexpr CommandRow rows[] = {
    {.run = run_backup,
     .words = "backups create",
     .summary = "Back up a ledger, even while the server runs",
     .about =
         "Downloads everything from the server at --url or KEYLEDGER_URL; this needs a key of the\n"
         "workspace `system` with the scope cluster:write, and only one backup can run at a time.\n"
         "With --data it reads the directory of a stopped server instead. The backup is verified\n"
         "as `restore` would verify it: exit code 6 if it can't be restored. Incomplete backups\n"
         "are deleted.\n\n"
         "A backup holds every event with names, owners and addresses, but no tokens. It does not\n"
         "include the signing key: keep a copy of log.key elsewhere. To check the files later, "
         "run\n"
         "`sha256sum -c manifest` in DIR.\n\n"
         "A bucket gets only the files that it lacks. Set AWS_ACCESS_KEY_ID, AWS_REGION and\n"
         "AWS_SECRET_ACCESS_KEY, and AWS_ENDPOINT_URL for other stores than Amazon's. New files\n"
         "wait in TMPDIR. Exit code 5 if the prefix has another ledger or other recipients.\n"
         "AWS_ENDPOINT_URL_S3 overrides AWS_ENDPOINT_URL, and AWS_REGION overrides\n"
         "AWS_DEFAULT_REGION.\n",
     .example =
         "keyledger backups create --url https://keys.example.com --to 2026-12-01\n"
         "keyledger backups create --to s3://acme/keys --encrypt-to age1... --every 5m --keep 30d\n"
         "keyledger backups create --data /var/lib/keyledger --to 2026-12-01 --with-log-key\n",
     .flags = backup_flags,
     .client = ClientUse::reaches},
    {.run = run_backup_list,
     .words = "backups list",
     .summary = "List the backups in a bucket",
     .about = "Oldest first. It needs neither a server nor the key that decrypts the backups.\n"
              "Exit code 3 if there are none, 6 if a manifest is damaged.\n",
     .example = "keyledger backups list --from s3://acme/keys --limit 10\n",
     .flags = backup_list_flags,
     .more_outputs = csv_output},
    {.run = run_restore,
     .words = "restore",
     .summary = "Restore a backup",
     .about =
         "Exit code 6 if a file does not match the backup's manifest (its name is shown), 5 if "
         "the\n"
         "directory already holds a ledger. Without a signing key you can verify the restored\n"
         "ledger, but not serve it: give --log-key here, or `serve --signing-key` later.\n\n"
         "Changes made after the backup are lost, but the command repeats the restrictions and\n"
         "erasures of every newer copy: the events that --until omits, later backups in the\n"
         "bucket, the ledger beside --log-key, and --with. It lists what it can't repeat.\n\n"
         "If the original ledger continued after the backup, the restored one is a fork of it,\n"
         "and anyone with a later checkpoint will detect that.\n"
         "--origin avoids this: it makes a separate ledger with its own name and key, and records\n"
         "that in the ledger. If --until cuts off events that the backup's checkpoint covers, the\n"
         "result is always a separate ledger; without --origin its name is generated.\n\n"
         "The first start adds an event that names the backup and the period that may be lost.\n\n"
         "If a backup in a bucket can't be restored, the command fails, and names the newest\n"
         "one without a known flaw.\n",
     .example =
         "keyledger restore --from 2026-12-01 --data /var/lib/keyledger --log-key log.key\n"
         "keyledger restore --from s3://acme/keys --identity age.key --data new --log-key log.key\n"
         "keyledger restore --from 2026-12-01 --data before --until -24h --origin day-before\n",
     .flags = restore_flags},
    {.run = run_recover,
     .words = "recover",
     .summary = "Last resort: continue without permanently lost nodes or events",
     .about =
         "If a majority of the voting nodes can still come back, start them instead: then nothing "
         "is\n"
         "lost. Otherwise pick the remaining node with the highest seq. Changes that only the "
         "lost\n"
         "nodes had are gone, including revocations, even if they were confirmed. Never start the\n"
         "other nodes again; keep their directories for auditors.\n\n"
         "The command first asks all nodes that the ledger knows, at both of their addresses, and\n"
         "refuses (exit code 5) if one of them runs: two ledgers would issue and revoke keys\n"
         "independently. It lists the nodes that it can't reach. With TLS, nodes only answer a "
         "node's\n"
         "certificate: use --config.\n\n"
         "The result is a separate ledger with its own name and signing key, because the lost "
         "nodes\n"
         "may have signed more than this one has. This is recorded in the ledger. New nodes can "
         "join\n"
         "as usual.\n\n"
         "--before-damage is for a single node whose write-ahead log is damaged (the server exits "
         "with\n"
         "code 6) or truncated (the ledger is in quarantine), for example by a disk that lost "
         "writes,\n"
         "or in a copied image. A backup may have more events. The command keeps everything "
         "written\n"
         "before the damage, verifies it against the newest checkpoint, lists the lost events,\n"
         "repeats the restrictions and erasures among those that it can read, and\n"
         "moves the damaged files to DIR/damaged-TIME. If signed events are lost, the result is a\n"
         "separate ledger.\n\n"
         "--lost-log-key is for a single node that lost log.key and all copies of it. Nobody can "
         "sign\n"
         "for the old ledger any more, so it continues as a separate one; the output says what to "
         "tell\n"
         "auditors. In a cluster, the node receives the key from the others when it starts.\n\n"
         "--lost-checkpoint is for a single node whose `checkpoint` file is missing or older than "
         "the\n"
         "ledger. The ledger is in quarantine, because events may have been removed together with "
         "the\n"
         "proof. Restore a saved copy if you can. Without one, the command verifies all events "
         "and\n"
         "signs them again. It can't prove that none are missing at the end, and records that in "
         "the\n"
         "ledger. The ledger keeps its name, or becomes a separate one with --origin.\n",
     .example = "keyledger recover --force-new-cluster --data /var/lib/keyledger\n"
                "keyledger recover --before-damage --data /var/lib/keyledger --checkpoint kept\n"
                "keyledger recover --lost-log-key --data /var/lib/keyledger\n",
     .flags = recover_flags},
};

}  // namespace backup_commands

std::span<const CommandRow> backup_command_rows() {
    return backup_commands::rows;
}

}}  // namespace keyledger::tools
