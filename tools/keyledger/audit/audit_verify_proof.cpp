// `audit verify --file` of a proof of a key's history (declared in audit_verify.hpp).

#include "http/reports/audit_bundle.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/moment.hpp"
#include "projections/export/value_json.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/audit/file_trust.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/report/verdict_code.hpp"

#include <optional>
#include <tuple>
#include <utility>
#include <variant>

namespace keyledger { inline namespace tools {
namespace {

std::string of_key(const KeyProofResult& result) {
    const std::string key = to_text(result.key);
    if (result.events == 0) return "key " + key + " did not exist";
    if (result.range) {
        const auto& [since, until] = *result.range;
        return key + " has exactly " + grouped(result.checks) +
               (result.removed ? " remaining checks from " : " checks from ") +
               (since ? to_rfc3339(*since) : "its creation") + " until " +
               to_rfc3339(until.value_or(result.horizon)) + ", and " + grouped(result.changes) +
               " changes";
    }
    const std::string count = grouped(result.events);
    const char* events = result.removed ? " remaining events" : " events";
    return key + " has exactly " + count +
           (result.with_uses ? events : " changes (checks are not included)");
}

std::string told_of(const RemovedChecks& removed) {
    return grouped(removed.checks) + " checks before event " + std::to_string(removed.until) +
           " are not shown: a rule has removed details before " + audit_date(removed.before) +
           " (event " + std::to_string(removed.seq) + "); an archive of the ledger has them\n";
}

std::string plan_line(const Event& event) {
    const auto& set = get<PlanSet>(event.body);
    std::string text = "plan " + (is_slug(set.slug) ? set.slug : "?") + " " +
                       std::string(to_text(set.action)) + " at " + to_rfc3339(event.envelope.time) +
                       ", event " + std::to_string(event.envelope.seq);
    if (set.action == PlanAction::deleted) return text + "\n";
    JsonWriter writer(text += ": ");
    write_rate_limit(writer.begin_object().key("rateLimit"), set.after.rate_limit);
    if (const auto& each = set.after.key_rate_limit)
        write_rate_limit(writer.key("keyRateLimit"), each);
    write_quota_limit(writer.key("quota"), set.after.quota);
    write_newer_plan_terms(writer, set.after);
    writer.end_object();
    return text + "\n";
}

// A seal is usually written within this time after the state that it describes.
constexpr std::chrono::seconds seal_delay_usual{1};

std::string seal_coverage(const KeyProofResult& result) {
    return "its seal is only proved to cover the time before " + to_rfc3339(result.horizon);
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
};

Result<Demands, std::string> demands_of(const CommandLine& line) {
    Demands demands;
    if (const auto age = line.value("max-age")) {
        demands.age_max = parse_duration(*age);
        if (!demands.age_max) return "--max-age must be a duration, such as 1h";
    }
    if (const auto id = line.value("id")) {
        demands.key = parse_key_id(*id);
        if (!demands.key) return "--id: " + *id + " is not a key ID";
    }
    return demands;
}

std::string first_checkpoint(JsonSequence& pages) {
    const auto parsed = parse_key_proof(pages.peek().value_or(""));
    const auto* page = std::get_if<KeyProof>(&parsed);
    return page ? page->checkpoint : "";
}

// Compares the proof with --checkpoint. Returns what the verdict must add.
Result<std::string, Failure> compare_with_kept(const CommandLine& line, const std::string& proof,
                                               const KeyProofResult& result,
                                               const std::vector<VerifierKey>& keys) {
    const auto file = line.value("checkpoint");
    if (!file) return std::string();
    const std::string note = TRY(read_kept_note(*file));
    const bool is_linked = line.has("archive");  // by trust_for_file()
    const auto kept = unverified_checkpoint(note);
    if (!kept || (!is_linked && !open_checkpoint(note, keys)))
        return Failure{*file + " is not a checkpoint signed by a known key", ExitCode::integrity};
    if (!is_linked && !may_continue(result.signers, note, keys)) {
        return Failure{proof + ": the proof is signed with key " +
                           key_id_text(result.signers.front()) + ", but " + *file +
                           " with another, so one of them is retired; link them with --archive",
                       ExitCode::integrity};
    }
    if (const auto what = older_than(kept->tree, *file, result))
        return Failure{proof + ": " + *what, ExitCode::integrity};
    if (is_linked) return std::string();
    return "only the size and signer of " + *file + " were compared; --archive compares its root\n";
}

// A problem is a whole sentence that names the file.
Result<KeyProofResult, std::string> verify_pages(const InputFile& input, JsonSequence& pages,
                                                 const std::vector<VerifierKey>& keys) {
    const std::string& file = input.name();
    KeyProofVerifier verifier(keys);
    ProgressLine progress;
    ProgressState state{.doing = "verified", .things = "events", .bytes_all = input.bytes()};
    std::uint64_t count = 0;
    const auto not_a_page = [&](const std::string& why) {
        if (count == 0) return file + " is not a proof of a key's history: it " + why;
        return file + ": the text after page " + std::to_string(count) + " " + why;
    };
    for (; const auto text = pages.next(); ++count) {
        const auto parsed = parse_key_proof(*text);
        const auto* page = std::get_if<KeyProof>(&parsed);
        if (!page) return not_a_page(std::get<std::string>(parsed));
        if (const auto what = verifier.add(*page)) return file + ": " + *what;
        state.done += page->entries.size();
        state.bytes_done += text->size();
        progress.show(state);
    }
    if (!pages.problem().empty()) return not_a_page(pages.problem());
    auto checked = verifier.finish();
    if (!checked) return file + ": " + checked.error();
    return checked;
}

}  // namespace

std::string key_proof_verdict(const KeyProofResult& result) {
    std::string text = "verified: " + of_key(result) + " up to event " +
                       std::to_string(result.whole_until) + ", sealed at " +
                       to_rfc3339(result.sealed) + "\nthe ledger had " + grouped(result.tree.size) +
                       " events\n";
    if (result.sealed - result.horizon > seal_delay_usual) text += seal_coverage(result) + "\n";
    if (result.pages > 1) text += "the proof has " + grouped(result.pages) + " pages\n";
    if (result.range) text += "checks outside this range of time are not included\n";
    if (result.removed) text += told_of(*result.removed);
    if (result.later > 0) {
        text += "newer events in the proof: " + grouped(result.later) +
                "; no seal covers them yet, so others may be missing\n";
    }
    for (const auto& [event, leaf] : result.plan_events) text += plan_line(event);
    for (const KeyId& account : result.accounts)
        text += "suspensions of its account " + to_text(account) + " are in that account's proof\n";
    if (result.newest) {
        text += "last change: " + std::string(result.newest->type) + " at " +
                to_rfc3339(result.newest->time) + ", event " + std::to_string(result.newest->seq) +
                "\n";
    }
    return text;
}

std::optional<CheckTimes> check_times_given(const CommandLine& line) {
    CheckTimes times;
    const Timestamp now = system_clock().now();
    for (const auto& [flag, time, role] :
         {std::tuple{"since", &times.since, TimeRole::past},
          std::tuple{"until", &times.until, TimeRole::range_end}}) {
        const std::optional<std::string> text = line.value(flag);
        if (text) *time = parse_time(*text, now, role);
        if (!text || *time) continue;
        say(line, std::string("--") + flag + " must be a time, or a relative time such as -30d",
            ExitCode::usage);
        return {};
    }
    if (!times.since || !times.until || *times.since < *times.until) return times;
    say(line, "--since must be before --until", ExitCode::usage);
    return {};
}

ExitCode verify_key_proof(const CommandLine& line, const InputFile& input, JsonSequence& pages,
                          const std::vector<VerifierKey>& keys) {
    const std::string& file = input.name();
    const auto wrong = [&](const std::string& what) {
        return say(line, file + ": " + what, verdict_code(what));
    };
    const auto given = demands_of(line);
    if (!given) return say(line, given.error(), ExitCode::usage);
    const Demands& demands = *given;
    const std::optional<CheckTimes> times = check_times_given(line);
    if (!times) return ExitCode::usage;
    const auto trust = trust_for_file(line, {file, first_checkpoint(pages)}, keys);
    if (!trust) return say(line, trust.error());
    const auto checked = verify_pages(input, pages, trust->keys);
    if (!input.problem().empty()) return say(line, unread_failure(input));
    if (!checked) return say(line, checked.error(), verdict_code(checked.error()));
    const KeyProofResult& result = *checked;
    if (demands.key && result.key != *demands.key)
        return wrong("this is a proof of another key, " + to_text(result.key));
    if (times->is_limited()) {
        if (const auto what = lacks_checks_of(result, *times)) return wrong(*what);
    }
    if (demands.age_max && system_clock().now() - result.sealed > *demands.age_max)
        return wrong("the proof is older than --max-age: it was sealed at " +
                     to_rfc3339(result.sealed));
    if (demands.age_max && system_clock().now() - result.horizon > *demands.age_max)
        return wrong("the proof can't be dated within --max-age: " + seal_coverage(result) +
                     "; get a new one with `keyledger audit prove`");
    const auto remark = compare_with_kept(line, file, result, keys);
    if (!remark) return say(line, remark.error());
    const std::string verdict = key_proof_verdict(result) + trust->signed_by + *remark;
    if (demands.age_max || line.has("checkpoint")) return show(verdict);
    return show(verdict +
                "this proves nothing about later events; --max-age or --checkpoint requires a "
                "recent proof\n");
}

}}  // namespace keyledger::tools
