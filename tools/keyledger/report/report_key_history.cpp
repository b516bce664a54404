// A key's whole history, held to its proof (declared in report_runs.hpp).

#include "ledger/stored/event_codec.hpp"
#include "projections/export/event_json.hpp"
#include "projections/integrity/key_proof.hpp"
#include "tools/keyledger/report/audit_bundle.hpp"
#include "tools/keyledger/report/consistency.hpp"
#include "tools/keyledger/report/event_reports.hpp"
#include "tools/keyledger/report/report_runs.hpp"
#include "tools/keyledger/report/verdict_code.hpp"

#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

// The heads of all keys are sealed at intervals: what comes while the first one is on its way.
constexpr int seal_looks_max = 25;

// What the proved bytes say of an event. Of uses the key's own.
std::optional<JsonValue> proved_event(const ProvedEntry& entry, const KeyId& key) {
    const std::optional<Event> event = decode(entry.leaf, entry.personal);
    if (!event) return {};
    std::string json;
    append_event(json, *event, leaf_hash(entry.leaf),
                 [&key](const UseRow& row) { return row.key == key; });
    return parse_answer(json);
}

class KeyHistory {
public:
    KeyHistory(ReportRun& run, ReportWriter& writer, const std::string& key)
        : run_(run), writer_(writer), path_("/v1/keys/" + url_encoded(key) + "/events") {}

    ExitCode run(JsonValue head, const std::string& key, std::string& bundle) {
        if (const ExitCode code = ask_proof(bundle); code != ExitCode::success) return code;
        const std::optional<KeyProof> proof = parse_key_proof(bundle);
        if (!proof || proof->key != parse_key_id(key)) {
            return bad("the server's response is not a proof of this key's history");
        }
        const auto checked = check_key_proof(*proof, run_.source.keys);
        if (const auto* wrong = std::get_if<std::string>(&checked)) return bad(*wrong);
        const KeyProofResult& result = std::get<KeyProofResult>(checked);
        if (const ExitCode code = hold_to_report(result); code != ExitCode::success) return code;
        // Of an id that no key has, which the proof shows too.
        if (proof->entries.empty()) {
            const std::string until = std::to_string(result.whole_until);
            return run_.api.fail("the proof shows that this key did not exist up to event " + until,
                                 ExitCode::not_found);
        }
        for (const auto* entries : {&proof->entries, &proof->leases}) {
            for (const ProvedEntry& entry : *entries)
                if (entry.seq <= run_.source.seq) left_[entry.seq] = &entry;
        }
        add_proof(head, *proof, result);
        if (!writer_.begin(head)) return ExitCode::error;
        return compare_events(*proof);
    }

private:
    ExitCode bad(const std::string& what) { return run_.api.fail(what, verdict_code(what)); }

    // The proof must be of the same history as the report's checkpoint, and cover all events that
    // the report is about: an older one could hide a revocation.
    ExitCode hold_to_report(const KeyProofResult& result) {
        const TreeHead& ours = run_.source.checkpoint.checkpoint.tree;
        const bool is_older = result.tree.size < ours.size;
        const Consistency found = is_older ? ask_consistency(run_.api, result.tree, ours)
                                           : ask_consistency(run_.api, ours, result.tree);
        if (!found.holds) return found.exit_code;
        if (!*found.holds) return bad("the server's proof and checkpoint are of different ledgers");
        if (result.whole_until >= run_.source.seq) return ExitCode::success;
        const std::string until = std::to_string(result.whole_until);
        return bad("the server's proof covers events only up to " + until +
                   ", but the report is as of " + std::to_string(run_.source.seq) +
                   "; try again later, or use --as-of " + until);
    }

    ExitCode ask_proof(std::string& bundle) {
        // The first version does not know `covers`.
        bool knows_covers = true;
        for (int look = 0; look < seal_looks_max; ++look) {
            if (look > 0) run_.api.client().pause(report_pause);
            std::string query = uses_are_too_many_ ? "?proof=true" : "?proof=true&uses=true";
            if (knows_covers) query += "&covers=" + std::to_string(run_.source.seq);
            HttpAnswer answer = run_.api.ask_patiently(run_.api.call("GET", path_ + query));
            if (answer.status == 202) continue;
            if (answer.status == 400 && knows_covers) {
                knows_covers = false;
                look = -1;
                continue;
            }
            if (answer.status == 413 && !uses_are_too_many_) {
                uses_are_too_many_ = true;
                look = -1;
                continue;
            }
            if (answer.status != 200) return run_.api.fail(answer);
            bundle = std::move(answer.body);
            return ExitCode::success;
        }
        return run_.api.fail(
            "no proof is available yet, because the key histories are not sealed; wait for the "
            "server's seal_interval",
            ExitCode::unavailable);
    }

