#include "tools/keyledger/import/import_format.hpp"

#include "ledger/base/characters.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/moment.hpp"
#include "tools/keyledger/import/import_cells.hpp"
#include "tools/keyledger/import/import_digest.hpp"
#include "tools/keyledger/input/json_problem.hpp"
#include "tools/keyledger/terminal/json_build.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace keyledger { inline namespace tools {

namespace {

// Behind the brace that closes the first object.
std::size_t end_of_object(std::string_view text) {
    std::size_t depth = 0;
    bool is_quoted = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (is_quoted && c == '\\') {
            ++i;
        } else if (c == '"') {
            is_quoted = !is_quoted;
        } else if (!is_quoted && c == '{') {
            ++depth;
        } else if (!is_quoted && c == '}' && (depth == 0 || --depth == 0)) {
            return i + 1;
        }
    }
    return text.npos;
}

void add_defaults(JsonValue& key, const JsonValue& defaults) {
    for (const JsonValue& member : defaults.items) {
        if (!key.find(member.name)) key.items.push_back(member);
    }
}

bool has_empty_scopes(const JsonValue& key) {
    const JsonValue* const scopes = key.find("scopes");
    return scopes && scopes->items.empty();
}

// "column expires: "03/04/2027" ".
std::string shown_cell(const ImportColumn& column, std::string_view cell) {
    const std::string value = log_value(cell);
    const std::string quote = value.starts_with('"') ? "" : "\"";
    return "column " + log_value(column.name) + ": " + quote + value + quote + " ";
}

std::string unsettled_date(const ImportColumn& column, std::string_view cell,
                           const ForeignTime& time) {
    return shown_cell(column, cell) + "could be " + time.text + " or " + time.or_else +
           ", and no other row of the column shows which: write the date in one of these forms";
}

std::string unclear_state(const ImportColumn& column, std::string_view cell) {
    const ColumnKind kind = column.use.kind;
    const std::string_view remedy = kind == ColumnKind::trace      ? "empty the cell"
                                    : kind == ColumnKind::standing ? "write active or revoked"
                                                                   : "write true or false";
    return shown_cell(column, cell) +
           "is not understood, and a revoked key must not be imported as valid: " +
           std::string(remedy) +
           ", or leave the column out if it does not show whether the key is revoked";
}

}  // namespace

// An array, or an object whose first line does not end it: then newlines mean nothing.
void ImportFormat::recognise_values(std::string_view text, bool is_all) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    const std::size_t newline = text.find('\n');
    const bool has_line = newline != text.npos || is_all;
    const bool goes_on =
        text.starts_with('{') && has_line && end_of_object(text.substr(0, newline)) == text.npos;
    if (text.starts_with('[') || goes_on) kind_ = Kind::json_values;
}

std::size_t ImportFormat::end_of_record(std::string_view text, bool is_all) {
    if (kind_ == Kind::unknown) recognise_values(text, is_all);
    if (kind_ == Kind::json_values) return end_of_object(text);
    return kind_ == Kind::table ? end_of_table_row(text) : text.find('\n');
}

std::size_t ImportFormat::begin_of_record(std::string_view record) const {
    if (without_blanks(record).empty()) return record.size();
    // A tab may stand behind an empty first cell.
    const bool is_value = kind_ == Kind::json_values;
    return std::min(record.find_first_not_of(is_value ? " \t\r\n,[]" : " \r\n"), record.size());
}

ImportRow ImportFormat::read(std::string_view record, std::uint64_t line) {
    if (kind_ == Kind::unknown) {
        if (is_empty_row(record) || line < header_) return {};
        if (is_first_reading_ && is_title(record, line)) return {};
        const std::string problem = recognise(record);
        if (!problem.empty() || kind_ == Kind::table) return {.problem = problem};
    }
    if (kind_ == Kind::json_lines || kind_ == Kind::json_values) return read_json(record, line);
    split_cells(record, kind_ == Kind::table ? separator_ : '\n', cells_);
    return read_cells(line);
}

