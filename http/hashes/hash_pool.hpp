#pragma once
// The workers that compute slow hashes. Anybody who knows a key's prefix can ask for one, so:
//
// - A prefix has only a few places in the queue, and most places are kept for the first token of
//   a prefix that has had few wrong ones.
// - Prefixes with fewer wrong tokens go first.
// - All prefixes that have had a wrong token share a quarter of one core.
// - Results are remembered, so a retry or a repeated wrong token costs nothing.

#include "ledger/values/old_hash.hpp"
#include "ledger/values/secret.hpp"
#include "replication/async/reply.hpp"

#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

namespace keyledger { inline namespace http {

// The question whether a token belongs to one key.
struct HashAttempt {
    OldHash hash;
    Token input;
    bool identifies_token = true;
    Digest id{};  // of the key and the input
};

struct HashAnswer {
    enum class Kind : std::uint8_t { no_match, match, queued, refused };
    Kind kind = Kind::no_match;
    Digest proof{};                // of a match
    bool identifies_token = true;  // of a match
    Digest job{};                  // what to wait for, if it was queued
};

// Any thread may call it. Workers start on demand.
class HashPool {
public:
    using Time = std::chrono::steady_clock::time_point;

    HashPool() = default;
    ~HashPool();
    HashPool(const HashPool&) = delete;
    HashPool& operator=(const HashPool&) = delete;

    // Answers from memory, or queues the attempts, which are all for one token. It never waits.
    HashAnswer ask(std::vector<HashAttempt> attempts);
    // Resumes when the job has ended, or at the deadline. The job goes on in any case.
    boost::asio::awaitable<void> wait(Digest job, Time deadline);

    std::uint64_t hashes_computed() const;

private:
    struct PrefixLoad {
        std::size_t jobs = 0;
        std::uint32_t wrong_tokens = 0;
    };
    struct Job {
        Digest id{};
        PrefixLoad* load = nullptr;
        std::vector<HashAttempt> attempts;  // those that are left
        bool is_running = false;
        std::vector<Reply<>> waiters{};
    };
    struct Match {
        Digest attempt{}, proof{};
    };
    using Jobs = std::list<Job>;

    bool is_known_wrong(const HashAttempt& attempt) const;
    Jobs::iterator next_job();
    void work();
    void attempt_next(Jobs::iterator job, std::unique_lock<std::mutex>& lock);
    void end(Jobs::iterator job);

    mutable std::mutex mutex_;  // guards all below; never held while hashing
    std::condition_variable changed_;
    Jobs jobs_;
    std::map<std::string, PrefixLoad> loads_;  // only of prefixes that a key has
    std::map<Digest, Match> matches_;          // by stand-in
    std::set<Digest> wrong_, older_wrong_;     // IDs of attempts
    Time rest_until_{};                        // for the prefixes that have had a wrong token
    std::uint64_t computed_ = 0;
    bool stopping_ = false;
    std::vector<std::thread> workers_;
};

}}  // namespace keyledger::http
