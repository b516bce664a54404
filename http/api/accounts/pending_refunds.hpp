#pragma once
// The refunds that this node has received and not yet answered. Without them, two refunds that
// wait for their checks to be recorded would both count on the units of the first check.

#include "ledger/rules/command.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>

namespace keyledger { inline namespace http {

// Any thread may use it.
class PendingRefunds {
    using Refunds = std::multimap<KeyId, RefundKey>;  // each key's in the order of their arrival
    struct State {
        std::mutex mutex;
        Refunds refunds;
    };

public:
    // A refund is pending while its ticket exists. At a stop, that may outlive the list.
    class Ticket {
    public:
        Ticket(PendingRefunds& all, const RefundKey& refund) : state_(all.state_) {
            const std::scoped_lock lock(state_->mutex);
            own_ = state_->refunds.emplace(refund.key, refund);
        }
        Ticket(const Ticket&) = delete;
        Ticket& operator=(const Ticket&) = delete;
        ~Ticket() {
            const std::scoped_lock lock(state_->mutex);
            state_->refunds.erase(own_);
        }

        // This refund, with the units that the key's earlier pending ones ask of the same meters.
        RefundKey units_needed() const {
            const std::scoped_lock lock(state_->mutex);
            RefundKey sum = own_->second;
            for (auto earlier = state_->refunds.lower_bound(sum.key); earlier != own_; ++earlier) {
                sum.cost += earlier->second.cost;
                for (MeterAmount& amount : sum.meters)
                    if (const auto* other = find_amount_on(earlier->second.meters, amount.meter))
                        amount.units += other->units;
            }
            return sum;
        }

    private:
        std::shared_ptr<State> state_;
        Refunds::iterator own_;
    };

private:
    std::shared_ptr<State> state_ = std::make_shared<State>();
};

}}  // namespace keyledger::http
