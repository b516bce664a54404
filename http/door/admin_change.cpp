#include "http/door/admin_change.hpp"

#include "http/requests/if_match.hpp"

#include <chrono>

namespace keyledger { inline namespace http {

namespace {

constexpr std::chrono::seconds merging_max{5};

void answer_request_problem(Exchange& exchange, const RequestProblem& problem) {
    const auto* error = std::get_if<ApiError>(&problem);
    if (error && status_of(*error) == 503) return answer_unavailable(exchange, *error);
    std::visit([&](const auto& one) { answer_problem(exchange, one); }, problem);
}

}  // namespace

bool is_conditional(const Request& request, std::optional<std::uint64_t> revision_in_body) {
    return revision_in_body || header(request, "If-Match").value_or("*") != "*";
}

std::optional<std::uint64_t> required_revision(const Request& request, const AdminChange& change) {
    if (change.revision || !change.current_revision) return change.revision;
    const std::optional<IfMatch> condition = parse_if_match(request);
    if (!condition || condition->any || !condition->allows(*change.current_revision)) return {};
    return change.current_revision;
}

boost::asio::awaitable<void> submit_change(AdminDoor& door, Exchange& exchange,
                                           const Caller& caller,
                                           std::function<ChangeOrProblem()> handler) {
    const auto merged_until = std::chrono::steady_clock::now() + merging_max;
    for (;;) {
        ChangeOrProblem change = handler();
        if (!change) co_return answer_request_problem(exchange, change.error());
        if (change->prepare) co_await change->prepare();
        const auto revision = required_revision(exchange.request, *change);
        auto submitting = door.try_submit(exchange, caller, std::move(change->command),
                                          std::move(change->remarks), revision);
        const auto outcome = co_await std::move(submitting);
        if (const auto* receipt = std::get_if<Receipt>(&outcome)) {
            if (change->answer.later)
                co_await change->answer.later(*receipt);
            else if (change->answer.now)
                change->answer.now(*receipt);
            else
                exchange.response.status = 204;
        }
        const auto* rejection = std::get_if<Rejection>(&outcome);
        if (!rejection) co_return;
        if (rejection->refusal == Refusal::stale_revision && change->if_stale != IfStale::refuse) {
            if (std::chrono::steady_clock::now() < merged_until) continue;
            if (change->if_stale == IfStale::merge_again)
                co_return answer_unavailable(exchange, ApiError::unavailable);
        }
        co_return answer_problem(exchange, *rejection);
    }
}

}}  // namespace keyledger::http
