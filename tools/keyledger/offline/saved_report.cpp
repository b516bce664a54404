#include "tools/keyledger/offline/saved_report.hpp"

#include "http/import/import_cells.hpp"
#include "http/reports/audit_bundle.hpp"
#include "http/reports/report_kinds.hpp"
#include "http/text/csv.hpp"
#include "http/text/json_view.hpp"
#include "http/text/wording.hpp"
#include "tools/keyledger/input/json_size.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

// A short text can expand to many cells with long names, so their memory has its own limit.
constexpr std::size_t held_cell_bytes_max = std::size_t{128} * 1024 * 1024;
constexpr std::size_t cell_overhead_bytes = 100;
constexpr std::size_t saved_notes_max = 100, noted_text_bytes_max = 200;
// More than this could be made to look like rows of the report.
constexpr std::size_t title_rows_max = 5, loose_cells_max = 2;

// The same for "lastUsedAt", "Last Used At" and "LAST_USED_AT".
std::string header_letters(std::string_view header) {
    std::string letters;
    for (const char next : header) {
        if (next == ' ' || next == '_' || next == '-' || next == '.') continue;
        letters += next >= 'A' && next <= 'Z' ? static_cast<char>(next - 'A' + 'a') : next;
    }
    return letters;
}

// The small ASCII letter that a character looks like, or 0.
char lookalike_letter(char32_t code) {
    // Each letter is followed by its Cyrillic, Greek and ASCII doubles.
    static constexpr std::u32string_view doubles[] = {
        U"a\u0410\u0430\u0391\u03B1",
        U"b\u0412\u042C\u0392",
        U"c\u0421\u0441",
        U"d\u0501",
        U"e\u0415\u0435\u0395",
        U"h\u041D\u04BB\u0397",
        U"i\u0406\u0456\u04C0\u0399\u03B9\u0131l1|",
        U"j\u0408\u0458",
        U"k\u041A\u043A\u039A\u03BA",
        U"m\u041C\u039C",
        U"n\u039D",
        U"o\u041E\u043E\u039F\u03BF0",
        U"p\u0420\u0440\u03A1\u03C1",
        U"q\u051B",
        U"s\u0405\u04555",
        U"t\u0422\u03A4",
        U"u\u03C5",
        U"v\u03BD",
        U"w\u051C\u051D",
        U"x\u0425\u0445\u03A7",
        U"y\u0423\u0443\u03A5",
    };
    if (code >= 0xFF01 && code <= 0xFF5E) code -= 0xFEE0;                         // full width
    if (code >= 0x1D400 && code <= 0x1D6A3) code = U'a' + (code - 0x1D400) % 26;  // mathematical
    if (code >= U'A' && code <= U'Z') code += U'a' - U'A';
    for (const std::u32string_view alike : doubles)
        if (alike.find(code) != alike.npos) return static_cast<char>(alike.front());
    return code >= U'a' && code <= U'z' ? static_cast<char>(code) : '\0';
}

// The same for "owner", "0wner" and "ovvner". `header` is valid UTF-8.
std::string header_shape(std::string_view header) {
    std::string shape;
    for (std::size_t at = 0; at < header.size();) {
        const auto lead = static_cast<unsigned char>(header[at++]);
        const int length = std::countl_one(lead);
        char32_t code = lead & (0x7FU >> length);
        for (int i = 1; i < length && at < header.size(); ++i)
            code = (code << 6) | (static_cast<unsigned char>(header[at++]) & 0x3FU);
        const char letter = lookalike_letter(code);
        if (letter == 'm' || letter == 'w')
            shape += letter == 'm' ? "rn" : "vv";
        else if (letter != 0)
            shape += letter;
    }
    return shape;
}

// Whether a reader could take `header` for `name`. Punctuation doesn't count, and characters
// outside ASCII may be invisible, or stand for up to half of its letters.
bool resembles_header(std::string_view header, std::string_view name) {
    const std::string wanted = header_letters(name);
    std::size_t at = 0, same = 0, foreign = 0;
    for (const char next : header_letters(header)) {
        if (static_cast<unsigned char>(next) >= 0xC0) ++foreign;  // begins a character in UTF-8
        if (next < 'a' || next > 'z') continue;
        at = wanted.find(next, at);
        if (at++ == wanted.npos) return false;
        ++same;
    }
    return same + std::min(same, foreign) >= wanted.size();
}

std::string too_many_values_text() {
    return "has more than " + std::to_string(saved_row_values_max) + " values";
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
    if (is_csv_ && head.empty() && problem.empty())
        problem = "lacks the report's first line, `# name` and its value";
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
    const bool is_outside_strings = scanner_.add(next);
    if (is_outside_strings && (next == ' ' || next == '\t' || next == '\n')) return;
    if (depth_ == 0 && next != '{') return fail("is not a JSON object");
    if (next == ',' && text_.size() == items_begin_) return;
    text_ += next;
    if (!is_outside_strings) return;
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
    const std::optional<JsonValue> object = parse_answer(std::string_view(text_).substr(begin));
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
    const std::string record = std::exchange(text_, {});
    if (is_empty_row(record)) return;
    const auto separates = [](char c) { return c == ',' || c == ';' || c == '\t' || c == '|'; };
    if (record.size() > saved_row_values_max &&
        std::cmp_greater(std::ranges::count_if(record, separates), saved_row_values_max))
        return fail(too_many_values_text());
    if (head.empty()) separator_ = separator_of(record);
    std::vector<std::string> cells = cells_of(record, separator_);
    if (head.empty() && take_first_record(cells)) return;
    cells.resize(std::max({cells.size(), columns_.size(), mark_column_ + 1, value_column_ + 1}));
    const auto filled = std::ssize(cells) - std::ranges::count(cells, std::string());
    // A record of the head, or the count, may have moved without the first one.
    const auto mark =
        std::ranges::find_if(cells, [](const auto& one) { return one.starts_with("# "); });
    if (filled <= 2 && mark != cells.end() && !cells[mark_column_].starts_with("# ")) {
        std::swap(*mark, cells[mark_column_]);
        for (std::size_t i = 0; i < cells.size(); ++i)
            if (i != mark_column_ && cells[value_column_].empty())
                cells[i].swap(cells[value_column_]);
    }
    if (!head.empty() && cells[mark_column_].starts_with("# "))
        take_head_record(std::move(cells));
    else if (head.empty() || (columns_.empty() && filled == 1))
        take_title(std::move(cells));
    else if (columns_.empty())
        take_columns(cells);
    else
        take_row(cells);
}

