#include "ledger/base/random.hpp"

#include <sodium.h>

#include <array>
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
};

}  // namespace

Random& system_random() {
    static SystemRandom random;
    return random;
}

}}  // namespace keyledger::ledger
