#include "http/api/retention/retention_body.hpp"

#include "http/requests/field_reader.hpp"

#include <limits>

namespace keyledger { inline namespace http {
namespace {

// Null is for ever.
Duration read_kept(const JsonValue& value, const Place& place, FaultNotes& notes) {
    if (value.kind == JsonKind::null) return {};
    return read_duration(value, place, notes, details_kept_min, duration_max).value_or(Duration{});
}

void read_rule(const Members& members, FaultNotes& notes, const RetentionState& current,
               RetentionBody& body) {
    const JsonValue* const details = members.given("details");
    const JsonValue* const reads = members.given("reads");
    const JsonValue* const archive = members.given("archive");
    if (!details && !reads && !archive) {
        notes.add({}, FieldProblem::neither_field, {"details, reads, archive"});
        return;
    }
    body.is_merged = !details || !reads || !archive;
    body.rule = current.rule;
    if (details) body.rule.uses = read_kept(*details, members.at("details"), notes);
    if (reads)
        body.rule.reads = read_kept(*reads, members.at("reads"), notes);
    else if (current.revision == 0 && body.rule.uses != Duration{})
        body.rule.reads = reads_kept_usually;
    if (archive)
        body.rule.needs_archive =
            read_word(*archive, members.at("archive"), notes, {"optional", "required"}) == 1;
}

}  // namespace

Parsed<RetentionBody> parse_retention(std::string_view body, const RetentionState& current) {
    return read_body<RetentionBody>(
        body, [&](const JsonValue& json, FaultNotes& notes, RetentionBody& into) {
            const Place root;
            // The last four are read-only, and change by themselves.
            const Members members(json, root, notes,
                                  {"details", "reads", "archive", "reason", "force", "revision",
                                   "changedAt", "removed", "summary", "archivedUntil"});
            read_remarks(members, notes, into.remarks);
            if (const JsonValue* revision = members.optional("revision"))
                into.revision = read_whole_number(*revision, members.at("revision"), notes, 0,
                                                  std::numeric_limits<std::uint64_t>::max());
            if (json.kind == JsonKind::object) read_rule(members, notes, current, into);
        });
}

Parsed<ArchiveBody> parse_archive(std::string_view body, std::uint64_t size) {
    return read_body<ArchiveBody>(
        body, [size](const JsonValue& json, FaultNotes& notes, ArchiveBody& into) {
            const Place root;
            const Members members(json, root, notes, {"until", "label", "reason", "force"});
            if (const JsonValue* until = members.required("until"))
                into.archived.until =
                    read_whole_number(*until, members.at("until"), notes, 1, size).value_or(0);
            if (const JsonValue* label = members.required("label"))
                into.archived.label =
                    read_text(*label, members.at("label"), notes, archive_label_characters_max)
                        .value_or("");
            read_remarks(members, notes, into.remarks);
        });
}

}}  // namespace keyledger::http
