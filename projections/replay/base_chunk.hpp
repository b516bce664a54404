#pragma once
// A snapshot's first chunk, which has all of the tables except workspaces and keys.

#include "projections/tables/tables.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace projections {

std::string base_chunk(const Tables::Base& base);
std::optional<Tables::Base> read_base_chunk(std::string_view chunk);

}}  // namespace keyledger::projections
