#include "tools/keyledger/terminal/item_stream.hpp"

#include "http/text/csv.hpp"
#include "tools/keyledger/terminal/terminal.hpp"

#include <cctype>
#include <string>

namespace keyledger { inline namespace tools {

namespace {

// As an item stands in an indented array.
std::string indented_item(const JsonValue& item) {
    std::string out;
    std::string text = indented_json(item);
    text.pop_back();  // its last newline
    for (const char c : "  " + text) {
        out += c;
        if (c == '\n') out += "  ";
    }
    return out;
}

std::string camel_case_of(std::string_view title) {
    std::string name;
    bool begins_word = false;
    for (const char c : title) {
        const auto lower = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        if (c != ' ') name += begins_word ? c : lower;
        begins_word = c == ' ';
    }
    return name;
}

std::string csv_cell_of(const JsonValue& item, const Column& column) {
    const JsonValue* const value = member_at(item, column.member);
    if (!column.text && (!value || value->kind != JsonKind::object)) return csv_cell(value);
    // A limit is easier to read as 300/1m than as JSON.
    const std::string text = column.text ? column.text(item) : cell_text(value);
    return text == "-" ? std::string() : harmless_cell(text);
}

}  // namespace

std::string csv_heading(std::span<const Column> columns) {
    std::vector<std::string> names;
    for (const Column& column : columns)
        names.push_back(column.text ? camel_case_of(column.title) : std::string(column.member));
    return csv_record(names);
}

std::string csv_item(const JsonValue& item, std::span<const Column> columns) {
    std::vector<std::string> cells;
    for (const Column& column : columns) cells.push_back(csv_cell_of(item, column));
    return csv_record(cells);
}

bool ItemStream::show(const std::vector<JsonValue>& items) {
    if (items.empty()) return true;
    std::string out;
    if (format_ == OutputFormat::table) {
        Table table{titles_of(columns_), {}};
        for (const JsonValue& item : items) table.rows.push_back(row_of(item, columns_));
        out = table_text(table, terminal_columns());
    }
    if (format_ == OutputFormat::csv && is_empty_) out = csv_heading(columns_);
    for (const JsonValue& item : items) {
        if (format_ == OutputFormat::csv) out += csv_item(item, columns_);
        if (format_ == OutputFormat::ndjson) out += to_json(item) + "\n";
        if (format_ == OutputFormat::json) out += (is_empty_ ? "[\n" : ",\n") + indented_item(item);
        is_empty_ = false;
    }
    return print_all(out);
}

bool ItemStream::end() {
    if (format_ == OutputFormat::csv && is_empty_) return print_all(csv_heading(columns_));
    if (format_ != OutputFormat::json) return true;
    return print_all(is_empty_ ? "[]\n" : "\n]\n");
}

}}  // namespace keyledger::tools
