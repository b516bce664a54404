#include "tools/keyledger/datadir/data_directory.hpp"

#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/log/file_owner.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/rocksdb/rocksdb_log.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/replay/replay.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_disk.hpp"
#include "replication/raft/raft_tail.hpp"
#include "tools/keyledger/datadir/checkpoint_age.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/last_events.hpp"
#include "tools/keyledger/datadir/regular_files.hpp"
#include "tools/keyledger/datadir/torn_write.hpp"

#include <unistd.h>

#include <array>
#include <filesystem>
#include <iterator>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

// What a rebuild makes anew, without a look at what was there.
std::vector<Family> families_made_anew() {
    std::vector<Family> families(std::begin(derived_families), std::end(derived_families));
    families.push_back(Family::snapshots);
    families.push_back(Family::index);
    return families;
}

// What is wrong with a file, for a start that `rebuilds` or one that does not; empty: nothing.
// Takes as long as the disk does.
std::string wrong_with_files(const RocksdbLog& log, bool rebuilds) {
    const auto checked = rebuilds ? log.check_files(families_made_anew()) : log.check_files();
    if (checked) return {};
    const bool can_be_rebuilt = !rebuilds && log.check_files(families_made_anew());
    return checked.error().what +
           (can_be_rebuilt ? "; `keyledger serve --rebuild` recreates this file" : "");
}

OpenedLedger opened(OpenOptions options) {
    auto result = RocksdbLog::open(std::move(options));
    if (result) return {std::move(*result), {}, ExitCode::success};
    const LogFault fault = result.error();
    return {nullptr, fault.what, exit_code_of(fault)};
}

std::string unfinished_path(const std::string& data) {
    return (std::filesystem::path(data) / "ledger.new").string();
}

OpenOptions options_for(const std::string& data, OpenOptions::Mode mode) {
    OpenOptions options;
    options.directory = ledger_path(data);
    options.mode = mode;
    return options;
}

// What signs, or on an edge only what checks. One of several nodes gets what signs from the others,
// once it runs. Else what is wrong with it.
std::optional<std::string> read_keys(const ServingFiles& files, ServedLedger& served) {
    const EventLog& log = *served.opened.log;
    std::error_code error;
    const bool is_missing = !std::filesystem::exists(files.key, error) && !error;
    if (is_edge(log) || (is_missing && is_one_of_several(log))) {
        auto known = known_keys(files.data, {});
        served.keys.verifiers = known ? std::move(known->keys) : std::vector<VerifierKey>();
        if (known) return {};
        return known.error() + (is_edge(log) ? "" : "; the other nodes have the same log.key");
    }
    SigningKeyFile key = read_signing_key_file(files.key);
    if (!key.key)
        return why_no_signing_key(files.data, files.key).value_or(key.status.error().what);
    served.keys = *held_keys(std::make_shared<const SigningKeys>(
        SigningKeys{std::move(*key.key), std::move(key.previous)}));
    return {};
}

// Without a path: whoever asks the server reads it too.
constexpr std::string_view way_on_without_checkpoint =
    "; restore the newest saved copy, or continue without it: `keyledger recover "
    "--lost-checkpoint`";

// Whether the file is a checkpoint of what the log holds, whoever signed it. A copy may be older
// than the keys that are left, where it could not be written since.
bool tells_the_same(const std::string& file, const EventLog& log) {
    const auto tree = tree_in_note(read_regular_file(file, note_bytes_max).bytes);
    return tree && !contradiction_with_tail(log, *tree);
}

