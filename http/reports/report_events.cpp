// Reports that walk over events (declared in report_runs.hpp).

#include "http/reports/event_reports.hpp"
#include "http/reports/report_runs.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/rules/workspace.hpp"

#include <functional>

namespace keyledger { inline namespace http {

namespace {

using TakeEvent = std::function<Called<>(const JsonValue& event)>;

// Events in the order of time, up to the one that the report is as of.
Called<> each_event(ReportRun& run, const Parameters& parameters, std::string_view things,
                    const TakeEvent& take) {
    return run.api.each_page("/v1/events", parameters, [&](const auto& items) -> Called<ListStep> {
        for (const JsonValue& event : items) {
            const std::optional<std::uint64_t> seq = number_at(event, "seq");
            if (!seq) return call_failure("the server's response has an event without a seq");
            if (*seq > run.source.seq) return ListStep::stop;
            TRY(take(event));
            ++run.done;
        }
        run.show_progress(things);
        return ListStep::go_on;
    });
}

Parameters of_type(const char* type, const ReportSource& source) {
    Parameters parameters{{"type", type}};
    if (source.since) parameters.emplace_back("since", to_rfc3339(*source.since));
    if (source.until) parameters.emplace_back("until", to_rfc3339(*source.until));
    return parameters;
}

// The key as it stood then.
Called<JsonValue> key_then(ReportRun& run, const std::string& id) {
    const Parameters as_of{{"asOf", run.source.as_of}};
    const std::string path = "/v1/keys/" + url_encoded(id) + query_text(as_of);
    return run.api.object_in(run.api.get(path), {"id"});
}

// The sessions and links that ended with an admin key, person, workload or session.
Called<> add_ended_sessions(ReportRun& run, const RevocationFold& fold,
                            std::vector<std::string>& ids) {
    const Parameters opened{{"type", "KeyCreated"},
                            {"workspace", std::string(system_slug)},
                            {"actor", fold.key()},
                            {"since", to_rfc3339(fold.time() - session_lasts_max)}};
    return each_event(run, opened, "events", [&](const JsonValue& event) -> Called<> {
        const std::string kind = cell_text(member_at(event, "data.resource.kind"));
        if (!is_sign_in(system_slug, Resource{kind, ""})) return {};
        const JsonValue& data = *event.find("data");
        if (time_at(data, "expiresAt") > fold.time()) ids.push_back(text_at(data, "keyId"));
        return {};
    });
}

Called<OldTokens> find_old_tokens(ReportRun& run, const JsonValue& rotation, const JsonValue& key) {
    const std::set<std::string> hints = tokens_ended_by(rotation, key);
    OldTokens tokens;
    if (hints.empty()) return tokens;
    const Parameters issued{{"type", "KeyCreated,KeyRotated"}, {"key", text_at(key, "id")}};
    const auto take = [&](const JsonValue& event) -> Called<> {
        const JsonValue* const data = event.find("data");
        if (data && hints.contains(text_at(*data, "hint")))
            tokens[number_at(*data, "secretVersion").value_or(0)] = text_at(*data, "hint");
        return {};
    };
    TRY(each_event(run, issued, "events", take));
    return tokens;
}

Called<> add_revocation(ReportRun& run, ReportWriter& writer, const JsonValue& event) {
    const JsonValue* const data = event.find("data");
    if (!data) return call_failure("the server's response has an event without data");
    const bool is_rotation = text_at(event, "type") == "KeyRotated";
    if (is_rotation && time_at(*data, "olderValidUntil") > time_at(event, "time")) return {};
    const JsonValue key = TRY(key_then(run, text_at(*data, "keyId")));
    OldTokens old_tokens;
    if (is_rotation) old_tokens = TRY(find_old_tokens(run, event, key));
    if (is_rotation && old_tokens.empty()) return {};
    RevocationFold fold(event, old_tokens);
    const std::string workspace = text_at(event, "workspace");
    std::vector<std::string> ids{fold.key()};
    if (workspace == system_slug && !is_rotation) TRY(add_ended_sessions(run, fold, ids));
    for (const std::string& id : ids) {
        const Parameters uses{
            {"type", "KeysUsed"}, {"key", id}, {"from", std::to_string(fold.seq())}};
        const auto take = [&](const JsonValue& used) -> Called<> {
            if (fold.take(used, id)) return {};
            return call_failure("an event with checks has unknown rows");
        };
        TRY(each_event(run, uses, "events", take));
    }
    if (run.api.details_from() > fold.seq() && run.source.seq >= run.source.caller.archived.end)
        fold.doubt({"details_removed"}, {"details_removed"});
    fold.doubt(run.unknown.after(workspace, fold.time()),
               run.unknown.while_spreading(workspace, fold.time()));
    return check_written(writer.add(fold.item(key)));
}

}  // namespace

Called<> run_revocations_report(ReportRun& run, ReportWriter& writer) {
    Parameters parameters = of_type("KeyRevoked,KeyRotated", run.source);
    if (run.source.workspace) parameters.emplace_back("workspace", *run.source.workspace);
    return each_event(run, parameters, "events",
                      [&](const JsonValue& event) { return add_revocation(run, writer, event); });
}

Called<> run_access_log_report(ReportRun& run, ReportWriter& writer) {
    const std::string workspace = run.source.workspace.value_or("");
    return each_event(run, of_type("HistoryRead", run.source), "events", [&](const auto& event) {
        const std::optional<JsonValue> item = access_log_item(event, workspace);
        return check_written(!item || writer.add(*item));
    });
}

Called<> run_requests_report(ReportRun& run, ReportWriter& writer) {
    const ReportSource& source = run.source;
    Parameters parameters = of_type("RequestAnswered", source);
    // Repeats are recorded later, so their own times decide whether they are in the period.
    std::erase_if(parameters, [](const auto& parameter) { return parameter.first == "until"; });
    if (source.options.actor) parameters.emplace_back("actor", *source.options.actor);
    if (source.options.address) parameters.emplace_back("address", *source.options.address);
    if (source.options.only_refused) parameters.emplace_back("refused", "true");
    return each_event(run, parameters, "events", [&](const JsonValue& event) -> Called<> {
        const JsonValue* const data = event.find("data");
        if (!data) return call_failure("the server's response has an event without data");
        const std::string workspace = text_at(*data, "workspace");
        if (source.workspace && !workspace.empty() && workspace != *source.workspace) return {};
        if (source.until && parse_rfc3339(text_at(*data, "first")) >= source.until) return {};
        if (parse_rfc3339(text_at(*data, "last")) < source.since) return {};
        JsonValue item = json_object();
        copy_members(item, event, {"seq", "time", "actor"});
        item.items.insert(item.items.end(), data->items.begin(), data->items.end());
        return check_written(writer.add(item));
    });
}

}}  // namespace keyledger::http
