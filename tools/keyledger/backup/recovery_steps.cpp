#include "tools/keyledger/backup/recovery_steps.hpp"

#include "ledger/base/random.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/proof/saved_note.hpp"
#include "projections/integrity/verify.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/backup/or_failure.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/terminal/progress.hpp"

#include <algorithm>
#include <filesystem>
#include <span>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace tools {

std::string LogBefore::text() const {
    return keys.empty() ? name : to_text(keys.front());
}

Result<LogBefore, Failure> log_before(const std::string& data,
                                      const std::optional<std::string>& signing_key) {
    std::error_code error;
    const std::string file = signing_key.value_or(signing_key_path(data));
    LogBefore before;
    before.has_lost_key = !std::filesystem::exists(file, error) && !error;
    auto known = known_keys(data, signing_key);
    if (!known && !before.has_lost_key) return Failure{known.error(), ExitCode::integrity};
    if (known) before.keys = std::move(known->keys);
    before.name = before.keys.empty() ? name_by_checkpoint(data) : before.keys.front().name;
    return before;
}

CheckpointFile read_checkpoint_of(const LogBefore& before, const std::string& file) {
    if (!before.keys.empty()) return read_checkpoint_file(file, before.keys);
    const FileBytes read = read_regular_file(file, note_bytes_max);
    if (read.is_missing) return {};
    auto note = parse_note(as_signed(read.bytes));
    auto checkpoint = note ? parse_checkpoint(note->text) : std::nullopt;
    if (!checkpoint)
        return {.checkpoint = {},
                .status = read.status ? LogFault{"read " + file + ": not a checkpoint"}
                                      : read.status.error()};
    return {.checkpoint = SignedCheckpoint{std::move(*checkpoint), std::move(*note)}, .status = {}};
}

std::vector<TreeHead> signed_trees(const CommandLine& line, const std::string& data,
                                   const LogBefore& before) {
    std::vector<std::string> files{checkpoint_path(data)};
    if (const auto given = line.flags.find("checkpoint"); given != line.flags.end())
        files.insert(files.end(), given->second.begin(), given->second.end());
    std::vector<TreeHead> trees;
    for (const std::string& file : files) {
        const CheckpointFile read = read_checkpoint_of(before, file);
        if (read.checkpoint)
            trees.push_back(read.checkpoint->checkpoint.tree);
        else
            say(line, (read.status ? file + " is missing" : read.status.error().what) + ": skipped",
                ExitCode::success);
    }
    return trees;
}

const TreeHead* newest_of(const std::vector<TreeHead>& trees) {
    const auto greatest = std::ranges::max_element(trees, {}, &TreeHead::size);
    return greatest == trees.end() ? nullptr : &*greatest;
}

std::uint64_t events_in(const EventLog& log) {
    return log.next_seq() + events_behind(log).size();
}

Result<void, std::string> check_rest(const EventLog& log, const std::vector<TreeHead>& trees) {
    std::vector<TreeHead> held;
    for (const TreeHead& tree : trees) {
        if (tree.size <= log.next_seq())
            held.push_back(tree);
        else if (tree.size <= events_in(log))
            if (auto wrong = contradiction_with_tail(log, tree)) return *wrong;
    }
    ProgressLine progress;
    const Verification found = verify_log(log, std::move(held), progress_on(progress));
    progress.clear();
    if (found.wrong) return to_text(*found.wrong);
    return {};
}

Result<SignerKey, Failure> key_of_recovery(const std::string& data, const std::string& origin) {
    const std::string file = recovery_key_path(data);
    if (!is_half_recovered(data)) {
        const SignerKey made = SignerKey::generate(origin, system_random());
        TRY(or_failure(make_signing_key_file(file, made)));
    }
    SigningKeyFile read = read_signing_key_file(file);
    if (!read.key) return Failure{read.status.error().what};
    return std::move(*read.key);
}

Result<void, Failure> take_key_of_recovery(const std::string& data, const SignedNote& first,
                                           const VerifierKey& key) {
    // After a try that was cut short here it is the new one.
    if (name_by_checkpoint(data) != key.name) TRY(keep_checkpoint_before(data));
    TRY(or_failure(write_checkpoint_file(checkpoint_path(data), first)));
    TRY(or_failure(rename_durably(recovery_key_path(data), signing_key_path(data))));
    return or_failure(keep_public_half(data, std::span(&key, 1)));
}

Result<void, Failure> keep_checkpoint_before(const std::string& data) {
    FileBytes read = read_regular_file(checkpoint_path(data), note_bytes_max);
    if (read.is_missing) return {};
    TRY(or_failure(read.status));
    return or_failure(replace_private_file(checkpoint_before_path(data), read.bytes));
}

}}  // namespace keyledger::tools