// A copy that is not there yet is made with the first checkpoint; and a start while it is out of
// reach, as a share may be, must not end all checks.
void hold_to_copy(const std::string& file, const EventLog& log, ServedLedger& served) {
    const FileBytes read = read_regular_file(file, note_bytes_max);
    if (read.is_missing || !read.status) {
        served.is_copy_unread = true;
        served.remark = (read.is_missing ? file + " is missing" : read.status.error().what) +
                        ": an older copy of the data directory would go unnoticed";
        return;
    }
    const CheckpointFile copy = read_checkpoint_file(file, served.keys.verifiers);
    if (!copy.status && tells_the_same(file, log)) {
        served.remark = file + " was signed by an older key";
    } else if (!copy.status) {
        served.quarantine = copy.status.error().what;
    } else if (const auto wrong = contradiction_with_tail(log, copy.checkpoint->checkpoint.tree)) {
        served.quarantine = *wrong + ", according to " + file;
    }
}

}  // namespace

std::optional<TreeHead> tree_in_note(std::string_view bytes) {
    const auto note = parse_note(as_signed(bytes));
    const auto checkpoint = note ? parse_checkpoint(note->text) : std::nullopt;
    return checkpoint ? std::optional(checkpoint->tree) : std::nullopt;
}

ExitCode exit_code_of(const LogFault& fault) {
    return is_refusal_of_system(fault) ? ExitCode::error : ExitCode::integrity;
}

std::string ledger_path(const std::string& data) {
    return (std::filesystem::path(data) / "ledger").string();
}

std::string signing_key_path(const std::string& data) {
    return (std::filesystem::path(data) / "log.key").string();
}

std::string cosigner_key_path(const std::string& data) {
    return (std::filesystem::path(data) / "cosigner.key").string();
}

std::string checkpoint_path(const std::string& data) {
    return (std::filesystem::path(data) / "checkpoint").string();
}

std::string checkpoint_before_path(const std::string& data) {
    return checkpoint_path(data) + ".before";
}

std::string public_half_path(const std::string& data) {
    return signing_key_path(data) + ".pub";
}

std::string verifier_keys_path(const std::string& data) {
    return (std::filesystem::path(data) / backup_verifier_keys).string();
}

std::string backup_copy_path(const std::string& data) {
    return (std::filesystem::path(data) / "backup.copy").string();
}

std::string recovery_key_path(const std::string& data) {
    return signing_key_path(data) + ".recovered";
}

bool is_half_recovered(const std::string& data) {
    std::error_code error;
    return std::filesystem::exists(recovery_key_path(data), error);
}

std::optional<std::string> irregular_in(const std::string& data) {
    for (const std::string& path :
         {ledger_path(data), checkpoint_path(data), signing_key_path(data)}) {
        if (const auto found = first_irregular(path)) return irregular_text(*found);
    }
    return std::nullopt;
}

OpenedLedger open_ledger_to_read(const std::string& data,
                                 std::function<void(const LogFault&)> on_read_fault) {
    if (auto problem = why_no_access(data, Access::read))
        return {nullptr, std::move(*problem), ExitCode::error};
    OpenOptions options = options_for(data, OpenOptions::Mode::read_only);
    options.on_read_fault = std::move(on_read_fault);
    if (droppable_torn_write(data)) options.damage = OpenOptions::Damage::stop_before;
    constexpr int opens_max = 10;
    OpenedLedger ledger = opened(options);
    // A server that uses it may have deleted a file after it was listed here.
    for (int i = 1; i < opens_max && !ledger.log && process_using(options.directory); ++i)
        ledger = opened(options);
    return ledger;
}

OpenedLedger open_ledger(const std::string& data,
                         std::function<void(const LogFault&)> on_read_fault,
                         std::vector<Family> to_clear, std::uint64_t write_ahead_bytes_max) {
    if (const auto found = require_ledger(data, Access::write); !found) {
        Failure failure = found.error();
        if (is_ledger_missing(data))
            failure.what += "; create one with `keyledger init --data " + data + "`";
        return {nullptr, std::move(failure.what), failure.exit_code};
    }
    if (auto irregular = irregular_in(data))
        return {nullptr, std::move(*irregular), ExitCode::integrity};
    if (const std::optional<long> process = process_using(ledger_path(data))) {
        return {nullptr, data + " is in use by process " + std::to_string(*process),
                ExitCode::unavailable};
    }
    if (const auto dropped = drop_torn_write(data); !dropped)
        return {nullptr, dropped.error().what, ExitCode::error};
    OpenOptions options = options_for(data, OpenOptions::Mode::existing);
    options.on_read_fault = std::move(on_read_fault);
    options.to_clear = std::move(to_clear);
    options.write_ahead_bytes_max = write_ahead_bytes_max;
    OpenedLedger ledger = opened(std::move(options));
    if (ledger.log) {
        keep_all_for_owner(data);
        return ledger;
    }
    // Another may have come first.
    const std::optional<long> process = process_using(ledger_path(data));
    if (process && *process != static_cast<long>(::getpid())) {
        return {nullptr, data + " is in use by process " + std::to_string(*process),
                ExitCode::unavailable};
    }
    return ledger;
}

