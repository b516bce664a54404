#include "tools/keyledger/terminal/item_stream.hpp"

#include "tools/keyledger/terminal/terminal.hpp"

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

}  // namespace

bool ItemStream::show(const std::vector<JsonValue>& items) {
    if (items.empty()) return true;
    std::string out;
    if (format_ == OutputFormat::table) {
        Table table{titles_of(columns_), {}};
        for (const JsonValue& item : items) table.rows.push_back(row_of(item, columns_));
        out = table_text(table, terminal_columns());
    }
    for (const JsonValue& item : items) {
        if (format_ == OutputFormat::ndjson) out += to_json(item) + "\n";
        if (format_ == OutputFormat::json) out += (is_empty_ ? "[\n" : ",\n") + indented_item(item);
        is_empty_ = false;
    }
    return print_all(out);
}

bool ItemStream::end() {
    if (format_ != OutputFormat::json) return true;
    return print_all(is_empty_ ? "[]\n" : "\n]\n");
}

}}  // namespace keyledger::tools
