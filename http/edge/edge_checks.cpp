#include "http/edge/edge_checks.hpp"

#include "http/json/json_document.hpp"
#include "ledger/base/log_value.hpp"

#include <spdlog/logger.h>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr Duration edge_check_patience = std::chrono::seconds(5);
// Leaves time for a repeat if a connection has died silently.
constexpr Duration first_attempt_deadline = std::chrono::seconds(2);

// A place in one of the edge's own rate windows, for a check that the leader is deciding.
struct ReservedPlace {
    std::size_t use = 0;  // its position in the batch
    RateCell* cell = nullptr;
    RateLimit limit{};
    std::uint32_t weight = 0;
};

// The edge never sees the event of a committed check, so it counts the check when it sends it.
std::vector<ReservedPlace> reserve_places(const Tables& tables, const CheckBatch& batch,
                                          Timestamp now) {
    std::vector<ReservedPlace> places;
    for (std::size_t i = 0; i < batch.uses.size(); ++i) {
        const auto& use = batch.uses[i];
        if (!use) continue;
        const KeyEntry* entry = tables.find_digest(use->digest);
        if (!entry) continue;
        const KeyState key = entry->state();
        const KeyTerms terms = terms_in(tables, *entry, key);
        terms.each_limit({use->cost, use->meters, use->is_further}, [&](const AppliedLimit& limit) {
            if (!limit.rate || limit.units == 0) return;
            RateCell& cell = tables.find_key(terms.holder(limit).id)->rate_cell(limit.counter());
            if (cell.take(*limit.rate, now, limit.weight()))
                places.push_back({i, &cell, *limit.rate, limit.weight()});
        });
    }
    return places;
}

// A proxy's 503 promises nothing, unlike a voter's.
bool says_nothing_was_done(const HttpAnswer& response) {
    if (response.status != 503) return false;
    const std::optional<JsonValue> problem = parse_answer(response.body);
    const JsonValue* const code = problem ? problem->find("code") : nullptr;
    return code && (code->text == "unavailable" || code->text == "stale");
}

}  // namespace

EdgeChecks::EdgeChecks(Upstream& upstream, const Tables& tables, EdgeLimits& limits,
                       const LeaseClient& lease, UsageReporter& reporter, const Clock& clock,
                       std::size_t checks_max, spdlog::logger& logger)
    : upstream_(upstream),
      tables_(tables),
      limits_(limits),
      lease_(lease),
      reporter_(reporter),
      clock_(clock),
      logger_(logger),
      check_budget_(checks_max),
      forwarder_(upstream.executor(), *this, edge_check_patience, logger) {}

asio::awaitable<void> EdgeChecks::stop() {
    co_await forwarder_.stop();
    co_await forwarder_.join();
}

std::size_t EdgeChecks::batches_wanted() const {
    constexpr std::size_t connections = 8;
    return connections;
}

void EdgeChecks::interrupt() {
    is_interrupted_ = true;
    for (UpstreamCancel& call : calls_) call.cancel();
}

asio::awaitable<Submitted> EdgeChecks::send(const CheckBatch& batch, bool& is_sent) {
    const Timestamp time = std::max(clock_.now(), tables_.ledger_time());
    const std::vector<ReservedPlace> places = reserve_places(tables_, batch, time);
    Asked answer = co_await ask_leader(batch, is_sent);
    for (const ReservedPlace& place : places) {
        if (!answer || !answer->limits.verdicts[place.use].is_charged())
            place.cell->give_back(place.limit, time, place.weight);
    }
    if (!answer) co_return answer.error();
    limits_.take_balances(answer->limits);
    Receipt receipt;
    receipt.seq = answer->limits.seq;
    receipt.checks = {answer->event, std::move(answer->limits.verdicts)};
    co_return receipt;
}

asio::awaitable<EdgeChecks::Asked> EdgeChecks::ask_leader(const CheckBatch& batch, bool& is_sent) {
    const Duration deadline = batch.is_repeat ? edge_check_patience : first_attempt_deadline;
    auto posting = post(encode_limits(batch), deadline, is_sent);
    const HttpAnswer response = co_await std::move(posting);
    auto answer = decode_limits<BatchAnswer>(response.body);
    if (response.status == 200 && answer && answer->limits.verdicts.size() == batch.uses.size())
        co_return std::move(*answer);
    co_return note_failure(response, is_sent);
}

// The call must not have `may_repeat`: the leader has to be told that a copy is a repeat.
asio::awaitable<HttpAnswer> EdgeChecks::post(std::string body, Duration deadline, bool& is_sent) {
    HttpCall call;
    call.method = "POST";
    call.target = "/v1/edge/check";
    call.headers.push_back({"Content-Type", "application/octet-stream"});
    call.body = std::move(body);
    const auto running = calls_.emplace(calls_.end());
    running->is_cancelled = is_interrupted_;
    running->on_send = [&is_sent] { is_sent = true; };
    auto calling = upstream_.call(std::move(call), deadline, &*running);
    HttpAnswer response = co_await std::move(calling);
    calls_.erase(running);
    if (response.status == 200) is_failing_ = false;
    co_return response;
}

Unavailable EdgeChecks::note_failure(const HttpAnswer& response, bool is_sent) {
    if (!std::exchange(is_failing_, true) && !is_interrupted_)
        logger_.warn("limits_unavailable problem={}", log_value(upstream_problem(response)));
    if (!is_sent || says_nothing_was_done(response)) return Unavailable::not_leading;
    return response.status / 100 == 4 ? Unavailable::queue_full : Unavailable::outcome_unknown;
}

}}  // namespace keyledger::http
