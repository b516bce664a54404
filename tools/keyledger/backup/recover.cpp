#include "tools/keyledger/backup/recover.hpp"

#include "ledger/log/checkpoint_file.hpp"
#include "ledger/stored/event_codec.hpp"
#include "replication/cluster/pending_losses.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_disk.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/backup/newer_copies.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/backup/recover_lost_file.hpp"
#include "tools/keyledger/backup/recovered_ledger.hpp"
#include "tools/keyledger/backup/recovery_steps.hpp"
#include "tools/keyledger/backup/restored_ledger.hpp"
#include "tools/keyledger/backup/salvaged_ledger.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/last_events.hpp"
#include "tools/keyledger/datadir/living_cluster.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

// What was signed last and is not here, in words: this node was damaged too.
std::string lost_here(const std::string& data, const EventLog& log, const LogBefore& before) {
    if (is_half_recovered(data)) return {};  // it was told the first time
    const CheckpointFile last = read_checkpoint_of(before, checkpoint_path(data));
    if (!last.checkpoint)
        return "warning: there is no checkpoint to verify the events of this node against\n";
    const auto wrong = contradiction_with_tail(log, last.checkpoint->checkpoint.tree);
    return wrong ? "warning: this node lacks events that were already signed: " + *wrong + "\n"
                 : std::string();
}

std::string summary(const RecoveredLedger& recovered, const VerifierKey& key) {
    std::string text = "recovered " + grouped(recovered.events) +
                       " events; the newest one before the recovery is from " +
                       to_rfc3339(recovered.newest) + "\n";
    if (recovered.from_raft > 0)
        text += grouped(recovered.from_raft) +
                " of them were not confirmed by a majority yet, and were kept\n";
    // None where an earlier try has removed them.
    const std::string removed =
        recovered.nodes_removed > 0 ? std::to_string(recovered.nodes_removed) : "the";
    return text + removed +
           " other nodes were removed from the cluster: never start them again\nchanges that only "
           "they had are lost, including revocations: check the most recent changes, and repeat "
           "them if needed\n" +
           std::string(advice_after_loss) +
           "this is now a separate ledger; its verifier key is:\n" + to_text(key) + "\n";
}

std::string text_of(const std::vector<Event>& lost) {
    std::string text;
    for (const Event& event : lost) {
        const KeyId* const key = key_of(event.body);
        text += "  " + std::to_string(event.envelope.seq) + "  " + to_rfc3339(event.envelope.time) +
                "  " + std::string(type_name(event.body)) + (key ? "  " + to_text(*key) : "") +
                "\n";
    }
    return text.empty() ? text : "of the lost events, these can still be read:\n" + text;
}

// What is wrong with the ledger as it is, in words; a failure if nothing is, or nobody can tell.
Result<std::string, Failure> damage_of(const std::string& data, const LogBefore& before,
                                       const TreeHead* newest) {
    const OpenedLedger as_it_is = open_ledger_to_read(data, {});
    if (!as_it_is.log && as_it_is.exit_code == ExitCode::integrity) return as_it_is.problem;
    if (!as_it_is.log) return Failure{as_it_is.problem, as_it_is.exit_code};
    if (newest && newest->size > events_in(*as_it_is.log)) return "signed events are missing";
    const std::string whole = data + " shows no damage: ";
    if (before.has_lost_key)
        return Failure{whole + "only log.key is missing; use --lost-log-key", ExitCode::conflict};
    if (!newest)
        return Failure{whole + "only the checkpoint is missing; use --lost-checkpoint",
                       ExitCode::conflict};
    return Failure{data + " has all signed events; start the server", ExitCode::conflict};
}

// What was kept and what was lost.
std::string told_of_damage(SalvagedLedger& left, const std::string& damage,
                           const TreeHead* newest) {
    const std::uint64_t events = events_in(left.log());
    const auto last = left.log().read(left.log().next_seq() - 1);
    const auto event = last ? decode(last->leaf, last->personal) : std::nullopt;
    std::string text = "damaged: " + damage + "\nkept: " + grouped(events) + " events";
    if (event) text += ", the newest from " + to_rfc3339(event->envelope.time);
    text += "\nLOST: ";
    if (newest && newest->size > events)
        text += "events " + std::to_string(events) + " to " + std::to_string(newest->size - 1) +
                ", which were signed, and all later ones\n";
    else
        text += "all events from " + std::to_string(events) + " on; " +
                (newest ? "none of them was signed\n"
                        : "without a checkpoint, their number is unknown\n");
    return text + text_of(left.lost_events()) +
           "check the most recent changes, revocations first, and repeat them if needed\n";
}

