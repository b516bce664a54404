// `keyledger audit verify-reports`: recomputes a folder of reports from an export.

#include "http/reports/run_report.hpp"
#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/filled_lines.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/base/version.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/proof/signers.hpp"
#include "tools/keyledger/api/api_failure.hpp"
#include "tools/keyledger/audit/audit.hpp"
#include "tools/keyledger/audit/audit_verify.hpp"
#include "tools/keyledger/cli/command_output.hpp"
#include "tools/keyledger/offline/export_api.hpp"
#include "tools/keyledger/offline/folder_proof.hpp"
#include "tools/keyledger/offline/report_comparison.hpp"
#include "tools/keyledger/report/report_flags.hpp"
#include "tools/keyledger/report/verdict_code.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t listed_files_max = 10'000;
// Every server that knows this format also gives salts.
constexpr std::uint32_t first_format_with_salts = 6;
// And none that knows this one merges rows.
constexpr std::uint32_t first_format_with_standings = 7;
// From this one on, they count a denial by a limit as a use.
constexpr std::uint32_t first_format_with_limited_uses = 8;

// The version's three numbers in a head's `program`, such as "keyledger 0.5.0+3.g1a2b (reports 3)",
// and then the form of its reports. What it doesn't state is 0.
std::array<std::uint64_t, 4> numbers_of_program(std::string_view program) {
    const auto take_after = [&](std::string_view mark) -> std::uint64_t {
        const std::size_t at = program.find(mark);
        if (at == program.npos) return 0;
        program.remove_prefix(at + mark.size());
        return decimal_number(program.substr(0, program.find_first_not_of("0123456789")))
            .value_or(0);
    };
    return {take_after("keyledger "), take_after("."), take_after("."), take_after("(reports ")};
}

// This program can't tell what a newer one has changed from what a forger has.
Result<void, Failure> require_known_program(const ReportCells& head) {
    const std::string program = cell_at(head, "program");
    const auto numbers = numbers_of_program(program);
    if (numbers <= numbers_of_program(report_program()) && numbers.back() <= reports_form)
        return {};
    return Failure{"the reports are from a newer version, " + shown_text(program) + ", than this " +
                   report_program() + ", so nothing is proved: upgrade, and verify them again"};
}

// Null unless it is the name of a report's file.
const ReportKind* report_in_file(const std::filesystem::path& file) {
    for (const char* extension : {".json", ".ndjson", ".csv", ".txt"})
        if (file.extension() == extension) return find_report(file.stem().string());
    return nullptr;
}

std::string sha256_of_file(const std::string& path) {
    InputFile file(path);
    Sha256 digest;
    for (std::string piece; file.read(piece, std::size_t{1024} * 1024); piece.clear())
        digest.add(piece);
    return to_hex(view_of(digest.take()));
}

// The parser knows the head of a JSON document only after all rows. Unless the file was saved
// again, its first line has the head. The comparison checks the whole document later.
ReportCells saved_head_of(const std::string& path, const std::string& encoding) {
    std::string start;
    if (InputFile file(path); path.ends_with(".json"))
        TextFile(file, encoding).read(start, std::size_t{64} * 1024);
    if (const std::size_t end = start.find(",\n\"items\":["); end != start.npos) {
        ReportParser parser(false);
        parser.add(start.substr(0, end) + "}");
        if (parser.problem.empty() && !parser.head.empty()) return parser.head;
    }
    return SavedReport(path, encoding).find_head();
}

// Nothing in the folder is trusted: it only says which reports to recompute, and as of when.
// Filters could hide rows, so they come from the auditor.
class FolderCheck final : ReportSink {
public:
    explicit FolderCheck(const CommandLine& line)
        : line_(line), folder_{.path = line.arguments.front(), .is_strict = line.has("strict")} {}

