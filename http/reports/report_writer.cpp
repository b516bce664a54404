#include "http/reports/report_writer.hpp"

#include "http/reports/unknown_text.hpp"
#include "http/text/csv.hpp"
#include "http/text/wording.hpp"
#include "ledger/base/json_writer.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::string_view byte_order_mark = "\ufeff";
constexpr std::string_view mark = "# ";  // of a record that is none of the report's items

void append_leaves(std::vector<std::pair<std::string, const JsonValue*>>& out,
                   const JsonValue& object, const std::string& before) {
    for (const JsonValue& member : object.items) {
        const std::string name = before + member.name;
        if (member.kind == JsonKind::object && !member.items.empty()) {
            append_leaves(out, member, name + ".");
        } else {
            out.emplace_back(name, &member);
        }
    }
}

void append_members(std::string& out, std::span<const MemberRef> members) {
    out += '{';
    for (const MemberRef& member : members) {
        if (&member != members.data()) out += ',';
        JsonWriter(out).key(member.name);
        append_json(out, *member.value);
    }
    out += '}';
}

const JsonValue* value_in(std::span<const MemberRef> members, std::string_view name) {
    for (const MemberRef& member : members) {
        if (member.name.size() == name.size() && member.name == name) return member.value;
    }
    return nullptr;
}

// Whether it shows a member of the item itself, as it is.
bool is_plain_column(const Column& column) {
    return !column.text && column.member.find('.') == column.member.npos;
}

// Gives each unknown period of a title its own line.
void add_head_lines(Table& lines, const std::string& name, const std::string& text) {
    std::size_t end = name == "title" ? text.find(unknown_mark) : text.npos;
    lines.rows.push_back({name, text.substr(0, end)});
    for (std::string_view separator = unknown_mark; end != text.npos;) {
        const std::size_t begin = end + separator.size();
        separator = "; ";
        end = text.find(separator, begin);
        lines.rows.push_back({std::string(), "Unknown: " + text.substr(begin, end - begin)});
    }
}

}  // namespace

std::optional<ReportForm> parse_report_form(std::string_view text) {
    if (text == "table") return ReportForm::table;
    if (text == "json") return ReportForm::json;
    if (text == "ndjson") return ReportForm::ndjson;
    if (text == "csv") return ReportForm::csv;
    return std::nullopt;
}

std::string_view extension_of(ReportForm form) {
    switch (form) {
        case ReportForm::table: return "txt";
        case ReportForm::json: return "json";
        case ReportForm::ndjson: return "ndjson";
        case ReportForm::csv:
        case ReportForm::excel:
            return "csv";
    }
    return {};
}

std::vector<std::pair<std::string, const JsonValue*>> leaves_of(const JsonValue& object) {
    std::vector<std::pair<std::string, const JsonValue*>> leaves;
    append_leaves(leaves, object, "");
    return leaves;
}

ReportWriter::ReportWriter(ReportForm form, std::span<const Column> columns, std::size_t width,
                           Sink sink)
    : form_(form),
      columns_(columns),
      has_plain_columns_(std::ranges::all_of(columns, is_plain_column)),
      width_(width),
      sink_(std::move(sink)) {}

// Excel separates CSV by what the system's settings name, a comma or a semicolon, and ignores a
// byte-order mark behind which "sep=," stands. UTF-16 with tabs it reads the same everywhere.
bool ReportWriter::write(std::string_view text) {
    if (form_ != ReportForm::excel) return sink_(text);
    return sink_(utf16_of(text));
}

bool ReportWriter::begin(const JsonValue& head) {
    switch (form_) {
        case ReportForm::json: return sink_("{\"report\":" + to_json(head) + ",\n\"items\":[");
        case ReportForm::ndjson: return sink_("{\"report\":" + to_json(head) + "}\n");
        case ReportForm::excel:
            return write(std::string(byte_order_mark) + head_text(head));
        case ReportForm::csv:
        case ReportForm::table:
            return write(head_text(head));
    }
    return false;
}

