#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/proof/saved_note.hpp"
#include "tools/keyledger/api/api.hpp"
#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/audit/away_notice.hpp"
#include "tools/keyledger/audit/event_watch.hpp"
#include "tools/keyledger/audit/signed_loss.hpp"
#include "tools/keyledger/audit/watch_state.hpp"
#include "tools/keyledger/audit/watched_server.hpp"
#include "tools/keyledger/cli/command_output.hpp"

#include <chrono>
#include <filesystem>
#include <string>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view interval_default = "10s";
// A server that is being restarted may show a checkpoint and fail to prove it, now and then.
constexpr unsigned looks_without_proof_max = 5;

// One server, looked at again and again.
class Watch {
public:
    Watch(const CommandLine& line, const ApiAccess& access, const std::string& file)
        : line_(line), server_(access), file_(file), events_(line, server_, file) {}

    // The state that is kept, and the keys of --key; a problem is said. So is a fork that was found
    // before: a server that shows its other face again is not the better for it.
    ExitCode open(std::vector<VerifierKey> keys) {
        std::error_code error;
        if (std::filesystem::exists(fork_file(), error)) {
            return say(
                line_,
                fork_file() +
                    " contains evidence of a fork; move this file away once you have dealt with it",
                ExitCode::integrity);
        }
        const FileBytes state = read_regular_file(file_, watch_state_bytes_max);
        if (state.is_missing) {
            // What is pending of an older state has nothing to go on from.
            std::filesystem::remove(pending_file(), error);
            state_.keys = std::move(keys);
            return events_.open(nullptr);
        }
        auto parsed = state.status ? parse_watch_state(as_signed(state.bytes)) : std::nullopt;
        if (!parsed) return say_no_state(state, file_);
        state_ = std::move(*parsed);
        written_ = state.bytes;
        if (!state_.grew) state_.grew = system_clock().now();
        take_given_keys(state_, std::move(keys));
        if (const ExitCode failed = open_pending(); failed != ExitCode::success) return failed;
        return events_.open(&*state_.seen);
    }

    ExitCode look() {
        if (state_.keys.empty()) {
            if (const ExitCode failed = ask_key(); failed != ExitCode::success) return failed;
        }
        const HttpAnswer answer = server_.ask("/checkpoint");
        if (answer.status != 200) return unavailable(answer);
        if (away_.succeeded()) say(line_, "the server responds again", ExitCode::success);
        const auto now = open_checkpoint(answer.body, state_.keys);
        if (!now) {
            return say(line_, "the checkpoint is not signed by a known key", ExitCode::integrity);
        }
        if (!has_current_signer(state_, answer.body)) {
            return say(line_,
                       "the checkpoint's signing key has changed, and may be a retired one; after "
                       "a rotation, give only the new key with --key",
                       ExitCode::integrity);
        }
        learn_keys(now->note);
        // What was signed before must be proved first: a fork does not go away by another answer.
        if (pending_) {
            const SignedCheckpoint before = pending_->checkpoint;
            if (const ExitCode failed = follow(before); failed != ExitCode::success) return failed;
        }
        const std::uint64_t verified = events_.size();
        if (const ExitCode failed = follow(*now); failed != ExitCode::success) return failed;
        state_.announced.clear();
        const ExitCode read = events_.follow(*state_.seen);
        if (read == ExitCode::integrity) return read;
        const bool is_new = std::exchange(has_grown_, false) || events_.size() != verified;
        const ExitCode shown = is_new ? show_verdict() : ExitCode::success;
        return read == ExitCode::success ? shown : read;
    }

    // Whether nothing new was seen for that long.
    bool is_stale(Duration age_max) const {
        return state_.grew && system_clock().now() - *state_.grew > age_max;
    }
    ExitCode say_stale() {
        return say(line_, "the ledger has not grown since " + to_rfc3339(*state_.grew),
                   ExitCode::integrity);
    }

    bool pause(std::chrono::milliseconds length) {
        server_.pause(length);
        return !server_.interrupted();
    }
    bool interrupted() const { return server_.interrupted(); }
    ExitCode close() { return events_.close(); }

private:
    const TreeHead& tree() const { return state_.seen->checkpoint.tree; }
    std::string pending_file() const { return file_ + ".pending"; }
    std::string fork_file() const { return file_ + ".fork"; }

