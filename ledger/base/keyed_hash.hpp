#pragma once
// A hash that nobody outside this process can predict: for tables whose keys others may choose.

#include "ledger/base/bytes.hpp"

#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace ledger {

// SipHash-2-4 by libsodium, with a key drawn once a process. Any thread; differs from run to run,
// so that it must never decide an order that is seen.
std::uint64_t keyed_hash(std::string_view bytes);

// The same of a digest, in a few instructions: two have the same low 32 bits with a chance of
// 2^-32, whoever chose them without knowing this process's keys (multilinear hashing, Lemire and
// Kaser 2014, 2.1). An import brings digests that may be hashes of nothing.
std::uint64_t keyed_hash(const Digest& digest);

struct KeyedDigestHash {
    std::size_t operator()(const Digest& digest) const noexcept { return keyed_hash(digest); }
};

}}  // namespace keyledger::ledger
