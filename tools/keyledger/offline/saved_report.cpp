#include "tools/keyledger/offline/saved_report.hpp"

#include "http/import/import_cells.hpp"
#include "http/reports/audit_bundle.hpp"
#include "http/text/csv.hpp"
#include "http/text/json_view.hpp"
#include "tools/keyledger/input/json_size.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// A short text can expand to many cells with long names, so their memory has its own limit.
constexpr std::size_t held_cell_bytes_max = std::size_t{128} * 1024 * 1024;
constexpr std::size_t cell_overhead_bytes = 100;

std::string too_many_values_text() {
    return "has more than " + std::to_string(saved_row_values_max) + " values";
}

// Windows programs save in code page 1252.
std::string saved_as_utf8(std::string text) {
    if (is_utf8(text)) return text;
    std::string decoded;
    append_decoded(text, SingleByteEncoding::windows_1252, decoded);
    return decoded;
}

}  // namespace

std::string cell_at(const ReportCells& cells, const std::string& name) {
    const auto found = cells.find(name);
    return found == cells.end() ? std::string() : found->second;
}

void ReportParser::add(std::string_view text) {
    if (rows.empty()) row_bytes_ = 0;
    for (char next : text) {
        if (!problem.empty()) return;
        if (std::exchange(follows_return_, next == '\r') && next == '\n') continue;
        if (next == '\r') next = '\n';
        is_csv_ ? add_csv(next) : add_json(next);
        if (next == '\n') ++line_;
    }
    if (text_.size() > bundle_bytes_max)
        fail("is too long: the limit is " + std::to_string(bundle_bytes_max) + " bytes");
}

void ReportParser::finish() {
    add("\n");
    if (!text_.empty()) fail("is cut off");
}

bool ReportParser::is_overfull() const {
    return head_bytes_ + row_bytes_ > held_cell_bytes_max;
}

void ReportParser::fail(const std::string& what) {
    if (problem.empty()) problem = "line " + std::to_string(line_) + " " + what;
}

void ReportParser::set(ReportCells& cells, const std::string& name, std::string_view value) {
    (&cells == &head ? head_bytes_ : row_bytes_) +=
        name.size() + value.size() + cell_overhead_bytes;
    if (is_overfull())
        return fail("expands to more than " + std::to_string(held_cell_bytes_max) + " bytes");
    // Spreadsheets drop or keep the apostrophe that protects a text, and capitalize these words.
    if (value.starts_with('\'')) value.remove_prefix(1);
    if (value == "TRUE") value = "true";
    if (value == "FALSE") value = "false";
    // Earlier versions protected only the start of a cell.
    if (!cells.emplace(name, without_inner_guards(value)).second) fail("has a second " + name);
}

void ReportParser::flatten(const JsonValue& value, const std::string& name, ReportCells& cells) {
    const bool is_object = value.kind == JsonKind::object;
    if (value.items.empty() || (!is_object && value.items.front().kind != JsonKind::object))
        return set(cells, name, csv_cell(&value));
    for (std::size_t i = 0; i < value.items.size() && problem.empty(); ++i) {
        std::string part = is_object ? value.items[i].name : std::to_string(i);
        // A member "actor.id" must not pass for the member "id" of "actor".
        if (part.empty() || part.find('.') != part.npos) part = '"' + part + '"';
        flatten(value.items[i], name.empty() ? part : name + "." + part, cells);
    }
}

// Cuts each row out of its document, which may be larger than the memory.
void ReportParser::add_json(char next) {
    if (in_quotes_) {
        text_ += next;
        in_quotes_ = is_escaped_ || next != '"';
        is_escaped_ = !is_escaped_ && next == '\\';
        return;
    }
    if (next == ' ' || next == '\t' || next == '\n') return;
    if (depth_ == 0 && next != '{') return fail("is not a JSON object");
    if (next == ',' && text_.size() == items_begin_) return;
    text_ += next;
    in_quotes_ = next == '"';
    if (next == '{' || next == '[') {
        if (++depth_ == 2 && (text_.ends_with(R"("items":[)") || text_.ends_with(R"("files":[)")))
            items_begin_ = text_.size();
    } else if (next == '}' || next == ']') {
        if (--depth_ < 2) items_begin_ = 0;
        if (depth_ == 0 || (depth_ == 2 && items_begin_ != 0)) take_object(items_begin_);
    }
}

