#pragma once
// The routes of a light edge: checks, charges, health and metrics. All others get 404.

#include "http/body_memory.hpp"
#include "http/check_service.hpp"
#include "http/edge/light_edge.hpp"

#include <atomic>
#include <functional>

namespace keyledger { inline namespace http {

// One serves all HTTP threads, for one run of the edge.
class EdgeApplication final : public CheckService {
public:
    EdgeApplication(LightEdge& edge, const BodyMemory& bodies, std::size_t body_bytes_max,
                    std::function<std::string()> metrics);

    std::size_t body_bytes_max(const Request& request) const override;
    BodyAllowance allow_body(const Request& request) override;
    void refuse(TransportFault fault, const Request& request, Response& response) override;

    // From now on /readyz says 503.
    void set_stopping() { facts_.stopping.store(true); }
    // Returns when all requests that it has begun are answered. Each has a deadline of its own.
    void wait_until_idle() const;

private:
    DataPlane& data() override { return edge_.data(); }
    Exchange exchange(const Request& request, Response& response) const override;
    bool answer_now(OpenRequest& open) override;
    boost::asio::awaitable<void> answer_later(OpenRequest& open) override;
    void finish(OpenRequest& open) const override;

    std::size_t body_bytes_max(const Routed& routed, const Request& request) const;
    bool try_to_answer(OpenRequest& open);
    void answer_page(Exchange& exchange) const;
    boost::asio::awaitable<bool> reach(Exchange& exchange);

    LightEdge& edge_;
    const BodyMemory& bodies_;
    const std::size_t body_bytes_max_;
    NodeFacts facts_;
    std::atomic<std::size_t> waiting_{0};
};

}}  // namespace keyledger::http
