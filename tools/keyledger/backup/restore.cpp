#include "http/requests/query.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/log/file_owner.hpp"
#include "ledger/proof/signers.hpp"
#include "projections/integrity/verify.hpp"
#include "replication/cluster/pending_losses.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/raft_disk.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/backup/backup.hpp"
#include "tools/keyledger/backup/fetched_backup.hpp"
#include "tools/keyledger/backup/kept_backup.hpp"
#include "tools/keyledger/backup/missing_erasures.hpp"
#include "tools/keyledger/backup/newer_copies.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/backup/other_log_key.hpp"
#include "tools/keyledger/backup/recovered_ledger.hpp"
#include "tools/keyledger/backup/removed_details.hpp"
#include "tools/keyledger/backup/restore_target.hpp"
#include "tools/keyledger/backup/restored_ledger.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/last_events.hpp"
#include "tools/keyledger/datadir/living_cluster.hpp"
#include "tools/keyledger/datadir/trial_copy.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <memory>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

namespace fs = std::filesystem;

using MayFail = Result<void, Failure>;

constexpr const char* key_was_rotated =
    "the signing key was rotated after this one; use the newest log.key";

// One restoration, step by step. The ledger is made as DIR/ledger.new and gets its name last, so
// that what was cut short, and may lack restrictions, is no ledger, and is begun anew.
class Restoration {
public:
    Restoration(const CommandLine& line, const FetchedBackup& fetched, const KeptBackup& backup,
                std::optional<Moment> until)
        : line_(line),
          fetched_(fetched),
          backup_(backup),
          until_(until),
          data_(*line.value("data")),
          unfinished_(unfinished_restore_path(data_)) {}
    ~Restoration();

    MayFail run();
    std::string summary() const;
    // No callers return to a trial, so the changes that it lists are nobody's to repeat.
    ExitCode exit_code() const {
        return line_.has("trial") ? ExitCode::success : repeated_.exit_code;
    }
    // Of the backup.
    const KnownCluster& cluster() const { return cluster_; }

private:
    // These change nothing.
    MayFail look_at_target();
    MayFail look_at_events();
    MayFail choose_key();
    // From here on there is something to take away again.
    MayFail make_target();
    MayFail bring_events();
    MayFail bring_restrictions();
    MayFail bring_key();
    MayFail bring_checkpoint();
    MayFail give_name();

    MayFail verify(const EventLog& log);
    MayFail look_into_it(const std::function<MayFail(EventLog&)>& look) const;
    void know_cluster(EventLog& log);
    MayFail choose_end(const EventLog& log);
    MayFail choose_other_key();
    MayFail read_key();
    MayFail bring_all();
    MayFail bring_some();
    MayFail note_restore() const;
    std::string told_of_loss() const;
    void remove_unfinished() const;

    const CommandLine& line_;
    const FetchedBackup& fetched_;
    const KeptBackup& backup_;
    std::optional<Moment> until_;
    const std::string data_, unfinished_;
    OpenedLedger source_;  // with --until: what the events come from
    KnownCluster cluster_;
    RemovalsByDetails removals_{};     // from the backup's events
    std::vector<LostHistory> losses_;  // likewise
    std::uint64_t events_ = 0;         // that are kept
    std::string told_of_seals_;
    Repetition repeated_;
    bool is_other_log_ = false;           // it must not sign as the log that it was
    std::optional<SigningKeys> signing_;  // none: it can't be served yet
    std::optional<DirectoryLock> lock_;   // of the target
    bool is_under_way_ = false;
};

void Restoration::remove_unfinished() const {
    std::error_code ignored;
    fs::remove_all(unfinished_, ignored);
    for (const std::string& file : files_beside_ledger(data_)) fs::remove(file, ignored);
}

Restoration::~Restoration() {
    if (is_under_way_) remove_unfinished();
}

MayFail Restoration::run() {
    using Step = MayFail (Restoration::*)();
    for (const Step step :
         {&Restoration::look_at_target, &Restoration::look_at_events, &Restoration::choose_key,
          &Restoration::make_target, &Restoration::bring_events, &Restoration::bring_restrictions,
          &Restoration::bring_key, &Restoration::bring_checkpoint, &Restoration::give_name}) {
        TRY((this->*step)());
    }
    return {};
}

