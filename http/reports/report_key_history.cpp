// A key's whole history, held to its proof (declared in report_runs.hpp).

#include "http/reports/event_reports.hpp"
#include "http/reports/proof_download.hpp"
#include "http/reports/proved_events.hpp"
#include "http/reports/report_runs.hpp"
#include "http/reports/unknown_reader.hpp"
#include "http/reports/unknown_text.hpp"
#include "projections/export/event_json.hpp"
#include "projections/integrity/key_proof.hpp"

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

namespace {

class KeyHistory {
public:
    KeyHistory(ReportRun& run, ReportWriter& writer, const std::string& key)
        : run_(run), writer_(writer), path_("/v1/keys/" + url_encoded(key) + "/events") {}

    Called<> run(JsonValue head, const std::string& key, ProofFile* file) {
        const ProofRequest request{
            .key = key,
            .may_omit_uses = true,
            .file = file,
            .on_page = [this](const KeyProof& page) { proved_.add(page, run_.source.seq); }};
        const KeyProofResult result = TRY(download_key_proof(run_, request));
        TRY(read_unknown_periods(run_, facts_behind(Report::key_history)));
        if (result.changes == 0) return no_such_key(result);
        with_uses_ = result.with_uses;
        if (result.removed) removed_until_ = result.removed->until;
        proved_.rewind();
        if (!proved_.problem().empty()) return call_failure(proved_.problem());
        const auto created = proved_.front() ? time_at(*proved_.front(), "time") : std::nullopt;
        name_unknown_periods(head, run_.unknown, run_.source, Report::key_history,
                             created.value_or(Timestamp::min()));
        add_proof(head, result);
        TRY(check_written(writer_.begin(head)));
        return compare_events();
    }

private:
    static bool is_detail(const JsonValue& event) {
        const std::string type = text_at(event, "type");
        return type == "KeysUsed" || type == "QuotaLeased" || type == "QuotaReturned" ||
               type == "QuotaRecounted";
    }

    CallFailure no_such_key(const KeyProofResult& result) const {
        CallFailure failure =
            call_failure("the proof shows that this key did not exist up to event " +
                             std::to_string(result.whole_until),
                         FailureKind::not_found);
        const std::string lost =
            unknown_text(periods_touching(run_.unknown, run_.source, Report::integrity));
        if (!lost.empty())
            failure.lines.push_back("it may have existed in an unknown period: " + lost);
        return failure;
    }

    static void add_proof(JsonValue& head, const KeyProofResult& result) {
        JsonValue value = json_object();
        add_member(value, "keyId", json_text(to_text(result.key)));
        add_member(value, "size", json_number(result.tree.size));
        add_member(value, "wholeUntil", json_number(result.whole_until));
        add_member(value, "sealedAt", json_time(result.sealed));
        add_member(value, "withUses", json_truth(result.with_uses));
        if (const auto& removed = result.removed) {
            JsonValue checks = json_object();
            add_member(checks, "checks", json_number(removed->checks));
            add_member(checks, "until", json_number(removed->until));
            add_member(checks, "before", json_time(removed->before));
            add_member(checks, "seq", json_number(removed->seq));
            add_member(value, "removed", std::move(checks));
        }
        std::vector<std::string> accounts;
        accounts.reserve(result.accounts.size());
        for (const KeyId& account : result.accounts) accounts.push_back(to_text(account));
        if (!accounts.empty()) add_member(value, "accounts", json_array(accounts));
        if (!result.with_uses) {
            add_member(
                value, "remark",
                json_text(
                    "the key has too many checks for one proof; this report leaves them out"));
        }
        JsonValue plans = json_array({});
        for (const auto& [event, leaf] : result.plan_events) {
            std::string text;
            append_event(text, event, leaf);
            plans.items.push_back(parse_answer(text).value_or(JsonValue{}));
        }
        if (!plans.items.empty()) add_member(value, "plans", std::move(plans));
        add_member(head, "proof", std::move(value));
    }

    // Each event that the server shows is held to the proved bytes, and each proved one is shown.
    Called<> compare_events() {
        Parameters parameters;
        if (with_uses_) parameters.emplace_back("uses", "true");
        const auto take = [&](const std::vector<JsonValue>& items) -> Called<ListStep> {
            for (const JsonValue& event : items) {
                const std::uint64_t seq = number_at(event, "seq").value_or(0);
                if (seq > run_.source.seq) return ListStep::stop;
                TRY(check_written(pass_unlisted(seq) && add(event, seq)));
                ++run_.done;
            }
            run_.show_progress("events");
            return ListStep::go_on;
        };
        TRY(run_.api.each_page(path_, parameters, take));
        TRY(check_written(pass_unlisted(run_.source.seq + 1)));
        if (!proved_.problem().empty()) return call_failure(proved_.problem());
        if (first_unlisted_) {
            run_.finding = proof_failure("event " + std::to_string(*first_unlisted_) +
                                         " is in the proof, but the server does not return it");
        } else if (first_wrong_) {
            run_.finding =
                proof_failure("event " + std::to_string(*first_wrong_) +
                              " from the server differs from the proof, or is missing there");
        }
        return {};
    }

