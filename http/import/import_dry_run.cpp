#include "http/import/import_dry_run.hpp"

#include "http/api/keys/key_bodies.hpp"
#include "http/import/import_cutter.hpp"
#include "http/responses/messages.hpp"
#include "ledger/base/clock.hpp"

namespace keyledger { inline namespace http {

namespace {

std::string fate_of_column(const ImportColumn& column) {
    if (column.stops_at > 0) return "stops the import";
    if (column.label_at > 0) return column.needs_ids ? "stops the import" : "ignored: a label";
    switch (column.use.kind) {
        case ColumnKind::label:
        case ColumnKind::attribute:
        case ColumnKind::unknown:
        case ColumnKind::feature:
            return "ignored: empty";
        case ColumnKind::counter:
        case ColumnKind::harmless:
            return "ignored: harmless";
        case ColumnKind::ignored:
            return "ignored: --ignore-column";
        case ColumnKind::group:
            return "ignored: the same for all keys";
        case ColumnKind::secret:
            return "digest or token";
        default:
            return field_text(column.use);
    }
}

// Returns "LINE: problem" of the first key that the server would not parse.
std::string first_invalid_key(const ImportPart& part) {
    constexpr std::string_view first_item = "/items/0";
    for (std::size_t i = 0; i < part.lines.size(); ++i) {
        const std::string body = "{\"items\":[" + std::string(part.item(i)) + "]}";
        const Parsed<ImportBody> parsed = parse_import(body, system_clock().now());
        if (parsed) continue;
        const FieldFault& fault = parsed.faults().front();
        std::string pointer =
            fault.pointer.substr(std::min(first_item.size(), fault.pointer.size()));
        if (pointer == "/scopes" || pointer == "/environment")
            pointer += " (or --" + pointer.substr(1) + ")";
        return std::to_string(part.lines[i]) + ": " + pointer + ": " +
               text_of(Locale::en, fault.problem, fault.arguments);
    }
    return part.problem;
}

// The first keys show whether text and dates were read as meant. Their digests stay out.
void add_to_sample(JsonValue& sample, const ImportPart& part, std::size_t sample_keys_max) {
    for (std::size_t i = 0; i < part.lines.size() && sample.items.size() < sample_keys_max; ++i) {
        copy_members(sample.items.emplace_back(json_object()),
                     parse_answer(part.item(i)).value_or(JsonValue{}),
                     {"name", "owner", "environment", "scopes", "expiresAt"});
    }
}

}  // namespace

JsonValue with_import_plan(JsonValue summary, const ImportPlan& plan) {
    if (!plan.source().name.empty())
        add_member(summary, "source", json_text(std::string(plan.source().name)));
    JsonValue columns = json_array({});
    for (const ImportColumn& column : plan.columns()) {
        JsonValue& item = columns.items.emplace_back(json_object());
        add_member(item, "name", json_text(column.name));
        add_member(item, "becomes", json_text(fate_of_column(column)));
    }
    add_member(summary, "columns", std::move(columns));
    return summary;
}

Called<JsonValue> rehearse_import(const ImportOptions& options, TextFile& text,
                                  ImportFormat& format) {
    ImportCutter cutter([&](std::string& out) { return text.read(out, SIZE_MAX); }, format);
    std::uint64_t keys = 0, ended = 0;
    JsonValue sample = json_array({});
    for (bool more = true; more;) {
        const ImportPart part = cutter.next();
        if (const std::string problem = first_invalid_key(part); !problem.empty())
            return call_failure(options.file_name + ":" + problem);
        add_to_sample(sample, part, options.sample_keys);
        keys += part.lines.size();
        ended += part.ended;
        more = !part.is_last;
    }
    JsonValue summary = json_object();
    add_member(summary, "keys", json_number(keys));
    add_member(summary, "leftOut", json_number(ended));
    if (options.sample_keys > 0) add_member(summary, "sample", std::move(sample));
    return summary;
}

}}  // namespace keyledger::http
