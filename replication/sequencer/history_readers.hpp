#pragma once
// The threads that read the history for parked commands.

#include "ledger/base/thread_pace.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <utility>

namespace keyledger { inline namespace replication {

// Each has its own threads, so that short reads don't wait behind long ones.
enum class ReadLane : std::uint8_t { refunds, next_plan, others };

// Lives on the ledger thread. Its destructor waits for the running reads, and drops the others.
class HistoryReaders {
public:
    explicit HistoryReaders(std::size_t threads_per_lane) : threads_(threads_per_lane) {}

    // A lane's threads start with its first read. Later rounds go first: their earlier answers must
    // take in every event of the wait, so a long queue would make itself ever longer.
    void run(ReadLane name, int round, std::function<void()> read) {
        Lane& lane = lanes_.try_emplace(name, threads_).first->second;
        {
            const std::scoped_lock lock(lane.mutex);
            lane.reads.emplace(round, std::move(read));
        }
        boost::asio::post(lane.pool, [name, &lane] {
            thread_local bool has_begun = false;
            if (!std::exchange(has_begun, true))
                begin_thread("history", name == ReadLane::others ? Pace::busy : Pace::usual);
            std::unique_lock lock(lane.mutex);
            const std::function<void()> next = std::move(lane.reads.begin()->second);
            lane.reads.erase(lane.reads.begin());
            lock.unlock();
            next();
        });
    }

private:
    struct Lane {
        explicit Lane(std::size_t threads) : pool(threads) {}

        std::mutex mutex;
        std::multimap<int, std::function<void()>, std::greater<>> reads;  // by round
        boost::asio::thread_pool pool;  // last, so that its threads end first
    };

    std::size_t threads_;
    std::map<ReadLane, Lane> lanes_;
};

}}  // namespace keyledger::replication
