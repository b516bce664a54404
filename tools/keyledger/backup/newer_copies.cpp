// The restrictions are found and repeated by the code of `keys compare --revoke`, whose calls a
// LocalNode answers. The steps are:
//
//   1. Find what each copy has and the ledger lacks.
//   2. Repeat the blocks of people who were erased afterward. An erasure keeps a block that it
//      finds, but once the name is gone, nothing could say whom to keep out.
//   3. Repeat the erasures. They reach only the kept events, so they come before any event that
//      could state an erased value again.
//   4. Repeat all restrictions, except those that would state an erased value again.

#include "tools/keyledger/backup/newer_copies.hpp"

#include "http/text/wording.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/stored/event_codec.hpp"
#include "projections/replay/replay.hpp"
#include "replication/cluster/stopped_node.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/compare/edge_copy.hpp"
#include "tools/keyledger/compare/keys_compare.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/offline/local_node.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <system_error>
#include <utility>
#include <variant>

namespace keyledger { inline namespace tools {
namespace {

// Nothing if either event can't be read.
std::optional<bool> has_same_event(const EventLog& one, const EventLog& other, std::uint64_t seq) {
    const auto ours = one.read(seq), theirs = other.read(seq);
    if (!ours || !theirs) return {};
    return ours->leaf == theirs->leaf;
}

// Has both a log and a problem if the write-ahead log is damaged.
Result<OpenedLedger, Failure> open_despite_damage(const std::string& data) {
    TRY(require_ledger(data, Access::read));
    if (const auto irregular = irregular_in(data)) return Failure{*irregular, ExitCode::integrity};
    OpenedLedger ledger = open_ledger_to_read(data, {});
    if (ledger.log) return ledger;
    OpenOptions options;
    options.directory = ledger_path(data);
    options.mode = OpenOptions::Mode::read_only;
    options.damage = OpenOptions::Damage::leave_out;
    auto rest = RocksdbLog::open(std::move(options));
    if (!rest) return Failure{ledger.problem, ledger.exit_code};
    ledger.log = std::move(*rest);
    return ledger;
}

// Gives `take` every event from `seq` on that can be read, and returns how many can't.
std::uint64_t read_despite_damage(const EventLog& log, std::uint64_t seq,
                                  const TakeOtherEvent& take) {
    std::uint64_t unread = 0;
    const auto pass_on = [&](std::string_view leaf, std::string_view personal) {
        auto event = decode(leaf, personal);
        if (event) return take(other_event_of(*std::move(event)));
        ++unread;
        return true;
    };
    while (seq < log.next_seq()) {
        const auto cursor = log.scan(seq);
        while (const auto item = cursor->next()) {
            unread += item->seq - seq;
            seq = item->seq + 1;
            if (!pass_on(item->leaf, item->personal)) return unread;
        }
        if (seq >= log.next_seq()) break;
        ++unread;
        ++seq;
    }
    // A node that was killed may have its last events only in the Raft log.
    for (const StoredEvent& stored : events_behind(log))
        if (!pass_on(stored.leaf, stored.personal)) break;
    return unread;
}

// An erasure may be newer than the copy, which then still shows the values.
void mark_erased(LostChanges& lost, const ListedErasures& listed) {
    const auto is_named = [&](std::uint64_t seq) { return listed.named_events.contains(seq); };
    for (auto& [id, key] : lost.keys)
        key.is_erased =
            listed.named_keys.contains(id) || std::ranges::any_of(key.stated_in, is_named);
}

// The changes of step 2.
LostChanges blocks_before_erasures(const LostChanges& lost) {
    std::map<std::string, std::uint64_t> erased_at;
    for (const LostEvent& event : lost.others)
        if (event.type == ValuesErased::event_kind.name)
            for (const JsonValue& erased : items_at(event.after, "keys"))
                erased_at[text_at(erased, "keyId")] = event.seq;
    LostChanges blocks;
    for (const auto& [id, key] : lost.keys) {
        if (!key.is_erased || key.workspace != system_slug || !key.created.empty()) continue;
        LostKey& block = blocks.keys[id] = key;
        if (const auto at = erased_at.find(id); at != erased_at.end())
            block.revoked &= block.changed_seq < at->second;  // erasures revoke people too
        block.after = json_object();
        block.rotations.clear();
    }
    return blocks;
}

std::string listed_under(const std::string& heading, const std::vector<std::string>& items) {
    std::string text;
    std::set<std::string_view> seen;
    for (const std::string& item : items)
        if (seen.insert(item).second) text += "  " + shown_text(item) + "\n";
    return text.empty() ? text : heading + ":\n" + text;
}

class CopyRepeater {
public:
    CopyRepeater(const CommandLine& line, const ShortenedLedger& ledger)
        : line_(line), ledger_(ledger) {
        without_flags_.command = line.command;
    }

