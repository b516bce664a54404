#pragma once
// Where a request's body is put together.

#include "http/wire/message.hpp"

#include <cstddef>
#include <memory>
#include <string_view>

namespace keyledger { inline namespace http {

// A body's buffer that is larger is given back when the body is no longer needed. Up to this size
// the buffer is part of what a connection costs, and no budget pays for it.
inline constexpr std::size_t kept_body_bytes_max = 16 * 1024;

// Grows with what has come, not with what was announced: an announcement costs its sender nothing.
class BodyBuffer {
public:
    // The whole body has at most `bytes_max`, so the buffer need not grow beyond that.
    void append(std::string_view piece, std::size_t bytes_max);
    std::size_t capacity() const { return capacity_; }

    // The bytes that were appended, and behind them body_slack zeros. Lasts until the next append()
    // or clear().
    std::string_view whole();

    void clear();

private:
    std::unique_ptr<char[]> bytes_;
    std::size_t size_ = 0;
    std::size_t capacity_ = 0;  // without the slack
};

}}  // namespace keyledger::http
