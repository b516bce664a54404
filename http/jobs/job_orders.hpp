#pragma once
// Turns requests into jobs. Pure.

#include "http/jobs/job.hpp"
#include "http/json/field_fault.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/workspace.hpp"

namespace keyledger { inline namespace http {

struct ReportOrder {
    Job job;
    std::optional<std::string> workspace;
    std::string_view content_type;
    std::vector<FieldFault> faults;
};

ReportOrder read_report_order(const std::string& name, std::string_view parameters, Timestamp now);
Parsed<Job> parse_import_order(const std::string& workspace, std::string_view body, Timestamp now,
                               Locale locale);

}}  // namespace keyledger::http
