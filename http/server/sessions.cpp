// What a thread's connections have in common; how each begins is in session.cpp.

#include "http/server/session.hpp"
#include "http/server/session_pool.hpp"

#include <utility>

namespace keyledger { inline namespace http {

Sessions::Sessions(boost::asio::io_context& io, Service& service, spdlog::logger& log,
                   ConnectionGate& gate, const SessionLimits& limits)
    : pool_(std::make_unique<SessionPool>(io, service, log, gate, limits)) {
    pool_->start();
}

Sessions::~Sessions() = default;

HttpExecutor Sessions::executor() const {
    return pool_->executor;
}

void Sessions::drop(HttpSocket socket) {
    pool_->counts.refused.add(1);
    boost::system::error_code ignored;
    socket.close(ignored);
}

void Sessions::hold_to(std::span<const TlsContext> contexts) {
    pool_->hold_to(contexts);
}

void Sessions::stop(std::function<void()> when_empty) {
    pool_->stop(std::move(when_empty));
}

void Sessions::stop_now() {
    pool_->stop_now();
}

const ThreadCounts& Sessions::counts() const {
    return pool_->counts;
}

}}  // namespace keyledger::http
