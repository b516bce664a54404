#include "http/api/edges/lease_handler.hpp"

#include "http/api/edges/edge_access.hpp"
#include "replication/cluster/cluster.hpp"
#include "replication/edges/lease_messages.hpp"
#include "replication/edges/upstream_keys.hpp"

#include <utility>

namespace keyledger { inline namespace http {
namespace {

// The command that starts or ends the caller's run, if the request needs one.
std::optional<Command> change_of_run(const EdgeCaller& caller, const LeaseRequest& request) {
    const LeaseStep step = request.ask.step;
    if (caller.run && step == LeaseStep::stop) return StopEdge{caller.edge, caller.boot};
    if (caller.run && step == LeaseStep::abandon) return ForgetEdge{caller.edge, caller.boot};
    if (step != LeaseStep::start) return std::nullopt;
    const EdgeRun* newest = caller.edges->newest_run(caller.edge);
    if (newest && newest->boot >= caller.boot) return std::nullopt;
    return StartEdge{.start = {.edge = caller.edge,
                               .boot = caller.boot,
                               .group = caller.group->id,
                               .public_key = caller.public_key,
                               .name = request.name,
                               .version = request.version}};
}

void answer_with_lease(Exchange& exchange, const LeaseReply& reply, const HeldKeys& keys) {
    if (!keys.signing) return answer_unavailable(exchange, ApiError::unavailable);
    const SignedNote note = sign_for_edges(lease_reply_text(reply), *keys.signing, reply.sent);
    exchange.response.content_type = "text/plain; charset=utf-8";
    exchange.response.body = to_text(note);
}

}  // namespace

boost::asio::awaitable<void> LeaseHandler::lease(Exchange& exchange) {
    const Timestamp received = door_.now();
    const std::optional<EdgeCaller> caller = require_edge(door_.tables(), exchange, received);
    if (!caller) co_return;
    const std::optional<LeaseRequest> request = decode_lease_request(exchange.request.body);
    if (!request) co_return answer_problem(exchange, ApiError::invalid_request);
    if (!exchange.cluster) co_return answer_unavailable(exchange, ApiError::unavailable);
    const EdgeRunId run{caller->edge, caller->boot};
    const EdgeRun* known = caller->edges->find_run(run);
    if (known && known->group != caller->group->id)
        co_return answer_problem(exchange, Rejection{Refusal::edge_refused});

    if (std::optional<Command> command = change_of_run(*caller, *request)) {
        auto submitting =
            door_.submit_for_stranger(exchange, std::move(*command), AdminDoor::Awaited::commit);
        const auto receipt = co_await std::move(submitting);
        if (!receipt) co_return answer_request_problem(exchange, receipt.error());
    }
    const auto answer = co_await exchange.cluster->hear_edge(run, request->ask);
    if (!answer) co_return answer_unavailable(exchange, Unavailable::not_leading);
    if (!wants_answer(request->ask.step)) {
        exchange.response.status = 204;
        co_return;
    }
    const LeaseReply reply{.nonce = request->nonce,
                           .group = caller->group->id,
                           .run = run,
                           .answer = *answer,
                           .received = received,
                           .sent = door_.now()};
    answer_with_lease(exchange, reply, *keys_.load());
}

}}  // namespace keyledger::http
