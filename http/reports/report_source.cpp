#include "http/reports/report_source.hpp"

#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/moment.hpp"
#include "ledger/base/version.hpp"

#include <chrono>
#include <tuple>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view unused_default = "-90d", rotated_default = "-365d";
// How long a time may lie ahead, by the server's clock, and be waited for.
constexpr Duration ahead_max = std::chrono::seconds(5);
// A checkpoint is at most a second behind the newest event.
constexpr int checkpoint_looks_max = 50;

Timestamp now_here() {
    return std::chrono::floor<Duration>(std::chrono::system_clock::now());
}

std::optional<std::uint64_t> seq_in(const HttpAnswer& answer) {
    return decimal_number(answer.header("X-Ledger-Seq"));
}

// Opens a source step by step.
class Opening {
public:
    Opening(ApiCalls& api, const ReportOptions& options, const ReportCaller& caller)
        : api_(api), options_(options), newest_(caller.newest), date_(caller.now) {
        source_.options = options;
        source_.caller = caller;
        source_.asked_at = now_here();
        source_.workspace = options.workspace;
    }

    Called<ReportSource> run() {
        if (const auto& bound = source_.caller.bound_workspace) TRY(keep_to(*bound));
        TRY(settle_keys());
        TRY(settle_as_of());
        TRY(read_filters());
        TRY(wait_for_checkpoint());
        return std::move(source_);
    }

private:
    static CallFailure wrong(const char* flag, const char* what) {
        return call_failure(std::string("--") + flag + ": " + what, FailureKind::usage);
    }

    static std::vector<VerifierKey> read_keys(const std::string& flag,
                                              const std::vector<std::string>& texts,
                                              CallFailure& faults) {
        std::vector<VerifierKey> keys;
        for (const std::string& text : texts) {
            const auto given = parse_verifier_keys(text);
            if (!given) {
                faults.lines.push_back(flag + " must be a verifier key, such as NAME+ID+BASE64");
                break;
            }
            keys.insert(keys.end(), given->begin(), given->end());
        }
        return keys;
    }

    // Who is bound to a workspace sees nothing of others: a report of them would be empty, and look
    // complete.
    Called<> keep_to(const std::string& workspace) {
        if (source_.workspace && *source_.workspace != workspace)
            return call_failure("your key can only read workspace " + workspace,
                                FailureKind::not_authorised);
        source_.workspace = workspace;
        return {};
    }

    // The log's own keys, where nobody gave others: they show nothing of who made them.
    Called<> settle_keys() {
        CallFailure faults{.kind = FailureKind::usage};
        source_.keys = read_keys("--key", options_.keys, faults);
        source_.witnesses = read_keys("--witness", options_.witnesses, faults);
        if (!faults.lines.empty()) return faults;
        source_.keys_were_given = !source_.keys.empty();
        if (source_.keys_were_given) return {};
        HttpAnswer answer = api_.get("/v1/ledger/key");
        if (answer.status != 200) return api_.refusal(answer);
        while (answer.body.ends_with('\n')) answer.body.pop_back();
        const std::optional<VerifierKey> key = parse_verifier_key(answer.body);
        if (!key)
            return call_failure("the server's response is not a verifier key",
                                FailureKind::integrity);
        source_.keys.push_back(*key);
        return {};
    }

    Called<> settle_as_of() {
        if (const auto& settled = options_.settled) {
            source_.seq = settled->seq;
            source_.time = settled->time;
            source_.as_of = settled->as_of;
            return {};
        }
        const std::optional<std::string>& asked = options_.as_of;
        // An exact time leaves no second to wait out.
        if (!asked && source_.caller.is_now_exact) return settle_time_to_come(date_);
        if (!asked && !source_.caller.bound_workspace) return settle_seq(newest_);
        // Who is bound to a workspace can't read whichever event is the newest: as of the second
        // that runs.
        if (!asked) return settle_time(date_ + std::chrono::seconds(1));
        const std::optional<Moment> moment = parse_moment(*asked, now_here(), TimeRole::past);
        if (!moment)
            return wrong("as-of", "must be a seq, a time, or a relative time such as -30d");
        if (const auto* time = std::get_if<Timestamp>(&*moment)) return settle_time(*time);
        const std::uint64_t seq = std::get<std::uint64_t>(*moment);
        if (seq <= newest_) return settle_seq(seq);
        // `date_` may be cut to a second.
        if (const auto time = past_unix_time(seq, date_ + Duration(999))) return settle_time(*time);
        return call_failure("--as-of: the newest event that this server has is " +
                                std::to_string(newest_) + ", and the number is no past Unix time",
                            FailureKind::not_found);
    }

