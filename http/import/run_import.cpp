#include "http/import/run_import.hpp"

#include "http/api/keys/key_bodies.hpp"
#include "http/import/import_batches.hpp"
#include "http/import/import_cutter.hpp"
#include "http/import/import_existing.hpp"
#include "http/import/import_first_reading.hpp"
#include "http/import/import_format.hpp"
#include "http/import/import_options.hpp"
#include "http/import/import_rehearsal.hpp"
#include "http/responses/messages.hpp"
#include "http/text/input_file.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/log_value.hpp"

#include <charconv>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

std::string fate_of_column(const ImportColumn& column) {
    if (column.stops_at > 0) return "stops the import";
    if (column.label_at > 0) return column.needs_ids ? "stops the import" : "ignored: a label";
    switch (column.use.kind) {
        case ColumnKind::label:
        case ColumnKind::attribute:
        case ColumnKind::unknown:
        case ColumnKind::feature:
            return "ignored: empty";
        case ColumnKind::counter:
        case ColumnKind::harmless:
            return "ignored: harmless";
        case ColumnKind::ignored:
            return "ignored: --ignore-column";
        case ColumnKind::group:
            return "ignored: the same for all keys";
        case ColumnKind::secret:
            return "digest or token";
        default:
            return field_text(column.use);
    }
}

// Returns "LINE: problem" of the first key that the server would not parse.
std::string first_invalid_key(const ImportPart& part, Locale locale) {
    constexpr std::string_view first_item = "/items/0";
    for (std::size_t i = 0; i < part.lines.size(); ++i) {
        const std::string body = "{\"items\":[" + std::string(part.item(i)) + "]}";
        const Parsed<ImportBody> parsed = parse_import(body, system_clock().now());
        if (parsed) continue;
        const FieldFault& fault = parsed.faults().front();
        std::string pointer =
            fault.pointer.substr(std::min(first_item.size(), fault.pointer.size()));
        if (pointer == "/scopes" || pointer == "/environment")
            pointer += " (or --" + pointer.substr(1) + ")";
        return std::to_string(part.lines[i]) + ": " + pointer + ": " +
               text_of(locale, fault.problem, fault.arguments);
    }
    return part.problem;
}

// The first keys show whether text and dates were read as meant. Their digests stay out.
void add_to_sample(JsonValue& sample, const ImportPart& part, std::size_t sample_keys_max) {
    for (std::size_t i = 0; i < part.lines.size() && sample.items.size() < sample_keys_max; ++i) {
        copy_members(sample.items.emplace_back(json_object()),
                     parse_answer(part.item(i)).value_or(JsonValue{}),
                     {"name", "owner", "environment", "scopes", "expiresAt"});
    }
}

// Adds what each column becomes to the members of `summary`.
JsonValue with_import_plan(JsonValue summary, const ImportPlan& plan) {
    if (!plan.source().name.empty())
        add_member(summary, "source", json_text(std::string(plan.source().name)));
    JsonValue columns = json_array({});
    for (const ImportColumn& column : plan.columns()) {
        JsonValue& item = columns.items.emplace_back(json_object());
        add_member(item, "name", json_text(column.name));
        add_member(item, "becomes", json_text(fate_of_column(column)));
    }
    add_member(summary, "columns", std::move(columns));
    return summary;
}

// Builds all requests after the first reading, and validates them with the server's own parser
// and with `judge`. Returns a summary.
Called<JsonValue> rehearse_import(const ImportOptions& options, TextFile& text,
                                  ImportFormat& format,
                                  const std::function<Called<>(ImportBatch&)>& judge) {
    ImportCutter cutter([&](std::string& out) { return text.read(out, SIZE_MAX); }, format);
    std::uint64_t keys = 0, ended = 0;
    JsonValue sample = json_array({});
    for (bool more = true; more;) {
        ImportBatch batch;
        const ImportPart& part = batch.part = cutter.next();
        if (const std::string problem = first_invalid_key(part, options.locale); !problem.empty())
            return call_failure(options.file_name + ":" + problem);
        TRY(judge(batch));
        add_to_sample(sample, part, options.sample_keys);
        keys += part.lines.size();
        ended += part.ended;
        more = !part.is_last;
    }
    JsonValue summary = json_object();
    add_member(summary, "keys", json_number(keys));
    add_member(summary, "leftOut", json_number(ended));
    if (options.sample_keys > 0) add_member(summary, "sample", std::move(sample));
    return summary;
}

