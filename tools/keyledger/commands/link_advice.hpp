#pragma once
// What an operator does about a node that another one has no link to. Pure.

#include "http/json/json_document.hpp"

#include <string>

namespace keyledger { inline namespace tools {

// Where nodes of two ledgers have met. Either side sees the other as the stranger, so the advice
// says how to tell which ledger to keep.
std::string how_to_end_second_ledger();

// By the `linkProblem` of a node in the document of GET /v1/cluster.
std::string advice_for_link(const JsonValue& cluster, const JsonValue& node);

}}  // namespace keyledger::tools
