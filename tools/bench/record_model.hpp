#pragma once
// A model of recording checks on several workers that own disjoint keys. The server doesn't work
// this way; the model tells what it would gain.
//
// Each worker has its own batcher, tables and index files, and runs the server's functions on them.
// Assigning seqs, the tree and the synced write stay serial. Two designs are compared:
//
//   one_stream   the current format: each event names the hash of the one before, so hashing is
//                serial too
//   per_shard    a uses stream for each worker, which hashes its own events
//
// The model's log only takes the bytes and is not a valid ledger: it lacks the keys' creations.
// For the same reason, packing looks for a key's number in the cache alone and never in RocksDB.

#include "ledger/rules/identifiers.hpp"

#include <cstddef>
#include <span>
#include <string>

namespace keyledger::inline tools {

// Runs both designs on one and two workers, `rounds` times in turn, with ledgers in `directory`.
// Prints a JSON line for each, with the wall-clock microseconds per row of each phase.
void run_record_model(const std::string& directory, std::span<const KeyId> keys,
                      std::size_t flush_rows, std::size_t rounds);

}  // namespace keyledger::inline tools
