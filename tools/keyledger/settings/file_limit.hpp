#pragma once
// What a process that may have so many files open has them for.

#include <algorithm>
#include <cstdint>

namespace keyledger { inline namespace tools {

// The ledger's own, most of them tables of RocksDB: without room for a new one it can't go on.
inline constexpr std::uint64_t files_beside_connections = 640;

// How many more than `connections` may be open for as long as it takes to refuse them.
constexpr std::uint64_t refusals_beside(std::uint64_t connections) {
    return connections / 8;
}

constexpr std::uint64_t files_needed(std::uint64_t connections) {
    return connections + refusals_beside(connections) + files_beside_connections;
}

// With fewer, a server doesn't start.
inline constexpr std::uint64_t files_min = files_needed(64);

// How many connections to take: `wanted`, if there are files for them.
constexpr std::uint64_t connections_for(std::uint64_t files_max, std::uint64_t wanted) {
    const std::uint64_t kept = std::min(files_max, files_beside_connections);
    return std::min(wanted, (files_max - kept) / 9 * 8);
}

}}  // namespace keyledger::tools
