// Reports that walk over keys (declared in report_runs.hpp).

#include "http/reports/event_reports.hpp"
#include "http/reports/key_reports.hpp"
#include "http/reports/report_runs.hpp"
#include "ledger/rules/workspace.hpp"
#include "ledger/values/outcome.hpp"
#include "ledger/values/scope.hpp"

#include <algorithm>

namespace keyledger { inline namespace http {

namespace {

constexpr std::uint64_t keys_per_progress = 1000;

std::optional<JsonValue> item_of(Report report, const JsonValue& key, const ReportSource& source,
                                 std::optional<Duration> max_lifetime) {
    switch (report) {
        case Report::dormant:
            return dormant_item(key, source.unused_since, source.time);
        case Report::over_age:
            return over_age_item(key, source.rotated_before, source.time);
        case Report::no_expiry:
            return unending_item(key, source.time);
        case Report::over_lifetime:
            if (max_lifetime) return over_lifetime_item(key, *max_lifetime, source.time);
            break;
        case Report::inventory:
            return inventory_item(key, source.time);
        case Report::privileged:
        case Report::access:
        case Report::revocations:
        case Report::access_log:
        case Report::requests:
        case Report::integrity:
        case Report::review:
        case Report::key_history:
        case Report::statements:
        case Report::unknown:
            break;
    }
    return std::nullopt;
}

// Why the key may have been used after its `lastUsedAt`, or for `dormant` after the cut-off.
UnknownReasons doubts_on_last_use(const JsonValue& key, Report report, const ReportSource& source,
                                  const UnknownPeriods& periods) {
    std::optional<Timestamp> since = time_at(key, "lastUsedAt");
    if (!since) since = time_at(key, "createdAt");
    if (report == Report::dormant) since = source.unused_since;
    UnknownReasons reasons = periods.after(text_at(key, "workspace"), since.value_or(Timestamp{}));
    // Edges always report a little late, which only matters where a key is called unused.
    if (report != Report::dormant) reasons.erase("edge_silent");
    if (periods.lacks_details(source.seq)) reasons.insert("details_removed");
    return reasons;
}

// For a key that only looks dormant because its checks were removed, the totals by day remain.
Called<bool> is_dormant_by_day(ReportRun& run, const JsonValue& key, UnknownReasons& unknown) {
    using std::chrono::days;
    const Timestamp cutoff = std::max(run.source.unused_since, Timestamp{}), at = run.source.time;
    if (cutoff > at) return true;
    const Parameters period{{"bucket", "1d"},
                            {"since", to_rfc3339(std::chrono::floor<days>(cutoff))},
                            {"until", to_rfc3339(at + Duration(1))}};
    const std::string path = "/v1/keys/" + url_encoded(text_at(key, "id")) + "/usage";
    const HttpAnswer answer = run.api.get(path + query_text(period));
    const JsonValue usage = TRY(run.api.object_in(answer, {"items"}));
    const std::optional<Timestamp> last = time_at(usage, "lastUsedAt");
    if (last == time_at(key, "lastUsedAt")) unknown.erase("details_removed");
    if (last <= at) return last < cutoff;
    for (const JsonValue& day : items_at(usage, "items")) {
        const auto is_use = [](const JsonValue& count) {
            return counts_as_use(parse_outcome(count.name).value_or(Outcome::unknown));
        };
        const JsonValue* const outcomes = day.find("outcomes");
        if (!outcomes || std::ranges::none_of(outcomes->items, is_use)) continue;
        const Timestamp start = time_at(day, "start").value_or(Timestamp{});
        if (start >= cutoff && start + days(1) <= at + Duration(1)) return false;
        unknown.insert("used_on_boundary_day");
    }
    return true;
}

Called<> add_key(ReportRun& run, const BegunReport& report, const JsonValue& key,
                 std::optional<Duration> max_lifetime) {
    const Report kind = report.kind.report;
    UnknownReasons unknown = doubts_on_last_use(key, kind, run.source, run.unknown);
    if (kind == Report::inventory && unknown.empty())
        return check_written(report.writer.add(InventoryView(key, run.source.time).members()));
    std::optional<JsonValue> item = item_of(kind, key, run.source, max_lifetime);
    if (!item) return {};
    if (kind == Report::dormant && run.unknown.lacks_details(run.source.seq)) {
        const bool is_dormant = TRY(is_dormant_by_day(run, key, unknown));
        if (!is_dormant) return {};
    }
    if (!unknown.empty()) add_member(*item, "unknown", unknown_json(unknown));
    return check_written(report.writer.add(*item));
}

std::string path_of(const std::string& workspace) {
    return "/v1/workspaces/" + url_encoded(workspace) + "/keys";
}

// Lets the server skip the keys that can't be in the report. item_of() still judges the others.
Parameters candidates_for(std::span<const BegunReport> reports, ReportRun& run) {
    Parameters parameters{{"asOf", run.source.as_of}};
    if (reports.size() != 1) return parameters;
    const Report report = reports.front().kind.report;
    const auto add_cutoff = [&](const char* name, Timestamp time) {
        parameters.emplace_back(name, to_rfc3339(std::max(time, Timestamp{})));
    };
    if (report == Report::dormant) add_cutoff("unusedSince", run.source.unused_since);
    if (report == Report::over_age) add_cutoff("rotatedBefore", run.source.rotated_before);
    if (report == Report::inventory) return parameters;
    parameters.emplace_back("status", "active,suspended,pending");
    if (report == Report::no_expiry) parameters.emplace_back("neverExpires", "true");
    if (report == Report::over_lifetime) parameters.emplace_back("overLifetime", "true");
    return parameters;
}

// For callers without workspaces:read, which the reports of one workspace don't require.
Called<> max_lifetime_from_events(ReportRun& run, const std::string& slug,
                                  std::optional<Duration>& lifetime) {
    const Parameters parameters{{"type", "WorkspaceCreated,WorkspaceChanged"}, {"workspace", slug}};
    return run.api.each_page("/v1/events", parameters, [&](const auto& events) {
        for (const JsonValue& event : events) {
            if (number_at(event, "seq") > run.source.seq) return ListStep::stop;
            const JsonValue* value = member_at(event, "data.maxKeyLifetime");
            if (!value) value = member_at(event, "data.after.maxKeyLifetime");
            if (member_at(event, "data.before.maxKeyLifetime")) lifetime.reset();
            if (value) lifetime = parse_duration(value->text);
        }
        return ListStep::go_on;
    });
}

// The workspace's maxKeyLifetime at the time of the report.
Called<> read_max_lifetime(ReportRun& run, const std::string& slug,
                           std::optional<Duration>& lifetime) {
    const Parameters as_of{{"asOf", run.source.as_of}};
    const std::string path = "/v1/workspaces/" + url_encoded(slug) + query_text(as_of);
    const HttpAnswer answer = run.api.get(path);
    if (answer.status == 403) return max_lifetime_from_events(run, slug, lifetime);
    const JsonValue workspace = TRY(run.api.object_in(answer, {"slug"}));
    lifetime = parse_duration(text_at(workspace, "maxKeyLifetime"));
    return {};
}

// The slugs of the workspaces that there were then, or of the one that was asked for.
Called<std::vector<std::string>> report_workspaces(ReportRun& run) {
    if (run.source.workspace) return std::vector{*run.source.workspace};
    std::vector<std::string> slugs;
    const auto take = [&](const std::vector<JsonValue>& items) {
        for (const JsonValue& item : items) slugs.push_back(text_at(item, "slug"));
        return ListStep::go_on;
    };
    TRY(run.api.each_page("/v1/workspaces", {{"asOf", run.source.as_of}}, take));
    return slugs;
}

using AccessRow = std::optional<JsonValue> (*)(const JsonValue& access,
                                               const std::string& workspace, bool was_asked_for);

// A wildcard that a plan or `resourceScopes` limit gets a row for each part that is left of it.
bool add_access_rows(ReportWriter& writer, const JsonValue& access, const std::string& slug,
                     const std::string* asked, AccessRow row) {
    const auto add = [&](const JsonValue& one) {
        auto item = row(one, slug, asked != nullptr);
        if (!item) return true;
        for (const std::string_view name : {"name", "kind", "holder", "boundTo", "unknown"})
            if (one.find("kind") && one.find(name) && !item->find(name))
                copy_members(*item, one, {name});
        for (const std::string_view name : {"heldScope", "resource", "changedSeq", "changedBy"})
            if (one.find(name)) copy_members(*item, one, {name});
        return writer.add(*item);
    };
    const std::vector<JsonValue>& parts = items_at(access, "limitedTo");
    if (parts.empty()) return add(access);
    JsonValue narrowed = access;
    const std::string held = text_at(access, "scope");
    add_member(narrowed, "heldScope", json_text(held.empty() ? "*" : held));
    return std::ranges::all_of(parts, [&](const JsonValue& part) {
        if (asked && !covers(part.text, *asked)) return true;
        std::erase_if(narrowed.items, [](const JsonValue& one) { return one.name == "scope"; });
        add_member(narrowed, "scope", json_text(part.text));
        return add(narrowed);
    });
}

// Asks GET /v1/access about that time, for each workspace and scope.
Called<> add_access(ReportRun& run, ReportWriter& writer, const Parameters& time, AccessRow row) {
    std::vector<std::string> scopes = run.source.scopes;
    const std::vector<std::string> slugs = TRY(report_workspaces(run));
    if (scopes.empty()) scopes.emplace_back();
    for (const std::string& slug : slugs) {
        const std::string* asked = nullptr;
        bool is_written = true;
        const auto add = [&](const JsonValue& access) {
            is_written = is_written && add_access_rows(writer, access, slug, asked, row);
            ++run.done;
        };
        const auto take = [&](const std::vector<JsonValue>& items) -> Called<ListStep> {
            for (const JsonValue& access : items) add(access);
            TRY(check_written(is_written));
            run.show_progress("scopes of keys");
            return ListStep::go_on;
        };
        for (const std::string& scope : scopes) {
            Parameters parameters = time;
            parameters.emplace(parameters.begin(), "workspace", slug);
            if (!run.source.scopes.empty()) asked = &scope;
            if (asked) parameters.emplace_back("scope", scope);
            if (row == privileged_item && scope.empty() && slug != system_slug)
                parameters.emplace_back("wildcards", "true");
            std::vector<JsonValue> ways;
            const auto keep_ways = [&](const JsonValue& page) {
                for (const JsonValue& way : items_at(page, "otherWays"))
                    add_member(ways.emplace_back(way), "keyId", json_text(text_at(way, "id")));
            };
            TRY(run.api.walk_list("/v1/access", parameters,
                                  {.on_page = take, .on_item = add, .on_members = keep_ways}));
            TRY(take(ways));
        }
    }
    return {};
}

std::optional<JsonValue> access_period_item(const JsonValue& access, const std::string& workspace,
                                            bool /*was_asked_for*/) {
    JsonValue item = json_object();
    copy_members(item, access, {"keyId"});
    add_member(item, "workspace", json_text(workspace));
    copy_members(item, access,
                 {"name", "owner", "scope", "from", "to", "sinceSeq", "since", "actor", "reason"});
    return item;
}

}  // namespace

void ReportRun::show_progress(std::string_view things) {
    progress.show({.doing = "read", .done = done, .things = things});
}

Called<> run_key_reports(ReportRun& run, std::span<const BegunReport> reports) {
    const std::vector<std::string> slugs = TRY(report_workspaces(run));
    const Parameters candidates = candidates_for(reports, run);
    const bool needs_lifetime = std::ranges::any_of(reports, [](const BegunReport& report) {
        return report.kind.report == Report::over_lifetime;
    });
    std::optional<Duration> max_lifetime;  // of the workspace that is being read
    Called<> added;
    const auto take = [&](const JsonValue& key) {
        for (const BegunReport& report : reports)
            if (added) added = add_key(run, report, key, max_lifetime);
        if (++run.done % keys_per_progress == 0) run.show_progress("keys");
    };
    // Keys that need requests of their own can't be taken while the next page is being fetched.
    const bool is_streamed = !run.unknown.lacks_details(run.source.seq);
    const auto after_page = [&](const std::vector<JsonValue>& keys) -> Called<ListStep> {
        if (!is_streamed) std::ranges::for_each(keys, take);
        if (!added) return added.error();
        return ListStep::go_on;
    };
    for (const std::string& slug : slugs) {
        max_lifetime.reset();
        if (needs_lifetime) TRY(read_max_lifetime(run, slug, max_lifetime));
        // No key can outlive a maximum that isn't set.
        if (needs_lifetime && !max_lifetime && reports.size() == 1) continue;
        TRY(is_streamed ? run.api.walk_list(path_of(slug), candidates, {after_page, take})
                        : run.api.each_page(path_of(slug), candidates, after_page));
    }
    return {};
}

Called<std::uint64_t> count_unknown_pasts(ReportRun& run, Report report) {
    std::uint64_t count = 0;
    if (report != Report::dormant && report != Report::over_age) return count;
    const bool is_of_use = report == Report::dormant;
    const Timestamp cutoff = is_of_use ? run.source.unused_since : run.source.rotated_before;
    // With the newest first, the server stops at the first key from before the cut-off.
    const Parameters unknown{{"asOf", run.source.as_of},
                             {"order", "newest"},
                             {"status", "active,suspended,pending"},
                             {is_of_use ? "useUnknownSince" : "ageUnknownSince",
                              to_rfc3339(std::max(cutoff, Timestamp{}))},
                             {"countOnly", "true"}};
    const auto go_on = [](const std::vector<JsonValue>&) { return ListStep::go_on; };
    const auto add = [&](const JsonValue& page) { count += number_at(page, "count").value_or(0); };
    const std::vector<std::string> slugs = TRY(report_workspaces(run));
    for (const std::string& slug : slugs)
        TRY(run.api.walk_list(path_of(slug), unknown, {.on_page = go_on, .on_members = add}));
    return count;
}

Called<> run_privileged_report(ReportRun& run, ReportWriter& writer) {
    Parameters moment{{"asOf", run.source.as_of}};
    // With scopes, the question is who could use them then. Without, it is which keys are risky,
    // and that includes those that will start to work by themselves.
    if (run.source.scopes.empty()) moment.emplace_back("includePending", "true");
    return add_access(run, writer, moment, privileged_item);
}

Called<> run_access_report(ReportRun& run, ReportWriter& writer) {
    const Timestamp end = run.source.time + Duration(1);
    const Timestamp since = run.source.since.value_or(Timestamp{});
    const Timestamp until = std::min(run.source.until.value_or(end), end);
    if (since >= until)
        return call_failure("the period must begin in the past, before its end",
                            FailureKind::usage);
    const Parameters period{
        {"since", to_rfc3339(since)}, {"until", to_rfc3339(until)}, {"includeInstants", "true"}};
    return add_access(run, writer, period, access_period_item);
}

}}  // namespace keyledger::http
