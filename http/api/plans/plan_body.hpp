#pragma once
// The bodies of requests that create or change a plan.

#include "http/requests/bodies.hpp"
#include "ledger/rules/command.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct PlanBody {
    std::string slug;
    PlanTerms terms;
    std::optional<std::uint64_t> revision;  // that a patch is for
    Remarks remarks;
};

Parsed<PlanBody> parse_plan(std::string_view body);
// Merges the patch into `current`, which is the plan as the API shows it.
Parsed<PlanBody> parse_plan_patch(std::string_view body, std::string_view current);

}}  // namespace keyledger::http