    ExitCode say_no_state(const FileBytes& read, const std::string& file) {
        return say(
            line_,
            read.status ? file + " is not a state file of `audit watch`" : read.status.error().what,
            ExitCode::error);
    }

    ExitCode open_pending() {
        const FileBytes read = read_regular_file(pending_file(), watch_state_bytes_max);
        if (read.is_missing) return ExitCode::success;
        std::vector<VerifierKey> keys = state_.keys;
        keys.insert(keys.end(), state_.retired.begin(), state_.retired.end());
        if (read.status) pending_ = parse_pending(as_signed(read.bytes), keys);
        return pending_ ? ExitCode::success : say_no_state(read, pending_file());
    }

    ExitCode unavailable(const HttpAnswer& answer) {
        if (away_.failed(std::chrono::steady_clock::now()))
            say(line_, why(answer), ExitCode::unavailable);
        return ExitCode::unavailable;
    }

    // Trust on first use: from here on the key is held to.
    ExitCode ask_key() {
        HttpAnswer answer = server_.ask("/v1/ledger/key");
        if (answer.status != 200) return unavailable(answer);
        while (answer.body.ends_with('\n')) answer.body.pop_back();
        const auto key = parse_verifier_key(answer.body);
        if (!key)
            return say(line_, "the server's response is not a verifier key", ExitCode::integrity);
        state_.keys.push_back(*key);
        return ExitCode::success;
    }

    // After a rotation both keys sign for a while: the older one vouches for the newer one.
    void learn_keys(const SignedNote& note) {
        if (has_newer_signature(note, state_.keys)) {
            const HttpAnswer policy = server_.ask("/v1/ledger/policy");
            if (policy.status == 200) {
                const auto newer = newer_keys(note, state_.keys, policy.body);
                for (const VerifierKey& key : newer)
                    show("the signing key was rotated: " + to_text(key) + " also signs now\n");
                state_.keys.insert(state_.keys.begin(), newer.begin(), newer.end());
            }
        }
        retire_keys(state_, note);
    }

    // Goes on to that checkpoint, if what was seen is its beginning.
    ExitCode follow(const SignedCheckpoint& next) {
        const TreeHead& there = next.checkpoint.tree;
        const bool is_new = !state_.seen || there != tree();
        if (state_.seen && is_new) {
            if (const ExitCode failed = extends(next); failed != ExitCode::success) return failed;
        }
        state_.seen = next;
        if (is_new) state_.grew = system_clock().now();
        if (const std::string text = to_text(state_); text != written_) {
            if (const auto written = replace_file(file_, text); !written)
                return say(line_, written.error().what, ExitCode::error);
            written_ = text;
        }
        forget_pending();
        has_grown_ = has_grown_ || is_new;
        return ExitCode::success;
    }

    ExitCode show_verdict() const {
        return show("size=" + std::to_string(tree().size) +
                    " root=" + to_base64(view_of(tree().root)) +
                    " seen=" + to_rfc3339(system_clock().now()) + events_.summary() + "\n");
    }

    void forget_pending() {
        if (!pending_) return;
        pending_.reset();
        std::error_code error;
        std::filesystem::remove(pending_file(), error);  // what stays is proved again
    }

    ExitCode extends(const SignedCheckpoint& next) {
        const TreeHead& there = next.checkpoint.tree;
        const std::string sizes = std::to_string(tree().size) + " to " + std::to_string(there.size);
        if (there.size < tree().size) return fork("the ledger shrank, from size " + sizes, next);
        if (there.size == tree().size)
            return fork("there are two different ledgers of size " + std::to_string(there.size),
                        next);
        const auto [extends, asked] = server_.ask_consistency(tree(), there);
        if (extends == Extends::yes) return ExitCode::success;
        if (extends == Extends::unanswered) return not_proved(next, asked);
        return fork("the ledger's history was changed: no proof connects size " + sizes, next,
                    to_text(asked));
    }

