// `keyledger audit report`: which reports, of what, and where to.

#include "http/reports/run_report.hpp"
#include "http/text/plain_words.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/moment.hpp"
#include "tools/keyledger/api/api_failure.hpp"
#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/offline/export_api.hpp"
#include "tools/keyledger/report/folder_salts.hpp"
#include "tools/keyledger/report/report_flags.hpp"
#include "tools/keyledger/report/report_output.hpp"
#include "tools/keyledger/terminal/progress.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

Called<ReportForm> read_report_form(const CommandLine& line) {
    const auto refused = [](const std::string& what) {
        return call_failure(what, FailureKind::usage);
    };
    const bool on_terminal = is_terminal(STDOUT_FILENO) && !line.has("to");
    const auto form = line.value("output");
    if (line.has("excel") && form.value_or("csv") != "csv")
        return refused("--excel: works only with -o csv, not with " + *form);
    if (line.has("excel") && on_terminal)
        return refused("--excel: can't print to a terminal; add > FILE.csv, or use --to DIR");
    if (line.has("excel")) return ReportForm::excel;
    if (form) return parse_report_form(*form).value_or(ReportForm::json);
    return on_terminal ? ReportForm::table : ReportForm::json;
}

// A report, where it goes, and what writes it.
struct Going {
    Going(const ReportKind& of, ReportForm form, const std::optional<std::string>& directory)
        : kind(of), file(std::string(of.name) + "." + std::string(extension_of(form))) {
        if (directory) output = std::make_unique<ReportOutput>(*directory + "/" + file);
        if (!directory) output = std::make_unique<ReportOutput>();
        const std::size_t width = directory ? 0 : terminal_columns();
        const auto sink = [this](std::string_view text) { return output->write(text); };
        writer = std::make_unique<ReportWriter>(form, of.columns, width, sink);
    }
    Going(const Going&) = delete;
    Going& operator=(const Going&) = delete;

    const ReportKind& kind;
    std::string file;
    std::unique_ptr<ReportOutput> output;
    std::unique_ptr<ReportWriter> writer;
};

// Files that are beside the reports, and all of them in an index.
class Directory {
public:
    Directory(const ReportSource& source, std::string path)
        : source_(source), path_(std::move(path)) {}

    void add(const Going& going) {
        note(going.file, going.kind.title, *going.output, going.writer->count());
    }

    bool add_file(const std::string& name, std::string_view title, std::string_view bytes) {
        ReportOutput output(path_ + "/" + name);
        return output.write(bytes) && add_written(name, title, output);
    }

    bool add_written(const std::string& name, std::string_view title, ReportOutput& output) {
        if (!output.finish()) return false;
        note(name, title, output, std::nullopt);
        return true;
    }

    // Written last: without it, the directory is unfinished. `salts` is set if they were asked for.
    bool write_index(std::optional<std::vector<std::string>> salts,
                     const std::string& export_lacks) {
        ReportOutput sums(path_ + "/SHA256SUMS");
        if (!sums.write(sums_) || !sums.finish()) return false;
        // Released verifiers take any other file or entry for a forgery, and limit an entry's size.
        // So the checkpoint's entry has the salts, and is repeated if they take several pieces.
        const auto checkpoint = std::ranges::find_if(files_.items, [](const JsonValue& entry) {
            return text_at(entry, "file") == "checkpoint";
        });
        if (!export_lacks.empty()) add_member(*checkpoint, "exportLacks", json_text(export_lacks));
        if (salts && salts->empty()) add_member(*checkpoint, "saltsRefused", json_truth(true));
        const JsonValue plain = *checkpoint;
        for (std::size_t i = 0; salts && i < salts->size(); ++i) {
            add_member(i == 0 ? *checkpoint : files_.items.emplace_back(plain), "salts",
                       json_text(std::move((*salts)[i])));
        }
        JsonValue document = json_object();
        add_member(document, "report", report_head(source_, folder_index));
        add_member(document, "files", std::move(files_));
        ReportOutput output(path_ + "/index.json");
        const std::string text = indented_json(document);
        document = {};
        return output.write(text) && output.finish();
    }

private:
    void note(const std::string& file, std::string_view title, const ReportOutput& output,
              const std::optional<std::uint64_t>& items) {
        JsonValue entry = json_object();
        add_member(entry, "file", json_text(file));
        add_member(entry, "title", json_text(std::string(title)));
        add_member(entry, "items", items ? json_number(*items) : JsonValue{});
        add_member(entry, "bytes", json_number(output.bytes()));
        add_member(entry, "sha256", json_text(output.sha256()));
        files_.kind = JsonKind::array;
        files_.items.push_back(std::move(entry));
        sums_ += output.sha256() + "  " + file + "\n";
    }

    const ReportSource& source_;
    std::string path_;
    JsonValue files_;
    std::string sums_;  // as `sha256sum --check` reads it
};

// Standard output, or the directory of --to.
class ReportFiles final : public ReportSink {
public:
    ReportFiles(ReportForm form, const CommandLine& line) : form_(form), to_(line.value("to")) {
        // Tables can't be verified, and a review's proof has all of its salts.
        if (to_ && form != ReportForm::table && !line.has("export") &&
            line.arguments.front() != "review")
            collector_.emplace();
    }

