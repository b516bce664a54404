// What was verified of the ledger, check by check (declared in report_runs.hpp).

#include "http/reports/consistency.hpp"
#include "http/reports/report_runs.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/text_decoder.hpp"
#include "ledger/log/export_directory.hpp"
#include "ledger/proof/receipt.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/proof/signers.hpp"
#include "ledger/stored/event_codec.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

std::string size_text(const TreeHead& tree) {
    return std::to_string(tree.size) + ", root " + to_base64(view_of(tree.root));
}

std::string hex_id(std::uint32_t id) {
    std::string bytes;
    append_u32(bytes, id);
    return to_hex(bytes);
}

// Does the checks and notes what came of each. `good`, `bad`, or `not checked`.
class Attestation {
public:
    Attestation(ReportRun& run, ReportWriter& writer)
        : run_(run), source_(run.source), writer_(writer) {}

    Called<> run() {
        for (const VerifierKey& key : source_.keys) {
            // Scripts look for the names of checks, so these stay as they are.
            note(
                "key of the log", source_.keys_were_given ? "good" : "not checked",
                to_text(key) +
                    (source_.keys_were_given
                         ? ", given with --key"
                         : ", published by the server itself: compare it with one that you trust"));
        }
        note("checkpoint", "good",
             source_.checkpoint.checkpoint.origin + ", size " +
                 size_text(source_.checkpoint.checkpoint.tree));
        for (const NoteSignature& signature : source_.checkpoint.note.signatures) check(signature);
        for (const VerifierKey& witness : source_.witnesses) check_signed_by(witness);
        TRY(check_inclusion());
        TRY(check_consistency());
        TRY(check_written(is_written_));
        if (!is_good_)
            run_.finding = call_failure("some integrity checks failed", FailureKind::integrity);
        return {};
    }

private:
    void note(std::string_view check, std::string_view result, std::string detail) {
        JsonValue item = json_object();
        add_member(item, "check", json_text(std::string(check)));
        add_member(item, "result", json_text(std::string(result)));
        add_member(item, "detail", json_text(std::move(detail)));
        is_written_ = writer_.add(item) && is_written_;
        is_good_ = is_good_ && result != "bad";
    }

    // By the log, which was checked when the checkpoint was opened, or a cosignature.
    void check(const NoteSignature& signature) {
        std::vector<VerifierKey> known = source_.keys;
        known.insert(known.end(), source_.witnesses.begin(), source_.witnesses.end());
        const std::string by = signature.name + ", key " + hex_id(signature.key_id);
        const auto is_its = [&](const VerifierKey& key) {
            return key.name == signature.name && key.key_id() == signature.key_id;
        };
        const auto key = std::ranges::find_if(known, is_its);
        const bool is_log = signature.name == source_.checkpoint.checkpoint.origin;
        const std::string_view check = is_log ? "signature" : "cosignature";
        if (key == known.end())
            return note(check, "not checked", by + ": the verifier key is not known");
        const bool is_good = is_signature_good(*key, source_.checkpoint.note.text, signature);
        note(check, is_good ? "good" : "bad", by);
    }

    // A witness that was named and did not cosign is a finding.
    void check_signed_by(const VerifierKey& witness) {
        const auto is_its = [&](const NoteSignature& signature) {
            return signature.name == witness.name && signature.key_id == witness.key_id();
        };
        if (std::ranges::any_of(source_.checkpoint.note.signatures, is_its)) return;
        note("cosignature", "bad",
             witness.name + ", key " + hex_id(witness.key_id()) + ": it has not cosigned");
    }

    // The event that the reports are as of stands in the tree that was signed.
    Called<> check_inclusion() {
        const std::string seq = std::to_string(source_.seq);
        const std::string path = "/v1/ledger/receipts/" + seq;
        HttpAnswer answer = run_.api.get(path);
        // A receipt needs a cosigned checkpoint, which comes a little after the plain one.
        constexpr int looks_max = 50;
        for (int look = 1; look < looks_max && answer.status == 202; ++look) {
            run_.api.pause(report_pause);
            answer = run_.api.get(path);
        }
        if (answer.status == 403) {
            note("event " + seq, "not checked", "your API key may not read this event");
            return {};
        }
        if (answer.status == 410) {
            note("event " + seq, "not checked", "the retention rule has removed its details");
            return {};
        }
        if (answer.status == 202)
            return call_failure("no checkpoint covers event " + seq + " yet; try again",
                                FailureKind::unavailable);
        if (answer.status != 200) return run_.api.refusal(answer);
        const auto receipt = parse_receipt(answer.body);
        const bool is_it = receipt && receipt->index == source_.seq;
        const ReceiptCheck check = is_it ? check_receipt(*receipt, source_.keys) : ReceiptCheck{};
        const bool is_good = TRY(is_of_this_history(check));
        note("event " + seq, is_good ? "good" : "bad",
             is_good ? "is in the tree of size " + size_text(check.tree)
                     : "the server's receipt does not prove that the event is in the ledger");
        return {};
    }

