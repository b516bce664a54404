#include "tools/keyledger/offline/report_comparison.hpp"

#include "http/reports/event_reports.hpp"
#include "http/reports/unknown_text.hpp"
#include "http/text/csv.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/log/tree_rows.hpp"
#include "tools/keyledger/offline/older_cells.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// Rows without a match stay in memory. A true report has no added row, whatever its size and order.
constexpr std::uint64_t added_rows_max = 10'000;

std::string row_identity(const ReportCells& row) {
    if (const std::string id = cell_at(row, "id"); !id.empty()) return "id " + id;
    std::vector<std::string> parts;
    for (const char* name : {"seq", "keyId", "scope", "check"}) {
        if (const std::string value = cell_at(row, name); !value.empty())
            parts.push_back(name + (" " + value));
    }
    return joined(parts, ", ");
}

bool is_personal_cell(const std::string& name) {
    constexpr std::array<std::string_view, 4> personal{"name", "owner", "reason", "address"};
    return !name.starts_with("filters.") &&
           std::ranges::count(personal, name.substr(name.rfind('.') + 1)) > 0;
}

bool was_given(const Erasable& value) {
    return value.erased || !value.value.empty();
}

// Reports of a period may show an earlier name or owner, so any of the key's events counts.
bool key_ever_had(const ExportApi& ledger, const KeyId& id, const std::string& name) {
    const auto has_it = [&](const auto& settings) {
        return was_given(name == "name" ? settings.name : settings.owner);
    };
    const auto gave_it = [&](std::uint64_t seq) {
        const std::optional<PastEvent> past = ledger.history().event(seq);
        if (!past) return false;
        const auto* const created = get_if<KeyCreated>(&past->event.body);
        const auto* const changed = get_if<KeyChanged>(&past->event.body);
        return (created && has_it(created->settings)) || (changed && has_it(changed->after));
    };
    // Most keys have one event, which is found without searching the index.
    const KeyEntry* const entry = ledger.tables().find_key(id);
    if (entry && gave_it(entry->state().seq)) return true;
    constexpr std::size_t all = std::numeric_limits<std::size_t>::max();
    return std::ranges::any_of(ledger.history().key_events(id, 0, all, KeyEvents::life_cycle),
                               gave_it);
}

bool was_bound_anew(const ExportApi& ledger, const KeyId& id) {
    const auto binds_it = [&](std::uint64_t seq) {
        const std::optional<PastEvent> past = ledger.history().event(seq);
        const auto* const changed = past ? get_if<KeyChanged>(&past->event.body) : nullptr;
        return changed && changed->has(Setting::resource);
    };
    constexpr std::size_t all = std::numeric_limits<std::size_t>::max();
    return std::ranges::any_of(ledger.history().key_events(id, 0, all, KeyEvents::life_cycle),
                               binds_it);
}

// Whether a released version left the value out. A folder can claim to be of any version, so that
// claim excuses nothing else.
bool is_recent_cell(const std::string& name) {
    constexpr std::array<std::string_view, 10> recent{
        "acceptedAtLeast", "boundTo",        "kind",           "name",   "notProved",
        "olderTokens",     "proof.sealedAt", "refusedAtLeast", "remark", "unknown"};
    return name.starts_with("holder.") || std::ranges::count(recent, name) > 0;
}

// These came with the third form of reports.
bool is_standing_cell(const std::string& name, Report report) {
    return name == "heldScope" || name == "heldScopes" || name == "usableScopes" ||
           name == "changedSeq" || name == "changedBy" ||
           (name == "resource" && (report == Report::access || report == Report::privileged));
}

bool is_same_cell(const std::string& saved, const std::string& right) {
    if (saved == right || (decimal_number(right) && saved == right + ".0")) return true;
    std::string written = saved;
    std::ranges::replace(written, ' ', 'T');
    const std::optional<Timestamp> time = parse_rfc3339(written);
    return time && time == parse_rfc3339(right);
}

std::string shown_cell(const std::string& value) {
    return value.empty() ? "empty" : '"' + value + '"';
}

}  // namespace