std::string ReportWriter::head_text(const JsonValue& head) const {
    const auto leaves = leaves_of(head);
    if (form_ == ReportForm::table) {
        Table lines;
        for (const auto& [name, value] : leaves) add_head_lines(lines, name, cell_text(value));
        return table_text(lines, 0) + "\n";
    }
    std::string out;
    for (const auto& [name, value] : leaves) {
        out += csv_line({std::string(mark) + name, csv_cell(value)});
    }
    std::vector<std::string> titles;
    for (const Column& column : columns_) titles.emplace_back(column.member);
    return out + csv_line(std::move(titles));
}

std::string ReportWriter::csv_line(std::vector<std::string> cells) const {
    cells.resize(std::max<std::size_t>(columns_.size(), 2));
    if (form_ == ReportForm::excel) {
        for (std::string& cell : cells) cell = excel_cell(cell);
    }
    return csv_record(cells, form_ == ReportForm::excel ? '\t' : ',');
}

std::vector<std::string> ReportWriter::csv_row(const JsonValue& item) const {
    std::vector<std::string> cells;
    cells.reserve(columns_.size());
    for (const Column& column : columns_) {
        const std::string text = column.text ? column.text(item) : std::string();
        const std::string shown = text == "-" ? std::string() : harmless_cell(text);
        cells.push_back(column.text ? shown : csv_cell(member_at(item, column.member)));
    }
    return cells;
}

bool ReportWriter::add_json(const std::function<void()>& append_item) {
    line_.clear();
    if (form_ == ReportForm::json) line_ += count_ == 1 ? "\n" : ",\n";
    append_item();
    if (form_ == ReportForm::ndjson) line_ += '\n';
    return sink_(line_);
}

bool ReportWriter::add(std::span<const MemberRef> item) {
    const bool is_json = form_ == ReportForm::json || form_ == ReportForm::ndjson;
    if (!is_json && (form_ == ReportForm::table || !has_plain_columns_))
        return add(json_object(item));
    if (on_item) on_item(item);
    ++count_;
    if (is_json) return add_json([&] { append_members(line_, item); });
    std::vector<std::string> cells;
    cells.reserve(columns_.size());
    for (const Column& column : columns_) cells.push_back(csv_cell(value_in(item, column.member)));
    return write(csv_line(std::move(cells)));
}

bool ReportWriter::add(const JsonValue& item) {
    if (on_item) {
        std::vector<MemberRef> members;
        members.reserve(item.items.size());
        for (const JsonValue& member : item.items) members.push_back({member.name, &member});
        on_item(members);
    }
    ++count_;
    switch (form_) {
        case ReportForm::json:
        case ReportForm::ndjson:
            return add_json([&] { append_json(line_, item); });
        case ReportForm::csv:
        case ReportForm::excel:
            return write(csv_line(csv_row(item)));
        case ReportForm::table: table_.rows.push_back(row_of(item, columns_)); return true;
    }
    return false;
}

bool ReportWriter::end() {
    const std::string number = std::to_string(count_);
    switch (form_) {
        case ReportForm::json: return sink_("\n],\n\"count\":" + number + "}\n");
        case ReportForm::ndjson: return sink_("{\"count\":" + number + "}\n");
        case ReportForm::csv:
        case ReportForm::excel:
            return write(csv_line({std::string(mark) + "count", number}));
        case ReportForm::table: break;
    }
    table_.titles = titles_of(columns_);
    drop_unused_columns(table_, columns_);
    // Optional columns come last, and are never cut.
    const auto shown = columns_.first(table_.titles.size());
    const std::size_t width = !shown.empty() && shown.back().is_optional ? 0 : width_;
    const std::string things = count_ == 1 ? " item" : " items";
    return sink_(table_text(table_, columns_for(shown, width)) + "\n" + grouped(count_) +
                 things + "\n");
}

}}  // namespace keyledger::http
