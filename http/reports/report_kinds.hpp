#pragma once
// The reports that there are (`keyledger audit report`): what each is called, and its columns.

#include "http/text/json_view.hpp"

#include <cstdint>
#include <span>
#include <string_view>

namespace keyledger { inline namespace http {

enum class Report : std::uint8_t {
    inventory,
    dormant,
    over_age,
    no_expiry,
    over_lifetime,
    privileged,
    revocations,
    access_log,
    integrity,
    key_history,
    review,
    access,
    requests,
    statements,
    unknown,
};

struct ReportKind {
    Report report;
    std::string_view name;  // on the command line, and of its file
    std::string_view title;
    std::span<const Column> columns;  // of tables and CSV; JSON has all that is known
    // What its argument names, if it takes one.
    std::string_view subject{};
    bool is_in_all = subject.empty();
};

// For the head of index.json.
inline constexpr ReportKind folder_index{Report::inventory, "index", "Files in this directory", {}};

std::span<const ReportKind> report_kinds();
// Null if there is no report of that name.
const ReportKind* find_report(std::string_view name);

}}  // namespace keyledger::http