void FolderFindings::differs(const std::string& file, const std::string& what) {
    ++differences;
    note(file, what);
}

void FolderFindings::note(const std::string& file, const std::string& what) {
    is_printed = is_printed && print_all(escape_controls(file + ": " + what) + "\n");
}

void ComparedFolder::doubt(const std::string& file, const std::string& what) {
    if (is_strict)
        findings.differs(file, what);
    else
        findings.note("warning", file + " " + what);
}

ReportComparison::ReportComparison(ComparedFolder& folder, const std::string& file,
                                   const ReportKind& kind)
    : folder_(folder),
      file_(file),
      report_(kind.report),
      saved_(folder.path + "/" + file, cell_at(folder.encodings, file)),
      recomputed_(file.ends_with(".csv")),
      writer_(file.ends_with(".csv") ? ReportForm::csv : ReportForm::ndjson, kind.columns, 0,
              [this](std::string_view text) { return take_recomputed(text); }) {
    if (!folder.personal) return;
    writer_.on_item = [this](std::span<const MemberRef> item) {
        each_personal_cell(item, [this](const PersonalCell& cell, const std::string&) {
            personal_.push_back(cell);
        });
    };
}

bool ReportComparison::take_recomputed(std::string_view text) {
    for (recomputed_.add(text); !recomputed_.rows.empty(); recomputed_.rows.pop_front()) {
        match({writer_.count(), std::move(recomputed_.rows.front()), std::exchange(personal_, {})},
              only_recomputed_, only_saved_);
        take_saved();
    }
    return recomputed_.problem.empty();
}

bool ReportComparison::take_saved() {
    std::optional<ReportCells> row = saved_.next_row();
    if (!row) return false;
    if (folder_.is_of_other_version)
        for (const auto& [name, value] : *row) present_.insert(name);
    match({++saved_count_, std::move(*row)}, only_saved_, only_recomputed_);
    return true;
}

void ReportComparison::match(Row row, Rows& own, Rows& others) {
    std::string identity = row_identity(row.cells);
    for (auto [other, end] = others.equal_range(identity); other != end; ++other) {
        const ReportCells& saved = &own == &only_saved_ ? row.cells : other->second.cells;
        const Row& right = &own == &only_saved_ ? other->second : row;
        if (differences(saved, right).empty() || is_excused_check(saved, right.cells)) {
            const std::string held = cell_at(right.cells, "heldScope");
            if (folder_.has_merged_rows && !held.empty())
                held_scopes_[&own == &only_saved_ ? row.number : other->second.number] = held;
            others.erase(other);
            return;
        }
    }
    own.emplace(std::move(identity), std::move(row));
}

// Without salts, an export's commitments only show where there were personal values.
bool ReportComparison::may_have_value(const ReportCells& row, const std::string& name) const {
    if (report_ == Report::review) return false;  // all of its values are in its proof
    if (name == "actor.identity.name" && row.contains("actor.identity.id"))
        return !row.at("actor.identity.id").empty();
    if (name.starts_with("data.")) {
        std::string place = "/" + name;
        std::ranges::replace(place, '.', '/');
        return cell_at(row, "erased").find(place) != std::string::npos;
    }
    if (name == "name" || name == "owner") {
        const auto id = parse_key_id(cell_at(row, row.contains("keyId") ? "keyId" : "id"));
        return !id || key_ever_had(*folder_.replayed, *id, name);
    }
    const auto seq = decimal_number(cell_at(row, row.contains("sinceSeq") ? "sinceSeq" : "seq"));
    if (!seq || (name != "reason" && name != "actor.address")) return true;
    const std::optional<PastEvent> past = folder_.replayed->history().event(*seq);
    if (!past) return false;
    const Envelope& envelope = past->event.envelope;
    return was_given(name == "reason" ? envelope.reason : envelope.actor.address);
}

