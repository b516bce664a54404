#pragma once
// Answers the API's reads from an export, with the server's own handlers and without a socket.

#include "http/calls/api_calls.hpp"
#include "http/reports/report_options.hpp"
#include "ledger/log/export_log.hpp"
#include "projections/history/history.hpp"
#include "projections/tables/tables.hpp"
#include "tools/keyledger/offline/verified_export.hpp"

#include <memory>

namespace keyledger { inline namespace tools {

// Which state of the ledger to serve. The export was verified to extend both checkpoints.
struct ExportView {
    std::string end;         // the checkpoint at which the replay stops
    std::string checkpoint;  // the answer to GET /checkpoint; not newer than `end`
    std::vector<VerifierKey> keys;
    bool proves_keys = false;  // takes another pass over the events
    Timestamp now{};           // unless the last event is later
    ExportLog::Disclosed disclosed{};
    // Answer as the server did, without the details that retention had removed by `end`.
    bool hides_removed_details = false;
};

class ExportApi final : public ApiCalls {
public:
    ExportApi();
    ~ExportApi() override;
    ExportApi(const ExportApi&) = delete;
    ExportApi& operator=(const ExportApi&) = delete;

    // Must succeed before anything else is called.
    Result<void, Failure> replay(const VerifiedExport& from, ExportView view);

    const Tables& tables() const;
    const History& history() const;
    // Reports depend on this, so their folder's index records it. Empty if nothing is lacking.
    std::string lacking_details() const;
    // Who asks: at first, an auditor who may read everything.
    ReportCaller& caller() { return caller_; }

    void pause(std::chrono::milliseconds) override {}
    void interrupt() override {}
    void warn(const std::string& warning) const override;

private:
    struct Ledger;
    struct Node;

    HttpAnswer send(const HttpCall& call) override;

    std::unique_ptr<Ledger> ledger_;
    std::unique_ptr<Node> node_;
    std::string checkpoint_;
    ReportCaller caller_;
};

}}  // namespace keyledger::tools