void ReportParser::take_object(std::size_t begin) {
    if (has_too_many_values(std::string_view(text_).substr(begin)))
        return fail(too_many_values_text());
    const std::optional<JsonValue> object = parse_answer(saved_as_utf8(text_.substr(begin)));
    text_.resize(begin);
    if (!object) return fail("ends an object that is not valid JSON");
    const bool is_count = object->items.size() == 1 && object->find("count");
    if (begin != 0 || (!is_count && !object->find("report")))
        return flatten(*object, "", rows.emplace_back());
    const char* const list =
        cell_text(member_at(*object, "report.name")) == "index" ? "files" : "items";
    for (const JsonValue& member : object->items) {
        if (member.name == "report" && head.empty())
            flatten(member, "", head);
        else if (member.name == "count" && !count)
            count = member.text;
        else if (&member != object->find(list) || to_json(member) != "[]")
            fail("ends an object with the unexpected member " + member.name);
    }
}

void ReportParser::add_csv(char next) {
    if (next == '"') in_quotes_ = !in_quotes_;
    if (next == '\n' && !in_quotes_) return take_record();
    text_ += next;
}

void ReportParser::take_record() {
    const std::string record = saved_as_utf8(std::exchange(text_, {}));
    if (is_empty_row(record)) return;
    const auto separates = [](char c) { return c == ',' || c == ';' || c == '\t' || c == '|'; };
    if (record.size() > saved_row_values_max &&
        std::cmp_greater(std::ranges::count_if(record, separates), saved_row_values_max))
        return fail(too_many_values_text());
    if (separator_ == 0) separator_ = separator_of(record);
    std::vector<std::string> cells = cells_of(record, separator_);
    std::vector<std::string> filled = cells;
    std::erase(filled, "");
    if (filled.size() == 2 && !filled[0].starts_with("# ")) std::swap(filled[0], filled[1]);
    if (!filled.empty() && filled.size() <= 2 && filled.front().starts_with("# ")) {
        filled.resize(2);
        if (filled.front() != "# count" || count)
            return set(head, filled.front().substr(2), filled.back());
        count = filled.back();
    } else if (head.empty()) {
        fail("is not the report's first line, `# name` and its value");
    } else if (columns_.empty()) {
        columns_ = std::move(cells);
    } else {
        cells.resize(std::max(cells.size(), columns_.size()));
        ReportCells& row = rows.emplace_back();
        for (std::size_t i = 0; i < cells.size(); ++i) {
            if (i < columns_.size() && !columns_[i].empty())
                set(row, columns_[i], cells[i]);
            else if (!cells[i].empty())
                set(row, "column " + std::to_string(i + 1), cells[i]);
        }
    }
}

SavedReport::SavedReport(const std::string& path) : file_(path), parser_(path.ends_with(".csv")) {}

std::optional<ReportCells> SavedReport::next_row() {
    constexpr std::size_t piece_bytes = std::size_t{64} * 1024;
    while (parser_.rows.empty() && parser_.problem.empty() && !is_at_end_) {
        std::string piece;
        is_at_end_ = !text_.read(piece, piece_bytes);
        parser_.add(piece);
        if (is_at_end_) parser_.finish();
        if (parser_.is_overfull()) {  // so that nobody copies or prints all of it
            parser_.head.clear();
            parser_.rows.clear();
        }
        if (!file_.problem().empty()) parser_.problem = "can't be read: " + file_.problem();
    }
    if (parser_.rows.empty()) return {};
    ReportCells row = std::move(parser_.rows.front());
    parser_.rows.pop_front();
    return row;
}

const ReportCells& SavedReport::find_head() {
    while (next_row() && parser_.head.empty()) {
    }
    return parser_.head;
}

}}  // namespace keyledger::tools