// A merged row of `access` shows an administrator as of the end of the row's period, and other keys
// as of the end of the report's.
std::optional<Timestamp> ReportComparison::time_of_names(const ReportCells& row) const {
    if (report_ != Report::access || !folder_.has_merged_rows) return {};
    if (cell_at(row, "workspace") == system_slug) return parse_rfc3339(cell_at(row, "to"));
    const auto as_of = parse_rfc3339(cell_at(recomputed_.head, "asOf.time"));
    const auto until = parse_rfc3339(cell_at(recomputed_.head, "filters.until"));
    return until ? std::min(until, as_of) : as_of;
}

// For a personal cell that the export leaves empty. Returns nothing if the saved value may stand.
std::string ReportComparison::personal_difference(const Row& right, const std::string& name,
                                                  const std::string& saved) {
    const auto but = [&](const char* what) { return name + " is " + shown_cell(saved) + what; };
    const auto cell =
        std::ranges::find(right.personal, std::string_view(name), &PersonalCell::cell);
    if (!folder_.personal || cell == right.personal.end()) {
        const bool is_provable = folder_.personal && (report_ != Report::key_history ||
                                                      cell_at(right.cells, "proved") == "true");
        if (!saved.empty() &&
            (is_provable || folder_.is_from_export || !may_have_value(right.cells, name)))
            return but(", expected empty");
        if (!is_provable) unchecked_.insert(name);
        return {};
    }
    PersonalVerdict verdict = folder_.personal->check(*cell, saved, {});
    if (const auto time = time_of_names(right.cells); time && verdict != PersonalVerdict::confirmed)
        verdict = folder_.personal->check(*cell, saved, time);
    switch (verdict) {
        case PersonalVerdict::confirmed:
            break;
        case PersonalVerdict::deleted_meanwhile:
            if (folder_.is_strict) return but(", but it was deleted before its salt was read");
            unchecked_.insert(name + " where it was deleted before its salt was read");
            break;
        case PersonalVerdict::never_given:
            return but(", expected empty");
        case PersonalVerdict::unsalted:
            return but(", but index.json has no salt that confirms it");
        case PersonalVerdict::wrong:
            return but(", but the ledger has another value");
    }
    return {};
}

bool ReportComparison::shows_plans_scopes(const ReportCells& right,
                                          const std::string& saved) const {
    const auto id = parse_key_id(cell_at(right, "id"));
    const auto seq = decimal_number(cell_at(recomputed_.head, "asOf.seq"));
    if (folder_.has_held_scopes || !id || !seq) return false;
    const std::optional<PastKey> past = folder_.replayed->history().key_at(*id, *seq, 1);
    if (!past || !past->state.plan.scopes) return false;
    const JsonValue scopes = json_array(*past->state.plan.scopes.get());
    return saved == csv_cell(&scopes);
}

std::string ReportComparison::differences(const ReportCells& saved, const Row& recomputed) {
    const ReportCells& right = recomputed.cells;
    std::vector<std::string> found;
    const auto add = [&](std::string what) {
        if (!what.empty()) found.push_back(std::move(what));
    };
    const auto may_lack = [&](const std::string& name) {
        return (!folder_.has_held_scopes || folder_.has_merged_rows) &&
               is_standing_cell(name, report_);
    };
    const auto is_older = [&](const std::string& name) {
        if (!folder_.has_older_cells ||
            !has_older_meaning(folder_.replayed->history(), recomputed_.head, saved, right, name))
            return false;
        unchecked_.insert(name + " where version 0.6.0 and older count fewer checks");
        return true;
    };
    std::size_t shared = 0;
    for (const auto& [name, value] : saved) {
        const auto other = right.find(name);
        if (other == right.end()) {
            if (!is_older(name)) found.push_back(name + " was added as " + shown_cell(value));
            continue;
        }
        ++shared;
        const bool lists_personal = name == "notProved" || name == "erased";
        if (other->second.empty() && is_personal_cell(name))
            add(personal_difference(recomputed, name, value));
        else if (value != other->second && (lists_personal || (value.empty() && may_lack(name))))
            unchecked_.insert(name);
        else if (name == "scopes" && value != other->second && shows_plans_scopes(right, value))
            unchecked_.insert("scopes where version 0.5.0 shows those of a key's plan");
        else if (!is_same_cell(value, other->second) && !is_older(name))
            found.push_back(name + " is " + shown_cell(value) + ", expected " +
                            shown_cell(other->second));
    }
    for (const auto& [name, value] : right) {
        if (shared == right.size() || saved.contains(name)) continue;
        if (folder_.personal && value.empty() && is_personal_cell(name))
            add(personal_difference(recomputed, name, ""));
        else if (!value.empty() && may_lack(name))
            unchecked_.insert(name);
        else if (folder_.is_of_other_version && (value.empty() || is_recent_cell(name)))
            absent_.insert(name);
        else if (!value.empty())
            found.push_back(name + " is missing, expected " + shown_cell(value));
    }
    return joined(found, "; ");
}

