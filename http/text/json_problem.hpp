#pragma once
// What is wrong with a JSON document that a person wrote.

#include "http/json/field_fault.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

// `faults` are those that parse_json(text) found. Names the line, by numbers that begin with
// `first_line`, and the mistake where it is a usual one.
std::string json_problem(std::string_view text, const FaultList& faults,
                         std::uint64_t first_line = 1);

}}  // namespace keyledger::http