    Called<> settle_seq(std::uint64_t seq) {
        HttpCall call = api_.get_call("/v1/ledger/entries/" + std::to_string(seq));
        call.headers.push_back({"Accept", "application/json"});
        const HttpAnswer answer = api_.ask_patiently(call);
        // Of an event whose details were removed, the time is left.
        std::optional<JsonValue> event = parse_answer(answer.body);
        if (answer.status != 410 || !event) event = TRY(api_.object_in(answer, {"time"}));
        const std::optional<Timestamp> time = time_at(*event, "time");
        if (!time) return call_failure("the server's event has no time");
        source_.seq = seq;
        source_.time = *time;
        source_.as_of = std::to_string(seq);
        return {};
    }

    // All that there is, as it will be then if nothing happens.
    Called<> settle_time_to_come(Timestamp time) {
        source_.seq = newest_;
        source_.time = time;
        source_.as_of = std::to_string(newest_) + "@" + to_rfc3339(time);
        return {};
    }

    // The last event not later than that time, which must be past, so that no later one can be.
    Called<> settle_time(Timestamp time) {
        if (time - date_ > ahead_max) return settle_time_to_come(time);
        while (date_ <= time) {
            api_.pause(report_pause);
            const HttpAnswer answer = api_.get("/livez");
            if (answer.status == 0 || !answer.date()) return api_.refusal(answer);
            date_ = *answer.date();
            newest_ = seq_in(answer).value_or(newest_);
        }
        std::optional<std::uint64_t> first_after;
        const Parameters since{{"since", to_rfc3339(time + Duration(1))}};
        const auto take = [&](const std::vector<JsonValue>& items) {
            if (items.empty()) return ListStep::go_on;
            first_after = number_at(items.front(), "seq");
            return ListStep::stop;
        };
        TRY(api_.each_page("/v1/events", since, take));
        // To who is bound to a workspace, events of others do not show: then it is the last one
        // that could matter.
        if (first_after == 0)
            return call_failure("the ledger did not exist at that time", FailureKind::not_found);
        source_.seq = first_after ? *first_after - 1 : newest_;
        source_.time = time;
        source_.as_of = to_rfc3339(time);
        return {};
    }

    // A distance counts from the time that the report is as of.
    std::optional<Timestamp> time_of(std::string_view text, TimeRole role) const {
        return parse_time(text, source_.time, role);
    }

    Called<> read_filters() {
        for (const auto& [flag, text, value, role] :
             {std::tuple{"since", options_.since, &source_.since, TimeRole::past},
              std::tuple{"until", options_.until, &source_.until, TimeRole::range_end}}) {
            if (text) *value = time_of(*text, role);
            if (text && !*value)
                return wrong(flag, "must be a time, or a relative time such as -30d");
        }
        const auto unused =
            time_of(options_.unused_since.value_or(std::string(unused_default)), TimeRole::past);
        if (!unused)
            return wrong("unused-since", "must be a time, or a relative time such as -90d");
        const auto rotated =
            time_of(options_.rotated_before.value_or(std::string(rotated_default)), TimeRole::past);
        if (!rotated)
            return wrong("rotated-before", "must be a time, or a relative time such as -365d");
        source_.unused_since = *unused;
        source_.rotated_before = *rotated;
        if (options_.scopes) source_.scopes = *options_.scopes;
        return {};
    }

