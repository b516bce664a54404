#pragma once
// A light edge's usage reports, as they are kept on its disk and sent.
// docs/contributing/edge-protocol.md has the format.

#include "ledger/base/random.hpp"
#include "ledger/proof/signed_note.hpp"
#include "ledger/rules/event.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace replication {

// One request stays below the 1 MiB that proxies commonly allow.
inline constexpr std::size_t usage_request_bytes_max = 1'000'000, usage_request_reports_max = 64;

// The leader's answers. With the second, it says that it will never count a report of that run.
inline constexpr std::string_view reports_recorded = R"({"result":"recorded"})";
inline constexpr std::string_view reports_abandoned = R"({"result":"unknown_run"})";
// The answer to each piece but the last.
inline constexpr std::string_view report_piece_kept = R"({"result":"kept"})";

// A part of a body that a proxy refuses as too large. A signed report can't be made smaller
// instead: the ledger may have counted it already.
struct ReportPiece {
    std::uint64_t offset = 0, total = 0;
    std::string_view bytes{};
};
inline constexpr std::size_t report_piece_header_max = 16;
std::string encode_report_piece(ReportPiece piece);
std::optional<ReportPiece> decode_report_piece(std::string_view body);

// The views point into the bytes that take_report() got.
struct PackedReport {
    ReportHeader header{};
    std::string_view rows{};
    std::string_view bytes{};  // the whole report

    // Whether the rows are those that the header names.
    bool has_its_rows() const;
};

// Encodes one interval's rows as one report, or as several if they are many. `header` gives the
// run, the period and the first number, and is left with the next free number.
std::string encode_reports(std::span<const UseRow> rows, ReportHeader& header, const SignerKey& key,
                           Random& salts);

// Takes a report off the front. It checks neither the rows nor the signature.
std::optional<PackedReport> take_report(std::string_view& from);

// Returns nothing if the rows are malformed, or larger than encode_reports() makes them.
std::optional<std::vector<UseRow>> unpack_rows(const PackedReport& report);

}}  // namespace keyledger::replication
