#include "http/forward/follower_requests.hpp"

#include "http/server/http_task.hpp"
#include "replication/edges/allowance_messages.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include <exception>
#include <optional>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

void FollowerRequests::answer(std::string question, std::function<void(std::string)> answered) {
    if (const std::optional<Unavailable> why = take()) return answered(encode_answer(*why));
    asio::io_context& thread = server_.io_context(turn_++ % server_.thread_count());
    auto end = [this, answered = std::move(answered)](std::exception_ptr failure,
                                                      const PassedAnswer& answer) {
        // A service that throws leaves it open what it has done.
        LogFailure{log_}(failure);
        answered(encode_answer(failure ? PassedAnswer(Unavailable::outcome_unknown) : answer));
        one_is_answered();
    };
    asio::co_spawn(thread, answer_here(std::move(question)), std::move(end));
}

std::optional<Unavailable> FollowerRequests::take() {
    const std::scoped_lock lock(mutex_);
    if (stopping_) return Unavailable::not_leading;
    if (running_ == running_max) return Unavailable::queue_full;
    ++running_;
    return {};
}

void FollowerRequests::one_is_answered() {
    const std::scoped_lock lock(mutex_);
    if (--running_ == 0) all_answered_.notify_all();
}

void FollowerRequests::stop(std::chrono::milliseconds deadline) {
    std::unique_lock lock(mutex_);
    stopping_ = true;
    all_answered_.wait_for(lock, deadline, [this] { return running_ == 0; });
}

asio::awaitable<PassedAnswer> FollowerRequests::answer_here(std::string question) {
    if (!cluster_.leads()) co_return Unavailable::not_leading;
    std::optional<PassedQuestion> asked = decode_question(std::move(question));
    // What a newer program asks is not done here.
    if (!asked) co_return Unavailable::queue_full;
    if (auto* batch = std::get_if<PassedBatch>(&*asked)) co_return co_await answer_batch(*batch);
    if (std::holds_alternative<ReceiptKeyWanted>(*asked)) co_return answer_with_receipt_key();
    const auto& passed = std::get<std::unique_ptr<const PassedRequest>>(*asked);
    co_return co_await answer_request(*passed->request());
}

asio::awaitable<PassedAnswer> FollowerRequests::answer_request(const Request& request) {
    Response response;
    Service::Later later = service_.answer(request, response);
    if (later) co_await std::move(*later);
    // None of the routes that are passed on has one.
    if (response.stream) co_return Unavailable::queue_full;
    co_return response;
}

PassedAnswer FollowerRequests::answer_with_receipt_key() {
    Response response;
    response.status = 200;
    response.body = receipt_key_();
    return response;
}

asio::awaitable<PassedAnswer> FollowerRequests::answer_batch(const PassedBatch& passed) {
    const auto batch = decode_limits<CheckBatch>(passed.bytes);
    if (!batch) co_return Unavailable::queue_full;
    Submitted submitted = co_await sequencer_.submit_checks(*batch);
    if (const auto* why = std::get_if<Unavailable>(&submitted)) co_return *why;
    auto& receipt = std::get<Receipt>(submitted);
    BatchAnswer answer{.event = receipt.checks.event};
    answer.limits.seq = receipt.seq;
    answer.limits.verdicts = std::move(receipt.checks.verdicts);
    PassedBatch encoded{encode_limits(answer)};
    co_return encoded;
}

}}  // namespace keyledger::http
