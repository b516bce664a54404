#pragma once
// What answers while a node starts, which may take minutes: that it lives, and is not ready. From
// then on the application does.

#include "http/server/service.hpp"

#include <atomic>
#include <cstddef>

namespace keyledger { inline namespace http {

// Outlives the server's threads.
class FrontDoor final : public Service {
public:
    // Any thread may call it, also to replace the application. That must outlive its requests.
    void open(Service& application) { inside_.store(&application, std::memory_order_release); }

    std::size_t body_bytes_max(const Request& request) const override;
    BodyAllowance allow_body(const Request& request) override;
    Later answer(const Request& request, Response& response) override;
    void refuse(TransportFault fault, const Request& request, Response& response) override;

private:
    Service* inside() const { return inside_.load(std::memory_order_acquire); }

    std::atomic<Service*> inside_{nullptr};
};

}}  // namespace keyledger::http
