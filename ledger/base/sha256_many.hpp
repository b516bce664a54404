#pragma once
// SHA-256 of many independent messages at once, one in each lane of a vector register.

#include "ledger/base/bytes.hpp"

#include <cstdint>
#include <span>
#include <string_view>

namespace keyledger { inline namespace ledger {

// The message `head || tail`: a prefix and a leaf, or a salt and a value. Either may be empty.
struct Sha256Message {
    std::string_view head, tail;
};

enum class Sha256Engine : std::uint8_t { openssl, avx2, avx512 };

// Whether this processor can run it.
bool is_supported(Sha256Engine engine);

// Sets digests[i] to the hash of messages[i]. The spans have the same size, and no digest overlaps
// a message. Lengths may differ; batches of 32 or more keep the lanes full. Uses OpenSSL for short
// batches and on processors with SHA instructions, so any batch size is fine. Any thread.
void sha256_many(std::span<const Sha256Message> messages, std::span<Digest> digests);

// The same with a given engine, which must be supported. For tests and measurements.
void sha256_many(std::span<const Sha256Message> messages, std::span<Digest> digests,
                 Sha256Engine engine);

}}  // namespace keyledger::ledger
