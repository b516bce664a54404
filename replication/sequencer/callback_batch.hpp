#pragma once
// What became of those who asked, told together: a thread is woken once for all of its own.

#include <boost/asio/any_io_executor.hpp>

#include <functional>
#include <vector>

namespace keyledger { inline namespace replication {

// Lives on one thread, and is empty before it ends.
class CallbackBatch {
public:
    // `answer` is called by `where` after the next `send`, in the order of these calls.
    void add(const boost::asio::any_io_executor& where, std::function<void()> answer);
    void send();

private:
    struct OfThread {
        boost::asio::any_io_executor where;
        std::vector<std::function<void()>> answers;
    };
    std::vector<OfThread> threads_;  // few
};

}}  // namespace keyledger::replication
