#pragma once
// The erasures of owners that a ledger has seen.

#include "ledger/rules/event.hpp"
#include "projections/history/history.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// What one command erased, in as many events as it took.
struct PastErasure {
    std::uint64_t seq = 0;   // of the first of them
    std::uint64_t last = 0;  // of its last ValuesErased
    Timestamp time{};
    std::vector<ErasedKey> times;
    std::vector<ErasedValue> values;
    std::size_t revoked = 0;  // keys that were revoked with it
};

// Nothing if no erasure begins there.
std::optional<PastErasure> erasure_at(const History& history, std::uint64_t seq);

// From the first on that begins at `from` or later, at most `limit`. Reads their events.
std::vector<PastErasure> erasures_of(const History& history, std::uint64_t from, std::size_t limit);

// What all of them name, without personal data: a ledger that is restored from an older backup
// erases the same by it. The first line has the id of the ledger's first event, each other one what
// a ValuesErased says of a key or of a single value:
//
//   keyledger erasures ID
//   SEQ KEY FROM UNTIL
//   SEQ NAME EVENT ROW TIME
//   end
//
// The last line shows that the list is complete.
std::string erasure_list(const History& history);
inline constexpr std::size_t erasure_list_bytes_max = std::size_t{256} * 1024 * 1024;
inline constexpr std::string_view erasure_list_head = "keyledger erasures ";
inline constexpr std::string_view erasure_list_end = "end";

// With the lines that only a list saved earlier has, unless that is of another ledger.
std::string merged_erasure_list(const std::string& list, std::string_view saved);

}}  // namespace keyledger::projections
