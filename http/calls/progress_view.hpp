#pragma once
// Where long work shows how far it is.

#include <cstdint>
#include <string_view>

namespace keyledger { inline namespace http {

struct ProgressState {
    std::string_view doing;        // "imported"
    std::uint64_t done = 0;        // what was done, as people count it
    std::string_view things;       // "keys"
    std::uint64_t bytes_done = 0;  // what the share is computed from
    std::uint64_t bytes_all = 0;   // 0: nobody knows
};

// This base class shows nothing.
class ProgressView {
public:
    ProgressView() = default;
    ProgressView(const ProgressView&) = delete;
    ProgressView& operator=(const ProgressView&) = delete;
    virtual ~ProgressView() = default;

    virtual void show(const ProgressState& /*state*/) {}
    virtual void clear() {}
};

}}  // namespace keyledger::http
