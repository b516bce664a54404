#pragma once
// Erasures that a restored ledger lacks, because they came after its last event.

#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Refuses a file that is too long for a list, before a restore does its work. Reads nothing.
Result<void, Failure> check_erasure_file(const std::string& file);

// Erases in the ledger of `directory`, which has `events` events, what later events of its original
// had erased, as `file` and `lists` say (past_erasures.hpp), and those that `original` has. Each
// may be missing: an empty name, a null. Copies stay in the ledger's files until its
// first start. `told` gets what the user should know about it, in lines.
Result<void, Failure> erase_again(const std::string& directory, std::uint64_t events,
                                  const std::string& file, std::vector<std::string> lists,
                                  const EventLog* original, std::string& told);

}}  // namespace keyledger::tools
