#include "ledger/base/random.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdlib>

namespace keyledger { inline namespace ledger {

namespace {

// What libsodium gets from the kernel in one system call.
constexpr std::size_t direct_bytes_max = 256;

class SystemRandom final : public Random {
public:
    // A negative answer means that the kernel gives no randomness: nothing can be minted safely.
    SystemRandom() {
        if (sodium_init() < 0) std::abort();
    }

    void fill(std::span<std::uint8_t> bytes) override {
        if (bytes.empty()) return;  // libsodium takes no null pointer
        if (bytes.size() <= direct_bytes_max) return randombytes_buf(bytes.data(), bytes.size());
        // For the salts of many events, expanding a seed with ChaCha20 is several times faster than
        // the kernel. The seed serves this call only.
        std::array<std::uint8_t, randombytes_SEEDBYTES> seed;
        randombytes_buf(seed.data(), seed.size());
        randombytes_buf_deterministic(bytes.data(), bytes.size(), seed.data());
        sodium_memzero(seed.data(), seed.size());
    }

    // This is the counter of RFC 9562, section 6.2, method 1. It starts in its lower half.
    std::uint16_t id_rank(std::int64_t millisecond, std::uint16_t drawn) override {
        const std::uint64_t lowest = static_cast<std::uint64_t>(millisecond) * (id_rank_max + 1);
        const std::uint64_t highest = lowest + id_rank_max;
        auto& counter = counters_[static_cast<std::uint64_t>(millisecond) % counters_.size()];
        std::uint64_t last = counter.load(), next = 0;
        do {
            const bool is_counting = lowest <= last && last <= highest;
            next = is_counting ? std::min(last + 1, highest) : lowest + drawn / 2;
        } while (!counter.compare_exchange_weak(last, next));
        return static_cast<std::uint16_t>(next - lowest);
    }

private:
    // Each holds a millisecond and its last rank. One counter wouldn't do, because callers take
    // turns with different times: a thread may be delayed, and the ledger's time may be ahead.
    std::array<std::atomic<std::uint64_t>, 1024> counters_{};
};

}  // namespace

Random& system_random() {
    static SystemRandom random;
    return random;
}

}}  // namespace keyledger::ledger