    Result<Repetition, Failure> run(const std::vector<NewerCopy>& copies, KnownErasures erasures) {
        TRY(open_copies(copies));
        if (opened_.empty() && erasures.file.empty() && erasures.lists.empty()) return done_;
        if (auto problem = problem_of(restore(ledger_.log, tables_, Rebuild::if_needed)))
            return Failure{*problem, ExitCode::integrity};
        node_.emplace(ledger_.log, tables_, history_, system_clock(), ledger_.keys);
        node_->commit_by(std::bind_front(&CopyRepeater::commit, this));
        for (OpenedCopy& copy : opened_) TRY(find_losses(copy));
        for (const LostChanges& lost : losses_)
            for (const LostEvent& event : lost.others)
                if (event.type == ValuesErased::event_kind.name)
                    erasures.events.push_back(event.after);
        ListedErasures listed = TRY(list_erasures(ledger_.log, tables_, ledger_.kept, erasures));
        for (LostChanges& lost : losses_) {
            mark_erased(lost, listed);
            if (!undoes()) TRY(restrict_like(blocks_before_erasures(lost)));
        }
        writer_.reset();  // the erasure has its own, and only one may be open
        TRY(erase_again(ledger_.log, tables_, std::move(listed), done_.told));
        for (LostChanges& lost : losses_) TRY(restrict_like(std::move(lost)));
        tell_restrictions();
        return done_;
    }

private:
    struct OpenedCopy {
        const NewerCopy* copy = nullptr;
        std::unique_ptr<RocksdbLog> log{};  // null for an export, or an edge's files
        std::uint64_t shared_until = 0;     // as far as that is known without reading it
        bool was_read_whole = false;

        std::uint64_t events() const { return log ? log->next_seq() : 0; }
    };

    bool undoes() const { return line_.has("undo-restrictions"); }

    void warn_of_damage(const NewerCopy& copy, const std::string& what) const {
        say(line_, "warning: restrictions and erasures in " + copy.name + " may be lost: " + what,
            ExitCode::success);
    }

    // Leaves out those that have no event beyond the ledger's. The longest comes first.
    Result<void, Failure> open_copies(const std::vector<NewerCopy>& copies) {
        for (const NewerCopy& copy : copies) {
            std::error_code error;
            if (is_edge_copy(copy.path) || !std::filesystem::is_directory(copy.path, error)) {
                opened_.push_back({&copy});
                continue;
            }
            auto opened = open_despite_damage(copy.path);
            if (!opened) {
                if (copy.is_required) return opened.error();
                warn_of_damage(copy, opened.error().what);
                continue;
            }
            const EventLog& log = *opened->log;
            if (has_same_event(ledger_.log, log, 0) == false) {
                if (!copy.is_required) continue;
                return Failure{copy.name + " belongs to another ledger", ExitCode::usage};
            }
            if (!opened->problem.empty()) warn_of_damage(copy, opened->problem);
            std::uint64_t shared = std::min(ledger_.kept, log.next_seq());
            if (has_same_event(ledger_.log, log, shared - 1) != true) shared = 0;
            if (shared < log.next_seq() || !events_behind(log).empty())
                opened_.push_back({&copy, std::move(opened->log), shared});
        }
        std::ranges::stable_sort(opened_, std::greater(), &OpenedCopy::events);
        return {};
    }

    // A longer copy of the same history also knows which restrictions were lifted again.
    bool is_part_of_longer(const OpenedCopy& copy) const {
        const auto contains_it = [&](const OpenedCopy& longer) {
            return longer.was_read_whole &&
                   has_same_event(*longer.log, *copy.log, copy.events() - 1) == true;
        };
        return copy.log && events_behind(*copy.log).empty() &&
               std::ranges::any_of(opened_, contains_it);
    }

    Result<void, Failure> find_losses(OpenedCopy& opened) {
        if (is_part_of_longer(opened)) return {};
        const NewerCopy& copy = *opened.copy;
        const auto read = [&](const TakeOtherEvent& take) -> Result<void, Failure> {
            // Checks restrict nothing, and are most of the events.
            const auto take_change = [&](OtherEvent event) {
                return event.type == KeysUsed::event_kind.name || take(std::move(event));
            };
            if (!opened.log) return read_other_copy(copy.path, take_change);
            const auto unread = read_despite_damage(*opened.log, opened.shared_until, take_change);
            opened.was_read_whole = unread == 0;
            if (unread > 0)
                warn_of_damage(copy, counted(unread, "event", "events") + " can't be read");
            return {};
        };
        SignedCopy feed;
        auto lost = is_edge_copy(copy.path) ? find_lost_at_edge(api_, copy.path, feed)
                                            : find_lost_events(api_, read, opened.shared_until);
        if (!lost)
            return Failure{"nothing was changed: can't compare with " + copy.name, lost.error()};
        losses_.push_back(std::move(*lost));
        done_.has_compared = true;
        done_.told += "compared with " + copy.name + "\n";
        return {};
    }

