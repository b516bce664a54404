#pragma once
// A light edge's threads and listeners, and the succession of its runs.

#include "http/edge_application.hpp"
#include "http/front_door.hpp"
#include "http/server/server.hpp"
#include "ledger/base/result.hpp"
#include "tools/keyledger/settings/settings.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <boost/asio/io_context.hpp>

#include <chrono>
#include <memory>
#include <thread>

namespace keyledger { inline namespace tools {

// Lives on the main thread. When a run can't go on, the next one loads its keys beside it and then
// takes over the listeners, so that workspaces with `onStale: serve` are answered meanwhile.
class RunningEdge {
public:
    RunningEdge(const Settings& settings, EdgeSettings edge, spdlog::logger& logger);
    // Stops answering, sends the last report, and returns the lease.
    ~RunningEdge();
    RunningEdge(const RunningEdge&) = delete;
    RunningEdge& operator=(const RunningEdge&) = delete;

    Result<void, Failure> begin();
    // Acts on what the runs have reported. It fails only before the edge was ready once.
    Result<void, Failure> keep_up();
    // Makes /readyz say 503. Returns whether the edge has ever been ready.
    bool announce_end();

    // Reads the token and all certificates again. Returns the problem, if any.
    std::string reload_files();
    std::vector<CertificateInUse> certificates() const { return server_->certificates(); }

private:
    struct Run;
    struct UpstreamContext : boost::asio::io_context {
        using execution_context::shutdown;
        using io_context::io_context;
    };

    Result<void, std::string> read_credentials();
    Result<void, Failure> load_next_run();
    void switch_runs();
    void retire(std::unique_ptr<Run>& run);
    Result<void, Failure> judge_refusals(Run& run);
    std::string metrics(const LightEdge& edge) const;

    const Settings& settings_;
    spdlog::logger& logger_;
    UpstreamContext context_{1};
    EdgeProcess process_;
    BodyMemory bodies_;
    FrontDoor door_;
    std::unique_ptr<Run> serving_, loading_;
    std::unique_ptr<Server> server_;
    std::thread upstream_thread_;
    std::vector<std::uint16_t> ports_;
    std::chrono::steady_clock::time_point next_load_{};
    bool was_ready_ = false;
};

}}  // namespace keyledger::tools