    Result<void, Failure> run() {
        TRY(list_files());
        TRY(check_encodings());
        TRY(read_heads());
        ExportView view = TRY(read_checkpoints());
        std::vector<KeptCheckpoint> kept{{path_of("checkpoint"), view.checkpoint}};
        if (options_.subject) kept.push_back({path_of("proof.json"), view.end});
        if (const auto chosen = choose_reports(options_); !chosen)
            return Failure{failure_text(chosen.error()), ExitCode::usage};
        const VerifiedExport from = TRY(open_verified_export(line_, std::move(kept)));
        const std::string signers =
            signer_lines(checkpoint_signers(from.note, from.keys), from.keys);
        for (const auto& text : filled_lines(signers)) findings_.note("export", std::string(text));
        for (const std::string& text : unproved_sum_lines(from.found))
            findings_.note("export", text);
        for (const LostHistory& lost : from.found.losses)
            findings_.note("lost history", to_text(lost));
        check_keys(view.keys, from);
        TRY(replay_as_author_saw(from, std::move(view)));
        folder_.replayed = &api_;
        folder_.whole_export =
            &whole_export_.emplace(from.directory, from.found.head.size, from.found.head.size);
        TRY(settle_moment());
        check_claimed_program();
        settle_salts();
        folder_.has_recent_rows =
            folder_.names_periods && (folder_.is_from_export || salts_ || servers_had_salts());
        // A server computes the rows, whichever version asks it for them.
        folder_.has_merged_rows = folder_.is_from_export
                                      ? !folder_.has_held_scopes
                                      : format_of_servers() < first_format_with_standings;
        folder_.has_older_cells =
            !folder_.counts_unknown_pasts ||
            (!folder_.is_from_export && format_of_servers() < first_format_with_limited_uses);
        ProgressLine progress;
        const auto written = run_report(api_, options_, api_.caller(), *this, progress);
        progress.clear();
        if (!written) {
            const FailureKind kind = written.error().kind;
            const bool is_ours = kind == FailureKind::error || kind == FailureKind::unavailable;
            return Failure{"can't recompute the reports: " + failure_text(written.error()),
                           is_ours ? exit_code_of(kind) : ExitCode::integrity};
        }
        for (auto& [file, comparison] : comparisons_) comparison.finish();
        if (written->finding) findings_.differs(folder_.path, failure_text(*written->finding));
        check_index(written->source);
        for (const std::string& file : files_)
            if (!expected_.contains(file)) findings_.differs(file, "added file");
        return conclude(written->source);
    }

private:
    std::string path_of(const std::string& file) const { return folder_.path + "/" + file; }

    std::string encoding_of(const std::string& file) const {
        return cell_at(folder_.encodings, file);
    }

    std::string noted_in_index(const std::string& name) const {
        return listed_.contains("checkpoint") ? cell_at(listed_.at("checkpoint"), name) : "";
    }

    bool expect(const std::string& file) {
        if (expected_.insert(file).second && !files_.contains(file))
            findings_.differs(file, "missing file");
        return files_.contains(file);
    }

    std::string read_small(const std::string& file) {
        return expect(file) ? read_regular_file(path_of(file), note_bytes_max).bytes : "";
    }

    Result<void, Failure> list_files() {
        std::error_code error;
        std::vector<std::pair<std::string, std::string>> faults;
        for (const auto& entry : std::filesystem::directory_iterator(folder_.path, error)) {
            const std::string name = entry.path().filename();
            if (name == ".DS_Store" || name == "Thumbs.db" || name == "desktop.ini") continue;
            if (entry.is_regular_file())
                files_.insert(name);
            else
                faults.emplace_back(name, "added, and not a regular file");
        }
        if (error) return Failure{folder_.path + ": " + error.message(), ExitCode::not_found};
        if (expect("index.json")) TRY(read_index(faults));
        // What a newer version has added is no fault.
        TRY(require_known_program(folder_.head));
        for (const auto& [file, what] : faults) findings_.differs(file, what);
        return {};
    }

    Result<void, Failure> read_index(std::vector<std::pair<std::string, std::string>>& faults) {
        SavedReport index(path_of("index.json"), {});
        for (std::size_t count = 1; auto entry = index.next_row(); ++count) {
            if (count > listed_files_max) {
                return Failure{
                    "index.json lists more than " + std::to_string(listed_files_max) + " files",
                    ExitCode::integrity};
            }
            if (const auto piece = entry->extract("salts")) {
                if (!salts_) salts_.emplace();
                if (!salts_->add(piece.mapped()))
                    faults.emplace_back("index.json", "has malformed salts");
            }
            listed_[cell_at(*entry, "file")] = *entry;
        }
        if (!index.parsed().problem.empty())
            faults.emplace_back("index.json", index.parsed().problem);
        folder_.head = index.parsed().head;
        return {};
    }

    // What is still as it was written is not in the encoding that an editor gave the other files.
    Result<void, Failure> check_encodings() {
        const std::string named = TRY(encoding_given(line_));
        for (const std::string& name : files_) {
            if (!report_in_file(name) && name != "proof.json") continue;
            const auto listed = listed_.find(name);
            if (!named.empty() && listed != listed_.end() &&
                sha256_of_file(path_of(name)) != cell_at(listed->second, "sha256"))
                folder_.encodings[name] = named;
            InputFile file(path_of(name));
            if (!TextFile(file, encoding_of(name)).check() && file.encoding_fault())
                return unread_failure(file);
        }
        return {};
    }