// Replaces each "size N, root HASH" that the export confirms.
std::string ReportComparison::without_true_trees(std::string detail) const {
    constexpr std::string_view word = "size ";
    for (std::size_t at = 0; (at = detail.find(word, at)) != detail.npos;) {
        at += word.size();
        const auto size = decimal_number(detail.substr(at, detail.find(',', at) - at));
        const auto tree = size ? stored_range(*folder_.whole_export, *size) : std::nullopt;
        if (!tree) continue;
        const std::string text =
            std::to_string(*size) + ", root " + to_base64(view_of(tree->head().root));
        if (detail.compare(at, text.size(), text) == 0) detail.replace(at, text.size(), "\r");
    }
    return detail;
}

// The report `integrity` also depends on what its author had at hand: a receipt under any
// checkpoint, an earlier checkpoint, and the keys of witnesses.
bool ReportComparison::is_excused_check(const ReportCells& saved, const ReportCells& right) {
    if (report_ != Report::integrity || saved.size() != right.size()) return false;
    const std::string check = cell_at(saved, "check"), result = cell_at(saved, "result"),
                      stated = cell_at(saved, "detail");
    if (stated.find('\r') != stated.npos) return false;
    const std::string detail = without_true_trees(stated);
    const bool is_event = check.starts_with("event ");
    if (result == "good" && is_event && detail == "is in the tree of size \r") return true;
    if (result == "good" && check == "consistency" &&
        detail.starts_with("size \r extends to size \r ("))
        return true;
    if (result == "bad" && check == "consistency") {
        // Two trees that both belong to the export can't contradict each other.
        const bool compares_trees = detail.find(" does not extend to size ") != detail.npos;
        const auto true_trees = std::ranges::count(detail, '\r');
        if (true_trees > 1 || (compares_trees && true_trees == 0)) return false;
        folder_.records_inconsistency = true;
        folder_.findings.note(file_,
                              "the row `consistency` records a failure: " + shown_cell(stated));
        unchecked_.insert("the row `consistency`");
        return true;
    }
    const bool lacks_witness = check == "cosignature" &&
                               cell_at(right, "result") == "not checked" &&
                               cell_at(right, "detail").starts_with(stated + ":");
    const bool is_reworded =
        (folder_.is_of_other_version || (!folder_.names_periods && check == "consistency")) &&
        result == cell_at(right, "result");
    if (!lacks_witness && !is_reworded && result != "not checked") return false;
    unchecked_.insert("the row `" + check + "`");
    return true;
}