bool workspace_lacks(ApiCalls& api, const std::string& path) {
    const HttpAnswer answer = api.ask(api.get_call(path));
    if (answer.status != 200) return false;
    const std::optional<JsonValue> list = parse_answer(answer.body);
    return list && list->find("items") && items_at(*list, "items").empty();
}

ImportChoices completed_choices(ApiCalls& api, const ImportOptions& options) {
    ImportChoices choices = options.choices;
    if (options.environment)
        add_member(choices.defaults, "environment", json_text(*options.environment));
    if (options.scopes || options.allows_full_access)
        add_member(choices.defaults, "scopes",
                   json_array(options.scopes.value_or(std::vector<std::string>())));
    const std::string path = "/v1/workspaces/" + url_encoded(options.workspace);
    choices.lacks_plans = [&api, plans = path + "/plans"] { return workspace_lacks(api, plans); };
    choices.lacks_accounts = [&api, accounts = path + "/accounts?limit=1"] {
        return workspace_lacks(api, accounts);
    };
    return choices;
}

// One import from beginning to end.
class Import {
public:
    Import(ApiCalls& api, const ImportOptions& options, InputFile& file, ImportSink& sink,
           ProgressView& progress)
        : api_(api),
          options_(options),
          name_(options.file_name),
          file_(file),
          sink_(sink),
          journal_(sink.journal()),
          progress_(progress),
          text_(file, options.encoding),
          format_(completed_choices(api, options)) {
        state_.workspace = options.workspace;
    }

    Called<> run() {
        TRY(check());
        if (options_.choices.is_dry_run) return show_plan(rehearse());
        if (options_.resumes) TRY(resume());
        ImportBatches batches(options_, file_, text_, format_, digest_, state_);
        for (bool more = true; more;) {
            ImportBatch batch = batches.next();
            const ImportPart& part = batch.part;
            if (!batch.read_problem.empty())
                return with_how_far(after_saving(fail("can't be read: " + batch.read_problem)));
            if (const Called<> sent = send(batch); !sent)
                return with_how_far(after_saving(sent.error()));
            TRY(record(batch));
            more = !part.is_last;
        }
        if (journal_) journal_->remove();
        const bool is_shown = report();
        TRY(check_ended_keys());
        return check_written(is_shown);
    }

private:
    Called<JsonValue> rehearse() {
        ImportRehearsal server(api_, options_);
        const auto ask = [&](ImportBatch& batch) -> Called<> {
            const std::optional<HttpAnswer> refusal = server.ask(batch);
            if (!refusal) return {};
            CallFailure failure = refuse(*refusal, batch.part, batch.left);
            if (server.concerns_customers(*refusal)) return failure;
            sink_.note("warning: the import itself would stop: " + failure_text(failure));
            return {};
        };
        JsonValue summary = TRY(rehearse_import(options_, text_, format_, ask));
        for (const std::string& notice : server.notices()) sink_.note(notice);
        if (server.new_customers() > 0)
            add_member(summary, "newCustomers", json_number(server.new_customers()));
        return summary;
    }

    // The plan helps most when the file has a problem, so it is shown then too.
    Called<> show_plan(const Called<JsonValue>& summary) {
        const bool is_shown =
            sink_.show(with_import_plan(summary ? *summary : json_object(), format_.plan()));
        if (!summary) return summary.error();
        return check_written(is_shown);
    }

    // What can be refused before the first key is made.
    Called<> check() {
        if (!file_.problem().empty()) return fail("can't be read: " + file_.problem());
        FirstReading first = read_first(file_, text_, format_);
        if (!file_.problem().empty() && !file_.encoding_fault())
            return fail("can't be read: " + file_.problem());
        for (const std::string& notice : format_.plan().notices())
            sink_.note(name_ + ": " + notice);
        if (first.has_no_rows && first.problem.empty()) {
            // A job that adds the new keys may well find none.
            if (options_.skips_existing)
                sink_.note("warning: " + name_ + " has no keys");
            else
                first.problem = " has no keys: check that the export succeeded";
        }
        if (first.problem.empty()) return check_scopes(first.lacks_scopes);
        CallFailure failure = call_failure(name_ + ":" + first.problem + " (nothing was imported)");
        if (options_.choices.is_dry_run) return show_plan(failure);
        return failure;
    }

