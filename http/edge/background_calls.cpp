#include "http/edge/background_calls.hpp"

#include "replication/async/ledger_coroutines.hpp"

#include <boost/asio/co_spawn.hpp>

#include <utility>

namespace keyledger { inline namespace http {

void BackgroundCalls::start(HttpCall call, Duration deadline, Done done) {
    const auto entry = running_.emplace(running_.end());
    boost::asio::co_spawn(upstream_.executor(),
                          run(std::move(call), deadline, std::move(done), entry), rethrow);
}

boost::asio::awaitable<void> BackgroundCalls::run(HttpCall call, Duration deadline, Done done,
                                                  Running::iterator entry) {
    const HttpAnswer answer = co_await upstream_.call(std::move(call), deadline, &*entry);
    if (answer.status != 200) {
        constexpr Duration failure_pause{100};
        boost::asio::steady_timer timer(upstream_.executor(), failure_pause);
        co_await timer.async_wait(as_tuple);
    }
    done(answer);
    running_.erase(entry);
    if (running_.empty()) idle_.cancel();
}

boost::asio::awaitable<void> BackgroundCalls::drain(Duration patience) {
    if (running_.empty()) co_return;
    idle_.expires_after(patience);
    co_await idle_.async_wait(as_tuple);
}

boost::asio::awaitable<void> BackgroundCalls::cancel() {
    for (UpstreamCancel& call : running_) call.cancel();
    while (!running_.empty()) co_await drain(std::chrono::seconds(1));
}

}}  // namespace keyledger::http
