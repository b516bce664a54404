#pragma once
// Fits a built-in profile to a ledger's format, so that using it is never refused.

#include "ledger/rules/workspace.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

struct FittedProfile {
    WorkspaceDocument document;
    std::vector<LaterField> omitted{};
};

// Leaves out the fields that the ledger's `current` format lacks. Only those that the profile had
// in 0.4.0 may move the format, up to the one that all nodes and edges can read.
FittedProfile fit_profile(WorkspaceDocument profile, std::uint32_t current, std::uint32_t readable);

std::string omission_warning(std::string_view profile, const LaterField& field);

}}  // namespace keyledger::http
