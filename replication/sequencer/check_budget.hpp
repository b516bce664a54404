#pragma once
// Bounds the checks that wait at a node. Each holds kilobytes, and one request can bring hundreds,
// so a stalled disk would otherwise fill the memory. Changes have a count of their own: no flood of
// checks keeps a revocation out.

#include <atomic>
#include <cstddef>
#include <memory>
#include <utility>

namespace keyledger { inline namespace replication {

// Any thread.
class CheckBudget {
    using Count = std::shared_ptr<std::atomic<std::size_t>>;

public:
    // Counts its checks until it is destroyed. It may outlive the budget.
    class Admission {
    public:
        Admission() = default;
        Admission(Count waiting, std::size_t checks)
            : waiting_(std::move(waiting)), checks_(checks) {}
        Admission(const Admission&) = delete;
        Admission& operator=(const Admission&) = delete;
        Admission(Admission&&) noexcept = default;
        Admission& operator=(Admission&& other) noexcept {
            std::swap(waiting_, other.waiting_);
            std::swap(checks_, other.checks_);
            return *this;
        }
        ~Admission() { release(checks_); }

        // False if the checks were refused.
        explicit operator bool() const { return waiting_ != nullptr; }
        void release(std::size_t checks) {
            if (waiting_) *waiting_ -= checks;
            checks_ -= checks;
        }

    private:
        Count waiting_;
        std::size_t checks_ = 0;
    };

    explicit CheckBudget(std::size_t checks_max) : checks_max_(checks_max) {}

    // Admits all of them while there is any room, so that no batch is too large to ever pass.
    Admission admit(std::size_t checks) const {
        std::size_t before = *waiting_;
        do {
            if (checks > 0 && before >= checks_max_) return {};
        } while (!waiting_->compare_exchange_weak(before, before + checks));
        return {waiting_, checks};
    }
    std::size_t waiting() const { return *waiting_; }

private:
    const std::size_t checks_max_;
    const Count waiting_ = std::make_shared<std::atomic<std::size_t>>(0);
};

}}  // namespace keyledger::replication
