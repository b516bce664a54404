#include "tools/keyledger/import/keys_import.hpp"

#include "http/import/import_first_reading.hpp"
#include "http/import/run_import.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/moment.hpp"
#include "tools/keyledger/api/curl.hpp"
#include "tools/keyledger/import/import_state.hpp"
#include "tools/keyledger/import/kong_file.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t state_bytes_max = 64 * 1024;

std::vector<MappedColumn> read_column_flags(const CommandLine& line) {
    std::vector<MappedColumn> mapped;
    for (const std::string& value : line.values("column")) {
        const std::size_t equals = value.find('=');
        mapped.push_back({value.substr(0, equals), {}});
        if (equals != value.npos) mapped.back().name = value.substr(equals + 1);
    }
    return mapped;
}

// Unlike the clock, a file's time is the same in each run, and so are the requests.
Timestamp time_of_export(const std::string& file, Timestamp now) {
    struct stat status = {};
    const int failed = file == "-" ? ::fstat(STDIN_FILENO, &status) : ::stat(file.c_str(), &status);
    if (failed != 0 || !S_ISREG(status.st_mode)) return now;
    return std::min(now, Timestamp(std::chrono::seconds(status.st_mtime)));
}

// Leaves out --encoding, which --curl ignores.
Called<ImportOptions> read_import_flags(const CommandLine& line) {
    ImportOptions options{.workspace = *line.value("workspace"),
                          .reason = reason_given(line),
                          .force = line.has("force"),
                          .skips_existing = line.has("skip-existing"),
                          .waits = !line.has("no-wait"),
                          .resumes = line.has("resume"),
                          .environment = line.value("environment"),
                          .allows_full_access = line.has("all"),
                          // Scripts that import with only keys:write must keep working.
                          .allows_unknown_access = true,
                          .file_name = line.arguments.front()};
    if (options.reason && !is_utf8(*options.reason))
        return call_failure("--reason: is not UTF-8", FailureKind::usage);
    if (const auto key = line.value("idempotency-key")) options.idempotency_prefix = *key;
    if (const auto scopes = line.value("scopes")) options.scopes = listed(*scopes);
    ImportChoices& choices = options.choices;
    choices.is_dry_run = line.has("dry-run");
    choices.brings_customers = line.has("customers");
    choices.has_tokens = line.has("tokens");
    choices.hash_skips_prefix = line.has("hash-skips-prefix");
    TRY(choose_hash(choices, line.value("hash")));
    if (const auto units = line.value("units-per-dollar")) {
        choices.units_per_dollar = decimal_number(*units).value_or(0);
        if (choices.units_per_dollar == 0)
            return call_failure("--units-per-dollar: must be a whole number above 0",
                                FailureKind::usage);
    }
    if (const auto size = line.value("batch-size")) {
        choices.bounds.batch_keys = decimal_number(*size).value_or(0);
        if (choices.bounds.batch_keys == 0 || choices.bounds.batch_keys > import_items_max)
            return call_failure("--batch-size: must be a whole number from 1 to 10000",
                                FailureKind::usage);
    }
    const Timestamp now = system_clock().now();
    if (const auto text = line.value("exported-at")) {
        const std::optional<Timestamp> time = parse_time(*text, now, TimeRole::past);
        if (!time || *time > now)
            return call_failure("--exported-at: must be a time in the past, such as -2h",
                                FailureKind::usage);
        choices.exported_at = *time;
    } else {
        choices.exported_at = time_of_export(line.arguments.front(), now);
    }
    TRY(choose_columns(choices, read_column_flags(line), line.values("ignore-column")));
    return options;
}

// The flags that change what a value means or where batches end; never empty. Flags such as
// --scopes and --column are left out, because an error may have asked the user to add them.
std::string reading_flags(const CommandLine& line) {
    std::string text;
    for (const std::string flag : {"tokens", "hash-skips-prefix", "customers"})
        if (line.has(flag)) text += " --" + flag;
    for (const std::string flag : {"hash", "units-per-dollar", "batch-size"})
        if (const auto value = line.value(flag)) text += " --" + flag + " " + *value;
    return text.empty() ? "none" : text.substr(1);
}

// The terminal, and the file for --resume.
class ImportCommand final : public ImportSink, public ImportJournal {
public:
    ImportCommand(Api& api, const std::string& file)
        : api_(api),
          state_file_(
              api.line().value("state").value_or(file == "-" ? "" : import_state_file(file))),
          flags_(reading_flags(api.line())) {}

