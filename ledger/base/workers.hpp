#pragma once
// Fork-join parallelism for the steps of a large flush of uses. The events never depend on how
// many workers there are.

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace keyledger { inline namespace ledger {

// The cores that this thread may run on.
std::size_t allowed_cores();

using PartTask = std::function<void(std::size_t part)>;
using RangeTask = std::function<void(std::size_t begin, std::size_t end)>;

// The process's thread pool, for as long as it lives. Without one, the functions below run
// everything on the calling thread. There is at most one, and it outlives all calls that use it.
class Workers {
public:
    // `parallelism` counts the calling thread: 1 starts none.
    explicit Workers(std::size_t parallelism);
    ~Workers();
    Workers(const Workers&) = delete;
    Workers& operator=(const Workers&) = delete;

    std::size_t parallelism() const { return threads_.size() + 1; }
    void run(std::size_t parts, const PartTask& task) noexcept;

private:
    struct Job;
    void run_part(Job& job, std::unique_lock<std::mutex>& lock);
    void work();

    std::mutex mutex_;        // guards the next two, and the jobs
    std::vector<Job*> jobs_;  // that have parts left to begin, oldest first
    bool stopping_ = false;
    std::condition_variable has_job_, job_done_;
    std::vector<std::thread> threads_;
};

// Into how many parts to split `size` items so that each has at least `part_min`. 1 without
// workers.
std::size_t parts_for(std::size_t size, std::size_t part_min);

// Calls `task` for each part, and returns when all have ended. The caller runs parts too, so it
// never waits for workers that are busy with something else. `task` must not throw. Any thread.
void for_each_part(std::size_t parts, const PartTask& task);

// The same for consecutive ranges that cover [0, size).
void for_each_range(std::size_t size, std::size_t parts, const RangeTask& task);

// With fewer rows of uses in a part, waking a worker costs about as much as it saves.
inline constexpr std::size_t part_rows_min = 4096;
// The same in bytes of their leaves.
inline constexpr std::size_t part_bytes_min = 384 * 1024;

}}  // namespace keyledger::ledger
