#include "tools/keyledger/backup/recover_lost_file.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/replay/replay.hpp"
#include "projections/tables/tables.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/cluster/pending_losses.hpp"
#include "replication/raft/raft_disk.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/backup/recovered_ledger.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/checkpoint_age.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/last_events.hpp"
#include "tools/keyledger/datadir/served_backup.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view not_proved =
    "NOT PROVED: that no events, such as revocations, were removed from the end while the "
    "checkpoint was missing. If the server ran after that time, some are missing\n";

// That the ledger holds all that was signed, as far as checkpoints are left to tell.
Result<void, Failure> check_whole(const EventLog& log, const std::vector<TreeHead>& trees) {
    const TreeHead* const newest = newest_of(trees);
    if (newest && newest->size > events_in(log))
        return Failure{
            "a checkpoint covers " + grouped(newest->size) + " events, but only " +
                grouped(events_in(log)) +
                " exist; if no backup has more, use --before-damage to continue with them",
            ExitCode::integrity};
    if (const auto rest = check_rest(log, trees); !rest)
        return Failure{rest.error(), ExitCode::integrity};
    return {};
}

std::string time_of_newest(const EventLog& log) {
    const auto last = log.next_seq() > 0 ? log.read(log.next_seq() - 1) : std::nullopt;
    const auto event = last ? decode(last->leaf, last->personal) : std::nullopt;
    return event ? to_rfc3339(event->envelope.time) : "an unknown time";
}

struct OtherLog {
    std::uint64_t events = 0;
    VerifierKey key;
};

Result<OtherLog, Failure> go_on_as_other_log(const std::string& data, EventLog& log,
                                             const std::string& origin, const LogBefore& before,
                                             const std::string& reason,
                                             const std::optional<LostHistory>& lost) {
    const SignerKey key = TRY(key_of_recovery(data, origin));
    const VerifierKey& verifier = key.verifier();
    const auto recovered = TRY(recover_ledger(log, before.text(), verifier, reason, lost));
    const SignedNote first = sign_checkpoint(recovered.tree, key);
    if (const auto taken = take_key_of_recovery(data, first, verifier); !taken)
        return Failure{taken.error().what + "; fix this, then run the command again",
                       ExitCode::error};
    return OtherLog{recovered.events, verifier};
}

std::string told_of(const OtherLog& other, const std::string& data) {
    return "this is now a separate ledger; its signing key is in " + signing_key_path(data) +
           " (keep a copy elsewhere), and its verifier key is:\n" + to_text(other.key) + "\n";
}

// By the checkpoint that was signed last, if there is one.
std::string told_to_auditors(const std::string& data, const LogBefore& before,
                             const TreeHead* newest, const VerifierKey& after) {
    const std::string name = before.name.empty() ? "the old ledger" : before.name;
    std::string text = "tell auditors, and everyone who runs `audit watch`: the signing key of " +
                       name + " is lost, and that ledger has ended";
    if (newest)
        text += " with " + grouped(newest->size) + " signed events; its last checkpoint is in " +
                checkpoint_before_path(data);
    text +=
        ". The new ledger starts with all of its events. To verify it against an older "
        "checkpoint:\n  keyledger audit verify --data " +
        data + " --key " + to_text(after) + " --key " +
        (before.keys.empty() ? "OLD-KEY" : to_text(before.keys.front())) +
        " --checkpoint THEIRS\nif the key may have been stolen, not lost, don't trust anything "
        "that it signs from now on\n";
    return text;
}

// One of several is better served by the others.
Result<void, Failure> check_alone(const EventLog& log, const std::string& advice) {
    if (!is_one_of_several(log)) return {};
    return Failure{
        advice + "; only if the other nodes are permanently lost, use --force-new-cluster",
        ExitCode::conflict};
}

// That it isn't lost: the next start would be content with it.
bool is_good_checkpoint(const std::string& data, const EventLog& log, const LogBefore& before) {
    const CheckpointFile read = read_checkpoint_of(before, checkpoint_path(data));
    return read.checkpoint && age_of(log, read.checkpoint->checkpoint.tree, checkpoint_path(data))
                                  .contradiction.empty();
}

