#pragma once
// The words in which the transport's coroutines are written.

#include "http/server/session.hpp"
#include "replication/async/coroutines.hpp"

namespace keyledger { inline namespace http {

template <class T>
using HttpTask = NetTask<T>;
using HttpTimer = NetTimer;

}}  // namespace keyledger::http
