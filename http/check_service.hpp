#pragma once
// A Service that answers checks, with the steps of `answer` laid open. A batch takes each of its
// checks through them, and commits those that need it as one list.

#include "http/responses/exchange.hpp"
#include "http/router.hpp"
#include "http/server/service.hpp"
#include "http/verify/data_plane.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>

namespace keyledger { inline namespace http {

// A request, and how far its answer has come.
struct OpenRequest {
    struct EndWait {
        void operator()(std::atomic<std::size_t>* count) const {
            if (--*count == 0) count->notify_all();
        }
    };

    Routed routed;
    Exchange exchange;
    CheckProgress progress{};
    // A light edge counts the requests that wait, because its run must outlive them.
    std::unique_ptr<std::atomic<std::size_t>, EndWait> counted{};
};

class CheckService : public Service {
public:
    Later answer(const Request& request, Response& response) final;

    virtual DataPlane& data() = 0;
    virtual Exchange exchange(const Request& request, Response& response) const = 0;
    // Returns true if the response lacks only `finish`. Otherwise `answer_later` must be awaited.
    virtual bool answer_now(OpenRequest& open) = 0;
    // Includes `finish`.
    virtual boost::asio::awaitable<void> answer_later(OpenRequest& open) = 0;
    // A check that the leader has committed is answered once this node shows it too.
    virtual boost::asio::awaitable<void> wait_until_shown(std::uint64_t /*seq*/) { co_return; }
    // Records the request, and adds the headers that every response has.
    virtual void finish(OpenRequest& open) const = 0;

private:
    boost::asio::awaitable<void> keep_until_answered(OpenRequest open);
};

}}  // namespace keyledger::http
