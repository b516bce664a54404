#include "replication/async/reply.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>

namespace keyledger { inline namespace replication {

boost::asio::awaitable<void> await_signal(std::chrono::steady_clock::time_point deadline,
                                          const std::function<void(Reply<>)>& subscribe) {
    const auto executor = co_await boost::asio::this_coro::executor;
    const auto state = std::make_shared<Reply<>::State>();
    boost::asio::steady_timer timer(executor, deadline);
    const std::function<void()> start = [&] {
        timer.async_wait([state](const boost::system::error_code&) { state->give_up(); });
        subscribe(Reply<>(state));
    };
    co_await state->suspend(start, ReplyState::OnCancel::give_up);
}

}}  // namespace keyledger::replication