MayFail Restoration::look_at_target() {
    return check_restore_target(data_);
}

MayFail Restoration::look_at_events() {
    is_other_log_ = line_.has("origin") || line_.has("trial");
    if (!until_) return {};
    TRY(backup_.check_all());
    source_ = open_ledger_to_read(backup_.directory(), {});
    if (!source_.log) return Failure{source_.problem, source_.exit_code};
    TRY(verify(*source_.log));
    know_cluster(*source_.log);
    return choose_end(*source_.log);
}

// All of it, as `audit verify` does: a ledger that was altered is not made anew from what it says.
MayFail Restoration::verify(const EventLog& log) {
    if (log.next_seq() != backup_.manifest().events)
        return Failure{"the number of events does not match the manifest", ExitCode::integrity};
    ProgressLine progress;
    const Verification found =
        verify_log(log, {backup_.checkpoint().checkpoint.tree}, progress_on(progress));
    removals_ = found.removals;
    losses_ = found.losses;
    told_of_seals_ = outdated_seal_lines(found.outdated_seals);
    if (found.wrong) return Failure{to_text(*found.wrong), ExitCode::integrity};
    return {};
}

// At the ledger that was brought.
MayFail Restoration::look_into_it(const std::function<MayFail(EventLog&)>& look) const {
    OpenOptions options;
    options.directory = unfinished_;
    options.mode = OpenOptions::Mode::read_only;
    const auto opened = TRY(or_failure(RocksdbLog::open(std::move(options)), ExitCode::integrity));
    return look(*opened);
}

// Before what is restored leaves it. For a warning alone, so that nothing depends on it.
void Restoration::know_cluster(EventLog& log) {
    if (!is_one_of_several(log)) return;
    auto known = known_cluster(log, backup_.keys().front().name, Including::own_node);
    if (known) cluster_ = std::move(*known);
}

MayFail Restoration::choose_end(const EventLog& log) {
    const KeptEvents kept = TRY(events_until(log, *until_));
    events_ = kept.in_place;
    if (events_ == 0) return Failure{"the ledger did not exist at that time", ExitCode::usage};
    TRY(check_long_enough(log, removals_, events_));
    is_other_log_ = is_other_log_ || events_ < backup_.checkpoint().checkpoint.tree.size;
    if (kept.behind > 0 && kept.behind < kept.behind_all)
        return Failure{"--until can't stop within the last " + std::to_string(kept.behind_all) +
                           " events, which are still in the backup's Raft log; choose an earlier "
                           "event, or omit --until",
                       ExitCode::conflict};
    // Nothing is left out.
    if (events_ == log.next_seq() && kept.behind == kept.behind_all) until_.reset();
    return {};
}

MayFail Restoration::choose_other_key() {
    auto made = TRY(keys_of_other_log(line_, backup_.checkpoint().checkpoint.origin));
    signing_.emplace(std::move(made));
    return {};
}

MayFail Restoration::choose_key() {
    if (!is_other_log_) return read_key();
    // A trial shows that the saved key would do, but must never sign with it.
    if (line_.has("trial") && line_.has("log-key")) {
        TRY(read_key());
        const std::vector<VerifierKey> given = signing_->verifiers();
        if (std::ranges::find(given, backup_.keys().front()) == given.end())
            return Failure{key_was_rotated, ExitCode::integrity};
    }
    return choose_other_key();
}

// The one that was given, or that of the backup, or none.
MayFail Restoration::read_key() {
    const BackupFile* const in_backup = backup_.manifest().find(backup_signing_key);
    std::string file = line_.value("log-key").value_or("");
    if (file.empty() && in_backup) {
        TRY(backup_.check(*in_backup));
        file = backup_.path(backup_signing_key);
    }
    if (file.empty()) return {};
    SigningKeyFile read = read_signing_key_file(file);
    if (!read.key) return Failure{read.status.error().what, ExitCode::error};
    if (!open_checkpoint(to_text(backup_.checkpoint().note), read.verifiers()))
        return Failure{file + " is not the key that signed the backup's checkpoint",
                       ExitCode::integrity};
    signing_.emplace(SigningKeys{std::move(*read.key), std::move(read.previous)});
    return {};
}