    Result<void, Failure> read_heads() {
        const auto add = [&](const std::string& file) {
            if (const ReportKind* kind = report_in_file(file)) reports_.emplace(kind, file);
        };
        for (const auto& [file, entry] : listed_) add(file);
        if (reports_.size() != 1) std::ranges::for_each(files_, add);
        if (reports_.empty()) return Failure{folder_.path + " has no reports"};
        for (const auto& [kind, file] : reports_) {
            if (file.ends_with(".txt"))
                return Failure{file + " is a table, which can't be verified: ask for JSON or CSV"};
            if (files_.contains(file))
                folder_.head.merge(saved_head_of(path_of(file), encoding_of(file)));
        }
        if (!cell_at(folder_.head, "filters.address").empty())
            return Failure{"an export has no addresses to filter by"};
        options_ = read_report_flags(line_);
        options_.name = reports_.size() == 1 ? reports_.begin()->first->name : "all";
        options_.allows_several = true;
        folder_.asked_scopes = options_.scopes.value_or(std::vector<std::string>());
        TRY(require_known_program(folder_.head));
        const std::string program = cell_at(folder_.head, "program");
        folder_.is_of_other_version =
            program != report_program() && program != std::string("keyledger ") + program_version();
        folder_.names_periods = program.find("(reports ") != program.npos;
        folder_.has_held_scopes = numbers_of_program(program).back() >= 3;
        folder_.counts_unknown_pasts = numbers_of_program(program).back() >= 4;
        folder_.is_from_export = cell_at(folder_.head, "server").starts_with("an export");
        return {};
    }

    // A server answers without what retention has removed, and so did version 0.4.0 from an export.
    Result<void, Failure> replay_as_author_saw(const VerifiedExport& from, ExportView view) {
        const bool used_all = folder_.is_from_export && folder_.names_periods;
        const std::string lacked = noted_in_index("exportLacks");
        const bool is_partial = std::ranges::any_of(
            from.found.removals, [](const auto& removal) { return removal.events > 0; });
        view.hides_removed_details = !used_all || (!lacked.empty() && !is_partial);
        TRY(api_.replay(from, std::move(view)));
        if (!used_all || api_.lacking_details() == lacked) return {};
        return Failure{
            "the reports are from an export that lacks other details than this one: "
            "verify them with the export that they were made from"};
    }

    // Less is asked of a folder of version 0.4.0. That version can make reports from any newer
    // server, so the ledger's format refutes the claim only for reports from an export.
    void check_claimed_program() {
        const bool has_newer_parts =
            salts_ || options_.name == "statements" || options_.name == "unknown" ||
            (folder_.is_from_export && api_.tables().known_format() >= first_format_with_salts);
        const bool needs_newer_reader =
            folder_.is_from_export && api_.tables().known_format() >= first_format_with_standings;
        if ((has_newer_parts && !folder_.names_periods) ||
            (needs_newer_reader && !folder_.has_held_scopes))
            findings_.differs(folder_.path,
                              "changed head: its program can't have written this folder");
    }

    // Each node records the newest format that it knows, even if the ledger stays in an older one.
    std::uint32_t format_of_servers() const {
        const Tables& tables = api_.tables();
        return std::max(tables.known_format(), read_by_all(*tables.formats(), *tables.nodes()));
    }
    bool servers_had_salts() const { return format_of_servers() >= first_format_with_salts; }

    // A forger would remove the salts, and then claim an author that has none.
    void settle_salts() {
        if (options_.name == "review") return;  // all of its values are in its proof
        const std::string no_salts = "has no salts, so names and addresses may have been changed. ";
        if (salts_) {
            salts_->sort();
            folder_.personal =
                &personal_.emplace(*salts_, api_, *whole_export_, options_.settled->seq);
        } else if (folder_.is_from_export) {
            folder_.doubt(
                "index.json",
                "says that the reports are from an export, so they show no personal values");
        } else if (folder_.names_periods && noted_in_index("saltsRefused").empty()) {
            findings_.differs("index.json", "its salts were removed");
        } else if (!servers_had_salts()) {
            folder_.doubt("index.json", no_salts + "A server was too old to give them");
        } else if (folder_.names_periods) {
            were_salts_refused_ = true;
        } else {
            folder_.doubt(
                "index.json",
                no_salts +
                    "The server had them: ask for a folder made with the server's own version");
        }
    }

