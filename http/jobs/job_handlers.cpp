#include "http/jobs/job_handlers.hpp"

#include "http/door/private_query.hpp"
#include "http/import/import_translation.hpp"
#include "http/jobs/job_orders.hpp"
#include "http/jobs/job_stream.hpp"
#include "http/reports/report_options.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/thread_pace.hpp"

#include <chrono>
#include <exception>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// Callers that are bound to a workspace can't take the last places.
constexpr std::size_t jobs_max = 6, jobs_max_if_bound = 4;

ApiError error_of_job(const CallFailure& failure) {
    for (const ApiError passed_on : {ApiError::invalid_request, ApiError::unauthenticated,
                                     ApiError::too_many_requests, ApiError::internal}) {
        if (status_of(passed_on) == failure.status) return passed_on;
    }
    switch (failure.kind) {
        case FailureKind::usage:
            return ApiError::invalid_request;
        case FailureKind::not_authorised:
            return ApiError::forbidden;
        case FailureKind::not_found:
            return ApiError::not_found;
        case FailureKind::conflict:
            return ApiError::conflict;
        case FailureKind::unavailable:
            return ApiError::unavailable;
        case FailureKind::error:
        case FailureKind::integrity:
            break;
    }
    return ApiError::internal;
}

void answer_failed_job(Exchange& exchange, ApiError error, std::string_view cause) {
    answer_problem(exchange, ExplainedError{error, cause});
    std::string& headers = exchange.response.headers;
    if (error == ApiError::forbidden) append_challenge(headers, "keyledger", "insufficient_scope");
    if (error == ApiError::too_many_requests || error == ApiError::unavailable)
        append_header(headers, "Retry-After", "1");
}

}  // namespace

void JobHandlers::stop() {
    const std::lock_guard lock(mutex_);
    for (const Running& job : running_) job.channel->abandon();
    running_.clear();
}

bool JobHandlers::start(Job job, ReportCaller caller, const std::shared_ptr<JobChannel>& channel) {
    const std::lock_guard lock(mutex_);
    std::erase_if(running_, [](const Running& other) {
        return other.thread.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    if (running_.size() >= (caller.bound_workspace ? jobs_max_if_bound : jobs_max)) return false;
    auto work = [channel, given = std::move(job), asker = std::move(caller)]() mutable {
        begin_thread("job", Pace::patient);
        // The future keeps this function, but must not keep an uploaded file.
        const Job own = std::exchange(given, nullptr);
        try {
            channel->finish(own(asker, *channel));
        } catch (const std::exception& failure) {
            channel->finish(call_failure(failure.what()));
        }
    };
    running_.push_back({channel, std::async(std::launch::async, std::move(work))});
    return true;
}

asio::awaitable<void> JobHandlers::run(Exchange& exchange, const Caller& caller, Job& work,
                                       std::string_view content_type) {
    ReportCaller asker;
    asker.id = to_text(caller.authority.signed_in.value_or(caller.authority.key));
    asker.bound_workspace = caller.authority.bound_workspace;
    if (const auto host = header(exchange.request, "Host"); host && is_utf8(*host))
        asker.server = *host;
    asker.newest = door_.tables().applied();
    asker.now = door_.now();
    asker.is_now_exact = true;
    const auto job = std::make_shared<JobStream>(service_, exchange.request,
                                                 content_type.ends_with("json") ? "\n" : "");
    if (!start(std::move(work), std::move(asker), job->channel())) {
        answer_failed_job(exchange, ApiError::too_many_requests,
                          import_message_in(exchange.locale(),
                                            "This node is busy with other reports or imports."));
        co_return;
    }
    co_await job->begin();
    exchange.seq = door_.tables().applied();
    if (job->end() && job->is_cut()) {
        const CallFailure failure = job->end()->error();
        answer_failed_job(exchange, error_of_job(failure), failure_text(failure));
        co_return;
    }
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
        co_return answer_problem(exchange, no_such_workspace(*slug));
    co_await run(exchange, caller, asked.job, asked.content_type);
}

asio::awaitable<void> JobHandlers::import_table(Exchange& exchange, const Caller& caller) {
    std::optional<Parsed<Job>> order;
    const auto parse = [&] {
        order.emplace(parse_import_order(exchange.captures.front(), exchange.request.body,
                                         door_.now(), exchange.locale()));
    };
    co_await door_.work_on_body(exchange, parse);
    if (!*order) co_return answer_problem(exchange, order->faults());
    co_await run(exchange, caller, **order, json_content_type);
}

}}  // namespace keyledger::http
