#pragma once
// The checks that one caller has handed in together, and the verdicts that have come back. A lone
// check is a list of one.

#include "ledger/base/result.hpp"
#include "ledger/decide/check_batch.hpp"
#include "replication/async/reply.hpp"
#include "replication/commit/unavailable.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

// The cost of a committed check. Destroying it refunds the check, unless `keep` was called.
class PendingCharge {
public:
    PendingCharge() = default;
    explicit PendingCharge(std::function<void()> withdraw)
        : withdraw_(new std::function<void()>(std::move(withdraw))) {}

    explicit operator bool() const { return withdraw_ != nullptr; }
    void keep() {
        if (withdraw_) *withdraw_ = nullptr;
    }

private:
    struct Withdraw {
        void operator()(std::function<void()>* withdraw) const;
    };
    std::unique_ptr<std::function<void()>, Withdraw> withdraw_;
};

struct CommittedUse {
    // A verdict is `decided`, `replayed` or `mismatched`.
    Result<EdgeVerdict, Unavailable> verdict;
    std::uint64_t seq = 0;  // of the newest event that the answer must reflect
    PendingCharge charge{};
    std::size_t position = 0;  // in its list

    // Null unless the leader has judged the check.
    const UseVerdict* use() const {
        return verdict && verdict->kind != VerdictKind::mismatched ? &verdict->use : nullptr;
    }
};

// The caller's thread shares it with the one that commits. Each check gets exactly one verdict.
// Most lists get all of theirs at once, but a check that is slow holds back no other.
class CheckList {
public:
    explicit CheckList(std::vector<UseKey> checks) : uses(std::move(checks)) {
        arrived_.reserve(uses.size());
    }
    // Instead of handing it in.
    void refuse(Unavailable why);

    // Waits until there are new verdicts, and returns them. Call it only while some are missing.
    // Cancelling it abandons the list.
    boost::asio::awaitable<std::vector<CommittedUse>> take();
    // Asks for an early refusal of the checks that are still open.
    void abandon();

    // For the side that commits. The caller wakes up when `replies` are sent.
    void add(CommittedUse committed, ReplyBatch& replies);
    bool is_abandoned() const;
    std::vector<UseKey> uses;  // each is moved out while it is in a batch

private:
    mutable std::mutex mutex_;  // guards all that follows
    std::vector<CommittedUse> arrived_;
    std::optional<Reply<>> caller_;  // while it waits
    bool is_abandoned_ = false;
};

}}  // namespace keyledger::http
