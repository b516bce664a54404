#include "http/forward/check_list.hpp"

namespace keyledger { inline namespace http {

void PendingCharge::Withdraw::operator()(std::function<void()>* withdraw) const {
    const std::unique_ptr<std::function<void()>> owned(withdraw);
    if (*owned) (*owned)();
}

void CheckList::refuse(Unavailable why) {
    const std::scoped_lock lock(mutex_);
    for (std::size_t i = 0; i < uses.size(); ++i) {
        CommittedUse& refused = arrived_.emplace_back();
        refused.verdict = why;
        refused.position = i;
    }
}

boost::asio::awaitable<std::vector<CommittedUse>> CheckList::take() {
    const auto subscribe = [this](const Reply<>& reply) {
        const std::scoped_lock lock(mutex_);
        if (arrived_.empty())
            caller_.emplace(reply);
        else
            reply();
    };
    co_await await_reply(subscribe);
    const std::scoped_lock lock(mutex_);
    co_return std::exchange(arrived_, {});
}

void CheckList::abandon() {
    const std::scoped_lock lock(mutex_);
    is_abandoned_ = true;
}

void CheckList::add(CommittedUse committed, ReplyBatch& replies) {
    const std::scoped_lock lock(mutex_);
    arrived_.push_back(std::move(committed));
    if (caller_) replies.add(*caller_, {});
    caller_.reset();
}

bool CheckList::is_abandoned() const {
    const std::scoped_lock lock(mutex_);
    return is_abandoned_ || (caller_ && caller_->is_abandoned());
}

}}  // namespace keyledger::http
