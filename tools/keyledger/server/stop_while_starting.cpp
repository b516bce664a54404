#include "tools/keyledger/server/stop_while_starting.hpp"

#include "replication/net/signals_blocked.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"

#include <spdlog/spdlog.h>

#include <csignal>
#include <cstdlib>

namespace keyledger { inline namespace tools {
namespace {

// Of the destructor, to this thread alone.
constexpr int started = SIGUSR2;

void end_when_told(spdlog::logger& logger, const char* event) {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int signal : {SIGTERM, SIGINT, started}) sigaddset(&signals, signal);
    int told = 0;
    while (sigwait(&signals, &told) != 0) {
    }
    if (told == started) return;
    logger.info(event);
    logger.flush();
    std::_Exit(static_cast<int>(ExitCode::success));
}

}  // namespace

StopWhileStarting::StopWhileStarting(spdlog::logger& logger, const char* event) {
    const SignalsBlocked blocked;  // which the thread takes over
    thread_ = std::thread([&logger, event] { end_when_told(logger, event); });
}

StopWhileStarting::~StopWhileStarting() {
    ::pthread_kill(thread_.native_handle(), started);
    thread_.join();
}

}}  // namespace keyledger::tools
