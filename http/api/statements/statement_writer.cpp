#include "http/api/statements/statement_writer.hpp"

#include "projections/export/statement_json.hpp"
#include "projections/export/value_json.hpp"

namespace keyledger { inline namespace http {

StatementWriter::StatementWriter(const WorkspaceDocument& workspace) {
    for (const Environment& environment : workspace.environments)
        environments_.push_back(environment.name);
    for (const Meter& meter : workspace.meters) meters_.push_back(meter.name);
}

void StatementWriter::add(std::string& out, const FoundStatement& found) {
    out += count_++ == 0 ? "\n" : ",\n";
    JsonWriter writer(out);
    writer.begin_object().field("id", statement_id(found.customer, found.statement));
    writer.field("customer", ledger::to_text(found.customer));
    write_text_or_null(writer.key("owner"), found.owner);
    write_text_or_null(writer.key("name"), found.name);
    write_statement_members(writer, found.statement);
    writer.key("gaps").begin_array();
    for (const auto& [seq, from, until] : found.gaps)
        writer.begin_object()
            .field("seq", seq)
            .field("from", from)
            .field("until", until)
            .end_object();
    writer.end_array().field("final", found.is_final);
    write_statement_split(writer, found.statement);
    writer.end_object();
}

void StatementWriter::finish(std::string& out, std::uint64_t seq,
                             std::optional<Timestamp> ended_until) const {
    out += "\n],";
    JsonWriter writer(out);
    write_texts(writer.key("environments"), environments_);
    if (!meters_.empty()) write_texts(writer.key("meters"), meters_);
    if (ended_until) writer.field("endedUntil", *ended_until);
    writer.field("seq", seq).field("count", count_).end_object();
    out += '\n';
}

}}  // namespace keyledger::http
