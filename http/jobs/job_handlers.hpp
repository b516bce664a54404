#pragma once
// The routes that run a job, and the threads of those jobs.

#include "http/door/admin_door.hpp"
#include "http/jobs/job.hpp"
#include "http/server/service.hpp"

#include <future>
#include <memory>
#include <mutex>
#include <vector>

namespace keyledger { inline namespace http {

class JobChannel;

// One instance serves all HTTP threads.
class JobHandlers {
public:
    // `service` answers the requests of jobs.
    JobHandlers(AdminDoor& door, Service& service) : door_(door), service_(service) {}
    ~JobHandlers() { stop(); }
    JobHandlers(const JobHandlers&) = delete;
    JobHandlers& operator=(const JobHandlers&) = delete;

    // Call it after the HTTP threads have ended, and before the server is destroyed.
    void stop();

    // GET /v1/reports/{report}
    boost::asio::awaitable<void> report(Exchange& exchange, const Caller& caller);
    // POST /v1/workspaces/{workspace}/keys:import-table
    boost::asio::awaitable<void> import_table(Exchange& exchange, const Caller& caller);

private:
    struct Running {
        std::shared_ptr<JobChannel> channel;
        std::future<void> thread;
    };
    bool start(Job job, ReportCaller caller, const std::shared_ptr<JobChannel>& channel);
    boost::asio::awaitable<void> run(Exchange& exchange, const Caller& caller, Job& work,
                                     std::string_view content_type);

    AdminDoor& door_;
    Service& service_;
    std::mutex mutex_;  // guards running_
    std::vector<Running> running_;
};

}}  // namespace keyledger::http
