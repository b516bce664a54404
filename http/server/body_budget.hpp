#pragma once
// Bounds the memory for bodies that have to be read before their sender is known.

#include <atomic>
#include <cstddef>
#include <memory>

namespace keyledger { inline namespace http {

// Any thread may use it.
class BodyBudget {
public:
    explicit BodyBudget(std::size_t bytes_max) : bytes_max_(bytes_max) {}

    // Returns a slot for a BodyAllowance, or null if there is no room.
    std::shared_ptr<const void> reserve(std::size_t bytes) {
        std::size_t used = used_->load();
        do {
            if (bytes > bytes_max_ - used) return nullptr;
        } while (!used_->compare_exchange_weak(used, used + bytes));
        return {used_.get(), [count = used_, bytes](const void*) { count->fetch_sub(bytes); }};
    }

private:
    std::size_t bytes_max_;
    // Shared with the slots, because a connection may outlive the budget.
    std::shared_ptr<std::atomic<std::size_t>> used_ = std::make_shared<std::atomic<std::size_t>>(0);
};

}}  // namespace keyledger::http
