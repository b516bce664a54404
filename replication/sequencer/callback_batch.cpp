#include "replication/sequencer/callback_batch.hpp"

#include <boost/asio/defer.hpp>
#include <boost/asio/post.hpp>

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace replication {

namespace asio = boost::asio;

void CallbackBatch::add(const asio::any_io_executor& where, std::function<void()> answer) {
    auto thread = std::ranges::find(threads_, where, &OfThread::where);
    if (thread == threads_.end()) thread = threads_.insert(thread, {where, {}});
    thread->answers.push_back(std::move(answer));
}

// There each is a handler of its own, so that one that throws takes no other with it.
void CallbackBatch::send() {
    for (OfThread& thread : threads_) {
        auto tell = [where = thread.where, answers = std::move(thread.answers)]() mutable {
            for (auto& answer : answers) asio::defer(where, std::move(answer));
        };
        asio::post(thread.where, std::move(tell));
    }
    threads_.clear();
}

}}  // namespace keyledger::replication
