#pragma once
// Runs calls to the upstream without waiting for them, and ends them all at a stop.

#include "http/edge/upstream.hpp"

#include <boost/asio/steady_timer.hpp>

#include <functional>
#include <list>

namespace keyledger { inline namespace http {

// Lives on the upstream thread.
class BackgroundCalls {
public:
    using Done = std::function<void(const HttpAnswer&)>;

    explicit BackgroundCalls(Upstream& upstream)
        : upstream_(upstream), idle_(upstream.executor()) {}

    // Calls `done` exactly once, and never before it has returned. A failure is reported after a
    // pause, so `done` may try again at once.
    void start(HttpCall call, Duration deadline, Done done);
    // Waits until no call runs, but no longer than `patience`.
    boost::asio::awaitable<void> drain(Duration patience);
    // Interrupts the running calls and waits for them. Their callbacks must not start others.
    boost::asio::awaitable<void> cancel();

private:
    using Running = std::list<UpstreamCancel>;
    boost::asio::awaitable<void> run(HttpCall call, Duration deadline, Done done,
                                     Running::iterator entry);

    Upstream& upstream_;
    Running running_;
    boost::asio::steady_timer idle_;
};

}}  // namespace keyledger::http
