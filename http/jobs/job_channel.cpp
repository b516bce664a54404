#include "http/jobs/job_channel.hpp"

namespace keyledger { inline namespace http {

HttpAnswer JobChannel::ask(const HttpCall& call) {
    HttpCall copy = call;
    std::unique_lock lock(mutex_);
    news_.call = std::move(copy);
    wake_if_news();
    changed_.wait(lock, [this] { return answer_ || is_abandoned_; });
    HttpAnswer none;
    none.interrupted = true;
    return std::exchange(answer_, std::nullopt).value_or(none);
}

bool JobChannel::write(std::string_view bytes) {
    // There is room for a page's rows, so that the job can work while the next page is read.
    constexpr std::size_t waiting_bytes_max = 16 * job_piece_bytes;
    std::string& output = news_.output;
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return output.size() < waiting_bytes_max || is_abandoned_; });
    if (is_abandoned_) return false;
    output += bytes;
    wake_if_news();
    return true;
}

void JobChannel::finish(JobEnd end) {
    const std::lock_guard lock(mutex_);
    news_.end = std::move(end);
    wake_if_news();
}

JobChannel::News JobChannel::take_news() {
    const std::lock_guard lock(mutex_);
    changed_.notify_all();
    return std::exchange(news_, {});
}

void JobChannel::signal_news(Reply<> waiter) {
    const std::lock_guard lock(mutex_);
    waiter_ = std::move(waiter);
    wake_if_news();
}

void JobChannel::wake_if_news() {
    if (waiter_ && (news_.call || news_.end || news_.output.size() >= job_piece_bytes))
        (*waiter_)();
}

void JobChannel::reply(HttpAnswer answer) {
    const std::lock_guard lock(mutex_);
    answer_ = std::move(answer);
    changed_.notify_all();
}

void JobChannel::abandon() {
    const std::lock_guard lock(mutex_);
    is_abandoned_ = true;
    changed_.notify_all();
}

}}  // namespace keyledger::http
