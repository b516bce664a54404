// The report of final statements (declared in report_runs.hpp). It reads the events that posted
// them, which verifiers check, so a server and an export give the same rows.

#include "http/reports/report_runs.hpp"
#include "ledger/rules/statement_sums.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

// One event has hundreds of statements, so a page of the usual size could take gigabytes.
constexpr std::uint64_t postings_per_page = 16;

Called<std::int64_t> stated_units(const JsonValue& object, std::string_view name) {
    if (const JsonValue* const value = object.find(name)) {
        std::int64_t units = 0;
        const char* const end = value->text.data() + value->text.size();
        const auto read = std::from_chars(value->text.data(), end, units);
        if (read.ec == std::errc{} && read.ptr == end) return units;
    }
    return call_failure("the server's response has a statement without " + std::string(name));
}

// Adds the numbers of one meter. `lines` is null if the statement doesn't say how it was paid.
Called<> add_stated_totals(JsonValue& row, const JsonValue& sums, JsonValue lines) {
    std::int64_t total = TRY(stated_units(sums, "cost"));
    std::int64_t adjustments = 0;
    if (sums.find("adjustments")) adjustments = TRY(stated_units(sums, "adjustments"));
    add_booked(total, adjustments);
    copy_members(row, sums, {"cost"});
    add_member(row, "adjustments", json_number(std::to_string(adjustments)));
    add_member(row, "total", json_number(std::to_string(total)));
    // The statement's own split leaves out the adjustments, which an invoice includes.
    using Names = std::pair<std::string_view, std::string_view>;
    for (const auto& [column, part] :
         {Names{"totalFromPlan", "fromPlan"}, Names{"totalFromCredits", "fromCredits"},
          Names{"totalOverage", "overage"}}) {
        std::int64_t sum = 0;
        for (const JsonValue& line : lines.items) {
            const std::int64_t units = TRY(stated_units(line, part));
            add_booked(sum, units);
        }
        const bool is_known = lines.kind == JsonKind::array;
        add_member(row, column, is_known ? json_number(std::to_string(sum)) : JsonValue{});
    }
    add_member(row, "lines", std::move(lines));
    return {};
}

// A row's ID is the one under which stripe_meter.py sends its units.
JsonValue begin_statement_row(const JsonValue& event, const JsonValue& statement,
                              const std::string& meter, bool are_checks_removed) {
    JsonValue row = json_object();
    const std::string id = text_at(statement, "id");
    add_member(row, "id", json_text(meter == "cost" ? id : id + "." + meter));
    copy_members(row, event, {"seq", "workspace"});
    copy_members(row, statement, {"customer", "from", "until", "plan", "status"});
    add_member(row, "meter", json_text(meter));
    add_member(row, "checksRemoved", json_truth(are_checks_removed));
    return row;
}

Called<> add_statement_rows(ReportWriter& writer, const JsonValue& event,
                            const JsonValue& statement, bool are_checks_removed) {
    JsonValue row = begin_statement_row(event, statement, "cost", are_checks_removed);
    const JsonValue* const lines = statement.find("lines");
    TRY(add_stated_totals(row, statement, lines ? *lines : JsonValue{}));
    copy_members(row, statement, {"included", "plans", "environments", "adjustmentsByEnvironment"});
    TRY(check_written(writer.add(row)));
    const JsonValue* const meters = statement.find("meters");
    if (!meters) return {};
    for (const JsonValue& meter : meters->items) {
        JsonValue own_lines = json_array({});
        for (const JsonValue& line : items_at(statement, "meterLines"))
            if (text_at(line, "meter") == meter.name) own_lines.items.push_back(line);
        row = begin_statement_row(event, statement, meter.name, are_checks_removed);
        TRY(add_stated_totals(row, meter, std::move(own_lines)));
        TRY(check_written(writer.add(row)));
    }
    return {};
}

Called<ListStep> add_posted_statements(ReportRun& run, ReportWriter& writer,
                                       const std::vector<JsonValue>& events) {
    const ReportSource& source = run.source;
    const auto removal = std::ranges::find_if(run.unknown.all(), [](const UnknownPeriod& period) {
        return period.cause == UnknownCause::retention && period.missing == lacks_checks;
    });
    for (const JsonValue& event : events) {
        const std::optional<std::uint64_t> seq = number_at(event, "seq");
        const JsonValue* const posted = member_at(event, "data.final");
        if (!seq || !posted)
            return call_failure("the server's response has an event without statements");
        if (*seq > source.seq) return ListStep::stop;
        for (const JsonValue& statement : posted->items) {
            const auto from = time_at(statement, "from"), until = time_at(statement, "until");
            if (!from || !until)
                return call_failure("the server's response has a statement without a period");
            if (source.since && *until <= *source.since) continue;
            if (source.until && *from >= *source.until) continue;
            const bool are_checks_removed = removal != run.unknown.all().end() &&
                                            *seq >= source.caller.archived.end &&
                                            *from <= removal->until;
            TRY(add_statement_rows(writer, event, statement, are_checks_removed));
            ++run.done;
        }
    }
    run.show_progress("statements");
    return ListStep::go_on;
}

}  // namespace

Called<> run_statements_report(ReportRun& run, ReportWriter& writer) {
    const ReportSource& source = run.source;
    Parameters parameters{{"type", "StatementsPosted"}};
    if (source.workspace) parameters.emplace_back("workspace", *source.workspace);
    // A statement is posted after its period, but any time later, so `until` can't end the walk.
    if (source.since) parameters.emplace_back("since", to_rfc3339(*source.since));
    const auto take = [&](const std::vector<JsonValue>& events) {
        return add_posted_statements(run, writer, events);
    };
    // Without `on_item`, the limit is that of each page.
    return run.api.walk_list("/v1/events", parameters,
                             {.on_page = take, .limit = postings_per_page});
}

}}  // namespace keyledger::http
