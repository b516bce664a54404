#include "tools/keyledger/terminal/out_of_memory.hpp"

#include "tools/keyledger/terminal/exit_codes.hpp"

#include <malloc.h>
#include <sys/resource.h>

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <system_error>

namespace keyledger { inline namespace tools {
namespace {

constexpr const char* memory_advice =
    "keyledger: out of memory; allow the process more memory (see `ulimit -v`), or give it a "
    "smaller input\n";
constexpr const char* thread_advice =
    "keyledger: can't start a thread: out of memory, or too many processes (see `ulimit -v` and "
    "`ulimit -u`)\n";

struct OutOfMemory final : std::bad_alloc {
    const char* what() const noexcept override { return "out of memory"; }
};

std::atomic<bool> was_allocation_refused = false;
std::terminate_handler usual_termination = nullptr;

// glibc reserves 64 MiB of address space for each thread's heap, which alone fills a small limit.
void share_heaps_under_small_limit() {
    constexpr rlim_t small_bytes = rlim_t{2} * 1024 * 1024 * 1024;
    rlimit limit{};
    if (::getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur <= small_bytes)
        ::mallopt(M_ARENA_MAX, 2);
}

bool report_fatal_lack_of_memory() {
    // A thread that got no stack leaves only this trace.
    const bool was_refused = errno == ENOMEM || was_allocation_refused;
    try {
        if (const auto thrown = std::current_exception()) std::rethrow_exception(thrown);
    } catch (const std::exception& error) {
        return report_lack_of_memory(error);
    } catch (...) {
        return false;
    }
    // A destructor can end the program while the exception is still on its way to a handler.
    return std::uncaught_exceptions() > 0 && was_refused && report_lack_of_memory(OutOfMemory());
}

}  // namespace

void explain_lack_of_memory() {
    share_heaps_under_small_limit();
    std::set_new_handler([] {
        was_allocation_refused = true;
        throw OutOfMemory();
    });
    usual_termination = std::set_terminate([] {
        if (report_fatal_lack_of_memory()) std::_Exit(static_cast<int>(ExitCode::error));
        usual_termination();
    });
}

bool report_lack_of_memory(const std::exception& error) {
    const auto* refusal = dynamic_cast<const std::system_error*>(&error);
    const bool lacks_thread =
        refusal && refusal->code() == std::errc::resource_unavailable_try_again;
    if (!lacks_thread && !dynamic_cast<const std::bad_alloc*>(&error)) return false;
    std::fputs(lacks_thread ? thread_advice : memory_advice, stderr);
    return true;
}

void report_refused_allocation() {
    if (was_allocation_refused) std::fputs(memory_advice, stderr);
}

}}  // namespace keyledger::tools
