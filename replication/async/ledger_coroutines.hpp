#pragma once
// What the coroutines of the ledger thread are written with.

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <exception>

namespace keyledger { inline namespace replication {

// Errors come as results.
inline constexpr auto as_tuple = boost::asio::as_tuple(boost::asio::use_awaitable);

// An exception that a coroutine did not catch ends the thread, and with it the process.
inline void rethrow(const std::exception_ptr& thrown) {
    if (thrown) std::rethrow_exception(thrown);
}

}}  // namespace keyledger::replication
