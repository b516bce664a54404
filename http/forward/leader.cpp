#include "http/forward/leader.hpp"

#include "http/forward/passed_request.hpp"
#include "replication/async/ledger_coroutines.hpp"
#include "replication/cluster/cluster.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <charconv>
#include <chrono>
#include <cstdint>
#include <utility>
#include <variant>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;
using std::chrono::steady_clock;

// For the cluster to notice that the node which it takes for the leader is none.
constexpr Duration pause{20};

constexpr std::string_view seq_line = "X-Ledger-Seq: ";

// Whether a question may be asked again where nobody knows what became of it.
enum class Repeat : std::uint8_t { never, safely };

// A node that was asked and leads no more has done nothing: the next one is asked, in what is left
// of the time. So it is where the first may have done it, if the next one can tell.
asio::awaitable<PassedAnswer> ask(Cluster& cluster, std::string question, Duration deadline,
                                  Repeat repeat) {
    const auto end = steady_clock::now() + deadline;
    asio::steady_timer timer(co_await asio::this_coro::executor);
    bool may_be_done = false;
    for (Duration left = deadline;;) {
        std::string sent = question;
        const Passed passed = co_await cluster.ask_leader(std::move(sent), left);
        std::optional<PassedAnswer> answer = Unavailable::outcome_unknown;
        if (const auto* why = std::get_if<Unavailable>(&passed))
            answer = *why;
        else
            answer = decode_answer(std::get<std::string>(passed));
        if (!answer) co_return Unavailable::outcome_unknown;
        const auto* why = std::get_if<Unavailable>(&*answer);
        if (!why) co_return std::move(*answer);
        may_be_done = may_be_done || *why == Unavailable::outcome_unknown;
        left = std::chrono::floor<Duration>(end - steady_clock::now()) - pause;
        const bool was_asked = std::holds_alternative<std::string>(passed);
        const bool again =
            may_be_done ? repeat == Repeat::safely : was_asked && *why == Unavailable::not_leading;
        // Where this node leads by now, it goes on by itself.
        if (cluster.leads() && again) co_return Unavailable::not_leading;
        if (!again || left <= Duration::zero())
            co_return may_be_done ? Unavailable::outcome_unknown : *why;
        timer.expires_after(pause);
        co_await timer.async_wait(as_tuple);
    }
}

// Among the headers of an answer, where it always stands.
std::uint64_t seq_in(std::string_view headers) {
    const std::size_t line = headers.find(seq_line);
    if (line == headers.npos) return 0;
    const std::string_view digits = headers.substr(line + seq_line.size());
    std::uint64_t seq = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), seq);
    return seq;
}

}  // namespace

asio::awaitable<std::optional<Unavailable>> answer_by_leader(Exchange& exchange,
                                                             Duration deadline) {
    const ClusterStatus status = exchange.cluster->status();
    if (!status.is_member) co_return Unavailable::not_leading;
    const auto self = static_cast<std::uint64_t>(status.self);
    std::string question = encode_question(exchange.request, exchange.request_id, self);
    // Who leads next knows a change again by its Idempotency-Key. An edge whose request went to a
    // lost leader would otherwise ask again only when its lease is nearly over.
    const bool is_repeatable = exchange.request.method == Method::get ||
                               exchange.request.path == "/v1/edge/lease" ||
                               exchange.request.path == "/v1/verify:refund" ||
                               header(exchange.request, "Idempotency-Key").has_value();
    const Repeat repeat = is_repeatable ? Repeat::safely : Repeat::never;
    PassedAnswer answer = co_await ask(*exchange.cluster, std::move(question), deadline, repeat);
    if (const auto* why = std::get_if<Unavailable>(&answer)) co_return *why;
    auto* const response = std::get_if<Response>(&answer);
    if (!response) co_return Unavailable::outcome_unknown;
    exchange.response = std::move(*response);
    exchange.seq = seq_in(exchange.response.headers);
    co_return std::nullopt;
}

}}  // namespace keyledger::http
