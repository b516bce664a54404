#pragma once
// A last write that a power cut has left half done is dropped, unless a checkpoint covers it.
//
// Such a write was never confirmed. But a disk that zeroes a confirmed sector looks the same, so
// the drop counts as a possible loss. The file DIR/torn remembers it until the ledger has noted it.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "ledger/rocksdb/torn_record.hpp"

#include <optional>
#include <string>

namespace keyledger { inline namespace tools {

// The record that the next start will drop. Changes no file.
std::optional<TornRecord> droppable_torn_write(const std::string& data);

// Before the ledger is opened for writing.
Result<void, LogFault> drop_torn_write(const std::string& data);

// Returns whether a write was dropped since the last call. Only a sole voter notes a pending loss:
// any other node gets what it lacks from its cluster.
Result<bool, LogFault> note_torn_write(const std::string& data, EventLog& log, bool is_sole_voter);

}}  // namespace keyledger::tools
