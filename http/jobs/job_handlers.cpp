#include "http/jobs/job_handlers.hpp"

#include "http/door/private_query.hpp"
#include "http/jobs/job_orders.hpp"
#include "http/jobs/job_stream.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/thread_pace.hpp"

#include <chrono>
#include <exception>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Callers that are bound to a workspace can't take the last places.
constexpr std::size_t jobs_max = 6, jobs_max_if_bound = 4;

void answer_failed_job(Exchange& exchange, const JobEnd& end) {
    ApiError error = ApiError::internal;
    for (const ApiError known : {ApiError::invalid_request, ApiError::unauthenticated,
                                 ApiError::forbidden, ApiError::not_found, ApiError::conflict,
                                 ApiError::too_many_requests, ApiError::unavailable}) {
        if (status_of(known) == end.status) error = known;
    }
    answer_problem(exchange, ExplainedError{error, end.cause});
    std::string& headers = exchange.response.headers;
    if (end.status == 403) append_challenge(headers, "keyledger", "insufficient_scope");
    if (end.status == 429 || end.status == 503) append_header(headers, "Retry-After", "1");
}

}  // namespace

void JobHandlers::stop() {
    const std::lock_guard lock(mutex_);
    for (const Running& job : running_) job.channel->abandon();
    running_.clear();
}

bool JobHandlers::start(JobOrder order, const std::shared_ptr<JobChannel>& channel) {
    const std::lock_guard lock(mutex_);
    std::erase_if(running_, [](const Running& job) {
        return job.thread.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    if (running_.size() >= (order.bound_workspace ? jobs_max_if_bound : jobs_max)) return false;
    auto work = [runner = runner_, channel, given = std::move(order)]() mutable {
        begin_thread("job", Pace::patient);
        // The future keeps this function, but must not keep an uploaded file.
        const JobOrder own = std::move(given);
        try {
            channel->finish(runner(own, *channel));
        } catch (const std::exception& failure) {
            channel->finish({500, failure.what()});
        }
    };
    running_.push_back({channel, std::async(std::launch::async, std::move(work))});
    return true;
}

asio::awaitable<void> JobHandlers::run(Exchange& exchange, const Caller& caller, JobOrder& order,
                                       std::string_view content_type) {
    if (!runner_) co_return answer_problem(exchange, ApiError::not_found);
    order.caller = to_text(caller.authority.signed_in.value_or(caller.authority.key));
    order.bound_workspace = caller.authority.bound_workspace;
    if (const auto host = header(exchange.request, "Host"); host && is_utf8(*host))
        order.server = *host;
    order.newest = door_.tables().applied();
    order.now = door_.now();
    const auto job = std::make_shared<JobStream>(*service_, exchange.request,
                                                 content_type.ends_with("json") ? "\n" : "");
    if (!start(std::move(order), job->channel())) {
        answer_failed_job(exchange, {429, "This node is busy with other reports or imports."});
        co_return;
    }
    co_await job->begin();
    exchange.seq = door_.tables().applied();
    if (job->end() && job->is_cut()) co_return answer_failed_job(exchange, *job->end());
    exchange.response.content_type = content_type;
    append_header(exchange.response.headers, "Cache-Control", "no-store");
    if (job->end()) {
        exchange.response.body = job->take_output();
    } else {
        exchange.response.stream = job;
    }
}

asio::awaitable<void> JobHandlers::report(Exchange& exchange, const Caller& caller) {
    ReportOrder asked =
        read_report_order(exchange.captures.front(), query_of_url_or_header(exchange), door_.now());
    if (!asked.faults.empty()) co_return answer_problem(exchange, asked.faults);
    // Reports of events would be empty for a misspelled workspace, and look complete.
    if (const auto& slug = asked.workspace;
        slug && (is_bound_elsewhere(caller, *slug) || !door_.workspace_now(*slug)))
        co_return answer_unknown_workspace(exchange, *slug);
    co_await run(exchange, caller, asked.order, asked.content_type);
}

asio::awaitable<void> JobHandlers::import_table(Exchange& exchange, const Caller& caller) {
    std::optional<Parsed<JobOrder>> order;
    const auto parse = [&] {
        order.emplace(
            parse_import_order(exchange.captures.front(), exchange.request.body, door_.now()));
    };
    co_await door_.work_on_body(exchange, parse);
    if (answer_faults(exchange, *order)) co_return;
    co_await run(exchange, caller, **order, json_content_type);
}

}}  // namespace keyledger::http
