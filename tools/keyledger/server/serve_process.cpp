#include "tools/keyledger/server/serve_process.hpp"

#include "ledger/values/secret.hpp"
#include "replication/net/certificate_watch.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/logging/logging.hpp"

#ifdef KEYLEDGER_TCMALLOC
#include <gperftools/malloc_extension_c.h>
#endif
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <chrono>
#include <csignal>

namespace keyledger { inline namespace tools {
namespace {

constexpr int wake_signal = SIGUSR1;

sigset_t main_thread_signals() {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int signal : {SIGTERM, SIGINT, SIGHUP, wake_signal}) sigaddset(&signals, signal);
    return signals;
}

}  // namespace

void block_signals() {
    const sigset_t signals = main_thread_signals();
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

void wake_main_thread() {
    // The main thread's ID is that of the process.
    ::tgkill(::getpid(), ::getpid(), wake_signal);
}

void wait_for_stop(const MainThreadWork& work, spdlog::logger& logger) {
    constexpr timespec between_looks{.tv_sec = 0, .tv_nsec = 250'000'000};
    const sigset_t signals = main_thread_signals();
    CertificateWatch certificates(logger);
    const auto now = [] {
        return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
    };
    certificates.say_in_use(work.certificates(), now());
    auto certificates_due = std::chrono::steady_clock::now();
    for (;;) {
        if (std::chrono::steady_clock::now() >= certificates_due) {
            certificates.warn(work.certificates(), now());
            certificates_due += std::chrono::seconds(1);
        }
        const int signal = sigtimedwait(&signals, nullptr, &between_looks);
        if (!work.keep_up()) return;
        if (signal < 0 || signal == wake_signal) continue;
        if (signal != SIGHUP) {
            logger.info("stopping signal={}", signal == SIGTERM ? "SIGTERM" : "SIGINT");
            return;
        }
        reopen_log(logger);
        const std::string problem = work.reload();
        if (!problem.empty()) logger.error("certificates_not_reloaded what=\"{}\"", problem);
        certificates.say_in_use(work.certificates(), now());
        certificates_due = std::chrono::steady_clock::now();
    }
}

void linger(const Settings& settings, spdlog::logger& logger) {
    if (settings.stop_delay <= Duration::zero()) return;
    logger.info("stop_delayed for={}", ledger::to_text(settings.stop_delay));
    sigset_t signals;
    sigemptyset(&signals);
    for (const int signal : {SIGTERM, SIGINT}) sigaddset(&signals, signal);
    const auto end = std::chrono::steady_clock::now() + settings.stop_delay;
    for (;;) {
        const auto left = end - std::chrono::steady_clock::now();
        const auto seconds = std::chrono::floor<std::chrono::seconds>(left);
        if (left <= Duration::zero()) return;
        const timespec wait{.tv_sec = seconds.count(), .tv_nsec = (left - seconds).count()};
        if (sigtimedwait(&signals, nullptr, &wait) >= 0) return;
    }
}

void give_back_memory() {
#ifdef KEYLEDGER_TCMALLOC
    MallocExtension_ReleaseFreeMemory();
#endif
}

Result<std::vector<Pepper>, std::string> read_pepper_file(const Settings& settings) {
    const std::string& path = settings.import_pepper_file;
    if (path.empty()) return {};
    // The parser has better advice for a pepper that is no text.
    FileText file = read_file(path, token_file_bytes_max, TextDecoder({}, BadBytes::kept));
    auto parsed = file.problem.empty() ? parse_peppers(file.text) : file.problem;
    wipe(file.text);
    if (!parsed) return "can't use import.pepper_file " + path + ": " + parsed.error();
    return parsed;
}

}}  // namespace keyledger::tools
