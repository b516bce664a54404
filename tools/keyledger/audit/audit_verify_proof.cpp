// `audit verify --file` of a proof of a key's history (declared in audit_verify.hpp).

#include "ledger/base/clock.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/proof/saved_note.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/report/audit_bundle.hpp"
#include "tools/keyledger/report/verdict_code.hpp"

#include <optional>
#include <utility>
#include <variant>

namespace keyledger { inline namespace tools {
namespace {

std::string of_key(const KeyProof& proof, const KeyProofResult& result) {
    const std::string key = to_text(proof.key);
    if (result.events == 0) return "key " + key + " did not exist";
    const std::string count = grouped(result.events);
    const char* events = result.removed ? " remaining events" : " events";
    return key + " has exactly " + count +
           (proof.with_uses ? events : " changes (checks are not included)");
}

std::string told_of(const RemovedChecks& removed) {
    return grouped(removed.checks) + " checks before event " + std::to_string(removed.until) +
           " are not shown: a rule has removed details before " + audit_date(removed.before) +
           " (event " + std::to_string(removed.seq) + "); an archive of the ledger has them\n";
}

std::string report(const KeyProof& proof, const KeyProofResult& result, bool is_held_to_now) {
    std::string text = "verified: " + of_key(proof, result) + " up to event " +
                       std::to_string(result.whole_until) + ", sealed at " +
                       to_rfc3339(result.sealed) + "\nthe ledger had " + grouped(result.tree.size) +
                       " events\n";
    if (result.removed) text += told_of(*result.removed);
    if (result.later > 0) {
        text += "newer events in the proof: " + grouped(result.later) +
                "; no seal covers them yet, so others may be missing\n";
    }
    if (result.newest) {
        text += "last change: " + std::string(result.newest->type) + " at " +
                to_rfc3339(result.newest->time) + ", event " + std::to_string(result.newest->seq) +
                "\n";
    }
    if (!is_held_to_now)
        text +=
            "this proves nothing about later events; --max-age or --checkpoint requires a "
            "recent proof\n";
    return text;
}

// Why the proof is too old for the checkpoint that the user has.
std::optional<std::string> older_than(const TreeHead& kept, const std::string& file,
                                      const KeyProofResult& result) {
    if (result.tree.size == kept.size && result.tree.root != kept.root)
        return "the proof and " + file + " belong to different histories";
    if (result.whole_until + 1 >= kept.size) return {};
    return "the proof covers events only up to " + std::to_string(result.whole_until) + ", but " +
           file + " has " + std::to_string(kept.size) +
           " events; get a proof with covers=" + std::to_string(kept.size - 1);
}

// What the user demands of the proof beside its being true.
struct Demands {
    std::optional<KeyId> key;
    std::optional<Duration> age_max;
    std::optional<std::string> checkpoint;
    std::string problem;
};

Demands demands_of(const CommandLine& line) {
    Demands demands;
    demands.checkpoint = line.value("checkpoint");
    if (const auto id = line.value("id")) {
        demands.key = parse_key_id(*id);
        if (!demands.key) demands.problem = "--id: " + *id + " is not a key ID";
    }
    if (const auto age = line.value("max-age")) {
        demands.age_max = parse_duration(*age);
        if (!demands.age_max) demands.problem = "--max-age must be a duration, such as 1h";
    }
    return demands;
}

}  // namespace

ExitCode verify_key_proof(const CommandLine& line, const std::string& file, std::string_view json,
                          const std::vector<VerifierKey>& keys) {
    const auto wrong = [&](const std::string& what) {
        return say(line, file + ": " + what, verdict_code(what));
    };
    const Demands demands = demands_of(line);
    if (!demands.problem.empty()) return say(line, demands.problem, ExitCode::usage);
    const auto proof = parse_key_proof(json);
    if (!proof) return say(line, file + " is not a proof of a key's history", ExitCode::integrity);
    const auto checked = check_key_proof(*proof, keys);
    if (const auto* what = std::get_if<std::string>(&checked)) return wrong(*what);
    const KeyProofResult& result = std::get<KeyProofResult>(checked);
    if (demands.key && proof->key != *demands.key)
        return wrong("this is a proof of another key, " + to_text(proof->key));
    if (demands.age_max && system_clock().now() - result.sealed > *demands.age_max)
        return wrong("the proof is older than --max-age: it was sealed at " +
                     to_rfc3339(result.sealed));
    if (demands.checkpoint) {
        const FileBytes read = read_regular_file(*demands.checkpoint, note_bytes_max);
        if (read.fault) return say(line, read.fault->what, ExitCode::error);
        const auto kept = open_checkpoint(as_signed(read.bytes), keys);
        if (!kept)
            return say(line, *demands.checkpoint + " is not a checkpoint signed by a known key",
                       ExitCode::integrity);
        if (const auto what = older_than(kept->checkpoint.tree, *demands.checkpoint, result))
            return wrong(*what);
    }
    return show(report(*proof, result, demands.age_max || demands.checkpoint));
}

}}  // namespace keyledger::tools