    Result<ExportView, Failure> read_checkpoints() {
        const std::string saved = read_small("checkpoint"), keys = read_small("key");
        if (const std::string invalid = encoding_problem(saved); !invalid.empty())
            return Failure{path_of("checkpoint") + ": " + invalid, ExitCode::integrity};
        const std::string note = as_signed(saved);
        ExportView view{note, note, parse_verifier_keys(keys).value_or(std::vector<VerifierKey>())};
        if (view.keys.empty() || !open_checkpoint(note, view.keys)) {
            return Failure{
                path_of("checkpoint") + " is not a checkpoint signed by " + path_of("key"),
                ExitCode::integrity};
        }
        options_.keys.clear();
        if (cell_at(folder_.head, "checkpoint.keysFrom") == "--key") options_.keys = {keys};
        view.now = parse_rfc3339(cell_at(folder_.head, "asOf.time")).value_or(Timestamp{});
        if (reports_.size() > 1 || reports_.begin()->first->subject.empty()) return view;
        if (!expect("proof.json"))
            return Failure{"the report needs its proof", ExitCode::integrity};
        auto proof = read_folder_proof(path_of("proof.json"), encoding_of("proof.json"), view.keys);
        if (!proof) return Failure{"proof.json: " + proof.error(), verdict_code(proof.error())};
        options_.subject = proof->subject;
        view.end = proof->checkpoint;
        view.disclosed = std::move(proof->disclosed);
        view.proves_keys = options_.name == "key";
        return view;
    }

    void check_keys(const std::vector<VerifierKey>& keys, const VerifiedExport& from) {
        std::set<std::string> known;
        for (const VerifierKey& key : from.keys) known.insert(to_text(key));
        for (const auto& change : from.found.rotations) known.insert({change.before, change.after});
        for (const VerifierKey& key : keys) {
            if (!known.contains(to_text(key)))
                findings_.differs("key", to_text(key) + " is not a key of this ledger");
        }
    }

    // A head must not claim a later time than that of the state which it shows.
    Result<void, Failure> settle_moment() {
        const History& history = api_.history();
        const auto seq = decimal_number(cell_at(folder_.head, "asOf.seq"));
        const auto time = parse_rfc3339(cell_at(folder_.head, "asOf.time"));
        const auto last = seq ? history.event(*seq) : std::nullopt;
        if (!last || !time)
            return Failure{"changed head: asOf is no event of the checkpoint", ExitCode::integrity};
        ReportCaller& caller = api_.caller();
        const auto id = parse_key_id(cell_at(folder_.head, "askedBy"));
        const auto author = id ? history.key_at(*id, caller.newest) : std::nullopt;
        if (id && !author) findings_.differs(folder_.path, "changed head: askedBy is unknown");
        if (author && author->state.settings.resource)
            caller.bound_workspace = author->state.settings.resource->id;
        if (caller.bound_workspace && !options_.workspace && !options_.subject) {
            findings_.differs(
                folder_.path,
                "askedBy could read only one workspace; if you asked for that, add --workspace " +
                    *caller.bound_workspace);
        }
        // For a bound caller, `seq` may be a later event of another workspace.
        const bool is_earlier = *time < last->event.envelope.time;
        if (is_earlier && !caller.bound_workspace)
            findings_.differs(folder_.path, "changed head: asOf.time is before the event asOf.seq");
        const std::string before_time = is_earlier ? "" : std::to_string(*seq) + "@";
        options_.settled = {*seq, *time, before_time + to_rfc3339(*time)};
        if (*time <= last->event.envelope.time) return {};
        LeafLinks next;
        const auto stored = whole_export_->read(*seq + 1);
        const bool has_next = stored && read_links(stored->leaf, next);
        if (has_next && next.time > *time) return {};
        const std::string what = "the reports lack what happened between " +
                                 to_rfc3339(last->event.envelope.time) + " and their asOf.time";
        if (has_next)
            findings_.differs(folder_.path, "changed head: " + what);
        else
            findings_.note("warning", "this is a forecast: " + what);
        return {};
    }

    Called<ReportWriter*> open(const ReportKind& kind) override {
        const std::string& sibling = reports_.begin()->second;
        const bool is_known = reports_.contains(&kind);
        const std::string file = is_known
                                     ? reports_.at(&kind)
                                     : std::string(kind.name) + sibling.substr(sibling.find('.'));
        if (!is_known && may_lack(kind.report)) {
            findings_.note(file, "not in the folder; older versions lack this report");
            return static_cast<ReportWriter*>(nullptr);
        }
        if (!expect(file)) return &discarded_;
        return &comparisons_.try_emplace(file, folder_, file, kind).first->second.writer();
    }

