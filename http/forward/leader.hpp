#pragma once
// What a node that does not lead has the one do that does.

#include "http/responses/exchange.hpp"
#include "http/wire/leader_deadline.hpp"
#include "ledger/base/time.hpp"
#include "replication/commit/unavailable.hpp"

#include <boost/asio/awaitable.hpp>

#include <optional>

namespace keyledger { inline namespace http {

// Hands on the whole request. Nothing: the response is the leader's, all headers of every answer
// among them, and the exchange's seq is its seq. Else why there is none, and the response is as it
// was. Asks again where nothing was done, and never where something may have been. The exchange has
// a cluster.
boost::asio::awaitable<std::optional<Unavailable>> answer_by_leader(Exchange& exchange,
                                                                    Duration deadline);

}}  // namespace keyledger::http
