// The entry point. It prepares the process, and runs the command that the arguments name.

#include "ledger/base/openssl_random.hpp"
#include "ledger/base/random.hpp"
#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/program/commands_table.hpp"
#include "tools/keyledger/program/default_warnings.hpp"
#include "tools/keyledger/terminal/exit_codes.hpp"
#include "tools/keyledger/terminal/out_of_memory.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <exception>
#include <sstream>
#include <string>
#include <vector>

namespace keyledger { inline namespace tools {

namespace {

ExitCode run_arguments(const std::vector<std::string>& arguments) {
    const char* const workspace = std::getenv("KEYLEDGER_WORKSPACE");
    const ParsedCommandLine parsed =
        parse_command_line(commands_table(), arguments, workspace ? workspace : "");
    for (const std::string& warning : parsed.warnings) print_error(warning);
    if (parsed.problem.empty()) return run_with_default_warnings(parsed.line);
    print_error(parsed.problem);
    std::istringstream help(parsed.help);
    for (std::string line; std::getline(help, line);) print_error(line);
    return parsed.exit_code;
}

}  // namespace

}}  // namespace keyledger::tools

int main(int argc, char** argv) {
    // A file that the program opens must not come to stand where it writes its words.
    const bool can_write = fcntl(STDOUT_FILENO, F_GETFD) != -1;
    for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        if (fcntl(standard, F_GETFD) == -1 && open("/dev/null", O_RDWR) != standard) return 1;
    }
    if (!can_write) {
        keyledger::print_error("keyledger: standard output is closed");
        return static_cast<int>(keyledger::ExitCode::error);
    }
    // What it writes has names and owners in it, and may have tokens.
    ::umask(077);
    // A write past a limit, or to who has gone, is to fail where it stands.
    for (const int signal : {SIGPIPE, SIGXFSZ}) std::signal(signal, SIG_IGN);
    keyledger::set_openssl_random(keyledger::system_random());
    keyledger::explain_lack_of_memory();
    // Our code does not throw; what a library throws and nobody took ends the program here.
    try {
        const keyledger::ExitCode code = keyledger::run_arguments({argv + 1, argv + argc});
        if (code != keyledger::ExitCode::success) keyledger::report_refused_allocation();
        return static_cast<int>(code);
    } catch (const std::exception& error) {
        if (!keyledger::report_lack_of_memory(error))
            keyledger::print_error(std::string("keyledger: ") + error.what());
        return static_cast<int>(keyledger::ExitCode::error);
    }
}