// The separator is what makes most cells. A first line without names of columns is a key already.
std::string ImportFormat::recognise(std::string_view record) {
    const std::string_view text = without_blanks(record);
    if (text.starts_with('{') || text.starts_with('[')) {
        kind_ = Kind::json_lines;
        return {};
    }
    const char separator = separator_of(record);
    const std::vector<std::string> names = cells_of(record, separator);
    std::vector<ImportColumn> columns;
    for (const std::string& name : names) {
        ImportColumn column{name, use_of_column(name), {}};
        const bool is_there = std::ranges::any_of(columns, [&](const ImportColumn& other) {
            return !column.use.member.empty() && other.use.member == column.use.member;
        });
        if (is_there) column.use = {};
        columns.push_back(std::move(column));
    }
    const auto is_digest = [](const ImportColumn& c) { return c.use.member == "digest"; };
    if (std::ranges::any_of(columns, is_digest)) {
        kind_ = Kind::table;
        separator_ = names.size() == 1 ? '\n' : separator;
        // What a first reading has learnt of them stays.
        if (columns_.empty()) columns_ = std::move(columns);
    } else if (names.size() == 1) {
        kind_ = Kind::digests;
        columns_ = {{.name = {}, .use = {ColumnKind::member, "digest"}}};
    } else {
        return "names no column for the digests, such as digest or token_hash";
    }
    return {};
}

// Whether the row may stand above the names of the columns, as titles do. Where no row has such
// names, the first one is what is wrong.
bool ImportFormat::is_title(std::string_view record, std::uint64_t line) {
    if (has_no_header_) return true;
    ImportFormat alone;
    std::string problem = alone.recognise(record);
    if (alone.kind_ == Kind::json_lines) return false;
    const std::vector<std::string> cells = cells_of(record, separator_of(record));
    const bool has_digest = std::ranges::any_of(
        cells, [](const std::string& cell) { return !read_foreign_digest(cell).digest.empty(); });
    if (has_digest && alone.kind_ == Kind::digests && no_header_.empty()) return false;
    const auto filled = static_cast<std::size_t>(
        std::ranges::count_if(cells, [](const std::string& cell) { return !cell.empty(); }));
    // A title has fewer cells than the table; a row of another table, say "3,key", has as many.
    if (!has_digest && alone.kind_ == Kind::table && filled > title_cells_) {
        header_ = line;
        no_header_.clear();
        return false;
    }
    has_no_header_ = has_digest;  // a key: no names come behind it
    title_cells_ = std::max(title_cells_, filled);
    if (problem.empty()) problem = read_foreign_digest(cells.front()).problem;
    if (no_header_.empty()) no_header_ = std::to_string(line) + ": " + problem;
    return true;
}

std::vector<std::string> ImportFormat::ignored() const {
    std::vector<std::string> names;
    for (const ImportColumn& column : columns_) {
        const bool is_ignored = column.use.kind == ColumnKind::ignored && !column.name.empty();
        if (is_ignored) names.push_back(column.name);
    }
    return names;
}

// A line that says all as the API wants it goes on as it is.
ImportRow ImportFormat::read_json(std::string_view record, std::uint64_t line) const {
    FaultList faults;
    std::optional<JsonValue> key = parse_json(record, faults);
    if (!key || !faults.empty()) return {.problem = json_problem(record, faults, line)};
    if (key->kind != JsonKind::object) return {.problem = "is not a JSON object"};
    JsonValue* digest = nullptr;
    for (JsonValue& member : key->items) {
        if (member.name == "digest") digest = &member;
    }
    if (!digest || digest->kind != JsonKind::string) return {.problem = "has no digest"};
    const ForeignDigest read = read_foreign_digest(digest->text);
    // The server says what is wrong with what is written as it wants it.
    const bool is_ours = read.digest == digest->text || !read.problem.empty();
    const bool is_as_wanted =
        digest->text.starts_with("sha256:") && is_ours && defaults_.items.empty();
    if (is_as_wanted) return {.item = std::string(record), .values = values_in(*key)};
    if (!read.problem.empty()) return {.problem = read.problem};
    digest->text = read.digest;
    const bool says_scopes = key->find("scopes") != nullptr;
    add_defaults(*key, defaults_);
    return {.item = to_json(*key),
            .lacks_scopes = !says_scopes && has_empty_scopes(*key),
            .values = values_in(*key)};
}

