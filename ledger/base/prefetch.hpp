#pragma once
// Asks the processor for memory that will be read soon.

#include <cstddef>

namespace keyledger { inline namespace ledger {

// Reads nothing itself. An object needn't begin with a cache line, so it may end in one more.
template <class Object>
[[gnu::always_inline]] inline void prefetch_object(const Object& object) {
    constexpr std::size_t line_bytes = 64;
    const char* const bytes = reinterpret_cast<const char*>(&object);
    for (std::size_t at = 0; at < sizeof object; at += line_bytes) __builtin_prefetch(bytes + at);
    __builtin_prefetch(bytes + sizeof object - 1);
}

}}  // namespace keyledger::ledger