// Says in the ledger that the same key goes on, and why, and signs all that it holds.
Result<void, Failure> sign_anew(const CommandLine& line, const std::string& data, EventLog& log) {
    SigningKeyFile key =
        read_signing_key_file(line.value("signing-key").value_or(signing_key_path(data)));
    if (!key.key) return Failure{key.status.error().what};
    const SigningKeys keys{std::move(*key.key), std::move(key.previous)};
    const std::string current = to_text(keys.current.verifier());
    Tables tables;
    if (auto problem = problem_of(restore(log, tables, Rebuild::if_needed)))
        return Failure{*problem};
    TRY(or_failure(note_loss_at_end(log, loss_by_recovery)));
    TRY(or_failure(record_pending_losses(log, tables, system_clock(), system_random())));
    // A rotation that the ledger has not heard of is stated too.
    const bool is_unsaid = keys.previous && tables.log_key() != current;
    const LogKeyRotated stated{
        .before = is_unsaid ? to_text(keys.previous->key.verifier()) : current, .after = current};
    TRY(or_failure(state_other_key(log, tables, system_clock(), system_random(), stated,
                                   "the last checkpoint was lost: nothing proves that no "
                                   "events were removed from the end before this one")));
    const auto range = stored_range(log, log.next_seq());
    if (!range) return Failure{"the stored tree can't be read"};
    TRY(keep_checkpoint_before(data));
    const SignedNote note = sign_checkpoint(range->head(), keys, system_clock().now());
    TRY(or_failure(write_checkpoint_file(checkpoint_path(data), note)));
    return {};
}

}  // namespace

Result<std::string, Failure> recover_lost_key(const CommandLine& line, const std::string& data,
                                              const std::string& origin, const LogBefore& before) {
    if (!before.has_lost_key) {
        const OpenedLedger ledger = open_ledger_to_read(data, {});
        const auto replaced =
            ledger.log ? other_key_than_stated(*ledger.log, before.keys) : std::nullopt;
        return Failure{replaced.value_or("the signing key exists and is valid; start the server"),
                       ExitCode::conflict};
    }
    const OpenedLedger ledger = open_ledger(data, {});
    if (!ledger.log) return Failure{ledger.problem, ledger.exit_code};
    EventLog& log = *ledger.log;
    TRY(check_alone(log,
                    "the other nodes have the same key: start this one with its usual "
                    "settings, and it receives the key from them"));
    const std::vector<TreeHead> trees =
        is_half_recovered(data) ? std::vector<TreeHead>() : signed_trees(line, data, before);
    TRY(check_whole(log, trees));
    const std::string unproved = trees.empty()
                                     ? "the newest event before the recovery is from " +
                                           time_of_newest(log) + "\n" + std::string(not_proved)
                                     : std::string();
    // A current checkpoint shows that only the key is lost, unless the directory is a backup.
    TRY(or_failure(note_use_of_backup(data, log)));
    std::optional<LostHistory> lost;
    if (!is_good_checkpoint(data, log, before)) lost = loss_by_recovery;
    const auto other =
        TRY(go_on_as_other_log(data, log, origin, before,
                               "the signing key was lost; continued as a separate ledger", lost));
    return "recovered " + grouped(other.events) + " events\n" + unproved + told_of(other, data) +
           told_to_auditors(data, before, newest_of(trees), other.key);
}

Result<std::string, Failure> recover_lost_checkpoint(const CommandLine& line,
                                                     const std::string& data,
                                                     const std::string& origin,
                                                     const LogBefore& before) {
    const OpenedLedger ledger = open_ledger(data, {});
    if (!ledger.log) return Failure{ledger.problem, ledger.exit_code};
    EventLog& log = *ledger.log;
    // A replaced key may have leaked: it must not sign again.
    const auto replaced =
        before.has_lost_key ? std::nullopt : other_key_than_stated(log, before.keys);
    if (replaced) return Failure{*replaced, ExitCode::conflict};
    TRY(check_alone(log, "the other nodes have everything that this one may have lost: move " +
                             data + " away and start the server with --join"));
    if (before.has_lost_key)
        return Failure{"the signing key is missing too; use --lost-log-key", ExitCode::conflict};
    const std::vector<TreeHead> trees = signed_trees(line, data, before);
    TRY(check_whole(log, trees));
    if (is_good_checkpoint(data, log, before))
        return Failure{checkpoint_path(data) + " exists and matches the ledger; start the server",
                       ExitCode::conflict};
    const std::string newest = time_of_newest(log);
    if (can_ask() &&
        !ask("The newest event is from " + newest + ". Was the ledger unused after that?"))
        return Failure{"nothing was changed; a backup may have more events", ExitCode::error};
    std::string told = "all " + grouped(log.next_seq()) +
                       " events are intact and in order, the newest from " + newest + "\n";
    if (line.has("origin")) {
        const auto made = TRY(go_on_as_other_log(
            data, log, origin, before,
            "the last checkpoint was lost; continued as a separate ledger", loss_by_recovery));
        told += told_of(made, data);
    } else {
        TRY(sign_anew(line, data, log));
        told += "the ledger keeps its name, with a new checkpoint that covers all of them\n";
    }
    return told + std::string(not_proved) +
           "anyone with a later checkpoint can check this (an auditor, `audit watch`, a "
           "backup):\n  keyledger audit verify --data " +
           data + " --checkpoint THEIRS\n";
}

}}  // namespace keyledger::tools