    Result<void, Failure> restrict_like(LostChanges lost) {
        auto found = find_lost_restrictions(api_, std::move(lost));
        if (!found) return Failure{"nothing was changed: the comparison failed", found.error()};
        restricted_.append_range(found->repairable);
        manual_.append_range(found->manual);
        if (undoes()) return {};
        has_restricted_admin_ |=
            std::ranges::contains(found->repairs, RepairTurn::admin_key, &PlannedRepair::turn);
        has_ended_invitation_ |=
            std::ranges::contains(found->repairs, RepairTurn::invitation, &PlannedRepair::turn);
        std::vector<Command> commands;
        for (const PlannedRepair& planned : found->repairs)
            commands.append_range(planned.repair.commands);
        std::erase_if(found->repairs,
                      [](const PlannedRepair& one) { return !one.repair.commands.empty(); });
        done_.is_complete &= repair_silently(api_, std::move(found->repairs));
        for (Command& command : commands) {
            has_narrowed_sign_on_ |= holds_alternative<SetIdentity>(command);
            Submission submission;
            submission.command = std::move(command);
            submission.request_id = repair_request_id;
            submission.reason = "already restricted in another copy of this ledger";
            if (std::holds_alternative<Receipt>(commit(submission))) continue;
            done_.is_complete = false;
            say(line_, "the ledger refused to block a person or to narrow its identity document",
                ExitCode::conflict);
        }
        if (fault_) return Failure{*fault_};
        return {};
    }

    void tell_restrictions() {
        done_.told += listed_under(undoes() ? "left out these restrictions; repeat those that "
                                              "weren't the mistake"
                                            : "repeated these restrictions",
                                   restricted_);
        done_.told += listed_under(
            "can't repeat these changes, so do that yourself before callers return", manual_);
        if (!done_.is_complete || (!manual_.empty() && !undoes()))
            done_.exit_code = ExitCode::conflict;
        if (has_narrowed_sign_on_)
            done_.told +=
                "the identity document now gives nobody more than either copy does, and may keep "
                "out people whom both admit; `keyledger keys compare -o json` shows the newer one, "
                "if it differs\n";
        if (!done_.is_complete) done_.told += "the ledger refused some: see the errors above\n";
        if (has_ended_invitation_)
            done_.told +=
                "invitations made after the backup are back as expired ones, which keep their "
                "people from stronger roles; invite them again (see `keyledger people list`)\n";
        if (has_restricted_admin_)
            done_.told += "if no root key works now, create one with `keyledger init --recover`\n";
    }

    // The server itself acts, and also revokes the last administrator key: that may have leaked.
    Submitted commit(const Submission& asked) {
        Submission own = asked;
        own.authority.reset();
        own.actor = {};
        own.force = true;
        Result<Receipt, NotWritten> written = write(own);
        if (written) return std::move(*written);
        NotWritten why = written.error();
        if (auto* const rejection = std::get_if<Rejection>(&why)) return std::move(*rejection);
        fault_ = std::get<LogFault>(why).what;
        return Unavailable::stopping;
    }

    // Opening the writer can add events, which a ledger that lacks nothing must not get.
    Result<Receipt, NotWritten> write(const Submission& submission) {
        if (!writer_) {
            TRY(found_if_none(ledger_.log, tables_, system_clock(), system_random()));
            writer_ = TRY(StoppedNode::open(ledger_.log, tables_, system_clock(), system_random()));
        }
        return writer_->commit_one(submission);
    }

    const CommandLine& line_;
    const ShortenedLedger& ledger_;
    CommandLine without_flags_;  // those of `restore` mean nothing to `keys compare`
    Tables tables_;
    const History history_{ledger_.log, tables_.use_tail()};
    std::unique_ptr<StoppedNode> writer_;
    std::optional<LocalNode> node_;
    Api api_{without_flags_, [this](const HttpCall& call) { return node_->answer(call); }};
    std::vector<OpenedCopy> opened_;
    std::vector<LostChanges> losses_;
    std::vector<std::string> restricted_, manual_;
    bool has_restricted_admin_ = false, has_ended_invitation_ = false,
         has_narrowed_sign_on_ = false;
    std::optional<std::string> fault_;  // of the ledger's disk
    Repetition done_;
};

}  // namespace

std::vector<NewerCopy> copies_named_by(const CommandLine& line) {
    namespace fs = std::filesystem;
    std::vector<NewerCopy> copies;
    for (const std::string& path : line.values("with"))
        copies.push_back({.path = path, .is_required = true});
    const auto key = line.value("log-key");
    if (!key) return copies;
    // If the file is a link, either of its ends may be in the old directory.
    std::error_code error;
    const std::set<fs::path> folders{fs::canonical(fs::absolute(*key, error).parent_path(), error),
                                     fs::canonical(*key, error).parent_path()};
    for (const fs::path& folder : folders)
        if (!folder.empty() && fs::is_directory(ledger_path(folder.string()), error))
            copies.push_back({.path = folder.string()});
    return copies;
}

Result<Repetition, Failure> repeat_newer_copies(const CommandLine& line,
                                                const ShortenedLedger& ledger,
                                                const std::vector<NewerCopy>& copies,
                                                KnownErasures erasures) {
    return CopyRepeater(line, ledger).run(copies, std::move(erasures));
}

}}  // namespace keyledger::tools
