#include "http/jobs/job_orders.hpp"

#include "http/requests/common_fields.hpp"
#include "http/requests/query.hpp"
#include "ledger/base/bytes.hpp"

#include <array>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t chosen_columns_max = 200, job_text_characters_max = 256;

void read_chosen_column(Members& members, JobOrder& order) {
    const auto text = [&](std::string_view member) {
        return members.required(member).text(job_text_characters_max,
                                             Controls::line_breaks_and_tabs);
    };
    const std::string name = text("name");
    std::string field = text("field");
    if (field == "ignore") {
        order.flags["ignore-column"].push_back(name);
    } else {
        order.flags["column"].push_back(field.append("=").append(name));
    }
}

void read_table_options(Members& members, Timestamp now, JobOrder& order) {
    for (const char* name : {"environment", "encoding", "hash"})
        if (const JsonField value = members.optional(name))
            order.flags[name] = {value.text(job_text_characters_max)};
    for (const auto& [name, flag] :
         {std::pair{"dryRun", "dry-run"}, std::pair{"all", "all"}, std::pair{"tokens", "tokens"},
          std::pair{"hashSkipsPrefix", "hash-skips-prefix"},
          std::pair{"skipExisting", "skip-existing"}}) {
        if (members.optional(name).boolean()) order.flags[flag] = {"true"};
    }
    if (const JsonField scopes = members.optional("scopes")) {
        std::string list;
        for (const std::string& scope : read_scopes(scopes))
            list.append(list.empty() ? "" : ",").append(scope);
        order.flags["scopes"] = {list};
    }
    if (const auto units = members.optional("unitsPerDollar").whole_number(1, 1'000'000'000))
        order.flags["units-per-dollar"] = {std::to_string(*units)};
    const auto exported = members.optional("exportedAt").time(now, TimeRole::past);
    // A browser's clock may be ahead of this one.
    order.flags["exported-at"] = {exported && *exported < now ? to_rfc3339(*exported) : "-0s"};
}

}  // namespace

ReportOrder read_report_order(const std::string& name, std::string_view parameters, Timestamp now) {
    QueryReader query(parameters, {"id", "workspace", "asOf", "since", "until", "unusedSince",
                                   "rotatedBefore", "scope", "format"});
    ReportOrder asked;
    JobOrder& order = asked.order;
    // The command reads times again, because it counts relative ones from `asOf`.
    const auto pass = [&](const char* parameter, const char* flag) {
        if (const auto text = query.text(parameter, job_text_characters_max))
            order.flags[flag] = {*text};
    };
    order.arguments = {name};
    if (const auto id = query.text("id", query_word_bytes_max)) order.arguments.push_back(*id);
    asked.workspace = query.text("workspace", query_word_bytes_max);
    if (asked.workspace) pass("workspace", "workspace");
    if (query.moment("asOf", now)) pass("asOf", "as-of");
    for (const auto& [parameter, flag] :
         {std::pair{"since", "since"}, std::pair{"until", "until"},
          std::pair{"unusedSince", "unused-since"}, std::pair{"rotatedBefore", "rotated-before"}}) {
        if (query.time(parameter, now, TimeRole::past)) pass(parameter, flag);
    }
    if (query.has("scope")) order.flags["scope"] = query.scopes("scope");
    constexpr std::array outputs{"json", "ndjson", "csv", "csv"};
    constexpr std::array types{"application/json", "application/x-ndjson",
                               "text/csv; charset=utf-8", "text/csv; charset=utf-16"};
    const std::size_t format = query.word("format", {"json", "ndjson", "csv", "excel"}).value_or(0);
    order.flags["output"] = {outputs.at(format)};
    if (format == outputs.size() - 1) order.flags["excel"] = {"true"};
    asked.content_type = types.at(format);
    asked.faults = query.faults();
    return asked;
}

Parsed<JobOrder> parse_import_order(const std::string& workspace, std::string_view body,
                                    Timestamp now) {
    const auto read = [&](Members& members, JobOrder& order) {
        order.kind = JobOrder::Kind::import;
        order.arguments = {"file"};
        order.flags["workspace"] = {workspace};
        if (const JsonField file = members.required("file").as_string())
            order.file = from_base64(file->text);
        const JsonField columns = members.optional("columns");
        for (const JsonField& item : columns.items(0, chosen_columns_max))
            read_members(item, [&](Members& column) { read_chosen_column(column, order); });
        read_table_options(members, now, order);
        Remarks remarks;
        read_remarks(members, remarks);
        if (!remarks.reason.empty()) order.flags["reason"] = {remarks.reason};
        if (remarks.force) order.flags["force"] = {"true"};
    };
    return read_body<JobOrder>(body, read);
}

}}  // namespace keyledger::http
