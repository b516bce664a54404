#pragma once
// Rows of `history` that list the uses of a key: one row for all that write_use_rows has of the
// key, instead of one for each event.
//
//   key id, 2^63 + last seq:u64be  ->  "U", then from each seq back to the one before it:varint
//
// A key's lists come after all its other rows. They don't overlap, since each write begins where
// the one before it ended. The last seq is in the row key: once that use is too old to keep, so is
// the whole list.

#include "ledger/log/event_log.hpp"
#include "ledger/values/identifiers.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace projections {

// Greater than any seq.
inline constexpr std::uint64_t use_lists_begin = std::uint64_t{1} << 63;

// Longer lists are split, so that a few uses can be read without all others.
inline constexpr std::size_t listed_uses_max = 1024;

// Whether the log's format allows lists. Programs that can't read them refuse to open such a log.
bool may_have_use_lists(const EventLog& log);

// `seqs` ascend.
void write_use_lists(const EventLog::RowSink& sink, const KeyId& key,
                     std::span<const std::uint64_t> seqs);

// The seqs in a row, newest first; nothing if the row is not a list.
std::optional<std::vector<std::uint64_t>> listed_uses(std::string_view row_key,
                                                      std::string_view value);

// The first `limit` uses from `from` on that are in lists, in ascending order.
std::vector<std::uint64_t> first_listed_uses(const EventLog& log, const KeyId& key,
                                             std::uint64_t from, std::size_t limit);
// The last `limit` before `end`, in the same order.
std::vector<std::uint64_t> last_listed_uses(const EventLog& log, const KeyId& key,
                                            std::uint64_t end, std::size_t limit);

}}  // namespace keyledger::projections
