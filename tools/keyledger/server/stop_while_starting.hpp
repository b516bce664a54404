#pragma once
// A start may take long, and can be ended at any moment: the next one goes on from what is on the
// disk.

#include <spdlog/fwd.h>

#include <thread>

namespace keyledger { inline namespace tools {

// Ends the program at SIGTERM and SIGINT as long as it lives; all threads have them blocked, and
// nobody else waits for them. `logger` outlives it.
class StopWhileStarting {
public:
    // `event` is what the log says then.
    StopWhileStarting(spdlog::logger& logger, const char* event);
    ~StopWhileStarting();
    StopWhileStarting(const StopWhileStarting&) = delete;
    StopWhileStarting& operator=(const StopWhileStarting&) = delete;

private:
    std::thread thread_;
};

}}  // namespace keyledger::tools
