#include "tools/keyledger/audit/audit_verify.hpp"

#include "ledger/base/filled_lines.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/proof/saved_note.hpp"
#include "projections/replay/derived_check.hpp"
#include "replication/raft/raft_disk.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/checkpoint_age.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/last_events.hpp"
#include "tools/keyledger/datadir/regular_files.hpp"
#include "tools/keyledger/report/verdict_code.hpp"
#include "tools/keyledger/store/bucket_address.hpp"

#include <array>
#include <cstddef>
#include <filesystem>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// The checkpoints that the ledger must extend: its own, and one that was kept elsewhere.
struct Published {
    std::vector<TreeHead> trees;
    std::vector<std::pair<std::string, std::string>> notes;  // by file, the ledger's own first
    std::string problem;
};

Published published(const CommandLine& line, const std::string& data,
                    const std::vector<VerifierKey>& keys) {
    Published found;
    std::vector<std::string> files{checkpoint_path(data)};
    if (const auto kept = line.value("checkpoint")) files.push_back(*kept);
    for (const std::string& file : files) {
        const CheckpointFile read = read_checkpoint_file(file, keys);
        if (read.checkpoint) {
            found.trees.push_back(read.checkpoint->checkpoint.tree);
            found.notes.emplace_back(file, to_text(read.checkpoint->note));
            continue;
        }
        // A retired key may have signed the kept one, which only the events can tell.
        std::string note = as_signed(read_regular_file(file, note_bytes_max).bytes);
        if (found.notes.empty() || !unverified_checkpoint(note)) {
            found.problem = read.status ? file + " is missing" : read.status.error().what;
            break;
        }
        found.notes.emplace_back(file, std::move(note));
    }
    return found;
}

// Empty if each checkpoint is part of the verified `log`, and its signer wasn't retired yet.
std::string wrong_with_signers(const Published& checkpoints, const std::vector<VerifierKey>& keys,
                               const EventLog& log, const Verification& found) {
    for (const auto& [file, note] : checkpoints.notes) {
        const auto signer = check_signer(note, keys, found.rotations);
        if (!signer) return file + " " + signer.error();
        const TreeHead tree = unverified_checkpoint(note)->tree;
        auto wrong = contradiction_with_tail(log, tree);
        if (!wrong) continue;
        const auto signed_end = std::ranges::lower_bound(
            found.losses, checkpoints.trees.front().size, {}, &LostHistory::seq);
        return wrong->append(", according to ").append(file) +
               restores_before({found.losses.begin(), signed_end}, tree.size);
    }
    return {};
}

// One look at a ledger that may be in use meanwhile.
struct Look {
    ExitCode exit_code = ExitCode::integrity;
    std::string problem;  // empty: `found` says what was found
    Verification found;
    std::optional<std::string> more{};
    std::vector<VerifierKey> signers{};
};

Look look_at(const CommandLine& line, const std::string& data, const std::vector<VerifierKey>& keys,
             bool are_own_keys) {
    // Before the events: those that it covers are there by now.
    Published signed_before = published(line, data, keys);
    if (!signed_before.problem.empty()) return {ExitCode::integrity, signed_before.problem, {}};
    const OpenedLedger ledger = open_ledger_to_read(data, {});
    if (!ledger.log) return {verdict_code(ledger.problem, ledger.exit_code), ledger.problem, {}};
    if (const auto checked = ledger.log->check_files(); !checked)
        return {ExitCode::integrity, checked.error().what, {}};
    // What a checkpoint covers with events of the Raft log is held to it here, and is good then.
    std::vector<TreeHead> trees = signed_before.trees;
    std::erase_if(trees, [&](const TreeHead& tree) {
        return tree.size > ledger.log->next_seq() && !contradiction_with_tail(*ledger.log, tree);
    });
    ProgressLine progress;
    Look look{.problem = {},
              .found = verify_log_and_sums(*ledger.log, std::move(trees), progress_on(progress))};
    progress.clear();
    if (look.found.wrong) return look;
    CheckpointAge age = age_of(*ledger.log, signed_before.trees.front(), checkpoint_path(data));
    std::string odd =
        age.contradiction.empty() ? std::move(age.remark) : std::move(age.contradiction);
    if (odd.empty() && are_own_keys && !is_one_of_several(*ledger.log))
        odd = other_key_than_stated(*ledger.log, keys).value_or("");
    look.signers = checkpoint_signers(signed_before.notes.front().second, keys);
    // A node of a cluster may have stopped between a rotation and the arrival of the new key.
    if (are_own_keys) signed_before.notes.erase(signed_before.notes.begin());
    if (odd.empty()) odd = wrong_with_signers(signed_before, keys, *ledger.log, look.found);
    if (odd.empty() && line.has("derived"))
        odd = wrong_with_derived(*ledger.log, progress_on(progress)).value_or("");
    progress.clear();
    if (!process_using(ledger_path(data))) look.more = told_of_last_events(*ledger.log);
    if (!odd.empty()) look.found.wrong = Flaw{std::nullopt, std::move(odd)};
    return look;
}

// A server that uses the ledger takes files away and signs between the one read and the other, so
// that what seems wrong is looked at again.
constexpr int looks_max = 5;

