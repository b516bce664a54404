#include "http/forward/member_route.hpp"

#include "http/forward/leader.hpp"
#include "http/forward/passed_request.hpp"
#include "replication/async/await_all.hpp"
#include "replication/edges/allowance_messages.hpp"

#include <algorithm>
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
    const auto now = std::chrono::steady_clock::now();
    // Single checks carry no meters, and every leader of that format knows batches.
    const bool may_be_older = sequencer_.ledger_format() < meters_format;
    if (!may_be_older || now >= older_until_ || cluster_.status().term != older_term_) {
        const PassedBatch asked{encode_limits(batch)};
        auto asking = cluster_.ask_leader_once(encode_question(asked), leader_deadline / 2);
        const Passed passed = co_await std::move(asking);
        if (const auto* why = std::get_if<Unavailable>(&passed)) co_return *why;
        const auto answer = decode_answer(std::get<std::string>(passed));
        if (!answer) co_return Unavailable::outcome_unknown;
        if (const auto* bytes = std::get_if<PassedBatch>(&*answer)) {
            auto decided = decode_limits<BatchAnswer>(bytes->bytes);
            if (!decided) co_return Unavailable::outcome_unknown;
            Receipt receipt;
            receipt.seq = decided->limits.seq;
            receipt.checks = {decided->event, std::move(decided->limits.verdicts)};
            co_return receipt;
        }
        const auto* why = std::get_if<Unavailable>(&*answer);
        if (!why) co_return Unavailable::outcome_unknown;
        if (*why == Unavailable::stopping) co_return Unavailable::not_leading;
        // This is also what an older version says to a question that it doesn't know.
        if (*why != Unavailable::queue_full || !may_be_older) co_return *why;
        older_term_ = cluster_.status().term;
        older_until_ = now + leader_deadline;
    }
    if (!may_go_unnumbered(batch)) co_return Unavailable::queue_full;
    co_return co_await ask_older_leader(batch);
}

asio::awaitable<Submitted> MemberRoute::ask_older_leader(const CheckBatch& batch) {
    std::vector<asio::awaitable<Submitted>> asked;
    for (const auto& use : batch.uses)
        if (use) asked.push_back(submit_use(sequencer_, &cluster_, *use));
    auto asking = await_all(std::move(asked));
    const std::vector<Submitted> results = co_await std::move(asking);
    Receipt all;
    auto next = results.begin();
    for (const auto& use : batch.uses)
        all.checks.verdicts.push_back(use ? verdict_on_use(*next++) : EdgeVerdict{});
    for (const Submitted& result : results) {
        if (const auto* receipt = std::get_if<Receipt>(&result))
            all.seq = std::max(all.seq, receipt->seq);
        else
            older_until_ = {};  // the leader may only have been short of room
    }
    co_return all;
}

}}  // namespace keyledger::http
