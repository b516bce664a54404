// `keyledger keys import`: a file of any size, in calls that are made whole or not at all.

#include "tools/keyledger/import/keys_import.hpp"

#include "http/import/import_first_reading.hpp"
#include "http/json/json_document.hpp"
#include "http/text/input_file.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/sha256.hpp"
#include "tools/keyledger/api/api_host.hpp"
#include "tools/keyledger/api/curl.hpp"
#include "tools/keyledger/commands/new_keys.hpp"
#include "tools/keyledger/import/import_batches.hpp"
#include "tools/keyledger/import/import_dry_run.hpp"
#include "tools/keyledger/import/import_existing.hpp"
#include "tools/keyledger/import/import_flags.hpp"
#include "tools/keyledger/import/import_state.hpp"
#include "tools/keyledger/input/read_file.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <unistd.h>

#include <charconv>

namespace keyledger { inline namespace tools {

namespace {

constexpr std::size_t state_bytes_max = 64 * 1024;

// The flags that change what a value means; never empty. Flags such as --scopes and --column are
// left out, because an error may have asked the user to add them.
std::string reading_flags(const CommandLine& line) {
    std::string text;
    for (const std::string flag : {"tokens", "hash-skips-prefix"})
        if (line.has(flag)) text += " --" + flag;
    for (const std::string flag : {"hash", "units-per-dollar"})
        if (const auto value = line.value(flag)) text += " --" + flag + " " + *value;
    return text.empty() ? "none" : text.substr(1);
}

// A server from before plans and accounts answers 404.
bool workspace_lacks(Api& api, const char* path) {
    const std::string workspace = url_encoded(*api.line().value("workspace"));
    const HttpAnswer answer = api.ask(api.call("GET", "/v1/workspaces/" + workspace + path));
    if (answer.status != 200) return answer.status == 404;
    const std::optional<JsonValue> list = parse_answer(answer.body);
    return list && list->find("items") && items_at(*list, "items").empty();
}

// One import from beginning to end. Its state is written after each call that was answered.
class Import {
public:
    Import(Api& api, ImportChoices choices)
        : api_(api),
          options_(options_of(api.line())),
          name_(api.line().arguments.front()),
          file_(api.host() ? InputFile(api.host()->input, api.host()->link.is_abandoned())
                           : InputFile(name_)),
          text_(file_),
          format_(std::move(choices)),
          state_file_(api.line().value("state").value_or(
              name_ == "-" || api.host() ? "" : import_state_file(name_))) {
        state_.flags = reading_flags(api.line());
        state_.workspace = *api.line().value("workspace");
    }

    ExitCode run() {
        if (const auto failed = check()) return *failed;
        if (api_.line().has("dry-run")) return rehearse_import(api_, text_, format_);
        if (api_.line().has("resume")) {
            const std::string problem = resume();
            if (!problem.empty()) return api_.fail(problem, ExitCode::error);
        }
        ImportBatches batches(options_, file_, text_, format_, digest_, state_);
        for (bool more = true; more;) {
            ImportBatch batch = batches.next();
            const ImportPart& part = batch.part;
            if (!batch.read_problem.empty()) return fail("can't be read: " + batch.read_problem);
            if (!part.problem.empty()) return fail_line(part.problem);
            if (const auto failed = send(batch)) return *failed;
            more = !part.is_last;
        }
        if (!state_file_.empty()) ::unlink(state_file_.c_str());
        const ExitCode reported = report();
        return refused_as_still_working().value_or(reported);
    }

private:
    static ImportOptions options_of(const CommandLine& line) {
        return {.workspace = *line.value("workspace"),
                .reason = line.value("reason"),
                .force = line.has("force"),
                .skips_existing = line.has("skip-existing"),
                .waits = !line.has("no-wait"),
                .idempotency_prefix = line.value("idempotency-key").value_or("import")};
    }

