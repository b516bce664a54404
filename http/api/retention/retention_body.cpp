#include "http/api/retention/retention_body.hpp"

#include "http/requests/common_fields.hpp"

namespace keyledger { inline namespace http {
namespace {

// Null is for ever.
Duration read_kept(const JsonField& field) {
    return field.unless_null().duration(details_kept_min, duration_max).value_or(Duration{});
}

void read_rule(Members& members, const RetentionState& current, RetentionBody& body) {
    const JsonField details = members.given("details"), reads = members.given("reads");
    const JsonField archive = members.given("archive");
    if (!details && !reads && !archive)
        return members.refuse_choice(FieldProblem::neither_field, {details, reads, archive});
    body.is_merged = !details || !reads || !archive;
    body.rule = current.rule;
    if (details) body.rule.uses = read_kept(details);
    if (reads)
        body.rule.reads = read_kept(reads);
    else if (current.revision == 0 && body.rule.uses != Duration{})
        body.rule.reads = reads_kept_usually;
    if (archive) body.rule.needs_archive = archive.word({"optional", "required"}) == 1;
}

}  // namespace

Parsed<RetentionBody> parse_retention(std::string_view body, const RetentionState& current) {
    return read_body<RetentionBody>(body, [&](Members& members, RetentionBody& into) {
        // These are read-only, and change by themselves.
        members.ignore({"changedAt", "removed", "summary", "archivedUntil"});
        read_remarks(members, into.remarks);
        into.revision = read_revision(members);
        if (members.object().is(JsonKind::object)) read_rule(members, current, into);
    });
}

Parsed<ArchiveBody> parse_archive(std::string_view body, std::uint64_t size) {
    return read_body<ArchiveBody>(body, [size](Members& members, ArchiveBody& into) {
        into.archived.until = members.required("until").whole_number(1, size).value_or(0);
        into.archived.label = members.required("label").text(archive_label_characters_max);
        read_remarks(members, into.remarks);
    });
}

}}  // namespace keyledger::http
