#pragma once
// What the main thread of `serve` does, for a node and for a light edge alike.

#include "http/hashes/peppers.hpp"
#include "ledger/base/result.hpp"
#include "replication/net/certificates.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <spdlog/fwd.h>

#include <functional>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

// Call it before any thread is started, so that only wait_for_stop() takes signals.
void block_signals();

struct MainThreadWork {
    std::function<std::vector<CertificateInUse>()> certificates;
    std::function<std::string()> reload;  // at SIGHUP; returns the problem, if any
    std::function<bool()> keep_up;        // four times a second; false ends the wait
};

// Returns at SIGTERM or SIGINT. SIGHUP reopens the log.
void wait_for_stop(const MainThreadWork& work, spdlog::logger& logger);
// Makes wait_for_stop() call `keep_up` at once. Any thread may call it.
void wake_main_thread();

// Waits for `stop_delay`, so that a load balancer can notice the stop. Another signal ends the
// wait.
void linger(const Settings& settings, spdlog::logger& logger);

// Returns to the system what loading has freed: a tenth of all memory, with a million keys.
void give_back_memory();

// Reads `import.pepper_file`, if it is set.
Result<std::vector<Pepper>, std::string> read_pepper_file(const Settings& settings);

}}  // namespace keyledger::tools
