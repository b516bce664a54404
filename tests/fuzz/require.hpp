#pragma once
// The fuzzers' assertion: libFuzzer reports an abort together with the input that caused it.

#include <cstdio>
#include <cstdlib>
#include <source_location>

namespace keyledger {

inline void require(bool holds, std::source_location place = std::source_location::current()) {
    if (holds) return;
    std::fprintf(stderr, "FAIL: %s:%u\n", place.file_name(), place.line());
    std::abort();
}

}  // namespace keyledger