ExitCode verify_data(const CommandLine& line, const std::string& data,
                     std::vector<VerifierKey> keys) {
    if (const auto found = require_ledger(data, Access::read); !found)
        return say(line, found.error());
    if (const auto irregular = irregular_in(data))
        return say(line, *irregular, ExitCode::integrity);
    const bool are_own_keys = keys.empty();
    std::string by_which_key;
    if (are_own_keys) {
        auto own = directory_keys(data, line.value("signing-key"));
        if (!own) {
            return say(line, own.error() + "; use --key to give a verifier key",
                       signing_key_failure_code(line));
        }
        keys = std::move(own->keys);
        if (own->came_with_events)
            by_which_key =
                "verified with a key that came with these events; compare it with one that you "
                "trust: " +
                to_text(keys.front()) + "\n";
    }
    Look look;
    for (int looks = 0; looks < looks_max; ++looks) {
        const bool in_use = process_using(ledger_path(data)).has_value();
        look = look_at(line, data, keys, are_own_keys);
        if (look.problem.empty() && !look.found.wrong) break;
        if (!in_use) break;
    }
    if (!look.problem.empty()) return say(line, look.problem, look.exit_code);
    if (look.more) by_which_key = *look.more + "\n" + by_which_key;
    return conclude(line, look.found,
                    by_which_key + signer_lines(look.signers, are_own_keys ? look.signers : keys));
}

// Which events are left as hashes alone, and which event says so.
std::string told_of_removals(const RemovalsByDetails& removals) {
    constexpr std::array<const char*, 2> kinds{"checks", "reads of the history"};  // by Details
    std::string text;
    for (std::size_t i = 0; i < removals.size(); ++i) {
        const Removal& removal = removals[i];
        if (removal.events == 0) continue;
        text += "removed by rule: details of " + std::string(kinds[i]) + " before " +
                audit_date(removal.before) + ", by event " + std::to_string(removal.seq) +
                "; the hashes of " + grouped(removal.events) + " events are left\n";
    }
    return text;
}

std::string told_of_erasures(std::size_t events) {
    if (events == 0) return {};
    return "erased on request: personal data of " + grouped(events) + " events\n";
}

std::string recomputed_lines(const Verification& found) {
    std::string text;
    const auto add = [&](const char* label, std::uint64_t count, const char* thing,
                         const char* rest) {
        if (count == 0) return;
        text += label + grouped(count) + thing + (count == 1 ? "" : "s") + rest + "\n";
    };
    const char* removed = ", whose checks were removed; only the signature vouches for the numbers";
    add("recomputed: ", found.statements.proved, " statement", "");
    add("recomputed: ", found.daily_sums.proved, " daily sum", "");
    add("partly recomputed: ", found.statements.from_saved, " statement",
        ", from the totals that the server saved before it removed checks");
    add("not recomputed: ", found.statements.unproved, " statement", removed);
    add("not recomputed: ", found.daily_sums.unproved, " daily sum", removed);
    add("incomplete: ", found.statements.incomplete, " statement",
        " left usage that was recorded in time to the next one");
    add("incomplete: ", found.daily_sums.incomplete, " daily sum",
        " missed checks that were recorded late");
    for (const auto& [reason, some] : found.statements.tolerated) {
        const std::string rest =
            " " + std::string(reason) + ", first in event " + std::to_string(some.first_seq);
        add("tolerated: ", some.count, " statement", rest.c_str());
    }
    return text;
}

std::string lost_history_lines(const std::vector<LostHistory>& losses) {
    std::string text;
    for (const LostHistory& lost : losses) text += "lost history: " + to_text(lost) + "\n";
    return text;
}

}  // namespace

std::vector<std::string> unproved_sum_lines(const Verification& found) {
    const std::string all = recomputed_lines(found);
    std::vector<std::string> lines;
    for (const auto& text : filled_lines(all))
        if (!text.starts_with("recomputed: ")) lines.emplace_back(text);
    return lines;
}

ExitCode signing_key_failure_code(const CommandLine& line) {
    const auto file = line.value("signing-key");
    std::error_code error;
    const bool is_missing = file && !std::filesystem::exists(*file, error) && !error;
    return is_missing ? ExitCode::not_found : ExitCode::integrity;
}

std::string audit_date(Timestamp time) {
    constexpr std::size_t date_characters = 10;
    return to_rfc3339(time).substr(0, date_characters);
}

ExitCode conclude(const CommandLine& line, const Verification& found, const std::string& more) {
    if (found.wrong) return say(line, to_text(*found.wrong), verdict_code(found.wrong->what));
    // An outdated copy verifies too, so the reader must see where it ends.
    const std::string newest =
        found.head.size == 0 ? "" : "newest event: " + to_rfc3339(found.newest) + "\n";
    return show("verified: " + grouped(found.head.size) + " events, " + grouped(found.keys) +
                " keys, root " + to_base64(view_of(found.head.root)) + "\n" +
                told_of_removals(found.removals) + told_of_erasures(found.erased_events) +
                outdated_seal_lines(found.outdated_seals) + recomputed_lines(found) +
                lost_history_lines(found.losses) + more + newest);
}

ExitCode run_audit_verify(const CommandLine& line) {
    auto keys = keys_given(line);
    if (!keys) return ExitCode::usage;
    const auto data = line.value("data");
    const auto file = line.value("file");
    if (data.has_value() == file.has_value())
        return say(line, "give either --data DIR or --file FILE", ExitCode::usage);
    std::error_code error;
    if ((line.has("since") || line.has("until")) &&
        (data || std::filesystem::is_directory(*file, error)))
        return say(line, "--since and --until are only for the proof of a key", ExitCode::usage);
    for (const std::string flag : {"archive", "encoding"}) {
        if (line.has(flag) &&
            (data || is_bucket_url(*file) || std::filesystem::is_directory(*file, error)))
            return say(line, "--" + flag + " is only for a receipt, a proof or a review",
                       ExitCode::usage);
    }
    return data ? verify_data(line, *data, std::move(*keys))
                : verify_audit_file(line, *file, *keys);
}

}}  // namespace keyledger::tools
