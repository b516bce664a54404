#pragma once
// Divides `limits.bodies_bytes_max` among requests, so that imports can't crowd out revocations.

#include "http/router.hpp"
#include "http/server/body_budget.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

namespace keyledger { inline namespace http {

// Any thread may use it.
class BodyMemory {
public:
    explicit BodyMemory(std::size_t bytes_max);

    // The budget for the bytes that a client sends to this route.
    const BodyBudget& for_arriving(const Routed& routed) const;

    // Reserves memory for the copies that are made of a complete body. Returns nothing if there is
    // no room, and a null slot if the request needs none.
    enum class Work : std::uint8_t { forward, handle };
    std::optional<std::shared_ptr<const void>> reserve(Work work, const Route& row,
                                                       const Request& request) const;

    std::size_t used() const { return urgent_copies_.used(); }

private:
    // One budget with five ceilings, highest first. Copies have a higher one than arriving bodies,
    // so that stalled uploads leave room to finish the others.
    BodyBudget urgent_copies_, urgent_bodies_, copies_, bodies_, customer_bodies_;
};

}}  // namespace keyledger::http
