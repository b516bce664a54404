#pragma once
// What a session asks for each request. The transport knows nothing of routes, keys or JSON.

#include "http/server/body_budget.hpp"
#include "http/wire/message.hpp"
#include "http/wire/transport_fault.hpp"

#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

namespace keyledger { inline namespace http {

// How much of a request's body is read.
struct BodyAllowance {
    std::size_t bytes_max = 0;
    // Where only a few such bodies may be in memory at once: held until the request is answered.
    std::shared_ptr<const void> slot{};
    std::chrono::milliseconds slot_time_max{};  // for the whole request to arrive
    // Pays for a body larger than kept_body_bytes_max. Null: the service has another bound.
    const BodyBudget* budget = nullptr;
};

// One for the whole server; called on every HTTP thread at once.
class Service {
public:
    virtual ~Service() = default;

    // The most bytes of body that the route of `request` reads (its headers are there, its body is
    // not). 0: the body is drained and thrown away. Another limit holds for all requests of the
    // connection with the same header, if that has no credential.
    virtual std::size_t body_bytes_max(const Request& request) const = 0;
    // What the session asks. A service overrides it to ration some bodies.
    virtual BodyAllowance allow_body(const Request& request) {
        return {.bytes_max = body_bytes_max(request)};
    }

    // Fills in the answer, and returns nothing; or returns what fills it in when it is awaited,
    // where that takes longer. Neither throws: a session that sees an exception logs it and closes.
    using Later = std::optional<boost::asio::awaitable<void>>;
    virtual Later answer(const Request& request, Response& response) = 0;

    // The answer to what could not be read. `request` may be empty. The connection closes after it.
    virtual void refuse(TransportFault fault, const Request& request, Response& response) = 0;
};

}}  // namespace keyledger::http