MayFail Restoration::make_target() {
    TRY(or_failure(make_private_directory(data_)));
    lock_.emplace(data_);
    if (!lock_->is_held()) return Failure{already_making(data_), ExitCode::unavailable};
    // Another may have been there between the first look and the lock.
    TRY(look_at_target());
    is_under_way_ = true;
    remove_unfinished();
    return {};
}

MayFail Restoration::bring_events() {
    TRY(until_ ? bring_some() : bring_all());
    TRY(note_restore());
    if (!is_other_log_) return {};
    // Before the restrictions, because verifiers take it for the end of the kept events.
    return make_other_log(unfinished_, backup_.keys().front(), signing_->current.verifier());
}

MayFail Restoration::bring_restrictions() {
    std::vector<NewerCopy> copies = copies_named_by(line_);
    copies.append_range(fetched_.later);
    if (until_)
        copies.push_back(
            {.path = backup_.directory(), .name = "the rest of the backup", .is_required = true});
    const auto log = TRY(or_failure(open_in(unfinished_, OpenOptions::Mode::existing)));
    const std::uint64_t before = log->next_seq();
    repeated_ = TRY(repeat_newer_copies(
        line_, {*log, events_, is_other_log_ ? signing_->verifiers() : backup_.keys()}, copies,
        {.file = line_.value("erasures").value_or(""), .lists = fetched_.erasures}));
    if (!repeated_.is_complete)
        return Failure{
            "nothing was restored, because a restriction can't be repeated; restore with "
            "--undo-restrictions, and run `keyledger keys compare --revoke` before callers return",
            ExitCode::conflict};
    if (log->next_seq() == before) return {};
    TRY(or_failure(forget_cluster(*log)));
    return or_failure(log->write_out());
}

MayFail Restoration::note_restore() const {
    const auto log = TRY(or_failure(open_in(unfinished_, OpenOptions::Mode::existing)));
    if (until_) {
        // An earlier loss among the kept events must not vanish with its row or its record.
        std::vector<LostHistory> earlier = pending_losses(*source_.log);
        for (const LostHistory& lost : losses_)
            if (lost.seq >= events_ && lost.until != Timestamp::max()) earlier.push_back(lost);
        for (const LostHistory& lost : earlier)
            if (lost.kept < events_) TRY(or_failure(note_loss(*log, lost)));
    }
    return or_failure(note_loss(*log, {.cause = LossCause::restore,
                                       .kept = events_,
                                       .backup_made = backup_.manifest().made,
                                       .backup_size = backup_.checkpoint().checkpoint.tree.size}));
}

MayFail Restoration::bring_all() {
    TRY(or_failure(make_private_directory(unfinished_)));
    ProgressLine progress;
    std::uint64_t done = 0;
    for (const BackupFile& file : backup_.manifest().files) {
        progress.show({.doing = "restored",
                       .done = done,
                       .things = "files",
                       .bytes_done = done,
                       .bytes_all = backup_.manifest().files.size()});
        ++done;
        if (!file.name.starts_with(backup_ledger_folder)) continue;
        const std::string name = file.name.substr(backup_ledger_folder.size());
        TRY(backup_.copy(file, unfinished_ + "/" + name));
    }
    progress.clear();
    const auto look = [this](EventLog& log) -> MayFail {
        TRY(verify(log));
        know_cluster(log);
        return {};
    };
    TRY(look_into_it(look));
    events_ = TRY(leave_cluster(unfinished_));
    return {};
}

MayFail Restoration::bring_some() {
    ProgressLine progress;
    const auto show_progress = [&](std::uint64_t done, std::uint64_t total) {
        progress.show({.doing = "restored",
                       .done = done,
                       .things = "events",
                       .bytes_done = done,
                       .bytes_all = total});
    };
    return make_shorter_ledger(*source_.log, events_, unsaid_removals(removals_, events_),
                               unfinished_, show_progress);
}

