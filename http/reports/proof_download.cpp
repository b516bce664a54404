#include "http/reports/proof_download.hpp"

#include "http/calls/page_fetcher.hpp"
#include "http/reports/audit_bundle.hpp"
#include "http/reports/consistency.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/log/format_row.hpp"
#include "ledger/proof/signers.hpp"

#include <variant>

namespace keyledger { inline namespace http {
namespace {

// The server answers 202 while a seal or a checkpoint is on its way.
constexpr int seal_looks_max = 25;
constexpr int proof_attempts_max = 3;

class ProofDownload {
public:
    ProofDownload(ReportRun& run, const ProofRequest& request)
        : run_(run),
          request_(request),
          target_("/v1/keys/" + url_encoded(request.key) + "/events?proof=true"),
          with_uses_(request.with_uses) {}

    Called<KeyProofResult> run() {
        for (int attempt = 1;; ++attempt) {
            KeyProofVerifier verifier(run_.source.keys);
            HttpAnswer answer = first_page();
            if (with_uses_ && request_.may_omit_uses && is_too_long(answer)) {
                with_uses_ = false;
                answer = first_page();
            }
            if (is_too_long(answer)) {
                return call_failure(
                    "this key has too many changes for the server to report; "
                    "use `keyledger audit report key`",
                    FailureKind::usage);
            }
            TRY(follow(answer, verifier));
            run_.progress.clear();
            if (answer.status == 200) return conclude(verifier);
            if (answer.status != 410 || attempt == proof_attempts_max) return refused(answer);
            if (request_.file) TRY(check_written(request_.file->start_over()));
        }
    }

private:
    CallFailure refused(const HttpAnswer& answer) {
        if (answer.status != 202) return run_.api.refusal(answer);
        return call_failure(
            "no proof is available yet, because the key histories are not sealed; wait for the "
            "server's seal_interval",
            FailureKind::unavailable);
    }

    HttpAnswer ask(const HttpCall& call) {
        HttpAnswer answer = run_.api.ask_patiently(call);
        for (int look = 1; look < seal_looks_max && answer.status == 202; ++look) {
            run_.api.pause(report_pause);
            answer = run_.api.ask_patiently(call);
        }
        return answer;
    }

    // Further pages would wait in a temporary file.
    bool is_too_long(const HttpAnswer& first) const {
        return !run_.source.options.allows_temporary_file &&
               peek_next_cursor(first.body).has_value();
    }

    HttpAnswer first_page() {
        const auto& [since, until] = request_.times;
        std::string target = target_ + (with_uses_ ? "&uses=true" : "");
        target += "&limit=10000&covers=" + std::to_string(run_.source.seq);
        if (since) target += "&since=" + to_rfc3339(*since);
        if (until) target += "&until=" + to_rfc3339(*until);
        return ask(run_.api.get_call(target));
    }

    HttpCall call_for(const std::string& cursor) const {
        return run_.api.get_call(target_ + "&cursor=" + url_encoded(cursor));
    }

    // Leaves the last page in `answer`, or the first response that is not a page.
    Called<> follow(HttpAnswer& answer, KeyProofVerifier& verifier) {
        PageFetcher fetcher([this](const HttpCall& call) { return ask(call); },
                            [this] { run_.api.interrupt(); });
        ProgressState state{.doing = "verified", .things = "events"};
        while (answer.status == 200) {
            if (const auto next = peek_next_cursor(answer.body)) fetcher.prefetch(call_for(*next));
            const auto parsed = parse_key_proof(answer.body);
            const auto* page = std::get_if<KeyProof>(&parsed);
            if (!page || (page->page_number() == 1 && page->key != parse_key_id(request_.key)))
                return proof_failure("the server's response is not a proof of this key's history");
            if (const auto wrong = verifier.add(*page)) return proof_failure(*wrong);
            if (request_.file)
                TRY(check_written(request_.file->write(answer.body) && request_.file->write("\n")));
            if (request_.on_page) request_.on_page(*page);
            state.done += page->entries.size();
            run_.progress.show(state);
            if (page->is_last_page()) break;
            answer = fetcher.fetch(call_for(*page->page->next_cursor));
        }
        return {};
    }

    Called<KeyProofResult> conclude(KeyProofVerifier& verifier) {
        const auto checked = verifier.finish();
        if (!checked) return proof_failure(checked.error());
        const auto& result = *checked;
        // The server leaves out an `until` that is in the future.
        const CheckTimes has = result.range.value_or(CheckTimes{});
        if (result.with_uses != with_uses_ || has.since != request_.times.since ||
            (has.until && has.until != request_.times.until))
            return proof_failure("the server's proof does not have the checks that were asked for");
        TRY(hold_to_source(result));
        return result;
    }

    // An older proof could hide a revocation.
    Called<> hold_to_source(const KeyProofResult& result) {
        const TreeHead& ours = run_.source.checkpoint.checkpoint.tree;
        if (result.tree.size > ours.size &&
            !may_continue(result.signers, run_.source.note, run_.source.keys))
            return proof_failure("the server's proof and checkpoint are signed by different keys");
        const bool holds = TRY(ask_consistency(run_.api, ours, result.tree));
        if (!holds)
            return proof_failure("the server's proof and checkpoint are of different ledgers");
        if (result.whole_until >= run_.source.seq) return {};
        const std::string until = std::to_string(result.whole_until);
        return proof_failure("the server's proof covers events only up to " + until +
                             ", but the report is as of " + std::to_string(run_.source.seq) +
                             "; try again later, or use --as-of " + until);
    }

    ReportRun& run_;
    const ProofRequest& request_;
    std::string target_;
    bool with_uses_;
};

}  // namespace

CallFailure proof_failure(const std::string& problem) {
    return call_failure(problem,
                        needs_newer_version(problem) ? FailureKind::error : FailureKind::integrity);
}

Called<KeyProofResult> download_key_proof(ReportRun& run, const ProofRequest& request) {
    return ProofDownload(run, request).run();
}

}}  // namespace keyledger::http