    // A fork may hide behind an error: what was signed is kept until it is proved.
    ExitCode not_proved(const SignedCheckpoint& next, const ServerCall& asked) {
        if (server_.interrupted()) return ExitCode::unavailable;
        pending_ = PendingCheckpoint{next, (pending_ ? pending_->looks : 0) + 1};
        if (const auto written = replace_file(pending_file(), to_text(*pending_)); !written)
            return say(line_, written.error().what, ExitCode::error);
        const std::string size = std::to_string(next.checkpoint.tree.size);
        if (pending_->looks < looks_without_proof_max) {
            return say(line_,
                       "no proof yet for the checkpoint of size " + size + ": " + why(asked.answer),
                       ExitCode::unavailable);
        }
        return fork("the server signed a checkpoint of size " + size +
                        " that it could not prove in " + std::to_string(pending_->looks) +
                        " attempts: " + why(asked.answer),
                    next, to_text(asked));
    }

    // Shows and keeps what the log signed beside what was seen: whoever has both can convict it.
    ExitCode fork(const std::string& what, const SignedCheckpoint& other,
                  const std::string& answer = {}) {
        const std::string note = to_text(other.note);
        show(note);
        const auto written = replace_file(
            fork_file(), what + "\n\n" + to_text(state_.seen->note) + "\n" + note + "\n" + answer);
        say(line_,
            what + ", seen at " + to_rfc3339(system_clock().now()) +
                (written ? " (evidence saved in " + fork_file() + ")"
                         : " (" + written.error().what + ")"),
            ExitCode::integrity);
        // This comes last, so that a slow server can't delay the evidence or the message.
        if (const auto lost = find_signed_loss(server_, other.checkpoint.tree, tree().size))
            say(line_,
                to_text(*lost) + ". That may explain the fork, but doesn't show what was lost",
                ExitCode::integrity);
        return ExitCode::integrity;
    }

    const CommandLine& line_;
    WatchedServer server_;
    std::string file_;
    WatchState state_;
    std::string written_;  // what the file holds
    AwayNotice away_;
    std::optional<PendingCheckpoint> pending_;
    EventWatch events_;
    bool has_grown_ = false;  // and that is not shown yet
};

// After this the next look may go better. The ledger itself is looked at without a key, too.
bool may_pass(ExitCode looked) {
    return looked == ExitCode::success || looked == ExitCode::unavailable ||
           looked == ExitCode::not_authorised;
}

ExitCode watch_on(const CommandLine& line, Watch& watch, Duration interval,
                  const std::optional<Duration>& age_max) {
    for (;;) {
        const ExitCode looked = watch.look();
        if (watch.interrupted()) return ExitCode::success;
        // A server that can't be reached may come back; a fork never goes away.
        if (!may_pass(looked)) return looked;
        if (age_max && watch.is_stale(*age_max)) return watch.say_stale();
        if (line.has("once")) return looked;
        if (!watch.pause(interval)) return ExitCode::success;
    }
}

}  // namespace

ExitCode run_audit_watch(const CommandLine& line) {
    const auto file = line.value("state");
    const auto interval =
        parse_duration(line.value("interval").value_or(std::string(interval_default)));
    const auto age_text = line.value("max-age");
    const auto age_max = age_text ? parse_duration(*age_text) : std::nullopt;
    auto keys = keys_given(line);
    if (!keys) return ExitCode::usage;
    if (!file) return say(line, "--state FILE is missing", ExitCode::usage);
    if (!interval || *interval <= Duration::zero())
        return say(line, "--interval must be a duration, such as 10s", ExitCode::usage);
    if (age_text && !age_max)
        return say(line, "--max-age must be a duration, such as 1h", ExitCode::usage);
    const auto access = api_access(line);
    if (!access) return say(line, access.error());
    Watch watch(line, *access, *file);
    const ExitCode opened = watch.open(std::move(*keys));
    if (!may_pass(opened)) return opened;
    const ExitCode ending = watch_on(line, watch, *interval, age_max);
    const ExitCode closed = watch.close();
    return ending == ExitCode::success ? closed : ending;
}

}}  // namespace keyledger::tools
