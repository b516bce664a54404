#include "tools/keyledger/store/program_output.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>

namespace keyledger { inline namespace tools {
namespace {

// Returns 0 or an error number.
int spawn_into(int output, std::vector<std::string>& words, pid_t& child) {
    std::vector<char*> arguments(words.size() + 1), variables;
    for (std::size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
    for (char** variable = environ; *variable; ++variable)
        if (!std::string_view(*variable).starts_with("KEYLEDGER_")) variables.push_back(*variable);
    variables.push_back(nullptr);
    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
    posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    const int error = posix_spawnp(&child, words.front().c_str(), &files, nullptr, arguments.data(),
                                   variables.data());
    posix_spawn_file_actions_destroy(&files);
    return error;
}

// Waits for the child rather than for the pipe's end, which an agent that it starts may keep open.
Result<std::string, Failure> collect_output(pid_t child, int pipe, std::size_t bytes_max,
                                            std::chrono::seconds time) {
    const auto deadline = std::chrono::steady_clock::now() + time;
    pollfd waited{pipe, POLLIN, 0};
    std::string output;
    int status = 0;
    bool has_ended = false;
    while (output.size() <= bytes_max && std::chrono::steady_clock::now() < deadline) {
        has_ended = has_ended || ::waitpid(child, &status, WNOHANG) != 0;
        if (::poll(&waited, 1, has_ended ? 0 : 10) > 0) {
            std::array<char, 4096> buffer{};
            const ssize_t count = ::read(pipe, buffer.data(), buffer.size());
            if (count > 0) output.append(buffer.data(), static_cast<std::size_t>(count));
            if (count == 0) waited.fd = -1;
        } else if (has_ended) {
            if (status == 0) return output;
            if (WIFEXITED(status))
                return Failure{"it exited with code " + std::to_string(WEXITSTATUS(status))};
            return Failure{"it was ended by signal " + std::to_string(WTERMSIG(status))};
        }
    }
    if (!has_ended) {
        ::kill(child, SIGKILL);
        ::waitpid(child, &status, 0);
    }
    if (output.size() > bytes_max) return Failure{"its output is too long"};
    return Failure{"it did not finish within " + std::to_string(time.count()) + " seconds"};
}

}  // namespace

std::optional<std::vector<std::string>> split_command(std::string_view command) {
    std::vector<std::string> words;
    bool in_word = false;
    char quote = 0;
    for (std::size_t i = 0; i < command.size(); ++i) {
        const char c = command[i];
        const bool separates = !quote && (c == ' ' || c == '\t' || c == '\n' || c == '\r');
        if (!separates && !in_word) words.emplace_back();
        in_word = !separates;
        if (separates) continue;
        const char next = i + 1 < command.size() ? command[i + 1] : '\0';
        const bool may_escape = !quote || (quote == '"' && std::strchr("\"\\$`", next));
        if (c == '\\' && next && may_escape) {
            words.back() += command[++i];
        } else if (quote ? c == quote : c == '"' || c == '\'') {
            quote = quote ? '\0' : c;
        } else {
            words.back() += c;
        }
    }
    if (quote) return {};
    return words;
}

Result<std::string, Failure> program_output(std::vector<std::string> words, std::size_t bytes_max,
                                            std::chrono::seconds time) {
    const auto not_started = [&](int error) {
        return Failure{"can't run " + words.front() + ": " + std::strerror(error)};
    };
    std::array<int, 2> pipe{};
    if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return not_started(errno);
    pid_t child = 0;
    const int error = spawn_into(pipe[1], words, child);
    ::close(pipe[1]);
    auto output = error ? not_started(error) : collect_output(child, pipe[0], bytes_max, time);
    ::close(pipe[0]);
    return output;
}

}}  // namespace keyledger::tools