void ReportParser::note(const std::string& what, const std::string& text) {
    const bool is_shown = !text.empty() && text.size() <= noted_text_bytes_max;
    notes.insert(is_shown ? what + ": " + text : what);
    if (notes.size() > saved_notes_max)
        fail("exceeds the limit of " + std::to_string(saved_notes_max) +
             " added titles and columns");
}

// It shows where the head's two columns are, which may have been moved.
bool ReportParser::take_first_record(const std::vector<std::string>& cells) {
    const auto mark = std::ranges::find(cells, std::string("#name"), header_letters);
    if (mark == cells.end()) return false;
    for (const ReportKind& kind : report_kinds()) {
        const auto name = std::ranges::find(cells, header_letters(kind.name), header_letters);
        if (name == cells.end()) continue;
        mark_column_ = static_cast<std::size_t>(mark - cells.begin());
        value_column_ = static_cast<std::size_t>(name - cells.begin());
        std::vector<std::string> spelled = cells;
        spelled[mark_column_] = "# name";
        spelled[value_column_] = kind.name;
        if (spelled != cells) is_respelled = true;
        take_head_record(std::move(spelled));
        return true;
    }
    return false;
}

void ReportParser::take_head_record(std::vector<std::string> cells) {
    const std::string name = std::exchange(cells[mark_column_], {}).substr(2);
    const std::string value = std::exchange(cells[value_column_], {});
    if (name == "count" && !count)
        count = value;
    else
        set(head, name, value);
    std::erase(cells, std::string());
    if (cells.size() > loose_cells_max)
        fail("has more than " + std::to_string(loose_cells_max) + " cells beside `# " + name + "`");
    if (!cells.empty()) note("cells beside the head or the count are not checked");
}

void ReportParser::take_title(std::vector<std::string> cells) {
    std::erase(cells, std::string());
    if (cells.empty()) return;
    const std::string text = joined(cells, ", ");
    const bool is_like_head = cells.size() > 1 && cells.front().find('#') != std::string::npos;
    if (++titles_ > title_rows_max || cells.size() > loose_cells_max ||
        text.size() > noted_text_bytes_max || is_like_head) {
        return fail(std::string("is neither a short title nor the report's ") +
                    (head.empty() ? "first line, `# name` and its value" : "headers"));
    }
    note("the title in line " + std::to_string(line_) + " is not checked", text);
}

void ReportParser::take_columns(const std::vector<std::string>& cells) {
    const ReportKind* const kind = find_report(cell_at(head, "name"));
    if (!kind) return fail("follows no report's name");
    for (std::size_t i = 0; i < cells.size() && problem.empty(); ++i) {
        const auto known =
            std::ranges::find(kind->columns, header_letters(cells[i]),
                              [](const Column& column) { return header_letters(column.member); });
        const bool is_known = known != kind->columns.end();
        if (is_known && known->member != cells[i]) is_respelled = true;
        const std::string shape = header_shape(cells[i]);
        for (const Column& column : kind->columns) {
            const bool has_its_shape = !shape.empty() && (shape == header_shape(column.member) ||
                                                          shape == header_shape(column.title));
            if (!is_known && (has_its_shape || resembles_header(cells[i], column.member) ||
                              resembles_header(cells[i], column.title)))
                return fail("has an added column " + std::to_string(i + 1) +
                            " that could be taken for " + std::string(column.member) +
                            ": give it another header");
        }
        if (!is_known && !cells[i].empty())
            note("the added column " + std::to_string(i + 1) + " is not checked", cells[i]);
        is_named_.push_back(!cells[i].empty());
        columns_.emplace_back(is_known ? known->member : "");
    }
}

void ReportParser::take_row(const std::vector<std::string>& cells) {
    ReportCells& row = rows.emplace_back();
    bool has_value = false;
    for (std::size_t i = 0; i < cells.size() && problem.empty(); ++i) {
        if (i < columns_.size() && !columns_[i].empty()) {
            set(row, columns_[i], cells[i]);
            has_value = has_value || !cells[i].empty();
        } else if (!cells[i].empty() && (i >= columns_.size() || !is_named_[i])) {
            note("the added column " + std::to_string(i + 1) + " is not checked");
        }
    }
    if (!has_value) rows.pop_back();
}

SavedReport::SavedReport(const std::string& path, const std::string& encoding)
    : file_(path), text_(file_, encoding), parser_(path.ends_with(".csv")) {}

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
