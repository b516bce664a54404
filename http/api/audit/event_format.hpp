#pragma once
// How a list of events is written: the parameters `format`, `checks` and `personal`.

#include "http/door/admin_door.hpp"
#include "projections/export/event_json.hpp"
#include "projections/export/exported_event.hpp"

#include <cstdint>
#include <string>

namespace keyledger { inline namespace http {

enum class ShownChecks : std::uint8_t { all, denied, none };

struct EventFormat {
    ExportFormat document = ExportFormat::ndjson;
    ShownChecks checks = ShownChecks::all;
    PersonalData personal = PersonalData::shown;
    Uuid ledger{};

    // Sets `ledger` if the documents need it. Returns false if the log can't be read.
    bool identify_ledger(const History& history);

    // Appends one document, or returns false if nothing of the event is left to show.
    bool append(std::string& out, PastEvent past, const RowFilter& shows_row) const;
};

// Notes any faults in the query.
EventFormat read_event_format(QueryReader& query);

}}  // namespace keyledger::http