    Called<bool> is_of_this_history(const ReceiptCheck& receipt) {
        if (receipt.verdict != ReceiptVerdict::good) return false;
        return ask_consistency(run_.api, receipt.tree, source_.checkpoint.checkpoint.tree);
    }

    // The rotations of the signing key that the caller may read, and that receipts prove.
    Called<std::vector<SignerChange>> proved_rotations() {
        std::vector<std::uint64_t> listed;
        const auto take = [&](const std::vector<JsonValue>& items) {
            for (const JsonValue& item : items) {
                const auto seq = number_at(item, "seq");
                if (seq && *seq < source_.checkpoint.checkpoint.tree.size) listed.push_back(*seq);
            }
            return ListStep::go_on;
        };
        const Parameters type{{"type", "LogKeyRotated"}};
        TRY(run_.api.each_page("/v1/events", type, take));
        std::vector<SignerChange> rotations;
        for (const std::uint64_t seq : listed) {
            const HttpAnswer answer = run_.api.get("/v1/ledger/receipts/" + std::to_string(seq));
            if (answer.status != 200) return run_.api.refusal(answer);
            const auto receipt = parse_receipt(answer.body);
            if (!receipt || receipt->index != seq) continue;
            const bool is_proved = TRY(is_of_this_history(check_receipt(*receipt, source_.keys)));
            const auto event = is_proved ? decode(*receipt->extra, {}) : std::nullopt;
            if (const auto* rotated = event ? get_if<LogKeyRotated>(&event->body) : nullptr)
                rotations.push_back({seq, rotated->before, rotated->after});
        }
        return rotations;
    }

    // Nothing that a checkpoint kept elsewhere covers was changed since.
    Called<> check_consistency() {
        const auto& file = source_.options.checkpoint;
        if (!file) {
            note("consistency", "not checked",
                 "no earlier checkpoint given (--checkpoint)" + losses_since(0));
            return {};
        }
        if (!file->note) return file->note.error();
        if (const std::string invalid = encoding_problem(*file->note); !invalid.empty()) {
            note("consistency", "bad", file->name + " can't be read: " + invalid);
            return {};
        }
        const std::string kept = as_signed(*file->note);
        std::vector<SignerChange> rotations;
        if (!may_continue(checkpoint_signers(kept, source_.keys), source_.note, source_.keys))
            rotations = TRY(proved_rotations());
        const auto signer = check_signer(kept, source_.keys, rotations);
        if (!signer) {
            note("consistency", "bad", file->name + " " + signer.error() + losses_within(kept));
            return {};
        }
        const std::string name = "(" + file->name + "), signed with key " + key_id_text(*signer);
        const TreeHead from = unverified_checkpoint(kept)->tree;
        const TreeHead& to = source_.checkpoint.checkpoint.tree;
        const bool is_good = TRY(ask_consistency(run_.api, from, to));
        // One may be newer than what the reports are of: then it must go on from that.
        const bool is_newer = from.size > to.size;
        const std::string detail = "size " + size_text(is_newer ? to : from) +
                                   (is_good ? " extends" : " does not extend") + " to size " +
                                   size_text(is_newer ? from : to) + " " + name;
        note("consistency", is_good ? "good" : "bad",
             detail + (is_good ? losses_since(from.size) : losses_within(kept)));
        return {};
    }

    // The restores and recoveries that came after a checkpoint of that size.
    std::string losses_since(std::uint64_t size) const {
        std::string text;
        for (const UnknownPeriod& period : run_.unknown.all())
            if (period.kept && period.seq >= size) text += "; " + period.detail;
        return text;
    }

    // Those that kept fewer events than the checkpoint covers, and so may be why it fails.
    std::string losses_within(const std::string& checkpoint) const {
        const auto stated = unverified_checkpoint(checkpoint);
        std::string text;
        for (const UnknownPeriod& period : run_.unknown.all())
            if (stated && period.kept && period.kept < stated->tree.size)
                text += "; " + period.detail;
        return text;
    }

    ReportRun& run_;
    const ReportSource& source_;
    ReportWriter& writer_;
    bool is_good_ = true;
    bool is_written_ = true;
};

}  // namespace

Called<> run_integrity_report(ReportRun& run, ReportWriter& writer) {
    return Attestation(run, writer).run();
}

}}  // namespace keyledger::http