    Called<ReportWriter*> open(const ReportKind& kind) override {
        if (to_ && going_.empty() && ::mkdir(to_->c_str(), 0700) != 0) {
            const bool exists = errno == EEXIST;
            return call_failure("--to: " + *to_ + ": " + std::strerror(errno),
                                exists ? FailureKind::conflict : FailureKind::error);
        }
        ReportWriter* const writer = going_.emplace_back(kind, form_, to_).writer.get();
        if (collector_) collector_->watch(*writer, kind);
        return writer;
    }

    Called<> fetch_salts(ApiCalls& api, ProgressLine& progress) {
        if (!collector_) return {};
        Called<std::vector<std::string>> fetched = collector_->fetch(api, progress);
        salts_ = fetched ? std::move(*fetched) : std::vector<std::string>();
        if (fetched) return {};
        // A proxy's list of routes or the key's limit must not cost the reports.
        const int status = fetched.error().status;
        if (status != 403 && status != 404 && status != 429) return fetched.error();
        progress.clear();
        say_left_out(
            "nobody can verify the folder's names and addresses, because the server gave no "
            "salts: " +
            failure_text(fetched.error()));
        return {};
    }

    ProofFile* open_proof() override {
        if (to_) proof_ = std::make_unique<ReportOutput>(*to_ + "/proof.json");
        return proof_.get();
    }

    void say_left_out(const std::string& what) override {
        print_error("keyledger audit report: warning: " + what);
    }

    CallFailure left_incomplete(CallFailure failure) const {
        if (to_ && !going_.empty())
            failure.lines.push_back(*to_ + " is incomplete: it has no index.json");
        return failure;
    }

    bool finish(const ReportSource& source, const std::string& export_lacks) {
        for (Going& going : going_) {
            if (!going.writer->end() || !going.output->finish()) return false;
        }
        if (!to_) return true;
        Directory directory(source, *to_);
        for (const Going& going : going_) directory.add(going);
        std::string keys;
        for (const VerifierKey& key : source.keys) keys += to_text(key) + "\n";
        const std::string proof_title =
            "Proof of the " + std::string(going_.front().kind.subject) + "'s history";
        return directory.add_file("checkpoint", "Signed checkpoint of the ledger", source.note) &&
               directory.add_file("key", "Verifier keys of the ledger", keys) &&
               (!proof_ || directory.add_written("proof.json", proof_title, *proof_)) &&
               directory.write_index(std::move(salts_), export_lacks);
    }

private:
    ReportForm form_;
    std::optional<std::string> to_;
    std::optional<SaltCollector> collector_;
    std::optional<std::vector<std::string>> salts_;
    std::deque<Going> going_;
    std::unique_ptr<ReportOutput> proof_;
};

Result<ReportCaller, Failure> replay_for_report(ExportApi& api, const CommandLine& line) {
    if (line.has("url")) return Failure{"give either --export or --url", ExitCode::usage};
    if (line.has("address"))
        return Failure{"--address: an export has no addresses", ExitCode::usage};
    const VerifiedExport from = TRY(open_verified_export(line));
    const auto moment =
        parse_moment(line.value("as-of").value_or(""), system_clock().now(), TimeRole::past);
    std::optional<Timestamp> time;
    if (const auto* seq = moment ? std::get_if<std::uint64_t>(&*moment) : nullptr)
        time =
            *seq < from.found.head.size ? std::nullopt : past_unix_time(*seq, system_clock().now());
    else if (moment)
        time = std::get<Timestamp>(*moment);
    if (time && *time > from.found.newest) {
        return Failure{"--as-of: the export ends at " + to_rfc3339(from.found.newest),
                       ExitCode::not_found};
    }
    const bool is_of_key = line.arguments.front() == "key";
    TRY(api.replay(from, {from.note, from.note, from.keys, is_of_key}));
    api.warn(std::string(export_lacks_personal));
    for (const std::string& text : unproved_sum_lines(from.found)) api.warn(text);
    if (is_of_key)
        api.warn("the last seal covers events up to " + std::to_string(api.caller().newest));
    return api.caller();
}

// What a workspace has ever had to do with a scope. A wildcard covers a mistyped scope too.
enum class ScopeTrace : std::uint8_t { none, covered, named };

