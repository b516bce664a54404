#pragma once
// Work that is cut into pieces, done on other threads ahead of whoever takes them, in their order.

#include "ledger/base/thread_pace.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

namespace keyledger { inline namespace projections {

// For one thread, which takes them.
template <class Piece>
class PiecesAhead {
public:
    // `make` is called once for each number from 0 up to, not including, `count`: on several
    // threads at once, a few pieces ahead.
    PiecesAhead(std::uint64_t count, std::function<Piece(std::uint64_t)> make)
        : make_(std::move(make)), count_(count), threads_max_(threads_for(count)) {
        for (std::size_t i = 0; i < threads_max_; ++i) threads_.emplace_back([this] { run(); });
    }
    // Waits for the pieces that are being made.
    ~PiecesAhead() {
        {
            const std::scoped_lock lock(mutex_);
            stopping_ = true;
        }
        changed_.notify_all();
        for (std::thread& thread : threads_) thread.join();
    }
    PiecesAhead(const PiecesAhead&) = delete;
    PiecesAhead& operator=(const PiecesAhead&) = delete;

    // Waits for the next one. Nothing behind the last.
    std::optional<Piece> next() {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [this] {
            return ahead_.empty() ? begun_ == count_ : ahead_.front().has_value();
        });
        if (ahead_.empty()) return std::nullopt;
        std::optional<Piece> piece = std::move(ahead_.front());
        ahead_.pop_front();
        first_ += 1;
        lock.unlock();
        changed_.notify_all();
        return piece;
    }

private:
    // What is left to who takes them is a quarter of the work: more threads would wait for that.
    static std::size_t threads_for(std::uint64_t pieces) {
        constexpr std::size_t threads_max = 4;
        const std::size_t cores = std::max(std::thread::hardware_concurrency(), 1U);
        return std::min<std::uint64_t>({pieces, cores, threads_max});
    }

    void run() {
        begin_thread("replay");
        std::unique_lock lock(mutex_);
        for (;;) {
            changed_.wait(lock, [this] {
                return stopping_ || begun_ == count_ || ahead_.size() <= threads_max_;
            });
            if (stopping_ || begun_ == count_) return;
            const std::uint64_t number = begun_++;
            ahead_.emplace_back();
            lock.unlock();
            Piece piece = make_(number);
            lock.lock();
            ahead_[number - first_] = std::move(piece);
            changed_.notify_all();
        }
    }

    const std::function<Piece(std::uint64_t)> make_;
    const std::uint64_t count_;
    const std::size_t threads_max_;

    std::mutex mutex_;  // guards what follows
    std::condition_variable changed_;
    std::uint64_t begun_ = 0;                 // pieces that somebody makes or has made
    std::deque<std::optional<Piece>> ahead_;  // in order; nothing yet where one is being made
    std::uint64_t first_ = 0;                 // the number of the first of them
    bool stopping_ = false;
    std::vector<std::thread> threads_;
};

}}  // namespace keyledger::projections
