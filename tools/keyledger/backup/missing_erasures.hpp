#pragma once
// Erasures that a restored ledger lacks, because they came after its last event.

#include "http/json/json_document.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Refuses a file that is too long for a list, before a restore does its work. Reads nothing.
Result<void, Failure> check_erasure_file(const std::string& file);

// Where a ledger learns of them. Each may be empty.
struct KnownErasures {
    std::string file{};                // with lists, as in past_erasures.hpp
    std::vector<std::string> lists{};  // of a bucket
    std::vector<JsonValue> events{};   // the data of a newer copy's ValuesErased
};

// Erases in `log` what later events had erased of its first `events`. `tables` are restored from
// it. Copies stay in the ledger's files until its first start. `told` gets what the user should
// know about it, in lines.
Result<void, Failure> erase_again(EventLog& log, Tables& tables, std::uint64_t events,
                                  const KnownErasures& known, std::string& told);

}}  // namespace keyledger::tools
