#pragma once
// How long a merge patch is merged anew, where others change the same thing meanwhile.

#include <chrono>

namespace keyledger { inline namespace http {

// One that meets a newer revision is merged into that: its caller named none. Where there is always
// another one, it is 503 in the end, and may be tried again.
inline constexpr std::chrono::seconds merging_max{5};

}}  // namespace keyledger::http
