#pragma once
// Write-ahead logs that are written behind RocksDB's back, in order.
//
// A write that isn't synced then touches only memory, however slow the disk is. Its bytes reach the
// file with the next sync, or a few milliseconds later. So `kill -9` can lose what a power cut can.
//
// RocksDB begins a new log when it has enough in memory, and syncs the old one only later. A power
// cut could take the end of the old one, and leave what was written after it. Here the old one is
// durable before the new one exists, so a crash always leaves a prefix of the writes.

#include <memory>
#include <string>

namespace rocksdb {
class Env;
}

namespace keyledger { inline namespace ledger {

// For the database in `directory`, which it outlives. Writes wait once 64 MiB are queued. After a
// fault of a log, each later write and sync gives that fault.
std::unique_ptr<rocksdb::Env> writing_logs_behind(const rocksdb::Env& base,
                                                  const std::string& directory);

}}  // namespace keyledger::ledger