Result<std::string, Failure> recover_before_damage(const CommandLine& line, const std::string& data,
                                                   const std::string& origin,
                                                   const LogBefore& before, ExitCode& exit_code) {
    if (const auto process = process_using(ledger_path(data)))
        return Failure{data + " is in use by process " + std::to_string(*process),
                       ExitCode::unavailable};
    const std::vector<TreeHead> trees = signed_trees(line, data, before);
    const TreeHead* const newest = newest_of(trees);
    const auto damage = TRY(damage_of(data, before, newest));
    auto made = TRY(SalvagedLedger::make(data));
    SalvagedLedger& left = *made;
    if (is_one_of_several(left.log()) && !line.has("force-new-cluster"))
        return Failure{"the other nodes have everything that this one lost: move " + data +
                           " away and start the server with --join; only if those nodes are "
                           "permanently lost, add --force-new-cluster",
                       ExitCode::conflict};
    const auto others = TRY(ask_before_leaving(line, left.log(), before.name));
    if (const auto rest = check_rest(left.log(), trees); !rest)
        return Failure{
            "the events before the damage do not match the signed checkpoint: " + rest.error(),
            ExitCode::integrity};
    std::string told = others + told_of_damage(left, damage, newest);
    // What was signed and is lost will have others in its place: no log signs both.
    const bool is_other_log = !newest || newest->size > events_in(left.log()) ||
                              before.has_lost_key || line.has("force-new-cluster");
    const std::uint64_t kept = events_in(left.log());
    // What can be read behind the damage is a newer copy.
    const auto repeat_lost = [&](std::vector<VerifierKey> keys) -> Result<void, Failure> {
        const Repetition repeated =
            TRY(repeat_newer_copies(line, {left.log(), kept, std::move(keys)},
                                    {{.path = data, .name = "the damaged files"}}, {}));
        told += repeated.told;
        exit_code = repeated.exit_code;
        return {};
    };
    std::optional<SignedNote> first;
    std::optional<VerifierKey> other;
    if (is_other_log) {
        const SignerKey key = TRY(key_of_recovery(data, origin));
        TRY(recover_ledger(left.log(), before.text(), key.verifier(),
                           "continued with the events before damage to its files",
                           loss_by_recovery));
        TRY(repeat_lost({key.verifier()}));
        first = TRY(sign_all_events(left.log(), key));
        told += "this is now a separate ledger; its signing key is in " + signing_key_path(data) +
                ", and its verifier key is:\n" + to_text(key.verifier()) + "\n";
        other = key.verifier();
    } else {
        TRY(or_failure(note_loss_at_end(left.log(), loss_by_recovery)));
        TRY(repeat_lost(before.keys));
    }
    TRY(left.take_place(before.keys));
    if (first) TRY(take_key_of_recovery(data, *first, *other));
    return told + "the damaged files are in " + left.aside() + "\n";
}

// Before the ledger is opened for writing, which changes files.
Result<std::string, Failure> ask_others(const CommandLine& line, const std::string& data,
                                        const std::string& origin) {
    if (const auto process = process_using(ledger_path(data)))
        return Failure{data + " is in use by process " + std::to_string(*process),
                       ExitCode::unavailable};
    if (const auto irregular = irregular_in(data)) return Failure{*irregular, ExitCode::integrity};
    const OpenedLedger ledger = open_ledger_to_read(data, {});
    if (!ledger.log) return Failure{ledger.problem, ledger.exit_code};
    return ask_before_leaving(line, *ledger.log, origin);
}

Result<std::string, Failure> recover_alone(const CommandLine& line, const std::string& data,
                                           const std::string& origin, const LogBefore& before) {
    const auto others = TRY(ask_others(line, data, before.name));
    const OpenedLedger ledger = open_ledger(data, {});
    if (!ledger.log) return Failure{ledger.problem, ledger.exit_code};
    EventLog& log = *ledger.log;
    // Alone it may be for want of a key that the others have rotated, and took with them.
    const bool needs_it = is_one_of_several(log) || !cluster_id(log) || is_half_recovered(data) ||
                          before.has_lost_key || other_key_than_stated(log, before.keys);
    if (!needs_it)
        return Failure{"this node is the only one of its cluster; just start the server",
                       ExitCode::conflict};
    const std::string lost = lost_here(data, log, before);
    const SignerKey key = TRY(key_of_recovery(data, origin));
    const VerifierKey& verifier = key.verifier();
    const auto recovered = TRY(recover_ledger(
        log, before.text(), verifier, "recovered from one node after the other nodes were lost",
        loss_by_recovery));
    const SignedNote first = sign_checkpoint(recovered.tree, key);
    if (const auto taken = take_key_of_recovery(data, first, verifier); !taken)
        return Failure{taken.error().what + "; fix this, then run the command again",
                       ExitCode::error};
    return lost + others + summary(recovered, verifier);
}

// Returns the text for standard output.
Result<std::string, Failure> recover_as_asked(const CommandLine& line, ExitCode& exit_code) {
    const bool is_key_lost = line.has("lost-log-key"),
               is_checkpoint_lost = line.has("lost-checkpoint");
    if (!line.has("force-new-cluster") && !line.has("before-damage") && !is_key_lost &&
        !is_checkpoint_lost)
        return Failure{
            "what is permanently lost? Use --force-new-cluster for the other nodes, "
            "--before-damage for events after damage to the files, --lost-log-key for the "
            "signing key, or --lost-checkpoint for the last checkpoint",
            ExitCode::usage};
    const std::string data = *line.value("data");
    const std::string origin = line.value("origin").value_or(made_up_origin());
    if (!is_key_name(origin))
        return Failure{"--origin must be a name without spaces or '+'", ExitCode::usage};
    TRY(require_ledger(data, Access::write));
    const auto before = TRY(log_before(data, line.value("signing-key")));
    // What was cut short may have named it already.
    if (before.name == origin && !is_half_recovered(data))
        return Failure{"--origin must differ from the current name of the ledger", ExitCode::usage};
    if (line.has("before-damage"))
        return recover_before_damage(line, data, origin, before, exit_code);
    if (line.has("force-new-cluster")) return recover_alone(line, data, origin, before);
    return is_key_lost ? recover_lost_key(line, data, origin, before)
                       : recover_lost_checkpoint(line, data, origin, before);
}

}  // namespace

ExitCode run_recover(const CommandLine& line) {
    ExitCode exit_code = ExitCode::success;
    const auto told = recover_as_asked(line, exit_code);
    if (!told) return say(line, told.error());
    const ExitCode shown = show(*told);
    return shown == ExitCode::success ? exit_code : shown;
}

}}  // namespace keyledger::tools
