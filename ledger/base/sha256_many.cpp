#include "ledger/base/sha256_many.hpp"

#include "ledger/base/sha256.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <cstddef>
#include <cstring>
#include <utility>

#if defined(__x86_64__)
#include "ledger/base/sha256_lanes.hpp"

#include <cpuid.h>
#endif

namespace keyledger { inline namespace ledger {
namespace {

// With fewer messages most lanes idle, and OpenSSL is faster.
constexpr std::size_t vector_batch_min = 4;

#if defined(__x86_64__)

using sha256_lanes::block_bytes;
using sha256_lanes::Blocks;
using sha256_lanes::state_words;
using sha256_lanes::States;

[[gnu::target("avx2")]] void compress_avx2(States<8>& states, const Blocks<8>& blocks) {
    using Vector [[gnu::vector_size(32)]] = std::uint32_t;
    sha256_lanes::compress<Vector>(states, blocks);
}

// AVX-512 for its rotations, ternary logic and 32 registers, but at 256 bits: 512-bit instructions
// lower a Skylake core's clock by a quarter, also for the code between two batches.
[[gnu::target("avx512f,avx512vl")]] void compress_avx512(States<8>& states,
                                                         const Blocks<8>& blocks) {
    using Vector [[gnu::vector_size(32)]] = std::uint32_t;
    sha256_lanes::compress<Vector>(states, blocks);
}

// Cuts a message into padded blocks. Only blocks that are not wholly inside `tail` are copied.
class PaddedBlocks {
public:
    void start(const Sha256Message& message) {
        rest_ = message;
        bits_ = (message.head.size() + message.tail.size()) * 8;
        has_end_mark_ = is_done_ = false;
    }

    bool is_done() const { return is_done_; }

    // Valid until the next call.
    const char* next() {
        if (!rest_.head.empty() || rest_.tail.size() < block_bytes) return assemble();
        const char* block = rest_.tail.data();
        rest_.tail.remove_prefix(block_bytes);
        return block;
    }

private:
    const char* assemble() {
        block_ = {};
        std::size_t filled = take(rest_.head, 0);
        filled = take(rest_.tail, filled);
        if (filled < block_bytes && !has_end_mark_) {
            block_[filled++] = '\x80';
            has_end_mark_ = true;
        }
        if (filled + sizeof bits_ <= block_bytes) {
            const std::uint64_t big_endian = __builtin_bswap64(bits_);
            std::memcpy(&block_[block_bytes - sizeof bits_], &big_endian, sizeof bits_);
            is_done_ = true;
        }
        return block_.data();
    }

    // Not memcpy: for a size known to be small GCC emits `rep movs`, which is slow to start.
    std::size_t take(std::string_view& part, std::size_t filled) {
        const std::size_t count = std::min(part.size(), block_bytes - filled);
        std::copy_n(part.data(), count, block_.data() + filled);
        part.remove_prefix(count);
        return filled + count;
    }

    std::array<char, block_bytes> block_{};
    Sha256Message rest_;
    std::uint64_t bits_ = 0;
    bool has_end_mark_ = false, is_done_ = true;
};

// A lane takes the next message as soon as it has finished one, so lengths need not match.
template <std::size_t Lanes>
void hash_in_lanes(std::span<const Sha256Message> messages, std::span<Digest> digests,
                   void (*compress)(States<Lanes>&, const Blocks<Lanes>&)) {
    static constexpr std::array<char, block_bytes> idle_block{};
    alignas(block_bytes) States<Lanes> states{};
    std::array<PaddedBlocks, Lanes> lanes;
    std::array<Digest*, Lanes> results{};
    Blocks<Lanes> blocks{};
    for (std::size_t started = 0, finished = 0; finished < messages.size();) {
        for (std::size_t lane = 0; lane < Lanes; ++lane) {
            if (!results[lane] && started < messages.size()) {
                lanes[lane].start(messages[started]);
                results[lane] = &digests[started++];
#pragma GCC unroll 8
                for (std::size_t i = 0; i < state_words; ++i)
                    states[i][lane] = sha256_lanes::initial_state[i];
            }
            blocks[lane] = results[lane] ? lanes[lane].next() : idle_block.data();
        }
        compress(states, blocks);
        for (std::size_t lane = 0; lane < Lanes; ++lane) {
            if (!results[lane] || !lanes[lane].is_done()) continue;
            std::uint8_t* const digest = std::exchange(results[lane], nullptr)->data();
#pragma GCC unroll 8
            for (std::size_t i = 0; i < state_words; ++i) {
                const std::uint32_t big_endian = __builtin_bswap32(states[i][lane]);
                std::memcpy(digest + i * sizeof big_endian, &big_endian, sizeof big_endian);
            }
            finished += 1;
        }
    }
}

// Clang 14 has no __builtin_cpu_supports("sha").
bool has_sha_instructions() {
    unsigned eax = 0, ebx = 0, ecx = 0, edx = 0;
    return __get_cpuid_count(7, 0, &eax, &ebx, &ecx, &edx) != 0 && (ebx & bit_SHA) != 0;
}

#endif

Sha256Engine fastest_engine() {
#if defined(__x86_64__)
    if (has_sha_instructions()) return Sha256Engine::openssl;
#endif
    for (const Sha256Engine engine : {Sha256Engine::avx512, Sha256Engine::avx2}) {
        if (is_supported(engine)) return engine;
    }
    return Sha256Engine::openssl;
}

}  // namespace

bool is_supported(Sha256Engine engine) {
#if defined(__x86_64__)
    if (engine == Sha256Engine::avx2) return __builtin_cpu_supports("avx2");
    if (engine == Sha256Engine::avx512) return __builtin_cpu_supports("avx512vl");
#endif
    return engine == Sha256Engine::openssl;
}

void sha256_many(std::span<const Sha256Message> messages, std::span<Digest> digests) {
    static const Sha256Engine fastest = fastest_engine();
    sha256_many(messages, digests,
                messages.size() < vector_batch_min ? Sha256Engine::openssl : fastest);
}

void sha256_many(std::span<const Sha256Message> messages, std::span<Digest> digests,
                 [[maybe_unused]] Sha256Engine engine) {
    assert(messages.size() == digests.size() && is_supported(engine));
#if defined(__x86_64__)
    if (engine == Sha256Engine::avx2) return hash_in_lanes<8>(messages, digests, compress_avx2);
    if (engine == Sha256Engine::avx512) return hash_in_lanes<8>(messages, digests, compress_avx512);
#endif
    for (std::size_t i = 0; i < messages.size(); ++i)
        digests[i] = sha256({messages[i].head, messages[i].tail});
}

}}  // namespace keyledger::ledger
