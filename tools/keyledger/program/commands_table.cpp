// The table of all commands, and the rows and functions of those that need no server.

#include "tools/keyledger/program/commands_table.hpp"

#include "http/text/json_view.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/random.hpp"
#include "ledger/base/version.hpp"
#include "ledger/values/ledger_format.hpp"
#include "replication/cluster/bootstrap.hpp"
#include "replication/raft/raft_library.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/cli/command_settings.hpp"
#include "tools/keyledger/cli/token_inspect.hpp"
#include "tools/keyledger/commands/completed_names.hpp"
#include "tools/keyledger/datadir/init.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/logging/logging.hpp"
#include "tools/keyledger/server/serve.hpp"
#include "tools/keyledger/settings/settings_table.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iterator>

namespace keyledger { inline namespace tools {

namespace {

ExitCode start_server(const CommandLine& /*line*/, const LoadedSettings& loaded) {
    const OpenedLog log = open_log(loaded.settings.log);
    if (!log.logger) {
        print_error(loaded.places.at("log.file") + ": " + loaded.settings.log.file +
                    " can't be opened: " + log.problem);
        return ExitCode::configuration;
    }
    if (!loaded.ignored.empty())
        log.logger->info("kubernetes_variables_ignored names=\"{}\"", joined(loaded.ignored, ", "));
    return run_serve(loaded.settings, *log.logger);
}

ExitCode init_ledger(const CommandLine& /*line*/, const LoadedSettings& loaded) {
    return run_init(loaded.settings);
}

ExitCode check_config(const CommandLine& /*line*/, const LoadedSettings& loaded) {
    LoadedSettings copy = loaded;  // a row of the settings table gives only mutable access
    return show(settings_toml(copy));
}

ExitCode print_settings_table(const CommandLine& /*line*/) {
    return show(settings_markdown());
}

ExitCode print_new_token(const CommandLine& /*line*/) {
    return show(std::string(mint_root_key(system_clock(), system_random()).root.token.text()) +
                "\n");
}

ExitCode inspect_token_given(const CommandLine& line) {
    // The table is the default in a pipe too, because existing scripts read it.
    const std::string format = line.value("output").value_or("table");
    if (std::ranges::count(outputs_of(*line.command), format) == 0)
        return say(line, "--output: must be json, ndjson or table", ExitCode::usage);
    const FileText read = read_token_file(line.value("file").value_or("-"));
    if (!read.problem.empty()) {
        const std::string place = line.has("file") ? "--file" : "standard input";
        return say(line, place + " can't be read: " + read.problem, ExitCode::error);
    }
    const TokenReport report = inspect(read.text);
    if (report.text.empty())
        return say(line, "this is not a token; tokens look like PREFIX_TAG_HINT_RANDOMCHECKSUM",
                   ExitCode::error);
    std::string text = report.text;
    if (format == "json") text = indented_json(report.json);
    if (format == "ndjson") text = to_json(report.json) + "\n";
    return print_all(text) && report.is_whole ? ExitCode::success : ExitCode::error;
}

ExitCode print_completion(const CommandLine& line) {
    if (line.has("names")) return print_completed_names(line);
    const std::string shell = line.arguments.empty() ? "" : line.arguments.front();
    if (shell == "bash") return show(bash_completion(commands_table()));
    if (shell == "zsh") return show(zsh_completion(commands_table()));
    if (shell == "fish") return show(fish_completion(commands_table()));
    return say(line, "unsupported shell; use bash, zsh or fish", ExitCode::usage);
}

ExitCode print_version(const CommandLine& /*line*/) {
    return show("keyledger " + program_description(ledger_format_newest) + " with " +
                raft_library() + "\n");
}

ExitCode print_help(const CommandLine& line) {
    if (line.has("man")) return show(man_page(commands_table()));
    if (line.has("all")) return show(all_commands_help(commands_table()));
    if (const auto text = help_text(commands_table(), joined(line.arguments))) return show(*text);
    return say(line, "no such command; `keyledger help` lists them", ExitCode::usage);
}

constexpr CommandFlag token_inspect_flags[] = {
    {"file", "FILE", "File to read the token from [standard input]"},
    text_output_flag,
};

constexpr CommandFlag completion_command_flags[] = {
    {"names", "KIND",
     "Used by the scripts: print the workspaces or plans for the command line on standard input"},
};

constexpr CommandFlag help_flags[] = {
    {"all", "", "List all commands, and the exit codes"},
    {"man", "", "Print all commands and settings, as a page for man(1)"},
};

constexpr CommandRow local_rows[] = {
    {.run = with_settings<start_server>,
     .words = "serve",
     .summary = "Start the server",
     .about =
         "Runs until SIGTERM or SIGINT, then finishes open requests and stops. Once it accepts\n"
         "requests it prints `ready http://HOST:PORT` on standard output; the log goes to "
         "standard\n"
         "error.\n\n"
         "--dev starts a temporary ledger, and prints a link to its web console and commands to "
         "try.\n"
         "With --demo it has sample data.\n",
     .example = "keyledger serve --dev --demo\n"
                "keyledger serve --data /var/lib/keyledger\n"
                "keyledger serve --data /var/lib/keyledger --listen 127.0.0.1:8470 --listen "
                "unix:/run/kl.sock\n"
                "keyledger serve --data data --listen 0.0.0.0:8470 --tls-cert tls.pem --tls-key "
                "tls.key\n"
                "keyledger serve --config /etc/keyledger.toml\n",
     .settings = SettingsUse::serve},
    {.run = with_settings<init_ledger>,
     .words = "init",
     .summary = "Create an empty ledger and print its root key",
     .about = "The root key is shown only once: store it like a password. --root-key-file writes "
              "it to a\n"
              "new file that only you can read, and fails if the file exists. Without it, standard "
              "output\n"
              "gets the key and nothing else; note that the shell empties an existing file after "
              "`>`, even\n"
              "if this command fails.\n\n"
              "Fails if the directory already holds a ledger. If its root key is lost, --recover "
              "creates\n"
              "another one; existing keys stay valid until you revoke them. The server may be "
              "running, and\n"
              "must be if it is a cluster node.\n",
     .example = "keyledger init --data /var/lib/keyledger --root-key-file root.key\n"
                "keyledger init --data /var/lib/keyledger --root-key-file root.key --origin "
                "keys.example.com/ledger\n"
                "keyledger init --data /var/lib/keyledger --root-key-file new-root.key --recover\n",
     .settings = SettingsUse::init},
    {.run = with_settings<check_config>,
     .words = "config check",
     .summary = "Validate the configuration and show where each value is set",
     .about = "Reads flags, environment and file like `serve`, but starts nothing. Prints all "
              "settings as\n"
              "a TOML file, or every error with its file, line and column (exit code 78).\n",
     .example = "keyledger config check --config /etc/keyledger.toml\n",
     .settings = SettingsUse::check},
    {.run = print_settings_table,
     .words = "config table",
     .summary = "Print a reference of all settings, in Markdown",
     .example = "keyledger config table\n"},
    {.run = print_new_token,
     .words = "tokens generate",
     .summary = "Create a token for `init --root-key-from`",
     .about = "For machines that are set up from secrets that exist before they do. The token "
              "works once\n"
              "a ledger was created with it.\n",
     .example = "keyledger tokens generate > root.key\n"},
    {.run = inspect_token_given,
     .words = "tokens inspect",
     .summary = "Check a token's format offline",
     .about =
         "Shows a token's prefix, tag and hint, and whether its checksum is correct, which "
         "detects\n"
         "typos and truncated tokens. It contacts no server, so it can't tell whether the key is\n"
         "valid. Exit code 1 if the text is not an intact keyledger token.\n\n"
         "For a derived token, it shows the claims, without checking the signature.\n\n"
         "Never pass a token as an argument: all users of the machine can see arguments.\n",
     .example = "keyledger tokens inspect < token.txt\n"
                "keyledger tokens inspect --file token.txt\n",
     .flags = token_inspect_flags,
     .reads_token = true},
    {.run = print_completion,
     .words = "completion",
     .summary = "Print a shell completion script",
     .about = "For bash, zsh and fish. To offer workspaces and plans, the script asks the server\n"
              "that the command would use, and waits for at most a second.\n"
              "Generate a saved script again after an upgrade.\n",
     .example = "source <(keyledger completion bash)\n"
                "keyledger completion zsh > /usr/local/share/zsh/site-functions/_keyledger\n"
                "keyledger completion fish > ~/.config/fish/completions/keyledger.fish\n",
     .flags = completion_command_flags,
     .argument = "SHELL",
     .argument_words = "bash zsh fish"},
    {.run = print_version,
     .words = "version",
     .summary = "Print the version",
     .example = "keyledger version\n"},
    {.run = print_help,
     .words = "help",
     .summary = "Show help for a command",
     .example = "keyledger help serve\n"
                "keyledger help --man > keyledger.1\n",
     .flags = help_flags,
     .argument = "[COMMAND...]"},
};

std::vector<CommandRow> all_rows() {
    std::vector<CommandRow> all(std::begin(local_rows), std::end(local_rows));
    for (const auto& more :
         {key_command_rows(), customer_command_rows(), limit_command_rows(), plan_command_rows(),
          usage_command_rows(), client_command_rows(), cluster_command_rows(), edge_command_rows(),
          retention_command_rows(), review_command_rows(), erasure_command_rows(),
          webhook_command_rows(), apply_command_rows(), audit_command_rows(), backup_command_rows(),
          identity_command_rows()}) {
        std::ranges::copy(more, std::back_inserter(all));
    }
    return all;
}

}  // namespace

CommandTable commands_table() {
    static const std::vector<CommandRow> all = all_rows();
    return all;
}

}}  // namespace keyledger::tools
