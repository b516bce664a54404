#include "tools/keyledger/datadir/init.hpp"

#include "http/text/json_build.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/directory.hpp"
#include "ledger/values/format_move.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/raft/node_identity.hpp"
#include "replication/raft/raft_disk.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/directory_in_use.hpp"
#include "tools/keyledger/datadir/living_cluster.hpp"
#include "tools/keyledger/datadir/served_backup.hpp"
#include "tools/keyledger/datadir/torn_write.hpp"
#include "tools/keyledger/datadir/wanted_root_key.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <thread>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

ExitCode say(const std::string& problem, ExitCode exit_code) {
    print_error("keyledger init: " + problem);
    return exit_code;
}

constexpr std::chrono::seconds served_deadline{30};
constexpr std::chrono::milliseconds between_looks{20};

// Where the root key goes: a file that was not there before, or standard output, on which nothing
// else ever stands. The file is made before the key is, so that no key is made that can't be kept.
class RootKeyPlace {
public:
    explicit RootKeyPlace(std::string file) : file_(std::move(file)) {}
    RootKeyPlace(const RootKeyPlace&) = delete;
    RootKeyPlace& operator=(const RootKeyPlace&) = delete;
    ~RootKeyPlace() {
        if (opened_ && !is_written_) ::unlink(file_.c_str());
    }

    // A dangling link is there too.
    bool is_taken() const {
        std::error_code error;
        return !file_.empty() &&
               std::filesystem::exists(std::filesystem::symlink_status(file_, error));
    }

    Result<void, LogFault> make() {
        if (file_.empty()) return {};
        opened_.emplace(file_, O_WRONLY | O_CREAT | O_EXCL, 0600);
        if (opened_->is_open()) return {};
        LogFault fault = errno_fault("create", file_);
        opened_.reset();
        return fault;
    }

    ExitCode take(const RootKey& root) {
        const std::string line = std::string(root.token.text()) + "\n";
        is_written_ = opened_ ? write(line) : print_all(line);
        if (is_written_) return ExitCode::success;
        return say(
            "the root key could not be printed; create another one with `keyledger init --recover`",
            ExitCode::error);
    }

private:
    bool write(const std::string& line) const {
        const ssize_t written =
            uninterrupted([&] { return ::write(opened_->number(), line.data(), line.size()); });
        return written == static_cast<ssize_t>(line.size()) && ::fsync(opened_->number()) == 0 &&
               sync_entry_of(file_);
    }

    const std::string file_;  // empty: standard output
    std::optional<Descriptor> opened_;
    bool is_written_ = false;
};

// By the server that has the ledger open.
ExitCode recover_served(const std::string& data, RootKeyPlace& place) {
    const DirectoryLock lock(data);
    if (!lock.is_held())
        return say("another process is already creating a root key in " + data,
                   ExitCode::unavailable);
    if (const auto created = place.make(); !created)
        return say(created.error().what, ExitCode::error);
    const MintedRootKey made = mint_root_key(system_clock(), system_random());
    if (const auto wanted = want_root_key(data, made.wanted); !wanted)
        return say(wanted.error().what, ExitCode::error);
    const auto end = std::chrono::steady_clock::now() + served_deadline;
    std::error_code error;
    while (std::filesystem::exists(wanted_root_key_path(data), error)) {
        if (std::chrono::steady_clock::now() >= end) {
            forget_wanted_root_key(data);
            return say("the server of " + data +
                           " did not create a root key in time: its cluster has no leader, or "
                           "its log shows another reason",
                       ExitCode::unavailable);
        }
        std::this_thread::sleep_for(between_looks);
    }
    return place.take(made.root);
}

// Fails if nobody could write a key to the ledger as it is. Changes nothing.
Result<void, Failure> check_root_key_recoverable(const std::string& data, bool is_served) {
    const auto found = require_ledger(data, Access::write);
    if (!is_served && (!found || irregular_in(data))) return {};  // open_ledger says it
    TRY(found);
    const OpenedLedger ledger = open_ledger_to_read(data, {});
    if (!ledger.log) return Failure{ledger.problem, ledger.exit_code};
    if (is_edge(*ledger.log))
        return Failure{
            data + " belongs to an edge; run this command with the data directory of a voting node",
            ExitCode::conflict};
    if (is_served || !is_one_of_several(*ledger.log)) return {};
    return Failure{data +
                       " belongs to a cluster node, and only a majority of the voters can change "
                       "the ledger: start the server, then run this command again",
                   ExitCode::error};
}

