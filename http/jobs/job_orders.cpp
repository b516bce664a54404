#include "http/jobs/job_orders.hpp"

#include "http/jobs/job_runs.hpp"
#include "http/requests/common_fields.hpp"
#include "http/requests/query.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::size_t chosen_columns_max = 200, job_text_characters_max = 256;

void read_chosen_column(Members& members, TableUpload& upload) {
    const auto text = [&](std::string_view member) {
        return members.required(member).text(job_text_characters_max,
                                             Controls::line_breaks_and_tabs);
    };
    const std::string name = text("name");
    std::string field = text("field");
    if (field == "ignore") {
        upload.ignored.push_back(name);
    } else {
        upload.mapped.push_back({std::move(field), name});
    }
}

void read_table_options(Members& members, Timestamp now, TableUpload& upload) {
    const auto text = [&](std::string_view name) -> std::optional<std::string> {
        if (const JsonField value = members.optional(name))
            return value.text(job_text_characters_max);
        return {};
    };
    ImportOptions& options = upload.options;
    ImportChoices& choices = options.choices;
    options.environment = text("environment");
    upload.encoding = text("encoding");
    upload.hash = text("hash");
    choices.is_dry_run = members.optional("dryRun").boolean();
    options.allows_full_access = members.optional("all").boolean();
    choices.brings_customers = members.optional("customers").boolean();
    choices.has_tokens = members.optional("tokens").boolean();
    choices.hash_skips_prefix = members.optional("hashSkipsPrefix").boolean();
    options.skips_existing = members.optional("skipExisting").boolean();
    if (const JsonField scopes = members.optional("scopes")) options.scopes = read_scopes(scopes);
    if (const auto units = members.optional("unitsPerDollar").whole_number(1, 1'000'000'000))
        choices.units_per_dollar = *units;
    const auto exported = members.optional("exportedAt").time(now, TimeRole::past);
    // A browser's clock may be ahead of the real time, and so may the ledger's.
    choices.exported_at = std::min(exported.value_or(Timestamp::max()), system_clock().now());
}

}  // namespace

ReportOrder read_report_order(const std::string& name, std::string_view parameters, Timestamp now) {
    QueryReader query(parameters,
                      {"id", "workspace", "asOf", "since", "until", "unusedSince", "rotatedBefore",
                       "scope", "format", "actor", "address", "refused"});
    ReportOrder asked;
    ReportOptions options{.name = name};
    options.subject = query.text("id", query_word_bytes_max);
    options.workspace = asked.workspace = query.text("workspace", query_word_bytes_max);
    if (query.moment("asOf", now)) options.as_of = query.text("asOf", job_text_characters_max);
    const auto time = [&](const char* parameter) -> std::optional<std::string> {
        if (!query.time(parameter, now, TimeRole::past)) return {};
        return query.text(parameter, job_text_characters_max);
    };
    options.since = time("since");
    options.until = time("until");
    options.unused_since = time("unusedSince");
    options.rotated_before = time("rotatedBefore");
    options.actor = query.text("actor", query_word_bytes_max);
    if (options.actor && !parse_key_id(*options.actor))
        query.add_fault("actor", FieldProblem::not_a_key_id);
    options.address = query.text("address", query_word_bytes_max);
    if (options.address && !parse_range(*options.address))
        query.add_fault("address", FieldProblem::not_an_address_range);
    options.only_refused = query.boolean("refused").value_or(false);
    if (query.has("scope")) options.scopes = query.scopes("scope");
    constexpr std::array forms{ReportForm::json, ReportForm::ndjson, ReportForm::csv,
                               ReportForm::excel};
    constexpr std::array types{"application/json", "application/x-ndjson",
                               "text/csv; charset=utf-8", "text/csv; charset=utf-16"};
    const std::size_t format = query.word("format", {"json", "ndjson", "csv", "excel"}).value_or(0);
    asked.job = report_job(std::move(options), forms.at(format));
    asked.content_type = types.at(format);
    asked.faults = query.faults();
    return asked;
}

Parsed<Job> parse_import_order(const std::string& workspace, std::string_view body, Timestamp now,
                               Locale locale) {
    const auto read = [&](Members& members, Job& job) {
        TableUpload upload;
        upload.options.workspace = workspace;
        upload.options.locale = locale;
        if (const JsonField file = members.required("file").as_string())
            upload.file = from_base64(file->text);
        const JsonField columns = members.optional("columns");
        for (const JsonField& item : columns.items(0, chosen_columns_max))
            read_members(item, [&](Members& column) { read_chosen_column(column, upload); });
        read_table_options(members, now, upload);
        Remarks remarks;
        read_remarks(members, remarks);
        if (!remarks.reason.empty()) upload.options.reason = remarks.reason;
        upload.options.force = remarks.force;
        // A job imports in batches, and could only stop halfway.
        if (remarks.refuses_warnings)
            members.optional("refuseWarnings").refuse(FieldProblem::unknown_field);
        job = import_job(std::move(upload));
    };
    return read_body<Job>(body, read);
}

}}  // namespace keyledger::http
