#include "http/api/audit/event_format.hpp"

#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

EventFormat read_event_format(QueryReader& query) {
    EventFormat format;
    if (const auto word = query.word("format", {"ocsf", "cloudevents"}))
        format.document = *word == 0 ? ExportFormat::ocsf : ExportFormat::cloudevents;
    if (const auto word = query.word("checks", {"all", "denied", "none"}))
        format.checks = static_cast<ShownChecks>(*word);
    if (!query.boolean("personal").value_or(true)) format.personal = PersonalData::redacted;
    return format;
}

bool EventFormat::identify_ledger(const History& history) {
    if (document == ExportFormat::ndjson) return true;
    const std::optional<PastEvent> first = history.event(0);
    if (first) ledger = first->event.envelope.id;
    return first.has_value();
}

bool EventFormat::append(std::string& out, PastEvent past, const RowFilter& shows_row) const {
    EventBody& body = past.event.body;
    // Leases and the reports of edges only account for checks, and can be as frequent.
    const bool is_accounting = key_of_lease(body) || holds_alternative<UsageReported>(body);
    if (is_accounting && checks != ShownChecks::all) return false;
    // Hidden rows leave the event itself, so that no format can count them in its sums.
    if (auto* used = get_if<KeysUsed>(&body)) {
        if (checks == ShownChecks::none) return false;
        const auto hidden = std::erase_if(used->rows, [&](const UseRow& row) {
            return (checks == ShownChecks::denied && row.outcome == Outcome::valid) ||
                   !shows_row(row);
        });
        if (used->rows.empty() && (hidden > 0 || checks != ShownChecks::all)) return false;
    }
    if (personal == PersonalData::redacted) redact(past.event);
    append_exported(out, document, past.event, past.leaf, ledger, personal);
    return true;
}

}}  // namespace keyledger::http