    // `line` is that of a key without scopes, if there is one.
    Called<> check_scopes(std::uint64_t line) {
        if (line == 0 || options_.allows_full_access || none_means_none_) return {};
        const std::string path = "/v1/workspaces/" + url_encoded(state_.workspace);
        const HttpAnswer workspace = api_.get(path);
        if (workspace.status != 200) progress_.clear();
        if (workspace.status == 403 && options_.allows_unknown_access)
            sink_.note(
                "warning: could not check whether a key without scopes has full access here");
        else if (workspace.status != 200)
            return api_.refusal(workspace);
        none_means_none_ = !none_means_all(workspace);
        if (none_means_none_) return {};
        return call_failure(name_ + ":" + std::to_string(line) +
                                ": in this workspace, a key without scopes has full access; use "
                                "--scopes to name what it may do",
                            FailureKind::conflict);
    }

    // An import never revokes, so an earlier one may have left a key that has ended since.
    Called<> check_ended_keys() {
        const auto working = ended_keys_that_work(api_, format_.plan());
        if (!working)
            sink_.note(
                "could not check whether a key that was left out works here; that needs keys:read");
        if (!working || working->empty()) return {};
        CallFailure failure = call_failure(
            "the import is complete, but it never ends a key: revoke or suspend those above",
            FailureKind::conflict);
        for (const auto& [line, id] : *working)
            failure.places.push_back(name_ + ":" + std::to_string(line) +
                                     ": has ended, but works here as " + log_value(id));
        return failure;
    }

    CallFailure fail(const std::string& what) const { return call_failure(name_ + ": " + what); }

