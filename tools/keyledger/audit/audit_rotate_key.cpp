#include "ledger/base/random.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/datadir/last_events.hpp"

namespace keyledger { inline namespace tools {
namespace {

constexpr std::string_view overlap_default = "30d";

// Their secrets are derived from the key that is being replaced.
std::string webhooks_reminder(Duration overlap, Timestamp until) {
    const std::string end = overlap == Duration::zero()
                                ? "stop sending now"
                                : "stop sending when the overlap ends, at " + to_rfc3339(until);
    return "existing webhooks, if any, " + end +
           "; replace each secret with `keyledger webhooks rotate`, and give it to the receiver";
}

}  // namespace

ExitCode run_audit_rotate_key(const CommandLine& line) {
    const auto data = line.value("data");
    const auto overlap =
        parse_duration(line.value("overlap").value_or(std::string(overlap_default)));
    if (!data) return say(line, "--data DIR is missing", ExitCode::usage);
    if (!overlap || *overlap < Duration::zero())
        return say(line, "--overlap must be a duration, such as 30d", ExitCode::usage);
    if (const auto found = require_ledger(*data, Access::write); !found)
        return say(line, found.error());
    if (const auto irregular = irregular_in(*data))
        return say(line, *irregular, ExitCode::integrity);
    const std::string file = line.value("signing-key").value_or(signing_key_path(*data));
    SigningKeyFile read = read_signing_key_file(file);
    if (!read.key)
        return say(line, why_no_signing_key(*data, file).value_or(read.status.error().what),
                   signing_key_failure_code(line));
    // Held while the file changes: a server that runs has it open.
    const OpenedLedger ledger = open_ledger(*data, {});
    if (!ledger.log) return say(line, ledger.problem, ledger.exit_code);
    if (read.previous && !is_stated(*ledger.log, read.key->verifier())) {
        return say(line,
                   "the previous rotation is not recorded in the ledger yet; start the server "
                   "once, then try again",
                   ExitCode::conflict);
    }
    if (other_key_than_stated(*ledger.log, read.verifiers())) {
        return say(line,
                   "another node has rotated the key since; start this node first, so that it "
                   "receives the new key. If it can't write " +
                       file + ", copy that node's log.key there",
                   ExitCode::conflict);
    }
    // What the next start holds the ledger to must be signed by a key that it still has.
    if (!read_checkpoint_file(checkpoint_path(*data), read.key->verifier()).checkpoint) {
        return say(
            line,
            "the newest key has not signed a checkpoint yet; start the server once, then try again",
            ExitCode::conflict);
    }
    const Timestamp until = system_clock().now() + *overlap;
    SignerKey made = SignerKey::generate(read.key->verifier().name, system_random());
    const SigningKeys keys{std::move(made), PreviousKey{std::move(*read.key), until}};
    if (const auto written = replace_signing_key_file(file, keys); !written)
        return say(line, written.error().what, ExitCode::error);
    say(line, webhooks_reminder(*overlap, until), ExitCode::success);
    if (read.previous)
        say(line, "webhooks from before the previous rotation stop sending now", ExitCode::success);
    const std::string verifier = to_text(keys.current.verifier());
    if (show(verifier + "\n") == ExitCode::success) return ExitCode::success;
    return say(line,
               "the output could not be written, but the signing key was rotated; give verifiers "
               "the new verifier key, " + verifier,
               ExitCode::error);
}

}}  // namespace keyledger::tools
