#pragma once
// The words in which coroutines on sockets are written.

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/basic_waitable_timer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/fwd.h>

#include <chrono>
#include <exception>

namespace keyledger { inline namespace replication {

// Concrete, since a type-erased executor would be asked on every read.
using NetExecutor = boost::asio::io_context::executor_type;

template <class T>
using NetTask = boost::asio::awaitable<T, NetExecutor>;

// Errors come as results.
inline constexpr auto as_result =
    boost::asio::as_tuple(boost::asio::use_awaitable_t<NetExecutor>{});

using NetTimer = boost::asio::basic_waitable_timer<
    std::chrono::steady_clock, boost::asio::wait_traits<std::chrono::steady_clock>, NetExecutor>;

// What a coroutine is spawned with: the other of the two places where exceptions of others end.
struct LogFailure {
    spdlog::logger& log;
    void operator()(std::exception_ptr failure) const;
};

}}  // namespace keyledger::replication