    void note(const std::string& line) override { api_.note(line); }
    bool show(const JsonValue& summary) override {
        // Said in the dry run, while the size can still be chosen.
        constexpr std::uint64_t brief_batch_keys = 500;
        if (api_.line().has("dry-run") && !api_.line().has("batch-size") &&
            number_at(summary, "keys").value_or(0) > brief_batch_keys)
            api_.fail(
                "warning: revocations and exact quotas wait for each batch; on a server in use, "
                "add --batch-size " +
                    std::to_string(brief_batch_keys),
                ExitCode::success);
        return api_.show(summary, summary_text) == ExitCode::success;
    }
    ImportJournal* journal() override { return state_file_.empty() ? nullptr : this; }

    std::string name() const override { return state_file_; }
    void remove() override { ::unlink(state_file_.c_str()); }

    Called<std::optional<ImportState>> load() override {
        if (::access(state_file_.c_str(), F_OK) != 0) return std::optional<ImportState>();
        const FileText text = read_file(state_file_, state_bytes_max);
        std::optional<ImportState> found = parse_import_state(text.text);
        if (!text.problem.empty() || !found) return wrong("is not an import state file");
        if (found->workspace != api_.line().value("workspace"))
            return wrong("belongs to an import into workspace " + log_value(found->workspace));
        if (!found->flags.empty() && found->flags != flags_)
            return wrong("--resume needs the flags of the first run: " + log_value(found->flags));
        flags_ = found->flags;
        return found;
    }

    Called<> save(ImportState state) override {
        state.flags = flags_;
        const std::string problem = write_import_state(state_file_, state);
        if (!problem.empty()) return call_failure(problem);
        return {};
    }

private:
    CallFailure wrong(const std::string& what) const {
        return call_failure(state_file_ + ": " + what);
    }

    static std::string summary_text(const JsonValue& summary) {
        JsonValue rest = summary;
        std::erase_if(rest.items, [](const JsonValue& member) { return member.name == "columns"; });
        std::string counts = table_text(details_of(rest), terminal_columns());
        if (!summary.find("columns")) return counts;
        Table table{.titles = {"COLUMN", "BECOMES"}, .rows = {}};
        for (const JsonValue& column : items_at(summary, "columns"))
            table.rows.push_back({text_at(column, "name"), text_at(column, "becomes")});
        return table_text(table, terminal_columns()) + (counts.empty() ? "" : "\n") + counts;
    }

    Api& api_;
    std::string state_file_;  // empty: none
    std::string flags_;
};

Called<> import_named_file(Api& api, ImportOptions& options) {
    TRY(choose_encoding(options, api.line().value("encoding")));
    InputFile file(options.file_name);
    ImportCommand command(api, options.file_name);
    ProgressLine progress;
    if (!file.problem().empty() || !is_kong_configuration(TextFile(file, options.encoding).peek()))
        return run_import(api, options, file, command, progress);
    const std::string keys = TRY(kong_key_lines(file, std::exchange(options.encoding, {})));
    const std::atomic<bool> is_abandoned = false;
    InputFile converted(keys, is_abandoned);
    return run_import(api, options, converted, command, progress);
}

}  // namespace

ExitCode import_keys(Api& api) {
    Called<ImportOptions> options = read_import_flags(api.line());
    if (!options) return api.fail(options.error());
    if (!api.prints_curl()) return api.conclude(import_named_file(api, *options));
    const ImportChoices& choices = options->choices;
    if (choices.changes_columns() || choices.is_dry_run) {
        return api.fail(
            "--curl sends the file as it is, so it can't be combined with --column, "
            "--ignore-column, --customers, --tokens, --hash or --dry-run",
            ExitCode::usage);
    }
    // One call: the file's first batch.
    HttpCall call = api.call(
        "POST", "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/keys:import");
    call.headers.push_back({"Content-Type", "application/json"});
    const std::string& file = api.line().arguments.front();
    const std::string before = "head -n " + std::to_string(choices.bounds.batch_keys) +
                               (file == "-" ? "" : " " + shell_quoted(file)) +
                               " | jq -sc '{items: .}'";
    return api.print_curl(call, before);
}

}}  // namespace keyledger::tools