    // What can be refused before the first key is made.
    std::optional<ExitCode> check() {
        const auto encoding = api_.line().value("encoding");
        const auto known = parse_encoding(encoding.value_or(""));
        if (encoding && !known)
            return api_.fail("--encoding: must be one of " + names_of_encodings(), ExitCode::usage);
        if (!file_.problem().empty()) return fail("can't be read: " + file_.problem());
        const FirstReading first = read_first(file_, text_, format_, known);
        if (!file_.problem().empty()) return fail("can't be read: " + file_.problem());
        if (!first.notice.empty()) api_.note(name_ + ": " + first.notice);
        for (const std::string& notice : format_.plan().notices())
            api_.note(name_ + ": " + notice);
        if (!first.problem.empty() && api_.line().has("dry-run"))
            show_import_plan(api_, format_.plan(), json_object());
        if (!first.problem.empty())
            return api_.fail(name_ + ":" + first.problem + " (nothing was imported)",
                             ExitCode::error);
        return refused_as_all(first.lacks_scopes);
    }

    // `line` is that of a key without scopes, if there is one.
    std::optional<ExitCode> refused_as_all(std::uint64_t line) {
        if (line == 0 || api_.line().has("all") || none_means_none_) return std::nullopt;
        const std::string path = "/v1/workspaces/" + url_encoded(state_.workspace);
        const HttpAnswer workspace = api_.ask_patiently(api_.call("GET", path));
        if (workspace.status != 200) progress_.clear();
        // Scripts that import with only keys:write must keep working.
        if (workspace.status == 403 && !api_.host())
            api_.note("warning: could not check whether a key without scopes has full access here");
        else if (workspace.status != 200)
            return api_.fail(workspace);
        none_means_none_ = !none_means_all(workspace);
        if (none_means_none_) return std::nullopt;
        progress_.clear();
        return api_.fail(name_ + ":" + std::to_string(line) +
                             ": in this workspace, a key without scopes has full access; use "
                             "--scopes, or --all to confirm",
                         ExitCode::conflict);
    }

    // An import never revokes, so an earlier one may have left a key that has ended since.
    std::optional<ExitCode> refused_as_still_working() {
        const auto working = ended_keys_that_work(api_, format_.plan());
        if (!working)
            api_.note(
                "could not check whether a key that was left out works here; that needs keys:read");
        if (!working || working->empty()) return std::nullopt;
        for (const auto& [line, id] : *working)
            say_working(name_ + ":" + std::to_string(line) + ": has ended, but works here as " +
                        log_value(id));
        return api_.fail(
            "the import is complete, but it never ends a key: revoke or suspend those above",
            ExitCode::conflict);
    }

    // A job that fails returns only its problems.
    void say_working(const std::string& line) {
        if (!api_.host()) return api_.note(line);
        api_.fail(line, ExitCode::conflict);
    }

    ExitCode fail(const std::string& what) {
        progress_.clear();
        return api_.fail(name_ + ": " + what, ExitCode::error);
    }

    ExitCode fail_line(const std::string& line_and_what) {
        progress_.clear();
        api_.fail(name_ + ":" + line_and_what, ExitCode::error);
        return say_how_far(ExitCode::error);
    }

    // Takes up the state of an earlier run, if there is one and the file begins as it did then.
    std::string resume() {
        if (state_file_.empty()) return "--resume needs --state FILE here";
        if (::access(state_file_.c_str(), F_OK) != 0) return {};
        const FileText text = read_file(state_file_, state_bytes_max);
        const std::optional<ImportState> found = parse_import_state(text.text);
        if (!text.problem.empty() || !found) return state_file_ + ": is not an import state file";
        if (found->workspace != state_.workspace) {
            return state_file_ + ": belongs to an import into workspace " +
                   log_value(found->workspace);
        }
        if (!found->flags.empty() && found->flags != state_.flags) {
            return state_file_ +
                   ": --resume needs the flags of the first run: " + log_value(found->flags);
        }
        std::string beginning;
        for (std::uint64_t left = found->offset; left > 0;) {
            std::string bytes;
            if (!text_.read(bytes, left)) break;
            left -= bytes.size();
            digest_.add(bytes);
            if (beginning.size() < import_bytes_max) beginning += bytes;
        }
        // How the rest is to be read stands in the first record.
        const auto source = [&](std::string& out) {
            out += beginning;
            return false;
        };
        ImportCutter(source, format_).next();
        if (to_hex(view_of(digest_.so_far())) != found->sha256) {
            return name_ + ": the part already imported has changed since (" + state_file_ +
                   "); run without --resume to start from the beginning";
        }
        state_ = *found;
        resumed_keys_ = found->keys + found->skipped;
        return {};
    }