ExitCode recover(const std::string& data, RootKeyPlace& place) {
    const bool is_served = process_using(ledger_path(data)).has_value();
    if (const auto checked = check_root_key_recoverable(data, is_served); !checked)
        return say(checked.error().what, checked.error().exit_code);
    if (is_served) return recover_served(data, place);
    OpenedLedger ledger = open_ledger(data, {});
    if (!ledger.log) return say(ledger.problem, ledger.exit_code);
    Tables tables;
    const RestoreResult restored = restore(*ledger.log, tables, Rebuild::if_needed);
    if (const auto problem = problem_of(restored)) return say(*problem, ExitCode::integrity);
    if (const auto created = place.make(); !created)
        return say(created.error().what, ExitCode::error);
    if (const auto noted = note_use_of_backup(data, *ledger.log); !noted)
        return say(noted.error().what, ExitCode::error);
    if (const auto noted = note_torn_write(data, *ledger.log, true); !noted)
        return say(noted.error().what, ExitCode::error);
    const std::uint32_t format = tables.known_format();
    const Bootstrapped made = add_root_key(*ledger.log, tables, system_clock(), system_random());
    if (tables.known_format() > format) print_error(format_moved_text(tables.known_format()));
    if (made) return place.take(*made);
    return say(reason_of(made.error(), "the ledger refused a new root key"), ExitCode::error);
}

void print_next_steps(const Settings& settings) {
    // A script may capture both streams, and take all of it for the root key.
    if (!is_terminal(STDERR_FILENO)) return;
    print_error("Created a ledger in " + settings.data + ".");
    print_error("Start the server, set KEYLEDGER_TOKEN to the root key, and create a workspace:");
    print_error("  keyledger workspaces create acme --name Acme --prefix ac --environment live");
}

MadeLedger make_configured_ledger(const Settings& settings, std::optional<MintedRootKey> root) {
    const auto format = static_cast<std::uint32_t>(settings.format_max);
    return make_ledger(settings.data, settings.origin, {}, std::move(root), system_clock(), format);
}

ExitCode make_with_new_key(const Settings& settings, RootKeyPlace& place) {
    if (const auto created = place.make(); !created)
        return say(created.error().what, ExitCode::error);
    const MadeLedger made = make_configured_ledger(settings, {});
    return made.root ? place.take(*made.root) : say(made.problem, made.exit_code);
}

// With a root key that whoever set this machine up has already. It is not shown again.
ExitCode make_with_key(const Settings& settings) {
    const FileText read = read_token_file(settings.root_key_from);
    const std::string place = "--root-key-from: " + settings.root_key_from;
    if (!read.problem.empty())
        return say(place + " can't be read: " + read.problem, ExitCode::error);
    auto root = root_key_of(read.text, system_clock(), system_random());
    if (!root)
        return say(place + " holds no root key; `keyledger tokens generate` makes one",
                   ExitCode::usage);
    const MadeLedger made = make_configured_ledger(settings, std::move(root));
    return made.root ? ExitCode::success : say(made.problem, made.exit_code);
}

}  // namespace

ExitCode run_init(const Settings& settings) {
    if (settings.if_missing && holds_ledger(settings.data)) return ExitCode::success;
    RootKeyPlace place(settings.root_key_file);
    if (place.is_taken())
        return say("--root-key-file: " + settings.root_key_file +
                       " already exists; it was not changed, and no key was created",
                   ExitCode::conflict);
    if (settings.recover) return recover(settings.data, place);
    if (const auto checked = check_ledger_can_be_made(settings.data); !checked)
        return say(checked.error().what, checked.error().exit_code);
    if (!settings.cluster.join.empty() && is_served_at(settings.cluster.join))
        return say("this node is configured to join the running cluster at " +
                       settings.cluster.join +
                       "; start the server instead, and it joins. A new ledger would have none of "
                       "the cluster's keys",
                   ExitCode::conflict);
    const ExitCode made = settings.root_key_from.empty() ? make_with_new_key(settings, place)
                                                         : make_with_key(settings);
    if (made == ExitCode::success) print_next_steps(settings);
    return made;
}

}}  // namespace keyledger::tools
