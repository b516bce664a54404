#pragma once
// A light edge's usage reports, as they are kept on its disk and sent. README.md has the format.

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