// Takes the rows without a match that merging explains. A subject with a row that it doesn't
// explain keeps them all, so that the differences are shown as usual.
void ReportComparison::settle_merged_rows() {
    const bool is_of_access = report_ == Report::access || report_ == Report::privileged;
    struct Subject {
        std::vector<Rows::iterator> saved{}, recomputed{};
        std::vector<Row> matched{};
    };
    std::map<std::string, Subject> subjects;
    std::set<std::uint64_t> unmatched;
    for (auto row = only_saved_.begin(); row != only_saved_.end(); ++row) {
        subjects[subject_of_row(row->second.cells)].saved.push_back(row);
        unmatched.insert(row->second.number);
    }
    for (auto row = only_recomputed_.begin(); row != only_recomputed_.end(); ++row)
        subjects[subject_of_row(row->second.cells)].recomputed.push_back(row);
    if (subjects.empty()) return;
    // The rows that matched were dropped, but the file still has them.
    SavedReport again(folder_.path + "/" + file_, cell_at(folder_.encodings, file_));
    for (std::uint64_t number = 1; auto row = again.next_row(); ++number) {
        const auto subject = subjects.find(subject_of_row(*row));
        if (subject == subjects.end() || unmatched.contains(number)) continue;
        if (const auto held = held_scopes_.find(number); held != held_scopes_.end())
            (*row)["heldScope"] = held->second;
        subject->second.matched.push_back({number, *row});
    }
    const auto as_of = parse_rfc3339(cell_at(recomputed_.head, "asOf.time")).value_or(Timestamp{});
    for (const auto& [name, subject] : subjects) {
        MergedRows rows{*folder_.replayed, is_of_access, as_of, folder_.asked_scopes};
        for (const auto row : subject.saved) rows.saved.push_back(&row->second);
        for (const auto row : subject.recomputed) rows.recomputed.push_back(&row->second);
        for (const Row& row : subject.matched) {
            rows.saved.push_back(&row);
            rows.recomputed.push_back(&row);
        }
        const auto may_stand = [&](Rows::iterator row) {
            const ReportCells& saved = row->second.cells;
            return rows.may_stand(saved,
                                  [&](const Row& one) { return differences(saved, one).empty(); });
        };
        if (!std::ranges::all_of(subject.saved, may_stand)) continue;
        const std::uint64_t before = merged_count_ + excused_count_;
        merged_count_ += subject.saved.size();
        std::vector<Rows::iterator> covered = subject.recomputed;
        std::erase_if(covered,
                      [&](Rows::iterator row) { return !rows.has_saved(row->second.cells); });
        excused_count_ += covered.size();
        for (const auto row : covered) only_recomputed_.erase(row);
        for (const auto row : subject.saved) only_saved_.erase(row);
        if (merged_count_ + excused_count_ == before) continue;
        ++folder_.merged_subjects;
        folder_.findings.note(file_, "not checked: the owner, name, scopes and grant of " + name);
    }
}

// Describes a row that released versions leave out. Returns nothing for any other row.
std::string ReportComparison::excused_omission(const ReportCells& right) const {
    if (folder_.has_recent_rows) return {};
    if (report_ == Report::privileged && cell_at(right, "why") == why_pending)
        return "a key that wasn't valid yet";
    if (report_ != Report::access) return {};
    if (cell_at(right, "from") == cell_at(right, "to"))
        return "access that began and ended at one time";
    const auto id = parse_key_id(cell_at(right, "keyId"));
    if (folder_.asked_scopes.empty() && id && was_bound_anew(*folder_.replayed, *id))
        return "access of a key whose resource was changed";
    return {};
}

// A title ends with the unknown periods. Another version may word its beginning differently.
void ReportComparison::settle_title(const std::string& saved, std::string& right) {
    const std::size_t mark = std::min(right.find(unknown_mark), right.size());
    const std::string periods = right.substr(mark);
    right = folder_.is_of_other_version ? saved.substr(0, saved.find(unknown_mark))
                                        : right.substr(0, mark);
    // A program that names no periods doesn't warn of repeated revocations either.
    if (!folder_.names_periods && right == saved + ". " + std::string(repeat_warning))
        right = saved;
    if (folder_.names_periods || saved.find(unknown_mark) != saved.npos)
        right += periods;
    else if (!periods.empty())
        folder_.doubt(file_, "does not say that it may be incomplete" + periods);
}

