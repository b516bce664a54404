#pragma once
// What to say about a variable that a shell or a template engine should have replaced. Both follow
// the value's place. They don't quote the value, which may be a secret.

namespace keyledger { inline namespace tools {

inline constexpr const char* placeholder_warning =
    ": warning: this seems to contain a variable, but is used as written";
inline constexpr const char* placeholder_refusal = "has a variable that was not expanded";

}}  // namespace keyledger::tools
