#include "http/forward/member_route.hpp"

#include "http/forward/passed_request.hpp"
#include "http/wire/leader_deadline.hpp"
#include "replication/edges/allowance_messages.hpp"

#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

// The sequencer commits one batch at a time, so a second would only split the next commit.
std::size_t MemberRoute::batches_wanted() const {
    constexpr std::size_t across_network = 16;
    return cluster_.leads() ? 1 : across_network;
}

asio::awaitable<Submitted> MemberRoute::send(const CheckBatch& batch, bool& is_sent) {
    is_sent = true;
    return cluster_.leads() ? sequencer_.submit_checks(batch, Sequencer::Sender::self)
                            : ask_leader(batch);
}

asio::awaitable<Submitted> MemberRoute::ask_leader(const CheckBatch& batch) {
    const PassedBatch asked{encode_limits(batch)};
    auto asking = cluster_.ask_leader_once(encode_question(asked), leader_deadline / 2);
    const Passed passed = co_await std::move(asking);
    if (const auto* why = std::get_if<Unavailable>(&passed)) co_return *why;
    const auto answer = decode_answer(std::get<std::string>(passed));
    if (!answer) co_return Unavailable::outcome_unknown;
    if (const auto* why = std::get_if<Unavailable>(&*answer))
        co_return *why == Unavailable::stopping ? Unavailable::not_leading : *why;
    const auto* bytes = std::get_if<PassedBatch>(&*answer);
    auto decided = bytes ? decode_limits<BatchAnswer>(bytes->bytes) : std::nullopt;
    if (!decided) co_return Unavailable::outcome_unknown;
    Receipt receipt;
    receipt.seq = decided->limits.seq;
    receipt.checks = {decided->event, std::move(decided->limits.verdicts)};
    co_return receipt;
}

}}  // namespace keyledger::http
