#pragma once
// Erasures that a restored ledger lacks, because they came after its last event.

#include "http/json/json_document.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"
#include "tools/keyledger/terminal/failure.hpp"

#include <cstdint>
#include <map>
#include <set>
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

struct ListedErasures {
    std::string file;  // as in KnownErasures
    // What they erase of the kept events.
    std::map<KeyId, std::vector<ErasedKey>> times;
    std::set<ErasedValue> values;
    // The keys that they name, and the events that lose an owner or metadata, kept or not.
    std::set<std::string> named_keys;
    std::set<std::uint64_t> named_events;
};

// The erasures that came after the first `events` of `log`. `tables` are restored from it.
Result<ListedErasures, Failure> list_erasures(const EventLog& log, const Tables& tables,
                                              std::uint64_t events, const KnownErasures& known);

// Copies stay in the ledger's files until its first start. `told` gets what the user should know
// about it, in lines.
Result<void, Failure> erase_again(EventLog& log, Tables& tables, ListedErasures listed,
                                  std::string& told);

}}  // namespace keyledger::tools