    // Takes up the state of an earlier run, if there is one and the file begins as it did then.
    Called<> resume() {
        if (!journal_) return call_failure("--resume needs --state FILE here");
        const std::optional<ImportState> found = TRY(journal_->load());
        if (!found) return {};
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
            return fail("the part already imported has changed since (" + journal_->name() +
                        "); run without --resume to start from the beginning");
        }
        state_ = *found;
        resumed_keys_ = found->keys + found->skipped;
        return {};
    }

    Called<> send(ImportBatch& batch) {
        if (!batch.part.problem.empty()) return call_failure(name_ + ":" + batch.part.problem);
        TRY(check_scopes(batch.part.lacks_scopes));
        return make(batch);
    }

    Called<> record(const ImportBatch& batch) {
        const ImportPart& part = batch.part;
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
        if (!journal_ || part.is_last) return {};
        state_.sha256 = batch.sha256;
        // A sync for each small batch would slow the import. A repeat of those is recognized.
        unsaved_keys_ += options_.choices.bounds.batch_keys;
        if (unsaved_keys_ < import_items_max) return {};
        unsaved_keys_ = 0;
        return journal_->save(state_);
    }

    CallFailure after_saving(CallFailure failure) {
        if (!journal_ || unsaved_keys_ == 0) return failure;
        if (const Called<> saved = journal_->save(state_); !saved)
            failure.lines.push_back(failure_text(saved.error()));
        return failure;
    }

    // Makes the keys of the items in `left`, all or none. What --skip-existing skips leaves it.
    Called<> make(ImportBatch& batch) {
        std::vector<std::size_t>& left = batch.left;
        for (bool is_first = true; !left.empty(); is_first = false) {
            if (!is_first) batch.call = import_call(options_, batch);
            const HttpAnswer answer = api_.ask_patiently(batch.call);
            if (answer.status / 100 == 2) return judge(answer, left.size());
            const std::vector<std::size_t> existing = existing_in(answer);
            const bool may_skip = !existing.empty() && existing.back() < left.size();
            met_existing_ = may_skip && !options_.skips_existing;
            if (!may_skip || !options_.skips_existing) return refuse(answer, batch.part, left);
            erase_at(left, existing);
            // The answer may name one of many; a question names all at once.
            if (is_first && !left.empty()) erase_at(left, existing_of(api_, digests_left(batch)));
        }
        return {};
    }

    Called<> judge(const HttpAnswer& answer, std::size_t keys) {
        if (has_made_all(answer, keys)) {
            if (!answer.header("Idempotent-Replayed").empty()) there_before_ += keys;
            return {};
        }
        return call_failure(
            "the server's response is not that of an import; check that the URL is that of a "
            "keyledger server");
    }

    CallFailure refuse(const HttpAnswer& answer, const ImportPart& part,
                       const std::vector<std::size_t>& left) {
        CallFailure failure = api_.refusal(
            answer, [&](std::string_view pointer) { return place_in_file(part, left, pointer); });
        constexpr std::string_view force = R"("force": true)";
        for (std::string& line : failure.lines)
            if (const std::size_t at = line.find(force); at != line.npos)
                line.replace(at, force.size(), "--force");
        return failure;
    }

    // An answer of 2xx alone may be anybody's.
    static bool has_made_all(const HttpAnswer& answer, std::size_t keys) {
        std::size_t made = 0;
        return parse_answer(answer.body, [&made](const JsonValue&) { ++made; }) && made == keys;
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
        if (pointer == "/environment" && options_.environment) {
            const std::string own =
                text_at(parse_answer(item).value_or(JsonValue{}), "environment");
            if (own != options_.environment)
                return " (the file's " + log_value(own) + " overrides --environment)";
        }
        if (pointer == "/scopes" && !options_.scopes) return " (or --scopes)";
        if (pointer == "/environment" && !options_.environment) return " (or --environment)";
        return {};
    }

    CallFailure with_how_far(CallFailure failure) const {
        // A run that is killed early saves nothing, and only the same batches count as repeats.
        if (options_.resumes && state_.lines == 0 && met_existing_) {
            failure.lines.emplace_back(
                "no progress was saved, but an earlier run may have imported these keys; use the "
                "same --batch-size and other flags as then, or add --skip-existing");
            return failure;
        }
        std::string how_far = grouped(state_.keys + state_.skipped) + " keys from the first " +
                              grouped(state_.lines) + " lines are imported";
        if (state_.lines == 0) how_far = "0 keys are imported";
        if (journal_ && state_.offset > 0) how_far += "; use --resume to continue";
        failure.lines.push_back(std::move(how_far));
        return failure;
    }

    bool report() {
        progress_.clear();
        JsonValue counts = json_object();
        add_member(counts, "keys", json_number(state_.keys));
        add_member(counts, "skipped", json_number(state_.skipped));
        add_member(counts, "lines", json_number(state_.lines));
        add_member(counts, "resumedAfter", json_number(resumed_keys_));
        add_member(counts, "thereBefore", json_number(there_before_));
        std::string columns;
        for (const std::string& name : format_.plan().ignored())
            columns += (columns.empty() ? "" : ", ") + log_value(name);
        if (!columns.empty()) sink_.note("ignored columns: " + columns);
        if (state_.ended == 1) {
            sink_.note(
                "1 key was left out, because the file marks it as revoked, disabled or suspended");
        } else if (state_.ended > 1) {
            sink_.note(grouped(state_.ended) +
                       " keys were left out, because the file marks them as revoked, disabled or "
                       "suspended");
        }
        return sink_.show(counts);
    }

    ApiCalls& api_;
    const ImportOptions& options_;
    const std::string& name_;
    InputFile& file_;
    ImportSink& sink_;
    ImportJournal* journal_;  // may be null
    ProgressView& progress_;
    TextFile text_;
    ImportFormat format_;
    ImportState state_;
    Sha256 digest_;
    std::size_t unsaved_keys_ = 0;    // as if each batch were full
    std::uint64_t resumed_keys_ = 0;  // by the runs before
    std::uint64_t there_before_ = 0;  // calls of before that were answered again
    bool met_existing_ = false;       // keys that exist already have stopped the import
    bool none_means_none_ = false;    // keys without scopes may do nothing
};

}  // namespace

bool none_means_all(const HttpAnswer& workspace) {
    const auto document = parse_answer(workspace.body);
    return workspace.status == 200 && document && text_at(*document, "emptyScopes") == "all";
}

Called<> run_import(ApiCalls& api, const ImportOptions& options, InputFile& file, ImportSink& sink,
                    ProgressView& progress) {
    return Import(api, options, file, sink, progress).run();
}

}}  // namespace keyledger::http
