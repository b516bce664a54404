#pragma once
// Times each step of recording a flush, on one thread and with a worker. It runs the server's own
// code, one step at a time, so that nothing else competes for two cores.

#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"
#include "tools/bench/record_ledger.hpp"

#include <cstddef>

namespace keyledger { inline namespace tools {

// Prints a JSON line for each round and number of threads, with the microseconds per row of each
// step, and the worker's CPU time. Moves `log` to the format with packed uses.
void time_record_steps(EventLog& log, Tables& tables, CheckCycle& checks, std::size_t flush_rows,
                       std::size_t rounds);

}}  // namespace keyledger::tools