void ReportComparison::compare_head() {
    ReportCells saved = saved_.find_head(), right = recomputed_.head;
    // No ledger knows these, but all files must agree on them.
    for (const char* name : {"server", "askedBy", "askedAt", "program"})
        if (right.contains(name)) right[name] = cell_at(folder_.head, name);
    settle_title(saved["title"], right["title"]);
    // Version 0.4.0 says this even if the ledger took format 5 before its first request.
    const std::string caution = "requests before " + cell_at(right, "recordedSince") +
                                " are unknown: a ledger records requests only from format 5 on";
    if (report_ == Report::requests && cell_at(saved, "remark") == caution)
        right.try_emplace("remark", caution);
    const std::string unjudged(unknown_pasts_member);
    if (!folder_.counts_unknown_pasts && right.contains(unjudged) && !saved.contains(unjudged)) {
        folder_.findings.note("warning",
                              file_ + " does not count the imported keys whose past is unknown: " +
                                  right.extract(unjudged).mapped());
    }
    std::string found = differences(saved, {0, right});
    if (found.find("filters.") != found.npos) found += "; if you asked for a filter, add its flag";
    if (!found.empty()) folder_.findings.differs(file_, "changed head: " + found);
}

void ReportComparison::finish() {
    FolderFindings& findings = folder_.findings;
    const std::uint64_t before = findings.differences;
    while (take_saved()) {
        if (saved_count_ <= writer_.count() + added_rows_max) continue;
        only_saved_.clear();
        return findings.differs(file_, "has more than " + std::to_string(added_rows_max) +
                                           " added rows, so it was not compared further");
    }
    const ReportParser& parsed = saved_.parsed();
    if (!parsed.problem.empty()) return findings.differs(file_, parsed.problem);
    if (parsed.is_respelled) findings.note(file_, "headers are spelled differently");
    for (const std::string& note : parsed.notes)
        folder_.is_strict ? findings.differs(file_, note) : findings.note(file_, note);
    for (const std::string& name : absent_)
        if (present_.contains(name)) findings.differs(file_, name + " is missing in some rows");
    const auto is_new = [&](const std::string& name) { return is_standing_cell(name, report_); };
    if (!folder_.has_held_scopes && std::ranges::any_of(present_, is_new))
        findings.differs(file_, "changed head: its program can't have written these columns");
    compare_head();
    if (folder_.has_merged_rows && (report_ <= Report::privileged || report_ == Report::access))
        settle_merged_rows();
    for (const auto& [identity, row] : only_saved_) {
        const std::string name = "row " + std::to_string(row.number) + " (" + identity + ")";
        if (const auto right = only_recomputed_.extract(identity))
            findings.differs(file_,
                             "changed " + name + ": " + differences(row.cells, right.mapped()));
        else
            findings.differs(file_, "added " + name);
    }
    for (const auto& [identity, row] : only_recomputed_) {
        if (const std::string omitted = excused_omission(row.cells); !omitted.empty()) {
            ++excused_count_;
            folder_.doubt(
                file_, "omits " + omitted + " (" + identity + "), as version 0.4.0 and older do");
        } else if (!folder_.has_held_scopes && cell_at(row.cells, "why") == why_limited) {
            ++excused_count_;
            findings.note(file_, "omits a wildcard that a limit narrows (" + identity +
                                     "), as version 0.5.0 and older do");
        } else {
            findings.differs(file_,
                             "missing row " + std::to_string(row.number) + " (" + identity + ")");
        }
    }
    if (parsed.count != std::to_string(saved_count_)) {
        findings.differs(file_, "has " + counted(saved_count_, "row", "rows") +
                                    ", but its count is " + parsed.count.value_or("missing"));
    }
    std::vector<std::string> notes;
    if (findings.differences == before)
        notes.push_back(counted(saved_count_ - merged_count_, "row matches", "rows match"));
    if (merged_count_ > 0) notes.push_back(counted(merged_count_, "merged row", "merged rows"));
    if (!unchecked_.empty())
        notes.push_back("not checked: " + joined({unchecked_.begin(), unchecked_.end()}, ", "));
    if (!absent_.empty())
        notes.push_back("not in the file: " + joined({absent_.begin(), absent_.end()}, ", "));
    if (!notes.empty()) findings.note(file_, joined(notes, "; "));
}

}}  // namespace keyledger::tools
