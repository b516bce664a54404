#pragma once
// Bounds the memory that many request bodies take together.

#include <atomic>
#include <cstddef>
#include <memory>

namespace keyledger { inline namespace http {

// Any thread may use it.
class BodyBudget {
public:
    explicit BodyBudget(std::size_t bytes_max) : bytes_max_(bytes_max) {}

    // The same budget, for requests that may fill it only up to `bytes_max`.
    BodyBudget up_to(std::size_t bytes_max) const {
        BodyBudget lower = *this;
        lower.bytes_max_ = bytes_max;
        return lower;
    }

    std::size_t used() const { return used_->load(); }

    // Returns a slot that holds the bytes until it is destroyed, or null if there is no room.
    std::shared_ptr<const void> reserve(std::size_t bytes) const {
        std::size_t used = used_->load();
        do {
            if (used > bytes_max_ || bytes > bytes_max_ - used) return nullptr;
        } while (!used_->compare_exchange_weak(used, used + bytes));
        return {used_.get(), [count = used_, bytes](const void*) { count->fetch_sub(bytes); }};
    }

private:
    std::size_t bytes_max_;
    // Shared with the slots, because a connection may outlive the budget.
    std::shared_ptr<std::atomic<std::size_t>> used_ = std::make_shared<std::atomic<std::size_t>>(0);
};

}}  // namespace keyledger::http
