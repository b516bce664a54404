#include "http/client/resolver.hpp"

#include "http/client/own_address.hpp"
#include "replication/async/reply.hpp"
#include "replication/net/signals_blocked.hpp"

#include <netdb.h>

#include <algorithm>
#include <cerrno>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

namespace keyledger { inline namespace http {

namespace asio = boost::asio;

namespace {

// The hosts of all webhooks and of a large cluster.
constexpr std::size_t look_ups_max = 200;

boost::system::error_code look_up_error(int code) {
    if (code == EAI_AGAIN) return asio::error::host_not_found_try_again;
    if (code == EAI_FAIL) return asio::error::no_recovery;
    if (code == EAI_MEMORY) return asio::error::no_memory;
    if (code == EAI_SYSTEM && errno != 0) return {errno, boost::system::system_category()};
    return asio::error::host_not_found;
}

HostAddresses look_up_with(const std::string& host, int flags) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_flags = flags;
    addrinfo* found = nullptr;
    if (const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &found); code != 0)
        return {.error = look_up_error(code)};
    HostAddresses addresses;
    for (const addrinfo* one = found; one; one = one->ai_next) {
        if (one->ai_family == AF_INET6 && addresses.scope == 0)
            addresses.scope = reinterpret_cast<const sockaddr_in6*>(one->ai_addr)->sin6_scope_id;
        if (const auto address = address_in(one->ai_addr)) addresses.all.push_back(*address);
    }
    ::freeaddrinfo(found);
    return addresses;
}

}  // namespace

HostAddresses look_up_name(const std::string& host) {
    return look_up_with(host, 0);
}

// Shared by a name's thread and by the callers that wait for it.
class HostResolver::LookUp {
public:
    Time begun() const { return begun_; }

    void subscribe(Reply<> reply) {
        const std::scoped_lock lock(mutex_);
        if (result_) return reply();
        std::erase_if(waiters_, [](const Reply<>& waiter) { return waiter.is_abandoned(); });
        waiters_.push_back(std::move(reply));
    }

    // The first call counts.
    void finish(HostAddresses result) {
        const std::scoped_lock lock(mutex_);
        if (!result_) result_ = std::move(result);
        for (const Reply<>& waiter : waiters_) waiter();
        waiters_.clear();
    }

    std::optional<HostAddresses> result() {
        const std::scoped_lock lock(mutex_);
        return result_;
    }

private:
    const Time begun_ = Time::clock::now();
    std::mutex mutex_;
    std::optional<HostAddresses> result_;
    std::vector<Reply<>> waiters_;
};

asio::awaitable<HostAddresses> HostResolver::resolve(const std::string& host, Time deadline,
                                                     std::function<void()>* stop) {
    HostAddresses found = look_up_with(host, AI_NUMERICHOST);
    if (!found.error) co_return found;
    found.error = asio::error::operation_aborted;
    if (is_cancelled_) co_return found;
    const std::shared_ptr<LookUp> running = join_or_start(host);
    if (!running) {
        found.error = asio::error::host_not_found_try_again;
        co_return found;
    }
    if (patience_) deadline = std::min(deadline, running->begun() + *patience_);
    const std::function<void(Reply<>)> subscribe = [&](Reply<> reply) {
        if (stop) *stop = reply;
        running->subscribe(std::move(reply));
    };
    co_await await_signal(deadline, subscribe);
    co_return running->result().value_or(found);
}

void HostResolver::cancel() {
    is_cancelled_ = true;
    for (const auto& [host, running] : look_ups_)
        running->finish({.error = asio::error::operation_aborted});
}

// Null if no thread can be started.
std::shared_ptr<HostResolver::LookUp> HostResolver::join_or_start(const std::string& host) {
    std::erase_if(look_ups_, [](const auto& one) { return one.second->result().has_value(); });
    if (const auto found = look_ups_.find(host); found != look_ups_.end()) return found->second;
    if (look_ups_.size() >= look_ups_max) return nullptr;
    auto started = std::make_shared<LookUp>();
    try {
        const SignalsBlocked blocked;
        std::thread([started, name = host, ask = look_up_] {
            started->finish(ask(name));
        }).detach();
    } catch (const std::system_error&) {
        return nullptr;
    }
    return look_ups_[host] = std::move(started);
}

}}  // namespace keyledger::http
