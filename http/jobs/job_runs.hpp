#pragma once
// What a job's thread does: runs a report or an import, and writes the response's body.

#include "http/import/import_options.hpp"
#include "http/jobs/job.hpp"
#include "http/reports/report_options.hpp"
#include "http/reports/report_writer.hpp"

namespace keyledger { inline namespace http {

struct TableUpload {
    std::optional<std::string> file{};  // nothing if it wasn't Base64
    ImportOptions options{};
    // These become options when the job runs.
    std::optional<std::string> hash{}, encoding{};
    std::vector<MappedColumn> mapped{};
    std::vector<std::string> ignored{};
};

Job report_job(ReportOptions options, ReportForm form);
Job import_job(TableUpload upload);

}}  // namespace keyledger::http
