#include "http/hashes/hash_pool.hpp"

#include "http/hashes/token_hashing.hpp"
#include "ledger/base/thread_pace.hpp"
#include "replication/net/signals_blocked.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

namespace asio = boost::asio;

constexpr std::size_t cores_per_hash_worker = 4, hash_workers_max = 4;
constexpr std::size_t hash_jobs_max = 1024, shared_hash_jobs_max = 64, spare_jobs_per_prefix = 3;
constexpr std::size_t wrong_attempts_kept = 32'768;
// The count is capped, so that a past flood does not starve a prefix permanently.
constexpr std::uint32_t wrong_tokens_counted = 8;
// A second of hashing uses up four seconds of the budget, and four can be saved up.
constexpr int hash_rest_factor = 4;
constexpr std::chrono::seconds hash_budget_saved{4};

}  // namespace

HashPool::~HashPool() {
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_all();
    for (std::thread& worker : workers_) worker.join();
}

bool HashPool::is_known_wrong(const HashAttempt& attempt) const {
    const auto match = matches_.find(attempt.hash.stand_in);
    if (match != matches_.end()) return match->second.attempt != attempt.id;
    return wrong_.contains(attempt.id) || older_wrong_.contains(attempt.id);
}

HashAnswer HashPool::ask(std::vector<HashAttempt> attempts) {
    using Kind = HashAnswer::Kind;
    if (attempts.empty()) return {};
    const std::size_t places = attempts.size() + spare_jobs_per_prefix;
    const Digest id = attempts.back().id;
    const std::scoped_lock lock(mutex_);
    PrefixLoad& load = loads_[attempts.front().hash.recipe.prefix];
    std::erase_if(attempts, [&](const HashAttempt& attempt) { return is_known_wrong(attempt); });
    if (attempts.empty()) return {};
    for (const HashAttempt& attempt : attempts) {
        if (const auto match = matches_.find(attempt.hash.stand_in); match != matches_.end())
            return {Kind::match, match->second.proof, attempt.identifies_token, {}};
    }
    const HashAnswer queued{.kind = Kind::queued, .job = id};
    if (load.jobs > 0 && std::ranges::find(jobs_, id, &Job::id) != jobs_.end()) return queued;
    const bool is_first = load.jobs == 0 && load.wrong_tokens < wrong_tokens_counted;
    if (load.jobs >= places || jobs_.size() >= (is_first ? hash_jobs_max : shared_hash_jobs_max))
        return {.kind = Kind::refused};
    ++load.jobs;
    jobs_.push_back({.id = id, .load = &load, .attempts = std::move(attempts)});
    if (workers_.empty()) {
        const SignalsBlocked blocked;
        workers_.resize(
            std::clamp<std::size_t>(allowed_cores() / cores_per_hash_worker, 1, hash_workers_max));
        for (std::thread& worker : workers_) worker = std::thread([this] { work(); });
    }
    changed_.notify_one();
    return queued;
}

asio::awaitable<void> HashPool::wait(Digest job, Time deadline) {
    const std::function<void(Reply<>)> subscribe = [&](Reply<> reply) {
        const std::scoped_lock lock(mutex_);
        const auto found = std::ranges::find(jobs_, job, &Job::id);
        if (found == jobs_.end()) return reply();
        std::erase_if(found->waiters, std::mem_fn(&Reply<>::is_abandoned));
        found->waiters.push_back(std::move(reply));
    };
    co_await await_signal(deadline, subscribe);
}

std::uint64_t HashPool::hashes_computed() const {
    const std::scoped_lock lock(mutex_);
    return computed_;
}

HashPool::Jobs::iterator HashPool::next_job() {
    const auto next = std::ranges::min_element(jobs_, {}, [](const Job& job) {
        return std::pair(job.is_running, job.load->wrong_tokens);
    });
    return next != jobs_.end() && next->is_running ? jobs_.end() : next;
}

void HashPool::work() {
    begin_thread("hashes", Pace::busy);
    std::unique_lock lock(mutex_);
    while (!stopping_) {
        const auto job = next_job();
        const Time rested = rest_until_;
        if (job == jobs_.end())
            changed_.wait(lock);
        else if (job->load->wrong_tokens > 0 && Time::clock::now() < rested)
            changed_.wait_until(lock, rested);
        else
            attempt_next(job, lock);
    }
}

// A job computes one hash and then queues again, so that a crowded prefix doesn't hold up others.
void HashPool::attempt_next(Jobs::iterator job, std::unique_lock<std::mutex>& lock) {
    const HashAttempt& attempt = job->attempts.front();
    if (!is_known_wrong(attempt)) {
        job->is_running = true;
        lock.unlock();
        const Time began = Time::clock::now();
        const auto proof = compute_proof(attempt.hash.recipe, attempt.input.text());
        const auto took = Time::clock::now() - began;
        lock.lock();
        job->is_running = false;
        ++computed_;
        if (proof && stand_in_of(*proof) == attempt.hash.stand_in) {
            matches_[attempt.hash.stand_in] = {attempt.id, *proof};
            return end(job);
        }
        if (job->load->wrong_tokens > 0)
            rest_until_ =
                std::max(rest_until_, began - hash_budget_saved) + hash_rest_factor * took;
        if (wrong_.size() == wrong_attempts_kept) older_wrong_ = std::exchange(wrong_, {});
        // After a failure of the library, the token is tried again when it is next shown.
        if (proof) wrong_.insert(attempt.id);
    }
    job->attempts.erase(job->attempts.begin());
    if (!job->attempts.empty()) return jobs_.splice(jobs_.end(), jobs_, job);
    job->load->wrong_tokens = std::min(job->load->wrong_tokens + 1, wrong_tokens_counted);
    end(job);
}

void HashPool::end(Jobs::iterator job) {
    for (const Reply<>& waiter : job->waiters) waiter();
    --job->load->jobs;
    jobs_.erase(job);
}

}}  // namespace keyledger::http
