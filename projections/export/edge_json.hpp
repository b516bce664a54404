#pragma once
// The JSON members of edge groups, and of the events about light edges.

#include "ledger/base/json_writer.hpp"
#include "ledger/rules/edges.hpp"

namespace keyledger { inline namespace projections {

void write_edge_members(JsonWriter& writer, const EdgeGroup& group);
void write_edge_members(JsonWriter& writer, const EdgeGroupSet& set);
void write_edge_members(JsonWriter& writer, const EdgeStarted& started);
void write_edge_members(JsonWriter& writer, const EdgeStopped& stopped);
void write_edge_members(JsonWriter& writer, const UsageReported& reported);
void write_edge_members(JsonWriter& writer, const FeedSealed& sealed);

}}  // namespace keyledger::projections
