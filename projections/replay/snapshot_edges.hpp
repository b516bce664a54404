#pragma once
// Edge groups and the runs of light edges, as a snapshot's first chunk stores them.

#include "projections/tables/edge_table.hpp"
#include "projections/tables/record_codec.hpp"

#include <string>

namespace keyledger { inline namespace projections {

void append_edges(std::string& out, const EdgeTable::Contents& contents);
// The result is meaningless if the reader has failed.
EdgeTable::Contents read_edges(RecordReader& reader);

}}  // namespace keyledger::projections
