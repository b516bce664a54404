#pragma once
// The build includes this header first wherever Cap'n Proto is used, also in generated sources.
//
// Cap'n Proto 0.9 expects the compiler to reverse StringPtr's comparisons. The standard forbids
// that where a class declares both == and != (P2468), so <capnp/blob.h> needs these two. Cap'n
// Proto 1.0.1 has no such fault, and with it the build leaves this header out.

#include <kj/string.h>

namespace kj {
// clang-format off
inline bool operator==(const char* left, const StringPtr& right) { return right.operator==(left); }
inline bool operator!=(const char* left, const StringPtr& right) { return !right.operator==(left); }
// clang-format on
}  // namespace kj
