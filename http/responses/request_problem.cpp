#include "http/responses/request_problem.hpp"

namespace keyledger { inline namespace http {
namespace {

struct RequestProblemWriter {
    Exchange& exchange;

    void operator()(ApiError error) const {
        if (status_of(error) == 503) return answer_unavailable(exchange, error);
        answer_problem(exchange, error);
    }
    void operator()(RetryLater retry) const {
        answer_problem(exchange, retry.error);
        append_header(exchange.response.headers, "Retry-After",
                      std::to_string(retry.after.count()));
    }
    void operator()(Unavailable why) const { answer_unavailable(exchange, why); }
    void operator()(ImpossibleMatch) const {
        answer_problem(exchange, Rejection{Refusal::stale_revision});
    }
    void operator()(const auto& problem) const { answer_problem(exchange, problem); }
};

}  // namespace

RequestProblem header_problem(std::string_view name, FieldProblem problem) {
    return std::vector{FieldFault{std::string(name), problem, {}, FaultPlace::header}};
}

bool is_refusal(const RequestProblem& problem, Refusal refusal) {
    const auto* rejection = std::get_if<Rejection>(&problem);
    return rejection && rejection->refusal == refusal;
}

void answer_request_problem(Exchange& exchange, const RequestProblem& problem) {
    std::visit(RequestProblemWriter{exchange}, problem);
}

}}  // namespace keyledger::http