ImportRow ImportFormat::read_cells(std::uint64_t line) {
    std::vector<std::string>& cells = cells_;
    const auto is_empty = [](const std::string& cell) { return cell.empty(); };
    if (std::ranges::all_of(cells, is_empty)) return {};  // as spreadsheets save empty rows
    while (cells.size() > columns_.size() && cells.back().empty()) cells.pop_back();
    if (cells.size() != columns_.size()) {
        return {.problem = "has " + std::to_string(cells.size()) + " cells, but the first line " +
                           std::to_string(columns_.size())};
    }
    bool is_ended = false;
    std::string doubt;
    for (std::size_t i = 0; i < cells.size(); ++i) {
        const ColumnKind kind = columns_[i].use.kind;
        if (!says_standing(kind)) continue;
        const Standing standing = standing_of(kind, cells[i]);
        if (standing == Standing::ended) is_ended = true;
        if (standing != Standing::unclear) continue;
        doubt = unclear_state(columns_[i], cells[i]);
        if (kind != ColumnKind::trace) return {.problem = doubt};
    }
    if (is_ended) return {.is_ended = true};
    if (!doubt.empty()) return {.problem = doubt};
    return item_of_cells(line);
}

// Of a row that has a cell for each column.
ImportRow ImportFormat::item_of_cells(std::uint64_t line) {
    ImportItem key(is_first_reading_);
    for (std::size_t i = 0; i < cells_.size(); ++i) {
        if (columns_[i].use.member.empty() || cells_[i].empty()) continue;
        std::string problem = add_cell(key, columns_[i], cells_[i], line);
        if (!problem.empty()) return {.problem = std::move(problem)};
    }
    const auto has = [this](std::string_view member) {
        for (std::size_t i = 0; i < cells_.size(); ++i) {
            if (columns_[i].use.member == member) return !cells_[i].empty();
        }
        return false;
    };
    if (!has("digest")) return {.problem = "has no digest"};
    if (!has("name")) key.add_text("name", "imported " + std::to_string(line));
    for (const JsonValue& member : defaults_.items) {
        if (!has(member.name)) key.add_value(member.name, member);
    }
    return {.item = key.finish(), .lacks_scopes = key.has_empty_scopes(), .values = key.values()};
}

// Returns what is wrong with the cell.
std::string ImportFormat::add_cell(ImportItem& key, ImportColumn& column, std::string_view cell,
                                   std::uint64_t line) const {
    using namespace std::string_view_literals;
    const std::string_view member = column.use.member;
    if (member == "digest"sv) {
        if (is_api_digest(cell)) {
            key.add_text(member, cell);
            return {};
        }
        const ForeignDigest digest = read_foreign_digest(cell);
        if (digest.problem.empty()) key.add_text(member, digest.digest);
        return digest.problem;
    }
    if (column.use.form != MemberForm::time) {
        if (column.use.form == MemberForm::list) {
            key.add_list(member, cell);
        } else if (column.use.form == MemberForm::json) {
            key.add_json(member, cell);
        } else {
            key.add_text(member, cell);
        }
        return {};
    }
    if (is_no_time(cell)) return {};
    const DayOrder order = is_first_reading_ ? DayOrder::unknown : column.dates.order();
    const ForeignTime time = read_foreign_time(cell, order);
    if (!parse_time(time.text, {}, TimeRole::future))
        return shown_cell(column, cell) + "is not a date: write it like 2027-12-31";
    if (is_first_reading_) {
        column.dates.add(time, cell, line);
    } else if (!time.or_else.empty()) {
        return unsettled_date(column, cell, time);
    }
    key.add_text(member, time.text);
    return {};
}

std::string ImportFormat::settle() {
    is_first_reading_ = false;
    kind_ = Kind::unknown;
    if (!no_header_.empty()) return no_header_;
    std::uint64_t first = UINT64_MAX;
    std::string problem;
    for (const ImportColumn& column : columns_) {
        const DayOrders::Unsettled date = column.dates.unsettled();
        if (date.line == 0 || date.line >= first) continue;
        first = date.line;
        problem = std::to_string(date.line) + ": " + unsettled_date(column, date.text, date.time);
    }
    return problem;
}

}}  // namespace keyledger::tools
