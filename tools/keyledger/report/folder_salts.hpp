#pragma once
// The salts in a folder's index.json, with which an export confirms the folder's personal values.
// docs/contributing/audit-records.md has their format.

#include "http/calls/api_calls.hpp"
#include "http/calls/progress_view.hpp"
#include "http/reports/report_kinds.hpp"
#include "http/reports/report_writer.hpp"
#include "ledger/rules/event.hpp"

#include <map>

namespace keyledger { inline namespace tools {

// Keeps only the salts of values that the reports show: a salt lets its holder guess the value.
class SaltCollector {
public:
    // Notes what the writer shows from now on. The collector outlives it.
    void watch(ReportWriter& writer, const ReportKind& kind);
    // At least one piece in base64.
    Called<std::vector<std::string>> fetch(ApiCalls& api, ProgressView& progress);

private:
    void keep_if_shown(const JsonValue& item);

    std::vector<KeyId> keys_;
    std::vector<std::uint64_t> events_;
    std::vector<std::size_t> shown_;  // hashes of the values with their places
    std::string piece_;
};

class FolderSalts {
public:
    // False if the piece is malformed.
    bool add(std::string_view base64);
    // After the last piece.
    void sort();

    // Whether the cell has the value of that commitment. Nothing if the folder has no salt for it.
    std::optional<bool> opens(std::uint64_t seq, std::string_view name, const Digest& commitment,
                              const std::string& cell) const;

private:
    std::vector<std::pair<std::uint64_t, Digest>> salts_;  // by place
    std::map<std::uint64_t, std::string> exact_values_;
};

}}  // namespace keyledger::tools
