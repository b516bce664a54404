#pragma once
// A blank value, such as `quota:`, means the default. It may also be a template's unset variable.

#include "tools/keyledger/apply/planner.hpp"

#include <string_view>

namespace keyledger { inline namespace tools {

inline constexpr const char* blank_refusal = "This is blank. Give it a value.";
inline constexpr const char* blank_warning = "warning: this is blank, so it gets the default";

// Whether the blank at this JSON Pointer would lift a limit or another protection, once the change
// has been planned.
bool blank_lifts_limit(const ConfigChange& change, std::string_view pointer);

}}  // namespace keyledger::tools
