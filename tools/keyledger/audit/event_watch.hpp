#pragma once
// The part of `audit watch` that reads the events and verifies them: each stands in the tree that
// was signed, continues its stream, and is a true seal if it is one.
//
//   STATE.heads     what was verified (heads_file.hpp)
//   STATE.mismatch  evidence: what is wrong, an empty line, and the event's receipt (receipt.hpp)
//                   or, if the server gives no proof, the checkpoint and what is known

#include "ledger/log/export_directory.hpp"
#include "ledger/proof/checkpoint.hpp"
#include "tools/keyledger/audit/away_notice.hpp"
#include "tools/keyledger/audit/heads_file.hpp"
#include "tools/keyledger/audit/watched_server.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// Lives on one thread; `line` and `server` outlive it.
class EventWatch {
public:
    EventWatch(const CommandLine& line, WatchedServer& server, const std::string& state_file)
        : line_(line),
          server_(server),
          file_(state_file + ".heads"),
          evidence_(state_file + ".mismatch") {}

    // Reads what was verified before. Says if a mismatch was found then, or if events can't be
    // verified. `seen` is the checkpoint seen last; null if there is none.
    ExitCode open(const SignedCheckpoint* seen);

    // Verifies the new events up to a checkpoint that extends all that were seen before. Returns
    // after some time even if there are more.
    ExitCode follow(const SignedCheckpoint& seen);

    // Keeps what was verified since it was last written.
    ExitCode close();

    // How many events are verified.
    std::uint64_t size() const { return heads_.tree.size; }
    // " events_verified=120 newest_event=2026-12-22T20:53:04.123Z"
    std::string summary() const;

private:
    void start_anew(std::string_view why);
    ExitCode without_key(const std::string& why);
    void report_unverified_seals();
    ExitCode load(const TreeHead& there);
    ExitCode read(const SignedCheckpoint& seen);
    ExitCode read_bundle(const SignedCheckpoint& seen);
    ExitCode fetch_bundle(const Tile& tile, HttpAnswer& answer);
    ExitCode verify_outdated_seals(const SignedCheckpoint& seen);
    ExitCode read_again(const SignedCheckpoint& seen);
    ExitCode read_archive(const Tile& tile, const std::string& whole_from, HttpAnswer& answer);
    ExitCode not_read(const SignedCheckpoint& seen, const HttpAnswer& answer);
    ExitCode unavailable(const std::string& why);

    Extends is_signed(const CompactRange& mine, const TreeHead& there);
    ExitCode prove(const SignedCheckpoint& seen);
    ExitCode judge(const SignedCheckpoint& seen, const Flaw& flaw);
    ExitCode altered(const SignedCheckpoint& seen);
    std::optional<std::uint64_t> first_altered(const TreeHead& there);
    ExitCode mismatch(const SignedCheckpoint& seen, std::uint64_t seq, const std::string& what);
    ExitCode save();

    const CommandLine& line_;
    WatchedServer& server_;
    std::string file_, evidence_;
    AwayNotice away_;
    std::optional<ExportFiles> archive_;  // opened when it is first needed
    bool said_no_key_ = false, said_unverified_seals_ = false;

    VerifiedHeads heads_;   // proved to be the beginning of what was signed
    bool is_kept_ = false;  // in the file
    std::chrono::steady_clock::time_point kept_ = std::chrono::steady_clock::now();
    std::string saved_;  // the file's bytes, until `check_` is made of them

    // Ahead of `heads_` by the events that `unproved_` has the hashes of.
    std::optional<RunningCheck> check_;
    CompactRange proved_;
    std::vector<Digest> unproved_;
    // Seals among those events, and their check, which continues after an outage.
    std::vector<OutdatedSeal> outdated_;
    std::optional<OutdatedSealCheck> second_reading_;
    bool found_more_ = false;  // than records of readings, among the new events
    std::string bundle_;       // that was read last
    std::uint64_t bundle_index_ = 0;
};

}}  // namespace keyledger::tools
