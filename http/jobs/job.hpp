#pragma once
// A job is a report or an import that the server runs for a caller. It has no authority of its own:
// each of its requests goes through the routes, with the caller's credential and address.

#include "http/calls/call_failure.hpp"
#include "http/client/http_call.hpp"

#include <atomic>
#include <functional>
#include <string_view>

namespace keyledger { inline namespace http {

struct ReportCaller;

// The job's side of its connection to the server. One thread may ask while another writes.
class JobLink {
public:
    JobLink() = default;
    JobLink(const JobLink&) = delete;
    JobLink& operator=(const JobLink&) = delete;
    virtual ~JobLink() = default;
    virtual HttpAnswer ask(const HttpCall& call) = 0;
    // Appends to the response, and waits for a slow reader. False if the job is abandoned.
    virtual bool write(std::string_view bytes) = 0;
    virtual const std::atomic<bool>& is_abandoned() const = 0;
};

using JobEnd = Called<>;
using Job = std::function<JobEnd(const ReportCaller&, JobLink&)>;

}}  // namespace keyledger::http