    bool may_lack(Report report) const {
        if (!folder_.is_of_other_version) return false;
        if (report == Report::over_lifetime) return true;
        // Older programs leave out both.
        return (report == Report::access || report == Report::requests) &&
               !reports_.contains(find_report("access")) &&
               !reports_.contains(find_report("requests"));
    }

    void check_index(const ReportSource& source) {
        if (!files_.contains("index.json")) return;
        ReportComparison index(folder_, "index.json", folder_index);
        index.writer().begin(report_head(source, folder_index));
        index.compare_head();
        for (const std::string& file : expected_) {
            if (file != "index.json" && files_.contains(file) && !listed_.contains(file))
                findings_.differs("index.json", "does not list " + file);
        }
        std::string sums;
        for (const auto& [file, entry] : listed_) {
            sums += cell_at(entry, "sha256") + "  " + file + "\n";
            if (!files_.contains(file))
                expect(file);
            else if (sha256_of_file(path_of(file)) != cell_at(entry, "sha256"))
                findings_.note(file, "saved again since index.json was written");
            if (!comparisons_.contains(file)) continue;
            const std::string count = std::to_string(comparisons_.at(file).rows_due());
            if (cell_at(entry, "items") != count)
                findings_.differs("index.json", "must list " + count + " items for " + file);
        }
        const std::string saved = read_small("SHA256SUMS");
        if (files_.contains("SHA256SUMS") &&
            !std::ranges::is_permutation(filled_lines(saved), filled_lines(sums)))
            findings_.differs("SHA256SUMS", "does not match index.json");
    }

    // True reports of an earlier time pass, so the reader must see that time.
    Result<void, Failure> conclude(const ReportSource& source) {
        std::string question = options_.name + (options_.subject ? " " + *options_.subject : "") +
                               " as of event " + std::to_string(source.seq) + " at " +
                               to_rfc3339(source.time);
        findings_.note("recomputed", question);
        findings_.note("not checked", "the heads' server, askedBy, askedAt and program");
        if (folder_.is_of_other_version) {
            findings_.note("warning", "the reports name another version, " +
                                          cell_at(folder_.head, "program") +
                                          "; later corrections show as differences");
        }
        if (folder_.merged_subjects > 0) {
            findings_.note("warning",
                           "version 0.5.0 or older merged the rows of the keys above that are not "
                           "checked. They cover all access, but can show a later owner, or "
                           "scopes that a key had for only part of the time. Ask an upgraded "
                           "server for the reports again, with the same --as-of");
        }
        if (findings_.differences > 0) {
            return Failure{
                counted(findings_.differences, "difference", "differences") + " from the export",
                ExitCode::integrity};
        }
        if (folder_.records_inconsistency) {
            return Failure{
                "no row differs from the export, but the report integrity says that the ledger "
                "failed the check against an earlier checkpoint: give that checkpoint to "
                "`keyledger audit verify --file EXPORT --key VKEY --checkpoint FILE`",
                ExitCode::integrity};
        }
        if (were_salts_refused_) {
            return Failure{
                "the names and addresses can't be verified, because index.json says that the "
                "server refused their salts: ask for a new folder"};
        }
        findings_.note("verified", "the reports match the export, apart from what is not checked");
        if (!findings_.is_printed) return Failure{"can't write the output"};
        return {};
    }

    const CommandLine& line_;
    ComparedFolder folder_;
    FolderFindings& findings_ = folder_.findings;
    std::set<std::string> files_, expected_;
    std::map<std::string, ReportCells> listed_;  // in index.json
    std::map<const ReportKind*, std::string> reports_;
    ReportOptions options_;
    ExportApi api_;
    std::optional<ExportLog> whole_export_;
    std::optional<FolderSalts> salts_;
    bool were_salts_refused_ = false;
    std::optional<PersonalCheck> personal_;
    std::map<std::string, ReportComparison> comparisons_;
    ReportWriter discarded_{ReportForm::ndjson, {}, 0, [](std::string_view) { return true; }};
};

}  // namespace

ExitCode run_audit_verify_reports(const CommandLine& line) {
    if (!line.has("export")) return say(line, "give --export DIR and --key VKEY", ExitCode::usage);
    const auto checked = FolderCheck(line).run();
    return checked ? ExitCode::success : say(line, checked.error());
}

}}  // namespace keyledger::tools
