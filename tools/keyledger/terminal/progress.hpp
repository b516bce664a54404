#pragma once
// How far long work is: one line that is written over, on a terminal alone.

#include "http/calls/progress_view.hpp"
#include "http/text/wording.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// "imported 12,000 keys, 40 %, 3,000/s".
std::string progress_text(const ProgressState& state, std::chrono::milliseconds elapsed);
// As people say it: "1 day 23 h", "3 min 5 s", "12 s", and below a second "230 ms".
std::string length_text(std::chrono::milliseconds length);

// Writes to standard error if that is a terminal, at most some times a second.
class ProgressLine final : public ProgressView {
public:
    ProgressLine();
    ~ProgressLine() override;  // clears the line
    ProgressLine(const ProgressLine&) = delete;
    ProgressLine& operator=(const ProgressLine&) = delete;

    void show(const ProgressState& state) override;
    void clear() override;

private:
    bool on_terminal_;
    bool shown_ = false;
    std::chrono::steady_clock::time_point began_, next_;
};

}}  // namespace keyledger::tools
