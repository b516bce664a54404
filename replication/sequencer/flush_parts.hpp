#pragma once
// Splits a backlog of uses into several flushes. A flush is one Raft entry, which has a maximum
// size, and the ledger thread sends no heartbeats while it works on one.

#include "ledger/rules/event.hpp"

#include <cstddef>
#include <vector>

namespace keyledger { inline namespace replication {

struct FlushLimits {
    std::size_t rows_wanted = 32'768;  // some 30 ms of the ledger thread
    // Leaves room in an entry for the commands that share the batch.
    std::size_t bytes_max = std::size_t{32} * 1024 * 1024;
};

// Rows that begin earlier come in earlier parts; within a part, rows keep their order. No part is
// empty. After a crash, `UsageGap` begins before the latest `first` of the recorded rows, so it
// covers all parts that are missing.
std::vector<std::vector<UseRow>> flush_parts(std::vector<UseRow> rows, const FlushLimits& limits);

}}  // namespace keyledger::replication