std::string made_up_origin() {
    std::array<std::uint8_t, 8> bytes{};
    system_random().fill(bytes);
    return "keyledger-" + to_hex({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

Result<void, Failure> check_ledger_can_be_made(const std::string& data) {
    if (auto problem = why_no_access(data, Access::write))
        return Failure{std::move(*problem), ExitCode::error};
    if (auto problem = why_not_for_ledger(data))
        return Failure{std::move(*problem), ExitCode::conflict};
    std::error_code error;
    const bool was_cut_short = std::filesystem::exists(unfinished_path(data), error);
    const bool has_key = std::filesystem::exists(signing_key_path(data), error);
    if (!holds_ledger(data) && (!has_key || was_cut_short)) return {};
    return Failure{data + " already contains a ledger; nothing was changed", ExitCode::conflict};
}

MadeLedger make_ledger(const std::string& data, const std::string& origin,
                       const std::vector<WorkspaceDocument>& workspaces,
                       std::optional<MintedRootKey> root, const Clock& clock,
                       std::uint32_t format) {
    namespace fs = std::filesystem;
    std::error_code error;
    const std::string unfinished = unfinished_path(data);
    if (const auto checked = check_ledger_can_be_made(data); !checked)
        return {{}, checked.error().what, checked.error().exit_code};
    if (const auto created = make_private_directory(data); !created)
        return {{}, created.error().what, ExitCode::error};
    const DirectoryLock lock(data);
    if (!lock.is_held()) return {{}, already_making(data), ExitCode::unavailable};
    if (const auto checked = check_ledger_can_be_made(data); !checked)
        return {{}, checked.error().what, checked.error().exit_code};
    fs::remove_all(unfinished, error);
    for (const std::string& file : {signing_key_path(data), checkpoint_path(data)})
        fs::remove(file, error);
    OpenOptions options = options_for(data, OpenOptions::Mode::create);
    options.directory = unfinished;
    OpenedLedger ledger = opened(std::move(options));
    if (!ledger.log) return {{}, ledger.problem, ExitCode::error};
    const SignerKey key =
        SignerKey::generate(origin.empty() ? made_up_origin() : origin, system_random());
    if (const auto written = make_signing_key_file(signing_key_path(data), key); !written)
        return {{}, written.error().what, ExitCode::error};
    if (const auto kept = keep_public_half(data, std::span(&key.verifier(), 1)); !kept)
        return {{}, kept.error().what, ExitCode::error};
    Bootstrapped made =
        begin_ledger(*ledger.log, clock, system_random(), workspaces, std::move(root), format);
    if (!made)
        return {
            {}, reason_of(made.error(), "the ledger refused its first events"), ExitCode::error};
    const auto range = stored_range(*ledger.log, ledger.log->next_seq());
    if (!range) return {{}, "the first events can't be read back", ExitCode::error};
    const SignedNote note = sign_checkpoint(range->head(), key);
    if (const auto written = write_checkpoint_file(checkpoint_path(data), note); !written) {
        return {{}, written.error().what, ExitCode::error};
    }
    ledger.log.reset();
    if (const auto renamed = rename_durably(unfinished, ledger_path(data)); !renamed)
        return {{}, renamed.error().what, ExitCode::error};
    return {std::move(*made), {}, ExitCode::success};
}

void hold_to_checkpoints(const ServingFiles& files, ServedLedger& served) {
    const EventLog& log = *served.opened.log;
    if (served.before.head.size > 0)
        served.quarantine = contradiction_with_tail(log, served.before.head).value_or("");
    if (served.quarantine.empty() && !files.checkpoint_copy.empty())
        hold_to_copy(files.checkpoint_copy, log, served);
    if (served.quarantine.empty() && !TreeWriter::open(log))
        served.quarantine = "the stored tree does not match the events";
}

ServedLedger open_for_serving(const ServingFiles& files, FileCheck check,
                              const std::function<void(const LogFault&)>& on_read_fault) {
    const std::string& data = files.data;
    ServedLedger served;
    served.opened = open_ledger(data, on_read_fault,
                                files.rebuilds ? families_made_anew() : std::vector<Family>(),
                                files.write_ahead_bytes_max);
    if (!served.opened.log) return served;
    const auto refuse = [&](std::string problem) {
        const ExitCode exit_code = exit_code_of({problem});
        served.opened = {nullptr, std::move(problem), exit_code};
    };
    if (is_half_recovered(data)) {
        refuse("its recovery was interrupted; run the same `keyledger recover` command again");
        return served;
    }
    if (auto problem = read_keys(files, served)) {
        refuse(std::move(*problem));
        return served;
    }
    const CheckpointFile published =
        read_checkpoint_file(checkpoint_path(data), served.keys.verifiers);
    const EventLog& log = *served.opened.log;
    if (!published.status) {
        const auto replaced =
            is_edge(log) ? std::nullopt : other_key_than_stated(log, served.keys.verifiers);
        refuse(replaced ? files.key + ": " + *replaced
                        : published.status.error().what + "; " + advice_on_checkpoint(data));
        return served;
    }
    if (published.checkpoint) {
        const TreeHead& tree = published.checkpoint->checkpoint.tree;
        CheckpointAge age = age_of(log, tree, checkpoint_path(data));
        served.remark = std::move(age.remark);
        served.before.note = to_text(published.checkpoint->note);
        served.before.head = tree;
        if (!must_rebuild(log)) hold_to_checkpoints(files, served);
        if (served.quarantine.empty() && !age.contradiction.empty())
            served.quarantine = age.contradiction + std::string(way_on_without_checkpoint);
        if (const auto read = TreeWriter::read(log, tree.size)) served.before.tree = *read;
    } else {
        // One is written before a ledger is first served.
        served.quarantine = checkpoint_path(data) +
                            " is missing, so events may have been removed from the ledger" +
                            std::string(way_on_without_checkpoint);
    }
    // One of several may lack a key that another node has rotated, and gets it from there.
    if (served.quarantine.empty() && !is_one_of_several(log)) {
        served.quarantine = other_key_than_stated(log, served.keys.verifiers).value_or("");
    }
    if (log.next_seq() == 0) {
        refuse(served.quarantine.empty() ? data + " contains a ledger without events"
                                         : served.quarantine);
        return served;
    }
    if (served.quarantine.empty() && check == FileCheck::yes)
        served.quarantine = wrong_with_files(*served.opened.log, files.rebuilds);
    if (served.quarantine.empty()) {
        // For the day on which log.key is lost: no reason not to serve today.
        if (served.keys.signing) (void)keep_public_half(data, served.keys.verifiers);
        return served;
    }
    served.opened = {};  // one at a time may have it open
    served.opened = open_ledger_to_read(data, on_read_fault);
    return served;
}

bool is_stated(const EventLog& log, const VerifierKey& key) {
    return log.row(Family::meta, log_key_row) == to_text(key);
}

Result<std::unique_ptr<RocksdbLog>, LogFault> open_in(const std::string& directory,
                                                      OpenOptions::Mode mode) {
    OpenOptions options;
    options.directory = directory;
    options.mode = mode;
    return RocksdbLog::open(std::move(options));
}

}}  // namespace keyledger::tools