    Called<> wait_for_checkpoint() {
        for (int look = 0; look < checkpoint_looks_max; ++look) {
            if (look > 0) api_.pause(report_pause);
            HttpAnswer answer = api_.get("/checkpoint");
            if (answer.status != 200) return api_.refusal(answer);
            auto checkpoint = open_checkpoint(answer.body, source_.keys);
            if (!checkpoint) {
                return call_failure(
                    "the checkpoint is not signed by " +
                        std::string(source_.keys_were_given ? "any key given with --key"
                                                            : "the key that the server published"),
                    FailureKind::integrity);
            }
            if (checkpoint->checkpoint.tree.size <= source_.seq) continue;
            source_.note = std::move(answer.body);
            source_.checkpoint = std::move(*checkpoint);
            return {};
        }
        return call_failure(
            "no signed checkpoint covers event " + std::to_string(source_.seq) + " yet",
            FailureKind::unavailable);
    }

    ApiCalls& api_;
    const ReportOptions& options_;
    ReportSource source_;
    std::uint64_t newest_ = 0;
    Timestamp date_{};  // by the server's clock
};

JsonValue checkpoint_of(const ReportSource& source) {
    const Checkpoint& checkpoint = source.checkpoint.checkpoint;
    JsonValue value = json_object();
    add_member(value, "origin", json_text(checkpoint.origin));
    add_member(value, "size", json_number(checkpoint.tree.size));
    add_member(value, "root", json_text(to_base64(view_of(checkpoint.tree.root))));
    const NoteCheck check = check_signatures(source.checkpoint.note, source.keys);
    std::vector<std::string> signers;
    for (const std::size_t place : check.signers) signers.push_back(to_text(source.keys[place]));
    add_member(value, "signedBy", json_array(signers));
    add_member(value, "keysFrom", json_text(source.keys_were_given ? "--key" : "the server"));
    return value;
}

// Those that the report goes by.
JsonValue filters_of(const ReportSource& source, Report report) {
    JsonValue value = json_object();
    add_member(value, "workspace", source.workspace ? json_text(*source.workspace) : JsonValue{});
    if (report == Report::dormant) {
        add_member(value, "unusedSince", json_time(source.unused_since));
    }
    if (report == Report::over_age) {
        add_member(value, "rotatedBefore", json_time(source.rotated_before));
    }
    if (report == Report::privileged || report == Report::access)
        add_member(value, "scopes", json_array(source.scopes));
    if (report == Report::requests) {
        const ReportOptions& options = source.options;
        add_member(value, "actor", options.actor ? json_text(*options.actor) : JsonValue{});
        add_member(value, "address", options.address ? json_text(*options.address) : JsonValue{});
        add_member(value, "refused", json_truth(options.only_refused));
    }
    if (report == Report::revocations || report == Report::access_log || report == Report::access ||
        report == Report::requests || report == Report::statements || report == Report::unknown) {
        add_member(value, "since", json_time(source.since));
        add_member(value, "until", json_time(source.until));
    }
    return value;
}

}  // namespace

Called<ReportSource> open_report_source(ApiCalls& api, const ReportOptions& options,
                                        const ReportCaller& caller) {
    return Opening(api, options, caller).run();
}

std::string report_program() {
    return std::string("keyledger ") + program_version() + " (reports " +
           std::to_string(reports_form) + ")";
}

JsonValue report_head(const ReportSource& source, const ReportKind& kind) {
    JsonValue head = json_object();
    add_member(head, "name", json_text(std::string(kind.name)));
    add_member(head, "title", json_text(std::string(kind.title)));
    JsonValue as_of = json_object();
    add_member(as_of, "seq", json_number(source.seq));
    add_member(as_of, "time", json_time(source.time));
    add_member(head, "asOf", std::move(as_of));
    add_member(head, "checkpoint", checkpoint_of(source));
    add_member(head, "server", json_text(source.caller.server));
    add_member(head, "askedBy", json_text(source.caller.id));
    add_member(head, "askedAt", json_time(source.asked_at));
    add_member(head, "program", json_text(report_program()));
    add_member(head, "filters", filters_of(source, kind.report));
    return head;
}

}}  // namespace keyledger::http
