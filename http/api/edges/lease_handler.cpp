#include "http/api/edges/lease_handler.hpp"

#include "http/api/edges/edge_access.hpp"
#include "http/verify/receipt_keys.hpp"
#include "http/wire/leader_deadline.hpp"
#include "ledger/values/edge_version.hpp"
#include "replication/cluster/cluster.hpp"
#include "replication/edges/lease_messages.hpp"
#include "replication/edges/upstream_keys.hpp"
#include "replication/edges/usage_report.hpp"

#include <algorithm>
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

std::optional<Command> change_of_late_run(const Tables& tables, const EdgeCaller& caller,
                                          const LateRun& late, Timestamp now) {
    const EdgeRunId id{caller.edge, late.boot};
    if (late.last_report) {
        const EdgeRun* run = caller.edges->find_running(id);
        const bool is_complete = run && run->group == caller.group->id &&
                                 tables.edge_progress(id).last_report == *late.last_report;
        if (!is_complete) return std::nullopt;
        return StopEdge{id.edge, id.boot};
    }
    const EdgeRun* newest = caller.edges->newest_run(caller.edge);
    if (newest && newest->boot >= late.boot) return std::nullopt;
    // Nothing would tell which reports of such a run were counted.
    if (late.recorded_seq != 0 && caller.edges->may_have_dropped(late.recorded_seq))
        return std::nullopt;
    // The caller may have no lease yet, and so only its wall clock. A short delay is the network's.
    const Duration skew = now - late.sent;
    const bool is_off = late.boot == caller.boot && std::chrono::abs(skew) > leader_deadline;
    const Timestamp began = is_off ? late.began + skew : late.began;
    return StartEdge{.start = {.edge = id.edge,
                               .boot = id.boot,
                               .group = caller.group->id,
                               .public_key = caller.public_key,
                               .name = late.name,
                               .version = late.version + std::string(edge_since_mark) +
                                          std::to_string(began.time_since_epoch().count())}};
}

boost::asio::awaitable<void> record_late_run(AdminDoor& door, Exchange& exchange, EdgeCaller caller,
                                             const LateRun& late) {
    if (late.boot > caller.boot) co_return answer_problem(exchange, ApiError::invalid_request);
    // A new leader may not have applied the run's last report yet.
    bool is_current = true;
    if (exchange.cluster) is_current = co_await exchange.cluster->catch_up(std::chrono::seconds(2));
    if (!is_current) co_return answer_unavailable(exchange, ApiError::stale);
    const auto holds_group = std::exchange(caller.edges, door.tables().edges());
    if (auto command = change_of_late_run(door.tables(), caller, late, door.now())) {
        auto submitting =
            door.submit_for_stranger(exchange, std::move(*command), AdminDoor::Awaited::commit);
        const auto receipt = co_await std::move(submitting);
        if (!receipt) co_return answer_request_problem(exchange, receipt.error());
    }
    const auto edges = door.tables().edges();
    const EdgeRun* run = edges->find_run({caller.edge, late.boot});
    const bool is_known = run && run->group == caller.group->id;
    answer_json(exchange, 200, std::string(is_known ? reports_recorded : reports_abandoned));
}

boost::asio::awaitable<void> record_edge_settings(AdminDoor& door, Exchange& exchange,
                                                  const EdgeCaller& caller,
                                                  const std::vector<NodeSetting>& settings) {
    if (!caller.run) co_return answer_problem(exchange, Rejection{Refusal::edge_run_ended});
    auto submitting =
        door.sequencer().submit(settings_submission({caller.edge, caller.boot, settings}));
    const Submitted result = co_await std::move(submitting);
    if (const auto* why = std::get_if<Rejection>(&result)) co_return answer_problem(exchange, *why);
    if (const auto* why = std::get_if<Unavailable>(&result))
        co_return answer_unavailable(exchange, *why);
    exchange.response.status = 204;
}

void answer_with_lease(Exchange& exchange, const LeaseReply& reply, const HeldKeys& keys) {
    if (!keys.signing) return answer_unavailable(exchange, ApiError::unavailable);
    const SignedNote note = sign_for_edges(lease_reply_text(reply), *keys.signing, reply.sent);
    exchange.response.content_type = "text/plain; charset=utf-8";
    exchange.response.body = to_text(note);
    append_header(exchange.response.headers, receipt_key_header,
                  ReceiptKey::derived(keys.signing->current, reply.sent, reply.group).text());
}

}  // namespace

boost::asio::awaitable<void> LeaseHandler::lease(Exchange& exchange) {
    const Timestamp received = door_.now();
    const std::optional<EdgeCaller> caller = require_edge(door_.tables(), exchange, received);
    if (!caller) co_return;
    if (const std::optional<LateRun> late = decode_late_run(exchange.request.body)) {
        auto recording = record_late_run(door_, exchange, *caller, *late);
        co_await std::move(recording);
        co_return;
    }
    if (const auto settings = decode_edge_settings(exchange.request.body)) {
        auto recording = record_edge_settings(door_, exchange, *caller, *settings);
        co_await std::move(recording);
        co_return;
    }
    std::optional<LeaseRequest> request = decode_lease_request(exchange.request.body);
    if (!request) co_return answer_problem(exchange, ApiError::invalid_request);
    // Until its first lease, an edge goes by its wall clock, which may be far ahead.
    request->ask.recorded_until = std::min(request->ask.recorded_until, received);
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
    append_header(exchange.response.headers, settings_wanted_header, "1");
    append_header(exchange.response.headers, newest_token_header,
                  edge_token_fingerprint(caller->group->id, caller->group->token));
    answer_with_lease(exchange, reply, *keys_.load());
}

}}  // namespace keyledger::http
