#pragma once
// The report of a signed access review, in the format of docs/contributing/audit-records.md. All
// its values are derived from its receipts, so a verifier derives them again and compares.

#include "http/text/json_build.hpp"
#include "ledger/proof/signed_note.hpp"

#include <span>
#include <string>
#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

struct ReviewReport {
    JsonValue head;
    std::vector<JsonValue> items;
};

// Verifies the receipts, which are in the server's order. A text says what is wrong.
std::variant<ReviewReport, std::string> make_review_report(const std::string& checkpoint,
                                                           std::vector<JsonValue> receipts,
                                                           std::span<const VerifierKey> keys);

// Whether the first JSON document of a file is that of a report.
bool begins_report(std::string_view document);

// `documents` are the JSON objects of a saved report: one for JSON, and each line for NDJSON.
std::variant<ReviewReport, std::string> verify_review_report(std::vector<JsonValue> documents,
                                                             std::span<const VerifierKey> keys);

// An item's `effective` for tables and CSV.
std::string effective_cell(const JsonValue& item);

}}  // namespace keyledger::http