    std::optional<ExitCode> send(ImportBatch& batch) {
        const ImportPart& part = batch.part;
        if (const auto refused = refused_as_all(part.lacks_scopes)) return say_how_far(*refused);
        if (const auto failed = make(batch)) return failed;
        state_.offset = part.offset;
        state_.lines = part.lines_end;
        state_.ended += part.ended;
        state_.keys += batch.left.size();
        state_.skipped += part.lines.size() - batch.left.size();
        progress_.show({.doing = "imported",
                        .done = state_.keys + state_.skipped,
                        .things = "keys",
                        .bytes_done = state_.offset,
                        .bytes_all = file_.bytes()});
        if (state_file_.empty() || part.is_last) return std::nullopt;
        state_.sha256 = batch.sha256;
        const std::string problem = write_import_state(state_file_, state_);
        return problem.empty() ? std::nullopt : std::optional(api_.fail(problem, ExitCode::error));
    }

    // Makes the keys of the items in `left`, all or none. What --skip-existing skips leaves it.
    std::optional<ExitCode> make(ImportBatch& batch) {
        std::vector<std::size_t>& left = batch.left;
        for (bool is_first = true; !left.empty(); is_first = false) {
            if (!is_first) batch.call = import_call(options_, batch);
            const HttpAnswer answer = api_.ask_patiently(batch.call);
            if (answer.status / 100 == 2) return judge(answer, left.size());
            const std::vector<std::size_t> existing = existing_in(answer);
            const bool may_skip = !existing.empty() && existing.back() < left.size();
            if (!may_skip || !options_.skips_existing) return refuse(answer, batch.part, left);
            erase_at(left, existing);
            // The answer may name one of many; a question names all at once.
            if (is_first && !left.empty()) erase_at(left, existing_of(api_, digests_left(batch)));
        }
        return std::nullopt;
    }

    std::optional<ExitCode> judge(const HttpAnswer& answer, std::size_t keys) {
        if (has_made_all(answer, keys)) {
            if (!answer.header("Idempotent-Replayed").empty()) there_before_ += keys;
            return std::nullopt;
        }
        progress_.clear();
        return say_how_far(
            api_.fail("the server's response is not that of an import; check that the URL is that "
                      "of a keyledger server",
                      ExitCode::error));
    }

    ExitCode refuse(const HttpAnswer& answer, const ImportPart& part,
                    const std::vector<std::size_t>& left) {
        progress_.clear();
        return say_how_far(api_.fail(
            answer, [&](std::string_view pointer) { return place_in_file(part, left, pointer); }));
    }

    // An answer of 2xx alone may be anybody's.
    static bool has_made_all(const HttpAnswer& answer, std::size_t keys) {
        const std::optional<JsonValue> body = parse_answer(answer.body);
        const JsonValue* const items = body ? body->find("items") : nullptr;
        return items && items->kind == JsonKind::array && items->items.size() == keys;
    }

    // "/items/17/name" -> "FILE:LINE: /name".
    std::string place_in_file(const ImportPart& part, const std::vector<std::size_t>& left,
                              std::string_view pointer) const {
        constexpr std::string_view items = "/items/";
        if (!pointer.starts_with(items)) return std::string(pointer);
        pointer.remove_prefix(items.size());
        std::size_t index = 0;
        const auto [end, error] =
            std::from_chars(pointer.data(), pointer.data() + pointer.size(), index);
        if (error != std::errc() || index >= left.size()) return std::string(pointer);
        pointer.remove_prefix(static_cast<std::size_t>(end - pointer.data()));
        return name_ + ":" + std::to_string(part.lines[left[index]]) +
               (pointer.empty()
                    ? ""
                    : ": " + std::string(pointer) + instead_of(pointer, part.item(left[index])));
    }

