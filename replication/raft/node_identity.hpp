#pragma once
// What a directory says of its node alone: rows of the family `meta` that no event makes.
//
//   "node_id"      u64            drawn once; no other directory of the cluster has it
//   "cluster_id"   32 hex digits  the same in all nodes that belong together
//   "boot"         u64            how often this node was started
//   "edge"         ""             it never signs: it has no key to do it with
//   "copied"       u64            so many events it had when it was restored, or left its cluster

#include "ledger/base/random.hpp"
#include "ledger/base/result.hpp"
#include "ledger/log/event_log.hpp"
#include "projections/tables/tables.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace replication {

inline constexpr std::string_view node_id_row = "node_id";
inline constexpr std::string_view cluster_id_row = "cluster_id";
inline constexpr std::string_view boot_row = "boot";
inline constexpr std::string_view edge_row = "edge";
inline constexpr std::string_view copied_row = "copied";

// Never 0.
std::uint64_t draw_node_id(Random& random);
std::string draw_cluster_id(Random& random);

// Nothing in a log that never got one.
std::optional<std::uint64_t> node_id(const EventLog& log);
std::optional<std::string> cluster_id(const EventLog& log);
Row row_of_node_id(std::uint64_t node);
bool is_edge(const EventLog& log);
// Before this one the events were another directory's, and signed there; 0 where none were.
std::uint64_t copied_until(const EventLog& log);
Row row_of_copied(std::uint64_t events);

// The number of the start that begins now, larger than any before it. It is on the disk before it
// is used: the ledger may not have told this node yet of a start that it said to another.
Result<std::uint64_t, LogFault> next_boot(EventLog& log, const Tables& tables, std::uint64_t node);

}}  // namespace keyledger::replication
