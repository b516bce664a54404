#pragma once
// How long the disk takes until what was written to it is durable: what each change waits for.

#include "replication/raft/time_histogram.hpp"

namespace keyledger { inline namespace replication {

using SyncTimes =
    TimeHistogram<500, 1'000, 2'000, 5'000, 10'000, 25'000, 50'000, 100'000, 500'000, 2'000'000>;

}}  // namespace keyledger::replication
