#include "ledger/base/workers.hpp"

#include "ledger/base/thread_pace.hpp"

#include <sched.h>

#include <algorithm>
#include <atomic>
#include <cassert>

namespace keyledger { inline namespace ledger {
namespace {

// More parts than threads, so that a thread that is preempted holds up little.
constexpr std::size_t parts_per_thread = 16;

std::atomic<Workers*> process_workers{nullptr};

}  // namespace

std::size_t allowed_cores() {
    cpu_set_t cores;
    if (sched_getaffinity(0, sizeof cores, &cores) != 0) return std::thread::hardware_concurrency();
    return static_cast<std::size_t>(CPU_COUNT(&cores));
}

struct Workers::Job {
    const PartTask& task;
    const std::size_t parts;
    std::size_t begun = 0, ended = 0;
};

Workers::Workers(std::size_t parallelism) {
    for (std::size_t i = 1; i < parallelism; ++i) threads_.emplace_back([this] { work(); });
    [[maybe_unused]] const Workers* const other = process_workers.exchange(this);
    assert(!other);
}

Workers::~Workers() {
    process_workers = nullptr;
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
    }
    has_job_.notify_all();
    for (std::thread& thread : threads_) thread.join();
}

void Workers::run(std::size_t parts, const PartTask& task) noexcept {
    assert(parts > 0);
    Job job{task, parts};
    std::unique_lock lock(mutex_);
    jobs_.push_back(&job);
    for (std::size_t i = 1; i < std::min(parts, parallelism()); ++i) has_job_.notify_one();
    while (job.begun < parts) run_part(job, lock);
    job_done_.wait(lock, [&] { return job.ended == parts; });
}

void Workers::run_part(Job& job, std::unique_lock<std::mutex>& lock) {
    const std::size_t part = job.begun++;
    if (job.begun == job.parts) std::erase(jobs_, &job);
    lock.unlock();
    job.task(part);
    lock.lock();
    if (++job.ended == job.parts) job_done_.notify_all();
}

// The newest job first: a commit shouldn't queue behind index files, which take much longer.
void Workers::work() {
    begin_thread("worker", Pace::busy);
    std::unique_lock lock(mutex_);
    for (;;) {
        has_job_.wait(lock, [this] { return stopping_ || !jobs_.empty(); });
        if (stopping_) return;
        run_part(*jobs_.back(), lock);
    }
}

std::size_t parts_for(std::size_t size, std::size_t part_min) {
    const Workers* const workers = process_workers;
    if (!workers || workers->parallelism() == 1) return 1;
    return std::clamp<std::size_t>(size / part_min, 1, workers->parallelism() * parts_per_thread);
}

void for_each_part(std::size_t parts, const PartTask& task) {
    if (Workers* const workers = process_workers; workers && parts > 1)
        return workers->run(parts, task);
    for (std::size_t part = 0; part < parts; ++part) task(part);
}

void for_each_range(std::size_t size, std::size_t parts, const RangeTask& task) {
    parts = std::min(parts, size);
    if (parts == 1) return task(0, size);
    for_each_part(parts,
                  [&](std::size_t part) { task(size * part / parts, size * (part + 1) / parts); });
}

}}  // namespace keyledger::ledger