Called<ScopeTrace> trace_of_scope(ApiCalls& api, const std::string& slug,
                                  const std::string& scope) {
    // A check of spelling isn't worth the whole history of many keys with wildcards.
    constexpr int pages_max = 10;
    // The root key covers everything, but administrators have only these unlisted scopes.
    const bool may_be_unlisted =
        slug != system_slug || is_one_of(" keys:check portal:write reviews:write ", scope);
    int pages = 0;
    ScopeTrace trace = ScopeTrace::none;
    const auto take = [&](const std::vector<JsonValue>& items) {
        const auto names_it = [&](const JsonValue& one) { return text_at(one, "scope") == scope; };
        if (!items.empty() && may_be_unlisted) trace = ScopeTrace::covered;
        if (++pages == pages_max || std::ranges::any_of(items, names_it)) trace = ScopeTrace::named;
        return trace == ScopeTrace::named ? ListStep::stop : ListStep::go_on;
    };
    const Parameters ever{{"workspace", slug},
                          {"scope", scope},
                          {"since", to_rfc3339(Timestamp{})},
                          {"includeInstants", "true"}};
    TRY(api.each_page("/v1/access", ever, take));
    if (trace == ScopeTrace::named) return trace;
    // This comes last, because a caller may lack the right to it, and the ledger records a 403.
    const auto workspace = api.object_in(api.get("/v1/workspaces/" + url_encoded(slug)), {"slug"});
    const auto is_listed = [&](const JsonValue& entry) { return text_at(entry, "name") == scope; };
    if (!workspace) return ScopeTrace::covered;  // it may list the scope
    const bool lists_it = std::ranges::any_of(items_at(*workspace, "scopes"), is_listed);
    return lists_it ? ScopeTrace::named : trace;
}

// A mistyped scope gives a report that reads as "nobody had access", so it is an error. Where any
// scope is valid, one that only wildcards cover may be meant, and their rows are the true answer.
// The reports are complete by now, so a server that can't answer only costs this check.
Called<> check_report_scopes(ApiCalls& api, const ReportSource& source, ReportSink& sink) {
    if (source.scopes.empty()) return {};
    std::vector<std::string> slugs;
    const auto take = [&](const std::vector<JsonValue>& items) {
        for (const JsonValue& item : items) slugs.push_back(text_at(item, "slug"));
        return ListStep::go_on;
    };
    if (source.workspace) slugs.push_back(*source.workspace);
    if (!source.workspace && !api.each_page("/v1/workspaces", {}, take)) return {};
    for (const std::string& scope : source.scopes) {
        ScopeTrace best = scope.ends_with('*') ? ScopeTrace::named : ScopeTrace::none;
        for (const std::string& slug : slugs) {
            if (best == ScopeTrace::named) break;
            const Called<ScopeTrace> trace = trace_of_scope(api, slug, scope);
            if (trace)
                best = std::max(best, *trace);
            else if (trace.error().status != 400)  // a list of scopes that never had this one
                best = ScopeTrace::named;
            else if (source.workspace)
                return trace.error();
        }
        const std::string doubt =
            "no active key" + (source.workspace ? " of " + *source.workspace : "") +
            " has ever had the scope " + scope + " by name; check its spelling";
        if (best == ScopeTrace::none) return call_failure(doubt);
        if (best == ScopeTrace::covered) sink.say_left_out(doubt);
    }
    return {};
}

// `connect` gives the caller, and `fail` reports a CallFailure.
ExitCode write_reports(const CommandLine& line, ApiCalls& api, const auto& connect,
                       const auto& fail, const ExportApi* replayed = nullptr) {
    ReportOptions options = read_report_flags(line);
    options.name = line.arguments.front();
    if (line.arguments.size() == 2) options.subject = line.arguments.back();
    // A wrong command line is refused without a server.
    if (const auto chosen = choose_reports(options); !chosen) return fail(chosen.error());
    const Called<ReportForm> form = read_report_form(line);
    if (!form) return fail(form.error());
    const ReportCaller caller = TRY(connect());
    ReportFiles files(*form, line);
    ProgressLine progress;
    const Called<WrittenReports> written = run_report(api, options, caller, files, progress);
    progress.clear();
    if (!written) return fail(files.left_incomplete(written.error()));
    const Called<> salted = files.fetch_salts(api, progress);
    progress.clear();
    if (!salted) return fail(files.left_incomplete(salted.error()));
    if (const Called<> known = check_report_scopes(api, written->source, files); !known)
        return fail(files.left_incomplete(known.error()));
    const ExitCode code = written->finding ? fail(*written->finding) : ExitCode::success;
    const std::string export_lacks = replayed ? replayed->lacking_details() : "";
    return files.finish(written->source, export_lacks) ? code : ExitCode::error;
}

ExitCode report_from_server(Api& api) {
    const auto connect = [&] { return ask_report_caller(api); };
    const auto fail = [&](const CallFailure& failure) { return api.fail(failure); };
    return write_reports(api.line(), api, connect, fail);
}

ExitCode report_from_export(const CommandLine& line) {
    ExportApi api;
    const auto connect = [&]() -> Result<ReportCaller, ExitCode> {
        const auto caller = replay_for_report(api, line);
        if (!caller) return say(line, caller.error());
        return *caller;
    };
    const auto fail = [&](const CallFailure& failure) {
        for (const std::string& what : failure.lines) say(line, what, ExitCode::error);
        return exit_code_of(failure.kind);
    };
    return write_reports(line, api, connect, fail, &api);
}

}  // namespace

ExitCode run_audit_report(const CommandLine& line) {
    return line.has("export") ? report_from_export(line) : with_api(line, report_from_server);
}

}}  // namespace keyledger::tools
