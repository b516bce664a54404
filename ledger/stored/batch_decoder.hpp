#pragma once
// Decodes consecutive events together, so that their leaf hashes and commitments can be computed in
// one call of sha256_many.

#include "ledger/base/sha256_many.hpp"
#include "ledger/rules/event.hpp"
#include "ledger/stored/personal.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace ledger {

struct ReadEvent {
    std::uint64_t seq = 0;
    Digest leaf{};               // as from stored_leaf_hash()
    std::optional<Event> event;  // as from decode(): nothing if the bytes are damaged
};

// For a slot that was last used on another core, or long ago.
[[gnu::always_inline]] inline void prefetch(const ReadEvent& read) {
    constexpr std::size_t line_bytes = 64;
    for (std::size_t offset = 0; offset < sizeof read; offset += line_bytes) {
        __builtin_prefetch(reinterpret_cast<const char*>(&read) + offset);
    }
}

// For one thread at a time. Keeps its buffers from batch to batch.
class BatchDecoder {
public:
    // Copies the bytes.
    void add(std::uint64_t seq, std::string_view leaf, std::string_view personal);
    std::size_t size() const { return added_.size(); }
    std::size_t bytes() const { return bytes_.size(); }

    // Overwrites `events`, one for each that was added, and starts a new batch. Reuses the memory
    // they hold, so that passing the same ones again saves most allocations.
    void decode_into(std::span<ReadEvent> events);

private:
    struct Added {
        std::uint64_t seq = 0;
        std::size_t leaf_bytes = 0, personal_bytes = 0;
        std::size_t openings_end = 0;
        bool needs_hash = false;
    };

    void verify_hashes(std::span<ReadEvent> events);

    std::vector<Added> added_;
    std::string bytes_;  // leaf and personal values of each
    std::vector<CommitmentOpening> openings_;
    std::vector<Sha256Message> messages_;  // the leaves, then the openings
    std::vector<Digest> digests_;
};

}}  // namespace keyledger::ledger
