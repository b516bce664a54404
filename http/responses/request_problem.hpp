#pragma once
// A handler returns the reason why it can't serve a request, and its route writes the response.

#include "http/responses/exchange.hpp"
#include "ledger/base/result.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace keyledger { inline namespace http {

// Adds Retry-After to an error. One with status 503 has that header anyway.
struct RetryLater {
    ApiError error;
    std::chrono::seconds after{1};
};

// If-Match rules out the change whatever the ledger holds, so submitting it again can't help.
struct ImpossibleMatch {};

using RequestProblem = std::variant<ApiError, RetryLater, Unavailable, Rejection, ImpossibleMatch,
                                    RemovedDetails, std::vector<FieldFault>>;
template <class T>
using OrProblem = Result<T, RequestProblem>;
using Handled = OrProblem<Responded>;

RequestProblem header_problem(std::string_view name, FieldProblem problem);
bool is_refusal(const RequestProblem& problem, Refusal refusal);

void answer_request_problem(Exchange& exchange, const RequestProblem& problem);

}}  // namespace keyledger::http
