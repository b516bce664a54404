#include "ledger/base/random.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <cstdlib>

namespace keyledger::inline ledger {

namespace {

// Each refill is a fresh 256-bit seed from the kernel, expanded by libsodium's ChaCha20: an event
// needs over 100 random bytes, and the kernel's own generator is ten times slower. What was given
// away is wiped. No process here forks and goes on.
class Reserve {
public:
    ~Reserve() { sodium_memzero(bytes_.data(), bytes_.size()); }

    void take(std::span<std::uint8_t> out) {
        if (out.size() > bytes_.size() - used_) {
            std::array<std::uint8_t, randombytes_SEEDBYTES> seed;
            randombytes_buf(seed.data(), seed.size());
            randombytes_buf_deterministic(bytes_.data(), bytes_.size(), seed.data());
            sodium_memzero(seed.data(), seed.size());
            used_ = 0;
        }
        std::copy_n(bytes_.begin() + used_, out.size(), out.begin());
        sodium_memzero(bytes_.data() + used_, out.size());
        used_ += out.size();
    }

    static constexpr std::size_t size = 4096;

private:
    std::array<std::uint8_t, size> bytes_{};
    std::size_t used_ = size;
};

class SystemRandom final : public Random {
public:
    // A negative answer means that the kernel gives no randomness: nothing can be minted safely.
    SystemRandom() {
        if (sodium_init() < 0) std::abort();
    }

    void fill(std::span<std::uint8_t> bytes) override {
        thread_local Reserve reserve;
        if (bytes.size() > Reserve::size / 4)
            randombytes_buf(bytes.data(), bytes.size());
        else
            reserve.take(bytes);
    }
};

}  // namespace

Random& system_random() {
    static SystemRandom random;
    return random;
}

}  // namespace keyledger::inline ledger