    void add_proof(JsonValue& head, const KeyProof& proof, const KeyProofResult& result) const {
        JsonValue value = json_object();
        add_member(value, "keyId", json_text(to_text(proof.key)));
        add_member(value, "size", json_number(result.tree.size));
        add_member(value, "wholeUntil", json_number(result.whole_until));
        add_member(value, "sealedAt", json_time(result.sealed));
        add_member(value, "withUses", json_truth(proof.with_uses));
        if (const auto& removed = result.removed) {
            JsonValue checks = json_object();
            add_member(checks, "checks", json_number(removed->checks));
            add_member(checks, "until", json_number(removed->until));
            add_member(checks, "before", json_time(removed->before));
            add_member(checks, "seq", json_number(removed->seq));
            add_member(value, "removed", std::move(checks));
        }
        if (uses_are_too_many_) {
            add_member(
                value, "remark",
                json_text(
                    "the key has too many checks for one proof; this report leaves them out"));
        }
        add_member(head, "proof", std::move(value));
    }

    // Each event that the server shows is held to the proved bytes, and each proved one is shown.
    ExitCode compare_events(const KeyProof& proof) {
        Parameters parameters;
        if (!uses_are_too_many_) parameters.emplace_back("uses", "true");
        const ExitCode code = run_.api.pages(path_, parameters, [&](const auto& items) {
            for (const JsonValue& event : items) {
                const std::uint64_t seq = number_at(event, "seq").value_or(0);
                if (seq > run_.source.seq) return std::optional(ExitCode::success);
                if (!add(event, seq, proof)) return std::optional(ExitCode::error);
                ++run_.done;
            }
            run_.show_progress("events");
            return std::optional<ExitCode>();
        });
        if (code != ExitCode::success) return code;
        run_.has_findings = !left_.empty() || first_wrong_;
        if (!left_.empty()) {
            return bad("event " + std::to_string(left_.begin()->first) +
                       " is in the proof, but the server does not return it");
        }
        if (first_wrong_) {
            return bad("event " + std::to_string(*first_wrong_) +
                       " from the server differs from the proof, or is missing there");
        }
        return ExitCode::success;
    }

    // Who is bound to a workspace gets a proof without uses: of these nothing is known.
    bool add(const JsonValue& event, std::uint64_t seq, const KeyProof& proof) {
        const auto found = left_.find(seq);
        const bool is_use = text_at(event, "type") == "KeysUsed";
        JsonValue proved;
        std::vector<std::string> not_proved;
        if (found != left_.end()) {
            const std::optional<JsonValue> known = proved_event(*found->second, proof.key);
            proved = json_truth(known && agrees(*known, event));
            if (known) not_proved = shown_without_proof(*known, event);
            left_.erase(found);
        } else if (proof.with_uses || !is_use) {
            proved = json_truth(false);
        }
        if (proved.kind == JsonKind::boolean && !proved.truth && !first_wrong_) first_wrong_ = seq;
        JsonValue item = event;
        add_member(item, "proved", std::move(proved));
        add_member(item, "notProved", json_array(not_proved));
        return writer_.add(item);
    }

    ReportRun& run_;
    ReportWriter& writer_;
    std::string path_;
    std::map<std::uint64_t, const ProvedEntry*> left_;  // that the server has not shown yet
    std::optional<std::uint64_t> first_wrong_;
    bool uses_are_too_many_ = false;  // for one proof: it is asked for without them
};

}  // namespace

ExitCode run_key_history_report(ReportRun& run, ReportWriter& writer, JsonValue head,
                                const std::string& key, std::string& bundle) {
    return KeyHistory(run, writer, key).run(std::move(head), key, bundle);
}

}}  // namespace keyledger::tools
