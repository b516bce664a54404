#pragma once
// Where a use is decided that must be in the ledger before it is answered.

#include "http/forward/check_forwarder.hpp"
#include "http/responses/exchange.hpp"
#include "http/wire/caller_line.hpp"

#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

// The line of a check whose answer is not sent as soon as it is written. Whoever sends it decides
// whether the check keeps its cost.
struct DelayedDelivery : CallerLine {
    bool is_admitted = false;  // to the budget, with its whole batch
};

inline bool is_in_refused_batch(const Exchange& exchange) {
    const auto* batched = dynamic_cast<const DelayedDelivery*>(exchange.request.peer.line);
    return batched != nullptr && !batched->is_admitted;
}

// Called on HTTP threads, and resumes on the caller's.
class UseCommitter {
public:
    UseCommitter() = default;
    UseCommitter(const UseCommitter&) = delete;
    UseCommitter& operator=(const UseCommitter&) = delete;
    virtual ~UseCommitter() = default;

    virtual const CheckBudget& check_budget() const = 0;
    // Call it before a check's `commit`, and keep the result until that has ended.
    CheckBudget::Admission admit(const Exchange& exchange) const {
        const auto* batched = dynamic_cast<const DelayedDelivery*>(exchange.request.peer.line);
        if (!batched) return check_budget().admit(1);
        return batched->is_admitted ? check_budget().admit(0) : CheckBudget::Admission();
    }
    virtual std::shared_ptr<CheckList> commit(std::vector<UseKey> uses) = 0;
    boost::asio::awaitable<CommittedUse> commit_one(UseKey use) {
        std::vector<UseKey> uses;
        uses.push_back(std::move(use));
        const std::shared_ptr<CheckList> list = commit(std::move(uses));
        std::vector<CommittedUse> verdicts = co_await list->take();
        co_return std::move(verdicts.front());
    }
    // As Sequencer::hurry_uses. Denials are only counted, so this is how one becomes durable.
    virtual std::function<bool()> hurry_uses() = 0;
};

// For a node that has the ledger: its own sequencer, or the leader's.
class NodeCommitter final : public UseCommitter {
public:
    explicit NodeCommitter(Sequencer& sequencer) : sequencer_(sequencer) {}

    // Call it before the first check. A node in quarantine has no forwarder, and commits nothing.
    void set_forwarder(CheckForwarder& forwarder) { forwarder_ = &forwarder; }

    const CheckBudget& check_budget() const override { return sequencer_.check_budget(); }
    std::shared_ptr<CheckList> commit(std::vector<UseKey> uses) override {
        if (forwarder_) return forwarder_->commit(std::move(uses));
        auto list = std::make_shared<CheckList>(std::move(uses));
        list->refuse(Unavailable::stopping);
        return list;
    }
    std::function<bool()> hurry_uses() override { return sequencer_.hurry_uses(); }

private:
    Sequencer& sequencer_;
    CheckForwarder* forwarder_ = nullptr;
};

}}  // namespace keyledger::http
