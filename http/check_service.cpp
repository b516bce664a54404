#include "http/check_service.hpp"

#include "http/verify_batch.hpp"

#include <exception>
#include <utility>

namespace keyledger { inline namespace http {

Service::Later CheckService::answer(const Request& request, Response& response) {
    OpenRequest open{route(request.method, request.path), exchange(request, response)};
    Later later;
    try {
        const bool is_batch =
            is_verify_batch(open.routed) && answer_verify_batch(*this, open.exchange, later);
        if (is_batch || answer_now(open)) {
            finish(open);
            return later;
        }
    } catch (const std::exception&) {
        append_common_headers(open.exchange);  // the 500 and its log line need the request ID
        throw;
    }
    return keep_until_answered(std::move(open));
}

boost::asio::awaitable<void> CheckService::keep_until_answered(OpenRequest open) {
    co_await answer_later(open);
}

}}  // namespace keyledger::http
