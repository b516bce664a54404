#pragma once
// The HTTP thread's side of a job: answers its requests, and passes its output on.

#include "http/jobs/job_channel.hpp"
#include "http/server/service.hpp"
#include "http/wire/body_stream.hpp"

#include <memory>

namespace keyledger { inline namespace http {

// Destroying it abandons the job.
class JobStream final : public BodyStream {
public:
    // `filler` is sent while there is no output, to detect a disconnected client.
    JobStream(Service& service, const Request& request, std::string_view filler);
    ~JobStream() override { channel_->abandon(); }
    JobStream(const JobStream&) = delete;
    JobStream& operator=(const JobStream&) = delete;

    const std::shared_ptr<JobChannel>& channel() const { return channel_; }
    // Serves the job until it has ended, or its output is too long or too slow to hold back.
    boost::asio::awaitable<void> begin();
    const std::optional<JobEnd>& end() const { return end_; }
    std::string take_output() { return std::exchange(output_, {}); }

    boost::asio::awaitable<std::string> next() override;
    bool is_cut() const override { return !end_ || end_->has_error(); }

private:
    boost::asio::awaitable<void> serve_for_a_while();
    boost::asio::awaitable<void> answer(HttpCall& call);

    Service& service_;
    Peer peer_;
    std::vector<HttpHeader> headers_;  // of the caller
    std::string_view filler_;
    std::shared_ptr<JobChannel> channel_ = std::make_shared<JobChannel>();
    std::string output_;
    std::optional<JobEnd> end_;
};

}}  // namespace keyledger::http
