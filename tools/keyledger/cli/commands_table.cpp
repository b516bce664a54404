// Every command of the program (declared in command_line.hpp): those that need no server stand
// here.

#include "tools/keyledger/cli/command_line.hpp"
#include "tools/keyledger/cli/command_rows.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

namespace {

constexpr CommandFlag token_inspect_flags[] = {
    {"file", "FILE", "File to read the token from [standard input]"},
};

constexpr CommandFlag help_flags[] = {
    {"man", "", "Print all commands and settings, as a page for man(1)"},
};

constexpr CommandRow rows[] = {
    {Command::serve,
     "serve",
     "Start the server",
     "Runs until SIGTERM or SIGINT, then finishes open requests and stops. Once it accepts\n"
     "requests it prints `ready http://HOST:PORT` on standard output; the log goes to standard\n"
     "error.\n\n"
     "--dev starts a temporary ledger, and prints a link to its web console and commands to try.\n"
     "With --demo it has sample data.\n",
     "keyledger serve --dev --demo\n"
     "keyledger serve --data /var/lib/keyledger\n"
     "keyledger serve --data /var/lib/keyledger --listen 127.0.0.1:8470 --listen "
     "unix:/run/kl.sock\n"
     "keyledger serve --config /etc/keyledger.toml\n",
     SettingsUse::serve,
     {},
     ""},
    {Command::init,
     "init",
     "Create an empty ledger and print its root key",
     "The root key is shown only once: store it like a password. --root-key-file writes it to a\n"
     "new file that only you can read, and fails if the file exists. Without it, standard output\n"
     "gets the key and nothing else; note that the shell empties an existing file after `>`, even\n"
     "if this command fails.\n\n"
     "Fails if the directory already holds a ledger. If its root key is lost, --recover creates\n"
     "another one; existing keys stay valid until you revoke them. The server may be running, and\n"
     "must be if it is a cluster node.\n",
     "keyledger init --data /var/lib/keyledger --root-key-file root.key\n"
     "keyledger init --data /var/lib/keyledger --root-key-file root.key --origin "
     "keys.example.com/ledger\n"
     "keyledger init --data /var/lib/keyledger --root-key-file new-root.key --recover\n",
     SettingsUse::init,
     {},
     ""},
    {Command::config_check,
     "config check",
     "Validate the configuration and show where each value is set",
     "Reads flags, environment and file like `serve`, but starts nothing. Prints all settings "
     "as\na TOML file, or every error with its file, line and column (exit code 78).\n",
     "keyledger config check --config /etc/keyledger.toml\n",
     SettingsUse::check,
     {},
     ""},
    {Command::config_table,
     "config table",
     "Print a reference of all settings, in Markdown",
     "",
     "keyledger config table\n",
     std::nullopt,
     {},
     ""},
    {Command::token_new,
      "token new",
      "Create a token for `init --root-key-from`",
      "For machines that are set up from secrets that exist before they do. The token works once\n"
      "a ledger was created with it.\n",
      "keyledger token new > root.key\n",
      std::nullopt,
      {},
      ""},
    {Command::token_inspect, "token inspect", "Check a token's format offline",
     "Shows a token's prefix, tag and hint, and whether its checksum is correct, which detects\n"
     "typos and truncated tokens. It contacts no server, so it can't tell whether the key is\n"
     "valid. Exit code 1 if the text is not an intact keyledger token.\n\n"
     "Never pass a token as an argument: all users of the machine can see arguments.\n",
     "keyledger token inspect < token.txt\n"
     "keyledger token inspect --file token.txt\n",
     std::nullopt, token_inspect_flags, ""},
    {Command::completion,
     "completion",
     "Print a shell completion script",
     "For bash, zsh and fish.\n",
     "source <(keyledger completion bash)\n"
     "keyledger completion zsh > /usr/local/share/zsh/site-functions/_keyledger\n"
     "keyledger completion fish > ~/.config/fish/completions/keyledger.fish\n",
     std::nullopt,
     {},
     "SHELL",
     ClientUse::none,
     "bash zsh fish"},
    {Command::version,
     "version",
     "Print the version",
     "",
     "keyledger version\n",
     std::nullopt,
     {},
     ""},
    {Command::help, "help", "Show help for a command", "",
     "keyledger help serve\n"
     "keyledger help --man > keyledger.1\n",
     std::nullopt, help_flags, "[COMMAND...]"},
};

constexpr CommandFlag connection_flags[] = {
    {"url", "URL", "Server URL or unix:/PATH; overrides KEYLEDGER_URL [http://127.0.0.1:8470]"},
    {"ca", "FILE",
     "CA certificates (PEM) to trust instead of the system's; overrides KEYLEDGER_CA"},
    {"token-file", "FILE",
     "File with your own token, instead of KEYLEDGER_TOKEN; - reads standard input"},
};
constexpr CommandFlag answer_flags[] = {
    {.name = "output",
     .value = "FORMAT",
     .help = "json, ndjson or table [table on a terminal; otherwise json, or ndjson for lists]",
     .letter = 'o'},
    {"curl", "", "Print the equivalent curl command without running it"},
};
constexpr CommandFlag list_flags[] = {
    {"limit", "NUMBER", "Maximum number of results [all]"},
};
constexpr CommandFlag change_flags[] = {
    {"reason", "TEXT", "Reason for the change, recorded in the event"},
};
constexpr CommandFlag command_flags[] = {
    {"idempotency-key", "TEXT",
     "Makes retries safe: a repeat with the same value within 24 hours changes nothing"},
};

std::vector<CommandRow> all_rows() {
    std::vector<CommandRow> all(std::begin(rows), std::end(rows));
    for (const auto& more : {key_command_rows(), limit_command_rows(), client_command_rows(),
                             cluster_command_rows(), retention_command_rows(),
                             erasure_command_rows(), webhook_command_rows(), audit_command_rows(),
                             backup_command_rows()}) {
        all.insert(all.end(), more.begin(), more.end());
    }
    return all;
}

void append_flags(std::vector<CommandFlag>& out, std::span<const CommandFlag> flags) {
    out.insert(out.end(), flags.begin(), flags.end());
}

}  // namespace

std::span<const CommandRow> commands_table() {
    static const std::vector<CommandRow> all = all_rows();
    return all;
}

const CommandRow& row_of(Command command) {
    const std::span<const CommandRow> all = commands_table();
    return *std::find_if(all.begin(), all.end(),
                         [command](const CommandRow& row) { return row.command == command; });
}

std::vector<CommandFlag> flags_of(const CommandRow& row) {
    std::vector<CommandFlag> out(row.flags.begin(), row.flags.end());
    const ClientUse use = row.client;
    if (use == ClientUse::none) return out;
    if (use == ClientUse::lists) append_flags(out, list_flags);
    if (use == ClientUse::changes || use == ClientUse::commands) append_flags(out, change_flags);
    if (use == ClientUse::commands) append_flags(out, command_flags);
    if (use != ClientUse::reaches) append_flags(out, answer_flags);
    append_flags(out, connection_flags);
    return out;
}

}}  // namespace keyledger::tools