    // Passes the proved events before `end` that the server has not listed. If a rule has removed
    // one since it was proved, the report takes it from the proof.
    bool pass_unlisted(std::uint64_t end) {
        while (proved_.front() && proved_.front_seq() < end) {
            const std::uint64_t seq = proved_.front_seq();
            const JsonValue event = *proved_.front();
            if (is_detail(event) && seq < run_.api.details_from()) {
                if (!add(event, seq)) return false;
                continue;
            }
            if (!first_unlisted_) first_unlisted_ = seq;
            proved_.pop();
        }
        return true;
    }

    // A proof without uses says nothing about them. Nor does any proof about the details that it
    // shows as removed, some of which an export may still have.
    bool add(const JsonValue& event, std::uint64_t seq) {
        const bool is_use = text_at(event, "type") == "KeysUsed";
        JsonValue proved;
        std::vector<std::string> not_proved;
        if (const auto& known = proved_.front(); known && proved_.front_seq() == seq) {
            proved = json_truth(agrees(*known, event, proved_.front_undisclosed()));
            not_proved = shown_without_proof(*known, event);
            proved_.pop();
        } else if ((with_uses_ || !is_use) && (seq >= removed_until_ || !is_detail(event))) {
            proved = json_truth(false);
        }
        if (proved.kind == JsonKind::boolean && !proved.truth && !first_wrong_) first_wrong_ = seq;
        JsonValue item = event;
        add_member(item, "proved", std::move(proved));
        add_member(item, "notProved", json_array(not_proved));
        number_token(item);
        name_used_tokens(item);
        return writer_.add(item);
    }

    // A token is numbered by its first version. Ending an old token is stored as rotations to the
    // tokens that stay, which replace nothing.
    void number_token(JsonValue& event) {
        const JsonValue* const data = event.find("data");
        const std::string type = text_at(event, "type");
        if (!data || (type != "KeyCreated" && type != "KeyRotated")) return;
        const std::uint64_t version = number_at(*data, "secretVersion").value_or(0);
        const auto [known, is_new] = token_of_hint_.try_emplace(text_at(*data, "hint"), version);
        token_of_version_[version] = known->second;
        if (!is_new)
            add_member(event, "keepsToken", json_number(known->second));
        else if (type == "KeyRotated")
            issued_[version] = text_at(event, "time");
    }

    // Names each row's token, unless the rows' versions say it all. Checks are recorded late, so
    // their own times decide whether the token had been replaced.
    void name_used_tokens(JsonValue& event) const {
        const JsonValue* const data = event.find("data");
        if (!data) return;
        std::vector<std::string> names;
        bool says_more = false;
        for (const JsonValue& row : items_at(*data, "rows")) {
            const std::uint64_t version = number_at(row, "secretVersion").value_or(0);
            const auto known = token_of_version_.find(version);
            const std::uint64_t token = known == token_of_version_.end() ? version : known->second;
            const auto next = issued_.upper_bound(token);
            std::string age;
            if (next != issued_.end() && number_at(row, "count").value_or(0) > 0 &&
                text_at(row, "last") >= next->second)
                age = text_at(row, "first") >= next->second ? "older " : "partly older ";
            names.push_back(age + "token " + std::to_string(token));
            says_more = says_more || !age.empty() || token != version;
        }
        if (says_more) add_member(event, "rowTokens", json_array(names));
    }

    ReportRun& run_;
    ReportWriter& writer_;
    std::string path_;
    ProvedEvents proved_;  // that the server has not shown yet
    std::optional<std::uint64_t> first_wrong_, first_unlisted_;
    std::map<std::string, std::uint64_t> token_of_hint_;
    std::map<std::uint64_t, std::uint64_t> token_of_version_;
    std::map<std::uint64_t, std::string> issued_;  // when, by the number of the token
    std::uint64_t removed_until_ = 0;
    bool with_uses_ = false;
};

}  // namespace

Called<> run_key_history_report(ReportRun& run, ReportWriter& writer, JsonValue head,
                                const std::string& key, ProofFile* file) {
    return KeyHistory(run, writer, key).run(std::move(head), key, file);
}

}}  // namespace keyledger::http
