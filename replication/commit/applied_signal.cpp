#include "replication/commit/applied_signal.hpp"

#include "projections/tables/tables.hpp"
#include "replication/async/reply.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <vector>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

struct AppliedSignal::Waiter {
    Reply<> reply;
    Progress progress;
    std::uint64_t seq;
};

struct AppliedSignal::State {
    std::mutex mutex;
    std::vector<Waiter> waiters;
    std::atomic<std::size_t> count{0};  // so that a batch that nobody waits for takes no lock
    std::atomic<bool> stopped{false};
};

AppliedSignal::AppliedSignal(const Tables& tables)
    : tables_(tables), state_(std::make_unique<State>()) {}
AppliedSignal::~AppliedSignal() = default;

asio::awaitable<bool> AppliedSignal::wait(std::uint64_t seq, std::chrono::milliseconds timeout) {
    return wait_for(&Tables::applied, seq, timeout);
}

asio::awaitable<bool> AppliedSignal::wait_for_feeds(std::uint64_t seq,
                                                    std::chrono::milliseconds timeout) {
    return wait_for(&Tables::feeds_changed_at, seq, timeout);
}

// The waiter is counted before `progress` is read again, and `notify` reads the count after the
// tables were published: one of the two sees the other.
asio::awaitable<bool> AppliedSignal::wait_for(Progress progress, std::uint64_t seq,
                                              std::chrono::milliseconds timeout) {
    if ((tables_.*progress)() >= seq) co_return true;
    const std::function<void(Reply<>)> subscribe = [&](const Reply<>& reply) {
        const std::scoped_lock lock(state_->mutex);
        std::erase_if(state_->waiters, [](const Waiter& one) { return one.reply.is_abandoned(); });
        state_->waiters.push_back({reply, progress, seq});
        state_->count = state_->waiters.size();
        if ((tables_.*progress)() >= seq || state_->stopped.load()) reply();
    };
    co_await await_signal(std::chrono::steady_clock::now() + timeout, subscribe);
    co_return (tables_.*progress)() >= seq;
}

void AppliedSignal::notify() {
    if (state_->count.load() == 0) return;
    const std::scoped_lock lock(state_->mutex);
    // Woken once, however many batches follow before it runs.
    state_->count.fetch_sub(std::erase_if(state_->waiters, [this](const Waiter& waiter) {
        if (waiter.seq > (tables_.*waiter.progress)()) return waiter.reply.is_abandoned();
        waiter.reply();
        return true;
    }));
}

void AppliedSignal::stop() {
    state_->stopped.store(true);
    const std::scoped_lock lock(state_->mutex);
    for (const auto& waiter : state_->waiters) waiter.reply();
}

bool AppliedSignal::stopped() const {
    return state_->stopped.load();
}

}}  // namespace keyledger::replication