    // The flag that says for all keys what a table may have no column for.
    std::string instead_of(std::string_view pointer, std::string_view item) const {
        if (pointer == "/environment" && api_.line().has("environment")) {
            const std::string own =
                text_at(parse_answer(item).value_or(JsonValue{}), "environment");
            if (own != api_.line().value("environment"))
                return " (the file's " + log_value(own) + " overrides --environment)";
        }
        for (const char* const flag : {"scopes", "environment"})
            if (pointer == std::string("/") + flag && !api_.line().has(flag))
                return " (or --" + std::string(flag) + ")";
        return {};
    }

    ExitCode say_how_far(ExitCode failed) {
        std::string how_far = grouped(state_.keys + state_.skipped) + " keys from the first " +
                              grouped(state_.lines) + " lines are imported";
        if (state_.lines == 0) how_far = "0 keys are imported";
        if (!state_file_.empty() && state_.offset > 0) how_far += "; use --resume to continue";
        return api_.fail(how_far, failed);
    }

    ExitCode report() {
        progress_.clear();
        std::string out;
        JsonWriter(out)
            .begin_object()
            .field("keys", state_.keys)
            .field("skipped", state_.skipped)
            .field("lines", state_.lines)
            .field("resumedAfter", resumed_keys_)
            .field("thereBefore", there_before_)
            .end_object();
        std::string columns;
        for (const std::string& name : format_.plan().ignored())
            columns += (columns.empty() ? "" : ", ") + log_value(name);
        if (!columns.empty()) api_.note("ignored columns: " + columns);
        if (state_.ended == 1) {
            api_.note(
                "1 key was left out, because the file marks it as revoked, disabled or suspended");
        } else if (state_.ended > 1) {
            api_.note(grouped(state_.ended) +
                        " keys were left out, because the file marks them as revoked, disabled or "
                        "suspended");
        }
        FaultList faults;
        return api_.show(*parse_json(out, faults), [](const JsonValue& value) {
            return table_text(details_of(value), terminal_columns());
        });
    }

    Api& api_;
    ImportOptions options_;
    std::string name_;
    InputFile file_;
    TextFile text_;
    ImportFormat format_;
    std::string state_file_;  // empty: none
    ImportState state_;
    Sha256 digest_;
    ProgressLine progress_{api_.host() == nullptr};
    std::uint64_t resumed_keys_ = 0;  // by the runs before
    std::uint64_t there_before_ = 0;  // calls of before that were answered again
    bool none_means_none_ = false;    // keys without scopes may do nothing
};

}  // namespace

ExitCode import_keys(Api& api) {
    if (api.line().value("reason") && !is_utf8(*api.line().value("reason"))) {
        return api.fail("--reason: is not UTF-8", ExitCode::usage);
    }
    ImportChoices choices;
    const std::string problem = read_import_flags(api.line(), choices);
    if (!problem.empty()) return api.fail(problem, ExitCode::usage);
    if (api.host()) choices.bounds = served_import_bounds;
    choices.lacks_plans = [&api] { return workspace_lacks(api, "/plans"); };
    choices.lacks_accounts = [&api] { return workspace_lacks(api, "/accounts?limit=1"); };
    if (!api.prints_curl()) return Import(api, std::move(choices)).run();
    if (choices.changes_columns() || choices.is_dry_run) {
        return api.fail(
            "--curl sends the file as it is, so it can't be combined with --column, "
            "--ignore-column, --tokens, --hash or --dry-run",
            ExitCode::usage);
    }
    // One call: the file's first ten thousand lines.
    HttpCall call = api.call(
        "POST", "/v1/workspaces/" + url_encoded(*api.line().value("workspace")) + "/keys:import");
    call.headers.push_back({"Content-Type", "application/json"});
    const std::string& file = api.line().arguments.front();
    const std::string before = "head -n " + std::to_string(import_items_max) +
                               (file == "-" ? "" : " " + shell_quoted(file)) +
                               " | jq -sc '{items: .}'";
    return api.print_curl(call, before);
}

}}  // namespace keyledger::tools