MayFail Restoration::bring_key() {
    if (!signing_)
        return backup_.copy(*backup_.manifest().find(backup_verifier_keys),
                            verifier_keys_path(data_));
    // One from before a rotation has signed the backup's checkpoint too, for a while.
    const auto is_newest = [this](const EventLog& log) -> MayFail {
        if (is_other_log_ || !other_key_than_stated(log, signing_->verifiers())) return {};
        return Failure{key_was_rotated, ExitCode::integrity};
    };
    TRY(look_into_it(is_newest));
    return or_failure(replace_signing_key_file(signing_key_path(data_), *signing_));
}

// The backup's; of another log, its own over all that it holds.
MayFail Restoration::bring_checkpoint() {
    SignedNote note = backup_.checkpoint().note;
    if (is_other_log_) {
        const auto sign = [&](const EventLog& log) -> MayFail {
            note = TRY(sign_all_events(log, signing_->current));
            return {};
        };
        TRY(look_into_it(sign));
    }
    return or_failure(write_checkpoint_file(checkpoint_path(data_), note));
}

MayFail Restoration::give_name() {
    if (line_.has("trial")) TRY(or_failure(mark_as_trial_copy(data_)));
    for (const std::string& directory : {unfinished_, data_}) {
        TRY(or_failure(sync_directory(directory)));
    }
    std::error_code error;
    fs::rename(unfinished_, ledger_path(data_), error);
    if (error) return Failure{ledger_path(data_) + ": " + error.message(), ExitCode::error};
    is_under_way_ = false;
    TRY(or_failure(sync_directory(data_)));
    return or_failure(sync_entry_of(data_));
}

std::string Restoration::told_of_loss() const {
    if (repeated_.has_compared)
        return "revocations and erasures that no copy has are lost; to get later tokens and usage "
               "back,\nrun `keyledger keys compare --with COPY --revoke --bring-back --bill`\n";
    std::string text(advice_after_loss);
    if (line_.has("erasures")) return text;
    return text + "personal data that was erased after the " +
           (fetched_.erasures.empty() ? "" : "newest ") + "backup is back: see --erasures\n";
}

std::string Restoration::summary() const {
    std::string text = "restored " + grouped(events_) + " events from the backup of " +
                       to_rfc3339(backup_.manifest().made) + " to " + data_ + "\n" +
                       told_of_seals_ + repeated_.told + told_of_loss() + told_of_retention(data_);
    const auto signers = checkpoint_signers(to_text(backup_.checkpoint().note), backup_.keys());
    text += "the backup was signed with key " + key_id_text(signers.front()) + "\n";
    text += "the first start will record this restore in the ledger, for auditors\n";
    if (!is_other_log_) text += told_of_webhooks(data_);
    if (is_other_log_)
        text += "this is now a separate ledger, no longer " + backup_.keys().front().name +
                "; its verifier key is:\n" + to_text(signing_->current.verifier()) + "\n";
    if (line_.has("trial")) text += std::string(trial_copy_notice) + "\n";
    if (!signing_)
        text +=
            "it has no signing key yet: before you start the server, copy log.key into the data "
            "directory (mode 0600), or use --signing-key\n";
    return text;
}

}  // namespace

ExitCode run_restore(const CommandLine& line) {
    std::optional<Moment> until;
    if (const auto text = line.value("until")) {
        until = parse_moment(*text, system_clock().now(), TimeRole::range_last);
        if (!until)
            return say(line,
                       "--until must be a seq, a time such as 2026-11-21T20:53:04Z, or a relative "
                       "time such as -24h",
                       ExitCode::usage);
    }
    if (const auto checked = check_erasure_file(line.value("erasures").value_or("")); !checked)
        return say(line, checked.error());
    BackupFetcher fetcher(line);
    const auto fetched = TRY(fetcher.fetch(until));
    const auto read = KeptBackup::read(fetched.directory);
    if (!read) return say(line, read.error());
    Restoration restoration(line, fetched, *read, until);
    if (const MayFail restored = restoration.run(); !restored) {
        const Failure failure = restored.error();
        const bool is_flawed = failure.exit_code == ExitCode::integrity;
        return say(line, failure.what + (is_flawed ? fetched.advice : ""), failure.exit_code);
    }
    if (!line.has("trial")) warn_of_living_cluster(line, restoration.cluster());
    const ExitCode shown = show(restoration.summary());
    return shown == ExitCode::success ? restoration.exit_code() : shown;
}

}}  // namespace keyledger::tools
