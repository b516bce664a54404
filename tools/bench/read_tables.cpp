// How many look-ups a second threads make in the tables while events change them, beside the same
// behind a lock that readers share; and what the allocator gave for a key.
//
//     read_tables KEYS ROUNDS SECONDS
//
// Prints `bytes_a_key N`, then for each measurement `WHAT READERS LOOK_UPS EVENTS`, the last two by
// the second.

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/sha256.hpp"
#include "projections/tables/tables.hpp"

#include <malloc.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t tokens_max = 65'536;  // that are looked for, in turn
constexpr int events_a_batch = 50;
constexpr std::chrono::milliseconds between_batches{1};
constexpr std::size_t stride = 7919;  // a prime, so that neighbours do not come one after the other

using Seconds = std::chrono::duration<double>;

Digest token(std::uint64_t number) {
    return sha256(std::to_string(number));
}

std::size_t allocated_bytes() {
    const struct mallinfo2 now = mallinfo2();
    return now.uordblks + now.hblkhd;
}

// The tables, and one thread's events for them.
class Ledger {
public:
    explicit Ledger(std::uint64_t keys) {
        WorkspaceDocument document;
        document.slug = "bench";
        document.prefix = "be";
        document.environments.push_back({.name = "live", .tag = "live", .rate_limit = {}});
        apply({.kind = StreamKind::ledger, .key = {}}, 1, WorkspaceCreated{document});
        ids_.reserve(keys);
        const std::size_t before = allocated_bytes();
        while (ids_.size() < keys) create();
        tables_.publish();
        bytes_a_key_ = static_cast<double>(allocated_bytes() - before) / static_cast<double>(keys);
    }
    double bytes_a_key() const { return bytes_a_key_; }

    std::uint64_t revision(const Digest& digest) const {
        const ReadGuard guard = tables_.read();
        const KeyEntry* const entry = tables_.find_digest(digest);
        return entry ? entry->record().head().revision : 0;
    }

    void change_some(int events) {
        for (; events > 0; --events) change();
        tables_.publish();
    }

private:
    // Suspends all keys, each in its turn, then resumes them, and so on.
    void change() {
        const KeyId& key = ids_[changed_ * stride % ids_.size()];
        const bool suspends = changed_++ / ids_.size() % 2 == 0;
        const std::uint64_t revision = tables_.find_key(key)->record().head().revision + 1;
        const Stream stream{.kind = StreamKind::key, .key = key};
        if (suspends) {
            apply(stream, revision, KeySuspended{key});
        } else {
            apply(stream, revision, KeyResumed{key});
        }
    }

    void create() {
        KeyCreated created;
        created.key = {mint_uuid7(system_clock().now(), system_random())};
        created.environment = "live";
        const std::string number = std::to_string(1'000'000'000'000 + ids_.size());
        created.settings.name = "key-" + number.substr(1);
        created.settings.owner = "owner-" + number.substr(3);
        created.scopes = {"leads:read", "leads:write"};
        created.digest = token(ids_.size());
        ids_.push_back(created.key);
        apply({.kind = StreamKind::key, .key = created.key}, 1, std::move(created));
    }

    void apply(const Stream& stream, std::uint64_t revision, EventBody body) {
        Event event;
        event.envelope.seq = tables_.next_seq();
        event.envelope.time = system_clock().now();
        event.envelope.workspace = "bench";
        event.envelope.stream = stream;
        event.envelope.stream_revision = revision;
        event.body = std::move(body);
        tables_.apply(event, token(event.envelope.seq));
    }

    Tables tables_;
    double bytes_a_key_ = 0;
    std::vector<KeyId> ids_;
    std::uint64_t changed_ = 0;
};

// The same tables behind a lock that readers share.
class LockedLedger {
public:
    explicit LockedLedger(Ledger& ledger) : ledger_(ledger) {}
    std::uint64_t revision(const Digest& digest) const {
        const std::shared_lock lock(mutex_);
        return ledger_.revision(digest);
    }
    void change_some(int events) {
        const std::unique_lock lock(mutex_);
        ledger_.change_some(events);
    }

private:
    Ledger& ledger_;
    mutable std::shared_mutex mutex_;
};

class Measurement {
public:
    Measurement(std::uint64_t keys, Seconds duration) : duration_(duration), ledger_(keys) {
        std::printf("bytes_a_key %.1f\n", ledger_.bytes_a_key());
        const std::size_t step = keys / std::min<std::size_t>(keys, tokens_max);
        for (std::uint64_t key = 0; key < keys; key += step) tokens_.push_back(token(key));
    }

    void run_all() {
        for (const int readers : {1, 2}) {
            for (const bool changing : {false, true}) {
                measure("tables", readers, changing, ledger_);
                measure("locked", readers, changing, locked_);
            }
        }
    }

private:
    void measure(const char* what, int readers, bool changing, auto& keys) {
        std::atomic<bool> stop = false;
        std::atomic<std::uint64_t> looked = 0;
        std::uint64_t changed = 0;
        std::vector<std::thread> threads;
        for (int reader = 0; reader < readers; ++reader) {
            threads.emplace_back([&, next = tokens_.size() / 2 * static_cast<std::size_t>(reader)] {
                std::uint64_t found = 0;
                for (std::size_t i = next; !stop; ++i) {
                    if (keys.revision(tokens_[i % tokens_.size()]) == 0) std::abort();
                    ++found;
                }
                looked += found;
            });
        }
        if (changing) {
            threads.emplace_back([&] {
                auto next = std::chrono::steady_clock::now();
                for (; !stop; changed += events_a_batch) {
                    keys.change_some(events_a_batch);
                    std::this_thread::sleep_until(next += between_batches);
                }
            });
        }
        const auto began = std::chrono::steady_clock::now();
        std::this_thread::sleep_for(duration_);
        stop = true;
        const Seconds took = std::chrono::steady_clock::now() - began;
        for (std::thread& thread : threads) thread.join();
        std::printf("%s %d %.0f %.0f\n", what, readers, static_cast<double>(looked) / took.count(),
                    static_cast<double>(changed) / took.count());
    }

    const Seconds duration_;
    Ledger ledger_;
    LockedLedger locked_{ledger_};
    std::vector<Digest> tokens_;
};

}  // namespace
}}  // namespace keyledger::tools

int main(int argc, char** argv) {
    if (argc != 4) {
        std::fprintf(stderr, "usage: read_tables KEYS ROUNDS SECONDS\n");
        return 2;
    }
    keyledger::Measurement measurement(std::strtoull(argv[1], nullptr, 10),
                                       keyledger::Seconds(std::atof(argv[3])));
    for (int round = std::atoi(argv[2]); round > 0; --round) measurement.run_all();
}
