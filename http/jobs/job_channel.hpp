#pragma once
// Passes requests, answers and output between a job's thread and the HTTP thread of its caller.

#include "http/jobs/job.hpp"
#include "replication/async/reply.hpp"

#include <condition_variable>
#include <cstddef>
#include <mutex>
#include <utility>

namespace keyledger { inline namespace http {

inline constexpr std::size_t job_piece_bytes = std::size_t{64} * 1024;

class JobChannel final : public JobLink {
public:
    HttpAnswer ask(const HttpCall& call) override;
    bool write(std::string_view bytes) override;
    const std::atomic<bool>& is_abandoned() const override { return is_abandoned_; }
    void finish(JobEnd end);

    // The rest is for the HTTP thread, and never waits for the job.
    struct News {
        std::optional<HttpCall> call{};
        std::string output{};
        std::optional<JobEnd> end{};
    };
    News take_news();
    void signal_news(Reply<> waiter);
    void reply(HttpAnswer answer);
    void abandon();

private:
    void wake_if_news();

    std::atomic<bool> is_abandoned_ = false;
    std::mutex mutex_;  // guards what follows
    std::condition_variable changed_;
    std::optional<Reply<>> waiter_;
    News news_;
    std::optional<HttpAnswer> answer_;
};

}}  // namespace keyledger::http
